package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.base.LongSet;
import io.minidote.base.PersistentMap;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.eviction.Fragments;
import io.minidote.membership.Folds;
import io.minidote.state.ExpiryFront;
import io.minidote.state.Location;
import io.minidote.state.MemoryLimit;
import io.minidote.state.Objects;
import io.minidote.state.Slot;
import io.minidote.state.View;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// The merge of the working state with the state of another replica, in slices between which
/// updates continue.
///
/// The result is built in the memory of the other state, where no client sees it. The first round
/// merges all keys. Each further round merges the keys again that have changed here during the
/// round before. When few are left, [#finish] merges them and replaces the objects of the working
/// state at once.
///
/// Another thread writes each slice to the snapshot. A key is never divided, so a large one that
/// changes all the time is merged once in each round. The remembered replies are merged in the last
/// turn.
public final class StateMerge {

    /// The work for a key beside the weight of its objects.
    private static final int KEY_WORK = 256;

    /// Number of keys that a walk takes at a time.
    private static final int SOME = 4;

    /// Maximum number of names that count as [new][NewNames]. Others count as old, which is safe.
    private static final int MOST_NEW = 100_000;

    private static final long CHECK_EVERY = 1 << 20;

    /// The room that a collection must leave, or the next keys would each need another.
    private static final long SLACK = 4 << 20;

    /// A part of a round.
    private interface Task {
        /// Merges a few keys, and returns whether more are left.
        boolean advance();
    }

    private final WorkingState state;
    private final View theirs;
    private final WorkingState result;
    private final KeyMerge keyMerge;
    private final Supplier<Folds.OfMerge> foldsNow;
    private final LongPredicate fits;

    /// The weight of the keys that were changed since the room was checked.
    private long unchecked = CHECK_EVERY;

    private final @Nullable Fragments fragments;

    /// The time at which the keys of the other state were counted.
    private final ExpiryFront counted;

    private final Deque<Task> round = new ArrayDeque<>();
    private final LongSet appeared = new LongSet();
    private final LongSet vanished = new LongSet();

    /// The places of the keys that have changed here since this round began, by bucket.
    private final Map<Bytes, LongSet> changed = new TreeMap<>();

    private long changedCount;

    /// The number of places in this round.
    private long roundCount = Long.MAX_VALUE;

    /// The keys that the next slice merges at least: two for each change, so that rounds get
    /// shorter.
    private long owed;

    /// The keys that had no room before a collection. They end a slice, and begin the next.
    private final List<Location> postponed = new ArrayList<>();

    /// Whether a refusal may pass before the next slice.
    public BooleanSupplier mayPass = () -> false;

    /// The present time, if the replica removes the [#displaced] content between slices.
    public @Nullable HybridTime now;

    /// The events that a replica had before all its events that this one lacks.
    public Function<ReplicaId, VectorClock> confirmed = _ -> VectorClock.EMPTY;

    private NewValues.Displaced displaced = NewValues.Displaced.collecting();

    // Of the current slice.
    private VectorClock mine = VectorClock.EMPTY;
    private Objects here = Objects.NONE;
    private Folds.OfMerge folds = Folds.OfMerge.NONE;
    private Consumer<Objects.Entry<?, ?, ?>> out = _ -> {};
    private long work;

    /// Begins a merge, which must end by [#finish] or [#abandon].
    ///
    /// @param fragments examines each merged key; null if neither side evicts
    /// @param folds gives those for the working state as it is then
    public StateMerge(
            WorkingState state,
            View theirs,
            @Nullable Fragments fragments,
            Supplier<Folds.OfMerge> folds) {
        foldsNow = folds;
        this.fragments = fragments;
        this.state = state;
        this.theirs = theirs;
        result = new WorkingState(state, theirs.objects());
        counted = result.builder().counted();
        result.builder().countAt(counted.max(state.builder().counted()), _ -> {});
        fits = theirs.objects().layout().fits();
        keyMerge = new KeyMerge(state.lostWrites(), theirs.clock(), fits);
        theirs.objects().buckets().forEach(bucket -> round.add(walkTheirs(bucket)));
        state.objects().buckets().forEach(bucket -> round.add(walkMine(bucket)));
        state.observe(this::changed);
    }

