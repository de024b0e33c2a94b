package io.minidote.replica;

import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.eviction.Fragments;
import io.minidote.membership.Folds;
import io.minidote.state.LostWrites;
import io.minidote.state.SavedState;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The facts that a merge in place needs from the replica that ends for it. It refers to none of
/// its objects.
///
/// @param mine the clock of the replica
/// @param theirs the clock of the donor's state
/// @param theirBytes the size of its file
/// @param isRunAnnounced whether the members need no announcement of the run of this process
/// @param runs the marks of the replica's runs, at the last common event of each origin
/// @param header the merged state without objects, and without the donor's answers
/// @param mostWeight the limit of the merged data
/// @param lost the replica's lost writes so far
/// @param fragments examines each merged key; null unless the replica evicts
/// @param tooLarge the earlier failures by donor, for the next incarnation if this merge fails too
public record MergePlan(
        ReplicaId donor,
        VectorClock mine,
        VectorClock theirs,
        long theirBytes,
        boolean isRunAnnounced,
        Map<Dot, Integer> runs,
        Folds.OfMerge folds,
        SavedState header,
        Settings settings,
        long mostWeight,
        LostWrites lost,
        @Nullable Fragments fragments,
        Map<ReplicaId, TooLarge> tooLarge) {

    /// A state whose merge in place has lacked memory.
    ///
    /// @param mine the clock of the replica at that time
    public record TooLarge(VectorClock mine, VectorClock theirs, long theirBytes, String why) {}

    /// Whether the donor's objects are the result.
    public boolean needsOnlyTheirs() {
        return mine.isEmpty() || (theirs.covers(mine) && fragments == null);
    }
}
