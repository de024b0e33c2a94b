package io.minidote.api;

import io.minidote.base.NullCheck;
import java.time.Duration;
import java.util.Optional;

/// An edge's link to the hubs.
///
/// @param uplink the name of the hub that the edge talks to; empty while it is offline
/// @param sinceContact the time since the last message of a hub; empty if none is known. An idle
///   link carries one every 30 s
/// @param unsentUpdates the number of the edge's own updates that no hub has confirmed
public record EdgeState(
        Optional<String> uplink, Optional<Duration> sinceContact, long unsentUpdates) {

    public EdgeState {
        NullCheck.of(uplink, "uplink");
        NullCheck.of(sinceContact, "sinceContact");
    }
}
