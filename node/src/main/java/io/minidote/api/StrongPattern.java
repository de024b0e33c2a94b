package io.minidote.api;

import io.minidote.base.NullCheck;

/// A pattern of strong keys.
///
/// @param pattern a key, or the beginning of keys followed by `*`
/// @param isInForce false until every member has confirmed it
public record StrongPattern(String bucket, String pattern, boolean isInForce) {

    public StrongPattern {
        NullCheck.of(bucket, "bucket");
        NullCheck.of(pattern, "pattern");
    }
}
