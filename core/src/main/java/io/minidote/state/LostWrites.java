package io.minidote.state;

import io.minidote.base.Bytes;
import io.minidote.base.Excerpt;
import io.minidote.base.FewElements;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.dots.Beaten;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.json.JsonEffect;
import io.minidote.crdt.json.Losses;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/// The writes of this replica that lost against concurrent ones.
///
/// Only the replica at which a write was made lists it. So each lost write is listed once in the
/// cluster, at the replica that its client used. A write loses at the moment at which its replica
/// shows another value in its place, or deletes it, because of a write that had not seen it.
///
/// This does not slow clients down: nearly every object has a single value, which cannot have lost.
public final class LostWrites {

    /// Maximum number of writes listed.
    public static final int MOST = 1_000;

    /// Fewer are listed if their keys, fields and members exceed this length together.
    private static final int MOST_NAME_BYTES = 4 << 20;

    /// From this size on a value is not printed: its text could fill the heap.
    private static final int MIB = 1 << 20;

    /// @param dot the lost assignment; empty if a deletion won, which happens to a write only once
    public record Noted(Optional<Dot> dot, LostWrite write) {
        private Optional<Place> place() {
            return dot.map(lost -> new Place(lost, write.key(), write.field()));
        }

        long nameBytes() {
            return (long) write.key().bucket().length()
                    + write.key().key().length()
                    + write.field().length();
        }
    }

    /// The list as it survives a restart.
    ///
    /// @param clock the events by which these writes have lost
    public record Saved(VectorClock clock, long count, List<Noted> latest) {
        public static final Saved NONE = new Saved(VectorClock.EMPTY, 0, List.of());
    }

    /// One assignment may set several fields or members.
    private record Place(Dot dot, Key<?, ?, ?> key, Bytes field) {}

    private record Group(Key<?, ?, ?> key, Losses.Group entries) {}

    private static final int MOST_GROUPS = 10_000;

    public record DocumentUpdate(Key<?, ?, ?> key, JsonEffect effect, Stamp stamp) {}

    private final ReplicaId self;

    /// The clock of all events delivered here.
    private final Supplier<VectorClock> delivered;

    private final Deque<Noted> latest = new ArrayDeque<>();

    /// The places of [#latest]. A write that is shown again may lose again, but is listed once.
    private final Set<Place> places = new HashSet<>(); // never iterated

    /// The groups of entries in documents that were listed since the last event of this replica.
    private final Set<Group> groups = new HashSet<>(); // never iterated

    private long groupsUpTo;
    private long count;
    private long nameBytes;
    private VectorClock restored = VectorClock.EMPTY;
    private boolean isRepeating;

    public LostWrites(ReplicaId self, Supplier<VectorClock> delivered) {
        this.self = self;
        this.delivered = delivered;
    }

    public Saved saved(VectorClock clock) {
        return new Saved(clock, count, List.copyOf(latest));
    }

    /// Precedes the replay of the log.
    public void restore(Saved saved) {
        saved.latest().forEach(this::note);
        count = saved.count();
        restored = saved.clock();
    }

    /// Precedes a replayed transaction. The restored list may have its losses already.
    public void beginReplay(Dot last) {
        isRepeating = restored.contains(last);
    }

    public void endReplay() {
        isRepeating = false;
    }

    /// Number of lost writes, with those that are no longer listed.
    public long count() {
        return count;
    }

    /// The latest lost writes, the oldest first.
    public List<LostWrite> latest() {
        return latest.stream().map(Noted::write).toList();
    }

    /// An empty list, for writes that lose only if a merge is completed.
    public LostWrites tentative() {
        return new LostWrites(self, delivered);
    }

    /// A list with the same writes, for a replica with another clock.
    public LostWrites copy(Supplier<VectorClock> clock) {
        var copy = new LostWrites(self, clock);
        copy.addAll(this);
        return copy;
    }

    public void addAll(LostWrites others) {
        count += others.count - others.latest.size();
        others.latest.forEach(this::note);
    }

    /// Counts writes without listing them.
    public void addUnlisted(long writes) {
        count += isRepeating ? 0 : writes;
    }

