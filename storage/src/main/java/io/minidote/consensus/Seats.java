package io.minidote.consensus;

import io.microraft.report.RaftGroupMembers;
import io.minidote.clock.ReplicaId;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// The seats of the group from one entry of its log on.
///
/// @param all the voters, and the learners that are catching up
record Seats(long index, List<Seat> all, List<Seat> voters) {
    static Seats foundedBy(ReplicaId founder) {
        var first = List.of(new Seat(founder, 0));
        return new Seats(0, first, first);
    }

    static Seats of(RaftGroupMembers members) {
        return new Seats(
                members.getLogIndex(),
                Seat.all(members.getMembers()),
                Seat.all(members.getVotingMembers()));
    }

    /// Whether a seat has been removed, or its admission has been lost.
    boolean hasEnded(Seat seat) {
        return index > seat.number() && !all.contains(seat);
    }

    SortedSet<ReplicaId> votingReplicas() {
        var replicas = new TreeSet<ReplicaId>();
        voters.forEach(voter -> replicas.add(voter.replica()));
        return replicas;
    }

    boolean hasName(String name) {
        return all.stream().anyMatch(seat -> seat.replica().name().equals(name));
    }
}
