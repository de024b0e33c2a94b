package io.minidote.replica;

import io.minidote.clock.ReplicaId;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The contacts between edges and hubs, as one replica knows them.
///
/// After a restart, the age of a contact comes from the stored reports. It may then be too high.
///
/// @param uplink at an edge: the hub that it reaches now
/// @param contactAgo at an edge: the time since the latest message of any hub; empty if unknown
/// @param edges at a hub: all members that are edges
public record EdgeStatus(
        Optional<ReplicaId> uplink,
        Optional<Duration> contactAgo,
        SortedMap<ReplicaId, Visit> edges) {

    public static final EdgeStatus NONE =
            new EdgeStatus(Optional.empty(), Optional.empty(), new TreeMap<>());

    /// The latest contact of an edge with any hub.
    ///
    /// @param uplink empty while the edge is away
    /// @param contactAgo empty if unknown
    public record Visit(Optional<ReplicaId> uplink, Optional<Duration> contactAgo) {}

    public EdgeStatus {
        edges = Collections.unmodifiableSortedMap(new TreeMap<>(edges));
    }
}
