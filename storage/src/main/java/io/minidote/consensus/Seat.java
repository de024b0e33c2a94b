package io.minidote.consensus;

import io.microraft.RaftEndpoint;
import io.minidote.clock.ReplicaId;
import java.util.Collection;
import java.util.List;

/// One admission of a replica to the group: its identity in Raft.
///
/// A replica that is admitted again gets a new seat and an empty log. So no vote or acknowledgement
/// outlives the store that recorded it.
///
/// @param number the leader's commit index at the admission; 0 for the founder
record Seat(ReplicaId replica, long number) implements RaftEndpoint {
    static Seat of(RaftEndpoint endpoint) {
        return (Seat) endpoint;
    }

    static List<Seat> all(Collection<RaftEndpoint> endpoints) {
        return endpoints.stream().map(Seat::of).toList();
    }

    @Override
    public Object getId() {
        return replica;
    }
}