    public boolean isOwn(Dot dot) {
        return dot.replica().equals(self);
    }

    /// Records the writes that lost when an effect was applied to an object.
    public <S extends Crdt<S, O, E>, O, E> void applied(
            Key<S, O, E> key, E effect, S before, S after) {
        var beaten = after.beaten(effect);
        if (!beaten.isEmpty() && FewElements.anyMatch(beaten, each -> isOwn(each.dot()))) {
            note(key, before.beaten(effect), beaten);
        }
    }

    /// The same for the effects of one transaction on a document. They count together, because a
    /// restore hides concurrent updates by its first effect, and shows them again by its second.
    public void applied(List<DocumentUpdate> updates, JsonDocument before, JsonDocument after) {
        if (!after.content().isContested()) {
            return;
        }
        var own = delivered.get().get(self);
        if (own != groupsUpTo
                || groups.size() > MOST_GROUPS
                || isOwn(updates.getFirst().stamp.dot())) {
            groups.clear();
            groupsUpTo = own;
        }
        var document = updates.getFirst().key;
        var losses =
                after.lossesSince(before, self).skipping(it -> groups.add(new Group(document, it)));
        var known = new HashSet<Place>(); // never iterated
        for (var each : updates) {
            note(
                    each.key,
                    known,
                    losses.at(after.shortening().map(each.effect, each.stamp), each.stamp));
        }
        addUnlisted(losses.unlisted());
    }

    /// Records the writes that lost when an object was merged with another state.
    public <S extends Crdt<S, O, E>, O, E> void merged(Key<S, O, E> key, S before, S after) {
        if (before instanceof JsonDocument old && after instanceof JsonDocument document) {
            if (document.content().isContested()) {
                var losses = document.lossesSince(old, self);
                note(key, List.of(), losses.everywhere());
                addUnlisted(losses.unlisted());
            }
            return;
        }
        var known = new HashSet<Place>(); // never iterated
        before.forEachBeaten(each -> {
            if (isOwn(each.dot())) {
                known.add(new Place(each.dot(), key, each.field()));
            }
        });
        after.forEachBeaten(each -> {
            var place = new Place(each.dot(), key, each.field());
            if (isOwn(each.dot()) && !known.contains(place)) {
                note(place, each);
            }
        });
    }

    private void note(Key<?, ?, ?> key, List<Beaten> before, List<Beaten> after) {
        var known = new HashSet<Place>(); // never iterated
        before.forEach(each -> known.add(new Place(each.dot(), key, each.field())));
        note(key, known, after);
    }

    private void note(Key<?, ?, ?> key, Set<Place> known, List<Beaten> after) {
        for (var beaten : after) {
            var place = new Place(beaten.dot(), key, beaten.field());
            if (isOwn(beaten.dot()) && known.add(place)) {
                note(place, beaten);
            }
        }
    }

    private void note(Place place, Beaten beaten) {
        note(
                Optional.of(place),
                new LostWrite(
                        place.key(),
                        beaten.field(),
                        excerpt(beaten.value()),
                        Optional.of(beaten.time()).filter(time -> !time.equals(HybridTime.ZERO)),
                        beaten.by().replica(),
                        beaten.since()));
    }

    /// Records the writes that are lost when a winning deletion empties an object. Called before
    /// that.
    ///
    /// @param clock the events that the deletion had seen
    public <S extends Crdt<S, O, E>, O, E> void deleted(
            Key<S, O, E> key, S state, VectorClock clock, ReplicaId by, HybridTime since) {
        deleted(key, Bytes.EMPTY, key.type(), state, clock, by, since);
    }

    /// The same for a string in a map.
    public void deleted(
            Key<?, ?, ?> map,
            Bytes field,
            StringValue string,
            VectorClock clock,
            ReplicaId by,
            HybridTime since) {
        deleted(map, field, StringValue.TYPE, string, clock, by, since);
    }

    private <S extends Crdt<S, O, E>, O, E> void deleted(
            Key<?, ?, ?> key,
            Bytes field,
            DataType<S, O, E> type,
            S state,
            VectorClock clock,
            ReplicaId by,
            HybridTime since) {
        var seen = clock.get(self);
        if (delivered.get().get(self) > seen
                && state.exists()
                && hasOwn(type, state, seen)
                && (state instanceof JsonDocument || !isNoted(state))) {
            deleted(key, field, state, state.assignedAt(self), by, since);
        }
    }

