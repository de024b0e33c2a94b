package io.minidote.replica;

import io.minidote.clock.ReplicaId;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/// The consensus group of strong keys, as one member knows it.
///
/// @param group its name in clocks
/// @param voters the committed voters
/// @param isReady whether this replica leads, and has been given all earlier entries
/// @param isLearner whether this replica is catching up to become a voter. The leader may count it
///   as one before that is committed
/// @param pendingVoters the voters after a change that this replica has in its log, and that is not
///   committed; empty without such a change
public record GroupStatus(
        ReplicaId group,
        long term,
        Optional<ReplicaId> leader,
        SortedSet<ReplicaId> voters,
        boolean isReady,
        boolean isLearner,
        SortedSet<ReplicaId> pendingVoters) {

    public GroupStatus(
            ReplicaId group,
            long term,
            Optional<ReplicaId> leader,
            SortedSet<ReplicaId> voters,
            boolean isReady) {
        this(group, term, leader, voters, isReady, false, new TreeSet<>());
    }

    public GroupStatus {
        voters = Collections.unmodifiableSortedSet(new TreeSet<>(voters));
        pendingVoters = Collections.unmodifiableSortedSet(new TreeSet<>(pendingVoters));
    }

    /// The voters whose majority elects and commits. In Raft a change counts before its commit.
    public SortedSet<ReplicaId> effectiveVoters() {
        return pendingVoters.isEmpty() ? voters : pendingVoters;
    }

    /// Whether a member is a committed or a pending voter.
    public boolean votes(ReplicaId member) {
        return voters.contains(member) || pendingVoters.contains(member);
    }
}
