package io.minidote.doors.redis.types;

import io.minidote.state.Location;

/// Receives the data that Redis can't hold.
@FunctionalInterface
public interface Omissions {

    Omissions IGNORED = (_, _) -> {};

    /// @param content the content that is left out, as a noun
    void add(Location key, String content);
}
