package io.minidote.replica;

import io.minidote.clock.ReplicaId;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/// The consensus group of strong keys, as one member knows it.
///
/// @param group its name in clocks
/// @param isReady whether this replica leads, and has been given all earlier entries
/// @param isLearner whether this replica is catching up to become a voter. The leader may count it
///   as one before that is committed
public record GroupStatus(
        ReplicaId group,
        long term,
        Optional<ReplicaId> leader,
        SortedSet<ReplicaId> voters,
        boolean isReady,
        boolean isLearner) {
    public GroupStatus(
            ReplicaId group,
            long term,
            Optional<ReplicaId> leader,
            SortedSet<ReplicaId> voters,
            boolean isReady) {
        this(group, term, leader, voters, isReady, false);
    }

    public GroupStatus {
        voters = Collections.unmodifiableSortedSet(new TreeSet<>(voters));
    }
}
