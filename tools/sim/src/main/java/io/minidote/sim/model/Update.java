package io.minidote.sim.model;

import io.minidote.base.Capability;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/// An operation on one object.
///
/// @param index its place in the transaction
/// @param after the value of a list or document that its client then saw; null if it is unknown
record Update(Commit commit, int index, Object operation, @Nullable Object after) {

    static final Comparator<Update> BY_DOT =
            Comparator.<Update, Dot>comparing(it -> it.commit.first)
                    .thenComparingInt(Update::index);

    /// Newer updates are greater.
    static final Comparator<Update> BY_TIME =
            Comparator.<Update, HybridTime>comparing(Update::time).thenComparing(BY_DOT);

    HybridTime time() {
        return commit.time;
    }

    ReplicaId replica() {
        return commit.first.replica();
    }

    /// Whether, as an assignment, it undoes the increments that it has seen.
    boolean undoesIncrements() {
        return Capability.UNDOING_ASSIGNMENTS.isIn(commit.level);
    }

    boolean saw(Update other) {
        return sharesCommit(other) ? other.index < index : commit.saw(other.commit);
    }

    boolean sharesCommit(Update other) {
        return commit.number == other.commit.number;
    }

    /// Whether it has seen the other, or is a later update of the same replica.
    boolean follows(Update other) {
        return saw(other) || replica().equals(other.replica()) && BY_DOT.compare(other, this) < 0;
    }
}