    /// Whether a string has a write of this replica that a clock lacks.
    public boolean hasUnseen(StringValue string, VectorClock clock) {
        return hasOwn(StringValue.TYPE, string, clock.get(self));
    }

    /// An assignment to the whole object that has lost before cannot lose again. But a document may
    /// still show other updates of this replica.
    private boolean isNoted(Crdt<?, ?, ?> state) {
        var isFound = new boolean[1];
        state.forEachBeaten(
                each -> isFound[0] |= each.field().equals(Bytes.EMPTY) && isOwn(each.dot()));
        return isFound[0];
    }

    /// Records that a deletion has won over the content of an object, or over a write to it.
    public void deleted(
            Key<?, ?, ?> key,
            Bytes field,
            Crdt<?, ?, ?> state,
            Optional<HybridTime> written,
            ReplicaId by,
            HybridTime since) {
        note(Optional.empty(), new LostWrite(key, field, excerpt(state), written, by, since));
    }

    /// Records that the replacement of a whole value has lost.
    ///
    /// @param state the object with that value
    public void replaced(
            Key<?, ?, ?> key,
            Dot dot,
            Crdt<?, ?, ?> state,
            HybridTime written,
            ReplicaId by,
            HybridTime since) {
        var place = new Place(dot, key, Bytes.EMPTY);
        if (!places.contains(place)) {
            note(
                    Optional.of(place),
                    new LostWrite(
                            key, Bytes.EMPTY, excerpt(state), Optional.of(written), by, since));
        }
    }

    /// Records that the assignment of a string has lost against a replacement.
    public void replaced(Key<?, ?, ?> key, Beaten assignment) {
        note(key, List.of(), List.of(assignment));
    }

    private static String excerpt(Crdt<?, ?, ?> state) {
        return state.weight() < MIB
                ? Excerpt.of(String.valueOf(state.value()))
                : "(" + state.weight() / MIB + " MiB)";
    }

    private static String excerpt(Bytes value) {
        return Excerpt.of(value.slice(0, Math.min(value.length(), MIB)).text());
    }

    /// Whether this replica has written something here after its first `seen` events. That is what
    /// remains if everything else counts as removed.
    private <S extends Crdt<S, O, E>, O, E> boolean hasOwn(
            DataType<S, O, E> type, S state, long seen) {
        if (state instanceof RecursiveResetMap map) {
            return map.hasAny(field -> field.type() != Expiry.TYPE && hasOwn(map, field, seen));
        }
        var all = delivered.get();
        // A type without steps claims room once, even for an empty result.
        var copied = new long[] {-1};
        LongConsumer room =
                bytes -> {
                    copied[0] += copied[0] < 0 ? 1 : bytes;
                    if (copied[0] > 8 * MIB) {
                        throw new MuchRemains();
                    }
                };
        try {
            return state.incrementedSince(self, seen)
                    || type.empty().merge(all.cutTo(self, seen), state, all, room).exists();
        } catch (MuchRemains _) {
            return true;
        }
    }

    private <S extends Crdt<S, O, E>, O, E> boolean hasOwn(
            RecursiveResetMap map, Field<S, O, E> field, long seen) {
        return hasOwn(field.type(), map.get(field), seen);
    }

    /// Ends the merge of [#hasOwn] before it has copied a huge object.
    private static final class MuchRemains extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private void note(Optional<Place> place, LostWrite write) {
        note(new Noted(place.map(Place::dot), write));
    }

    private void note(Noted noted) {
        if (isRepeating || !noted.place().map(places::add).orElse(true)) {
            return;
        }
        count++;
        latest.add(noted);
        nameBytes += latest.getLast().nameBytes();
        while (latest.size() > MOST || nameBytes > MOST_NAME_BYTES && latest.size() > 1) {
            var oldest = latest.remove();
            nameBytes -= oldest.nameBytes();
            oldest.place().ifPresent(places::remove);
        }
    }
}
