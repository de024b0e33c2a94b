package io.minidote.doors.redis.export;

import io.minidote.state.Location;

/// Receives the data that Redis can't hold.
@FunctionalInterface
interface Omissions {

    Omissions IGNORED = (_, _) -> {};

    /// @param part the part of the key that is left out, as a noun
    void add(Location key, String part);
}
