package io.minidote.server.knowledge;

import io.minidote.broadcast.Stability;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.util.Optional;

/// The answers of [Knowledge]: which events are stable, and who has what.
public interface Known {

    /// The events that every member has reported.
    VectorClock stable();

    /// The events that are stable if only the hubs count.
    VectorClock stableAmongHubs();

    /// See [Stability#time].
    HybridTime time();

    /// The latest clock that a peer has reported here itself; the empty one before its first
    /// report.
    VectorClock reported(ReplicaId peer);

    /// See [Stability#counted].
    VectorClock counted(ReplicaId member);

    /// The same for a status. An edge has no reports of distant members, but they all have its
    /// stable events.
    VectorClock confirmedBy(ReplicaId member);

    /// See [Stability#reportOf].
    Stability.Report reportOf(ReplicaId member);

    /// See [Stability#wholeReportOf].
    Stability.Report wholeReportOf(ReplicaId member);

    /// The progress of the members that are heard, while others are absent. At a hub, their group
    /// includes the edges of the other hubs, and their neighbours.
    Optional<Stability.Island> island();
}
