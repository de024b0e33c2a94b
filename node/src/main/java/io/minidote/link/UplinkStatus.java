package io.minidote.link;

import java.time.Duration;
import java.util.Optional;

/// The state of an edge's link to the hubs.
///
/// @param hub the name of the connected hub; empty while the edge is offline
/// @param sinceContact the age of the last frame from a hub; empty if none came since the start
public record UplinkStatus(Optional<String> hub, Optional<Duration> sinceContact) {}
