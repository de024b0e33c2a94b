package io.minidote.execution;

import io.minidote.base.LongSet;
import io.minidote.clock.HybridTime;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Field;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.dots.DotFun;
import io.minidote.crdt.dots.TotalsFold;
import io.minidote.membership.Folds;
import io.minidote.state.Location;
import io.minidote.state.LostWrites;
import io.minidote.state.Slot;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;

/// The rules for merging the objects at a key with those of another replica.
///
/// If one side has deleted a key by a deletion that wins, content of the other side that has not
/// seen the deletion is dropped.
///
/// If the other side has all events of this one, its objects are used as they are. A merge of the
/// objects would not always give the same: a deletion also removes the removed elements of a
/// `set_2p`, which have no dots, and the deletion is forgotten when every member has it. A replica
/// may join with an older copy.
///
/// Such a copy, without a forgotten deletion, has no update that the other side lacks. The deletion
/// was forgotten after a report of each origin. An update from before the report is known to the
/// other side. A later update has seen the deletion, so a copy with it has the deletion, too.
///
/// Both sides first fold the totals that either may have folded. The other side must have an event
/// that this one lacks. An older state may lack folded increments, and that would look like a
/// reset.
final class KeyMerge {

    /// The room for the result is checked whenever it may have grown by this much.
    private static final long CHECK_EVERY = 1 << 20;

    private final Optional<LostWrites> lostWrites;
    private final VectorClock theirs;
    private final LongPredicate fits;

    /// The bytes that the current object has taken since the last check.
    private long unchecked;

    /// Those of the current key.
    private Folds.OfMerge folds = Folds.OfMerge.NONE;

    /// The writes that lose at the current key.
    private Optional<LostWrites> losing;

    /// The writes that lost at the latest merge of each key, for as many keys as can be listed.
    private final Map<Location, LostWrites> lost = new LinkedHashMap<>();

    /// The names of further keys with lost writes, and the number of these writes.
    private final LongSet unlisted = new LongSet();

    private long unlistedWrites;

    /// @param fits whether the process has room for this many more bytes
    KeyMerge(Optional<LostWrites> lostWrites, VectorClock theirs, LongPredicate fits) {
        this.fits = fits;
        this.lostWrites = lostWrites;
        this.theirs = theirs;
        losing = lostWrites.map(LostWrites::tentative);
    }

    /// Returns `there` itself if the merge changes nothing in it.
    ///
    /// @throws MergeRefused if the memory has no room for the result
    Slot merge(Location location, Slot here, VectorClock mine, Slot there, Folds.OfMerge folds) {
        this.folds = folds;
        if (losing.isPresent() && losing.get().count() > 0) { // also after a refusal
            losing = losing.map(LostWrites::tentative);
        }
        var ours = without(here, there, mine);
        var others = without(there, here, theirs);
        var conflicts =
                new ReplacementConflicts(
                        location, here, losing, ReplacementConflicts.Listener.NONE);
        var left = conflicts.beforeMerge(ours, mine, others, theirs);
        var right = conflicts.beforeMerge(others, theirs, ours, mine);
        losing.ifPresent(writes -> noteDeletions(writes, location, here, mine, right));
        var merged = right;
        for (var i = 0; i < right.size(); i++) {
            merged = merge(location.object(right.type(i)), left, mine, right, merged);
        }
        for (var i = 0; i < left.size(); i++) {
            if (!right.has(left.type(i))) {
                merged = merge(location.object(left.type(i)), left, mine, right, merged);
            }
        }
        merged = conflicts.afterMerge(merged, mine, theirs);
        losing.ifPresent(writes -> keep(location, writes));
        return merged;
    }

    /// The objects of one side after the deletions of the other side that it has not seen.
    private static Slot without(Slot slot, Slot other, VectorClock seen) {
        return other.get(Deletions.TYPE).allSeen(seen::contains) ? slot : slot.emptied();
    }

    private <S extends Crdt<S, O, E>, O, E> Slot merge(
            Key<S, O, E> key, Slot left, VectorClock mine, Slot right, Slot merged) {
        var here = left.get(key.type());
        var there = right.get(key.type());
        if (here.equals(there)) {
            return merged;
        }
        unchecked = 0;
        // The result shares the unchanged parts of the other object, which is mostly the newer one.
        var after =
                theirs.covers(mine)
                        ? there
                        : folded(there, folds.theirs())
                                .merge(
                                        /* mine= */ theirs,
                                        folded(here, folds.mine()),
                                        /* theirs= */ mine,
                                        this::take);
        losing.ifPresent(writes -> writes.merged(key, here, after));
        return after.equals(there) ? merged : merged.with(key.type(), after);
    }

    private <S extends Crdt<S, O, E>, O, E> S folded(S object, VectorClock stable) {
        return folds.origins().isEmpty()
                ? object
                : object.foldTotals(new TotalsFold(folds.origins(), stable, false, this::take));
    }

    private void take(long bytes) {
        unchecked += bytes;
        if (unchecked >= CHECK_EVERY) {
            MergeRefused.requireRoom(fits, unchecked);
            unchecked = 0;
        }
    }

    private void noteDeletions(
            LostWrites writes, Location location, Slot here, VectorClock mine, Slot there) {
        var whole = there.get(Deletions.TYPE).unseen(mine::contains);
        if (whole.isPresent()) {
            here.expiring()
                    .forEach(
                            type -> noteDeletion(writes, location.object(type), here, whole.get()));
        } else if (here.has(RecursiveResetMap.TYPE)) {
            var map = here.get(RecursiveResetMap.TYPE);
            there.get(RecursiveResetMap.TYPE)
                    .deletedBeyond(mine)
                    .forEach((name, by) ->
                            writes.deleted(
                                    location.map(),
                                    name,
                                    map.get(new Field<>(name, StringValue.TYPE)),
                                    theirs,
                                    by.replica(),
                                    by.value()));
        }
    }

    private <S extends Crdt<S, O, E>, O, E> void noteDeletion(
            LostWrites writes, Key<S, O, E> key, Slot here, DotFun.Entry<HybridTime> by) {
        writes.deleted(key, here.get(key.type()), theirs, by.replica(), by.value());
    }

    private void keep(Location location, LostWrites writes) {
        lost.remove(location);
        if (writes.count() == 0) {
            return;
        }
        var name = NewNames.name(location);
        if (unlisted.contains(name)) {
            return;
        }
        if (lost.size() < LostWrites.MOST) {
            lost.put(location, writes);
        } else {
            unlisted.add(name);
            unlistedWrites += writes.count();
        }
    }

    /// Records the lost writes, when the merge has taken effect.
    void recordLost() {
        lostWrites.ifPresent(all -> {
            lost.values().forEach(all::addAll);
            all.addUnlisted(unlistedWrites);
        });
    }
}
