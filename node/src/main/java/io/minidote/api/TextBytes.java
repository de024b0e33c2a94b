package io.minidote.api;

import io.minidote.base.Bytes;
import java.util.Arrays;
import java.util.List;

/// TextBytes as the bytes they stand for.
final class TextBytes {

    private TextBytes() {}

    static List<Bytes> bytes(String... texts) {
        return Arrays.stream(texts).map(Bytes::of).toList();
    }
}
