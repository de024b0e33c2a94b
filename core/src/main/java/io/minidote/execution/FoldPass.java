package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.base.PersistentMap;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Key;
import io.minidote.crdt.dots.TotalsFold;
import io.minidote.crdt.entries.EntryCursor;
import io.minidote.membership.Folds;
import io.minidote.membership.Upgrade;
import io.minidote.state.Location;
import io.minidote.state.Objects;
import io.minidote.state.Slot;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.SortedSet;

/// Removes the data of retired replicas from the working state, once their [fold marks][Folds] are
/// stable. It visits all keys in short steps, and [folds][TotalsFold] their totals.
///
/// No value depends on its progress. So that is not stored, and a pass begins anew after a start or
/// a merge.
public final class FoldPass {

    /// The work for a key or an entry beside the weight of its objects.
    private static final int KEY_WORK = 256;

    /// Number of keys that a walk takes at a time.
    private static final int SOME = 4;

    private final WorkingState state;
    private final int budget;
    private SortedSet<ReplicaId> origins = Collections.emptySortedSet();

    /// The buckets that are left, and the place in the first of them.
    private final Deque<Bytes> buckets = new ArrayDeque<>();

    private long place;

    /// The visited objects that need several steps, and the position in the first of them.
    private final Deque<Key<?, ?, ?>> large = new ArrayDeque<>();

    private EntryCursor cursor;

    // Of the current step.
    private long work;
    private boolean hasChanged;

    /// @param budget the weight of objects after which a step ends
    public FoldPass(WorkingState state, int budget) {
        this.state = state;
        this.budget = budget;
        cursor = newCursor();
    }

    private EntryCursor newCursor() {
        return new EntryCursor(Math.max(1, budget / KEY_WORK));
    }

    /// The retired replicas of the latest pass.
    public SortedSet<ReplicaId> origins() {
        return origins;
    }

    public boolean isDone() {
        return buckets.isEmpty() && large.isEmpty();
    }

    /// Drops the announcements of retired replicas, and begins a pass at the first key.
    ///
    /// @param retired all replicas with a stable mark
    /// @return whether the state has changed
    public boolean begin(SortedSet<ReplicaId> retired) {
        origins = retired;
        hasChanged = false;
        for (var replica : retired) {
            for (var key : Folds.keysOf(replica)) {
                var location = new Location(Upgrade.BUCKET, key);
                put(location, state.slot(location), Slot.EMPTY);
            }
        }
        state.newNames().endTransaction();
        buckets.clear();
        if (!retired.isEmpty()) {
            buckets.addAll(state.objects().buckets());
        }
        place = PersistentMap.START;
        large.clear();
        cursor = newCursor();
        return hasChanged;
    }

    /// Folds the totals of the next keys, or of a part of a large one.
    ///
    /// @return whether the state has changed
    public boolean step(VectorClock stable) {
        var fold = TotalsFold.of(origins, stable);
        hasChanged = false;
        if (large.isEmpty()) {
            var objects = state.objects();
            for (work = 0; work < budget && !buckets.isEmpty(); work += KEY_WORK) {
                foldKeys(objects, fold);
            }
        } else {
            foldPart(large.element(), fold);
        }
        state.newNames().endTransaction();
        return hasChanged;
    }

    private void foldKeys(Objects objects, TotalsFold fold) {
        var bucket = buckets.element();
        place =
                objects.keys(bucket)
                        .walk(place, SOME, (key, slot) -> foldKey(bucket, key, slot, fold));
        if (place == PersistentMap.START) {
            buckets.remove();
        }
    }

    private void foldKey(Bytes bucket, Bytes key, Slot slot, TotalsFold fold) {
        if (slot.weight() > budget) {
            slot.forEach(bucket, key, object -> large.add(object.key()));
        } else {
            put(new Location(bucket, key), slot, slot.foldTotals(fold));
        }
        work += KEY_WORK + slot.weight();
    }

    private <S extends Crdt<S, O, E>, O, E> void foldPart(Key<S, O, E> key, TotalsFold fold) {
        var location = Location.of(key);
        var slot = state.slot(location);
        var before = slot.get(key.type());
        var after = before.foldTotals(fold, cursor);
        if (after != before) {
            put(location, slot, slot.with(key.type(), after));
        }
        if (!cursor.hasMore()) {
            large.remove();
        }
    }

    private void put(Location location, Slot before, Slot after) {
        if (after != before) {
            state.put(location, before, after);
            hasChanged = true;
        }
    }
}