    private void changed(Location location) {
        var places = changed.computeIfAbsent(location.bucket(), _ -> new LongSet());
        var before = places.size();
        places.add(PersistentMap.place(location.key()));
        changedCount += places.size() - before;
        owed += 2L * (places.size() - before);
    }

    /// Merges the next keys.
    ///
    /// @param mine the clock of the working state
    /// @param budget the weight of objects after which the slice ends
    /// @param out receives the objects of the result. A later one replaces an earlier one, and an
    ///   empty one removes it
    /// @return whether the result is complete; then [#finish] must come before the next update
    /// @throws MergeRefused if the memory has no room for the result
    public boolean slice(VectorClock mine, long budget, Consumer<Objects.Entry<?, ?, ?>> out) {
        this.mine = mine;
        this.out = out;
        here = state.objects();
        folds = foldsNow.get();
        work = 0;
        for (var key : postponed) {
            MergeRefused.requireRoom(fits, SLACK);
            mergeNow(
                    key,
                    state.slot(key),
                    theirs.objects().slot(key.bucket(), key.key()),
                    result.slot(key));
        }
        postponed.clear();
        advance(budget);
        if (isThrough()) {
            var isLast = changedCount <= budget / KEY_WORK / 4 || changedCount > roundCount / 4 * 3;
            beginRound();
            if (isLast) {
                advance(Long.MAX_VALUE);
            }
        }
        owed = 0;
        here = Objects.NONE;
        result.expiryIndex().keys().settle();
        var _ = result.objects(); // a growing bucket becomes a table while that is cheap
        return isThrough();
    }

    private boolean isThrough() {
        return round.isEmpty() && postponed.isEmpty() && displaced.isEmpty();
    }

    /// Takes the content that the last slice has found in the way of new values. A key from which
    /// the replica removes it is merged again, like each changed key.
    public NewValues.Displaced displaced() {
        var found = displaced;
        displaced = NewValues.Displaced.collecting();
        return found;
    }

    /// Merges all keys, in place of all slices. [#finish] must come before the next update.
    public void all(VectorClock mine) {
        if (mine.isEmpty() && fragments == null && counted.equals(result.builder().counted())) {
            round.clear(); // the result is the other state, and only lacks its indexes
            result.index(theirs.objects());
        }
        var _ = slice(mine, Long.MAX_VALUE, _ -> {});
    }

    private void advance(long budget) {
        while (!round.isEmpty() && postponed.isEmpty() && (work < budget || owed > 0)) {
            if (!round.element().advance()) {
                round.remove();
            }
        }
    }

    private void beginRound() {
        changed.forEach((bucket, places) -> round.add(revisit(bucket, places)));
        changed.clear();
        roundCount = changedCount;
        changedCount = 0;
    }

    private Task walkTheirs(Bytes bucket) {
        var place = new long[] {PersistentMap.START};
        return () -> {
            place[0] =
                    theirs.objects()
                            .keys(bucket)
                            .walk(
                                    place[0],
                                    SOME,
                                    (key, there) -> {
                                        var location = new Location(bucket, key);
                                        result.enter(location, there, counted);
                                        merge(location, state.slot(location), there, there);
                                    });
            return place[0] != PersistentMap.START;
        };
    }

    private Task walkMine(Bytes bucket) {
        var place = new long[] {PersistentMap.START};
        return () -> {
            place[0] =
                    here.keys(bucket)
                            .walk(
                                    place[0],
                                    SOME,
                                    (key, slot) -> {
                                        work += KEY_WORK;
                                        if (theirs.objects().slot(bucket, key).isEmpty()) {
                                            merge(
                                                    new Location(bucket, key),
                                                    slot,
                                                    Slot.EMPTY,
                                                    Slot.EMPTY);
                                        } else {
                                            owed--;
                                        }
                                    });
            return place[0] != PersistentMap.START;
        };
    }

