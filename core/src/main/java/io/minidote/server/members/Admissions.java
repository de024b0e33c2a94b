package io.minidote.server.members;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.membership.Membership;
import io.minidote.scope.EdgeScope;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;

/// The decisions of [Members] that the exchange with peers depends on.
public interface Admissions {

    /// The names of the replicas that found the cluster together, for a greeting.
    List<String> configured();

    /// Whether a replica may receive this replica's state.
    boolean mayServe(ReplicaId asker);

    /// The join of this replica has been delivered.
    ///
    /// @param excused the leaving members of which it need not report how much it has
    /// @param donor the clock of the member that admitted it
    void admitted(SortedSet<ReplicaId> excused, VectorClock donor);

    /// Why this replica would have to start over with these members and events.
    Optional<String> whyStartOver(Membership membership, VectorClock delivered);

    /// A peer sends data for a scope. An edge with data for another one starts over, if that peer
    /// is a hub.
    void offered(ReplicaId peer, EdgeScope scope);

    /// Tells a peer that the cluster goes on without it.
    void tellForgotten(ReplicaId peer);

    /// The events of `clock` that may become stable while updates are reissued.
    VectorClock floor(VectorClock clock);
}
