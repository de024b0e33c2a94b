package io.minidote.execution;

import io.minidote.clock.ReplicaId;
import io.minidote.membership.Folds;
import io.minidote.membership.Upgrade;
import io.minidote.state.Location;
import io.minidote.state.Slot;
import java.util.Collections;
import java.util.SortedSet;

/// Removes the data of retired replicas from the working state, once their [fold marks][Folds] are
/// stable.
public final class FoldPass {

    private final WorkingState state;
    private SortedSet<ReplicaId> origins = Collections.emptySortedSet();

    public FoldPass(WorkingState state) {
        this.state = state;
    }

    /// The retired replicas of the latest pass.
    public SortedSet<ReplicaId> origins() {
        return origins;
    }

    /// Drops the announcements and runs of retired replicas.
    ///
    /// @param retired all replicas with a stable mark
    /// @return whether the state has changed
    public boolean begin(SortedSet<ReplicaId> retired) {
        origins = retired;
        var hasChanged = false;
        for (var replica : retired) {
            for (var key : Folds.keysOf(replica)) {
                var location = new Location(Upgrade.BUCKET, key);
                var before = state.slot(location);
                if (!before.isEmpty()) {
                    state.put(location, before, Slot.EMPTY);
                    hasChanged = true;
                }
            }
        }
        state.newNames().endTransaction();
        return hasChanged;
    }
}