    private Task revisit(Bytes bucket, LongSet places) {
        var all = LongStream.builder();
        places.forEach(all);
        var left = all.build().iterator();
        return () -> {
            var place = left.nextLong();
            var keys = new TreeSet<Bytes>();
            state.forEachAt(bucket, (int) place, (key, _) -> keys.add(key));
            result.forEachAt(bucket, (int) place, (key, _) -> keys.add(key));
            var _ =
                    theirs.objects()
                            .keys(bucket)
                            .walk(
                                    place,
                                    1,
                                    (key, _) -> {
                                        if (PersistentMap.place(key) == place) {
                                            keys.add(key);
                                        }
                                    });
            for (var key : keys) {
                var location = new Location(bucket, key);
                merge(
                        location,
                        state.slot(location),
                        theirs.objects().slot(bucket, key),
                        result.slot(location));
            }
            if (keys.isEmpty()) {
                work += KEY_WORK;
                owed--;
            }
            return left.hasNext();
        };
    }

    private void merge(Location location, Slot own, Slot there, Slot before) {
        try {
            mergeNow(location, own, there, before);
        } catch (MergeRefused refused) {
            if (!mayPass.getAsBoolean()) {
                throw refused;
            }
            postponed.add(location);
        }
    }

    /// @param before the objects in the result so far
    private void mergeNow(Location location, Slot own, Slot there, Slot before) {
        var merged = mine.isEmpty() ? there : keyMerge.merge(location, own, mine, there, folds);
        if (merged != before) {
            checkRoom(merged);
            result.replace(location, before, merged);
        }
        if (now != null && !there.isEmpty() && (own.lives() || own.fieldsLive())) {
            var conflicts =
                    new ReplacementConflicts(
                            location, own, state.lostWrites(), ReplacementConflicts.Listener.NONE);
            displaced.add(conflicts, mine, confirmed, there, theirs.clock(), now);
        }
        merged.forEachSince(before, location, out);
        noteName(location, own, merged);
        if (fragments != null) {
            fragments.merged(location, mine, own, there, merged);
        }
        work += KEY_WORK + own.weight() + there.weight();
        owed--;
    }

    private void checkRoom(Slot merged) {
        unchecked += KEY_WORK + merged.weight();
        if (unchecked >= CHECK_EVERY) {
            unchecked = 0;
            MergeRefused.requireRoom(fits, CHECK_EVERY);
        }
    }

    private void noteName(Location location, Slot own, Slot merged) {
        if (mine.isEmpty() || state.isAlone()) {
            return;
        }
        var name = NewNames.name(location);
        appeared.remove(name);
        vanished.remove(name);
        if (merged.isEmpty() && !own.isEmpty()) {
            vanished.add(name);
        } else if (own.isEmpty() && !merged.isEmpty() && appeared.size() < MOST_NEW) {
            appeared.add(name);
        }
        if (merged != own && own.has(RecursiveResetMap.TYPE)) {
            state.newNames()
                    .forEachRemovedField(
                            location,
                            own.get(RecursiveResetMap.TYPE),
                            merged.get(RecursiveResetMap.TYPE),
                            vanished::add);
        }
    }

    /// Gives the complete result to the working state, unless the data would exceed its limit.
    ///
    /// @return the weight that the data would have had, if that was too much
    public OptionalLong finish(MemoryLimit memory) {
        abandon();
        var tooMuch = state.continueWith(result, theirs, memory);
        if (tooMuch.isEmpty()) {
            state.newNames().merged(appeared, vanished);
            keyMerge.recordLost();
        }
        return tooMuch;
    }

    /// Ends the merge without a change of the working state.
    public void abandon() {
        state.observe(null);
    }

    /// See [Fragments].
    public Collection<Location> fragments() {
        return fragments == null ? List.of() : fragments.keys();
    }
}
