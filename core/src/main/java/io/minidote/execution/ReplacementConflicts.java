package io.minidote.execution;

import static java.util.Objects.requireNonNull;

import io.minidote.base.Bytes;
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
import io.minidote.crdt.Replacements;
import io.minidote.crdt.Replacements.Made;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.dots.Adjusted;
import io.minidote.crdt.dots.Beaten;
import io.minidote.crdt.dots.DotFun;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.json.JsonEffect;
import io.minidote.state.Location;
import io.minidote.state.LostWrites;
import io.minidote.state.Slot;
import io.minidote.transaction.Effect;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Decides between the [Replacements] at a key and the updates that are concurrent with them.
///
/// A replacement removes the older ones among the concurrent replacements, assignments of the
/// string or of the document's root, and times to live. That happens when the second of the two
/// arrives, and is final.
///
/// These two assignments are frequent, so they save the record. A string hides an older value,
/// because it is the first type that clients see. A document is the last one. It gets a record if
/// its replica is behind. Otherwise the replica of an older value removes that by a transaction:
/// see [#givesWay].
///
/// A list notes the dot of a reset until that is stable. For the content of a loser it is the dot
/// of the first winner that has arrived, which may differ between replicas. Digests leave that out.
///
/// @param shown the objects before the transaction or merge, which have the values that lose
/// @param resets receives each reset that is applied
record ReplacementConflicts(
        Location location, Slot shown, Optional<LostWrites> lost, Listener resets) {

    interface Listener {
        Listener NONE = (_, _, _, _) -> {};

        void applied(Key<?, ?, ?> key, Object effect, Crdt<?, ?, ?> before, Crdt<?, ?, ?> after);
    }

    private static final Comparator<DotFun.Entry<HybridTime>> BY_TIME =
            Comparator.<DotFun.Entry<HybridTime>, HybridTime>comparing(DotFun.Entry::value)
                    .thenComparing(DotFun.Entry::replica);

    private static final StringValue.Effect DROP_ASSIGNMENT =
            new StringValue.Effect.Reset(List.of());

    private static final JsonEffect DROP_ROOT =
            new JsonEffect(List.of(new JsonEffect.Remove(List.of())));

    /// Whether [#after] may have work with an effect and the objects after it.
    static boolean concern(Effect<?, ?, ?> effect, Slot slot) {
        return slot.has(Replacements.TYPE)
                || slot.size() > 1
                        && effect.key().type() == StringValue.TYPE
                        && slot.has(JsonDocument.TYPE);
    }

    /// @param slot the objects after an effect
    Slot after(Effect<?, ?, ?> effect, Stamp stamp, Slot slot) {
        var rest = slot;
        for (var made : records(slot)) {
            if (made.dot().equals(stamp.dot())) {
                rest = withoutOlder(rest, made, dot -> !stamp.saw(dot));
                for (var other : records(slot)) {
                    var isConcurrent = !other.dot().equals(made.dot()) && !stamp.saw(other.dot());
                    rest = isConcurrent ? decide(rest, made, other) : rest;
                }
            }
        }
        if (!waits(effect)) {
            return judge(stamp, rest);
        }
        noteHidden(rest, stamp::saw, stamp.dot().replica(), stamp.time());
        return rest;
    }

    /// Whether an effect is [judged][#judge] only at the end of its transaction. Later edits become
    /// a part of an assignment, and have to lose with it.
    static boolean waits(Effect<?, ?, ?> effect) {
        return effect.effect() instanceof StringValue.Effect.Assign;
    }

    /// Drops the result of an effect if it loses against a replacement that has arrived before.
    Slot judge(Stamp stamp, Slot slot) {
        var rest = slot;
        for (var made : records(slot)) {
            // A later section of its transaction has seen the effect.
            var follows =
                    made.replica().equals(stamp.dot().replica())
                            && made.counter() >= stamp.dot().counter();
            if (!follows && !stamp.saw(made.dot())) {
                rest = withoutOlder(rest, made, stamp.dot()::equals);
            }
        }
        return rest;
    }

    /// Whether the key has to be emptied for the root of a document that a peer has assigned: the
    /// newest value here is an older, concurrent one of this replica, and of another type. That
    /// value is listed as lost.
    boolean givesWay(Predicate<Dot> saw, ReplicaId by, HybridTime since) {
        var loser = ownLoser(saw, by, since);
        loser.ifPresent(it -> note(front().orElseThrow(), it, by, since));
        return loser.isPresent();
    }

    /// Whether such a value has a time to live that is older than the document. A record leaves it,
    /// because only this replica knows that it belongs to the loser.
    boolean losesLife(Predicate<Dot> saw, ReplicaId by, HybridTime since) {
        return shown.deadline() != Long.MAX_VALUE
                && ownLoser(saw, by, since).isPresent()
                && shown.get(Expiry.TYPE)
                        .without((dot, time) -> isOlder(timed(dot, time), by, since))
                        .lives()
                        .isEmpty();
    }

    private Optional<DotFun.Entry<HybridTime>> ownLoser(
            Predicate<Dot> saw, ReplicaId by, HybridTime since) {
        var assignments = new ArrayList<>(roots(shown));
        strings(shown).forEach(it -> assignments.add(timed(it.dot(), it.value().time())));
        // The document's transaction removes those that it has seen, and uncovers older ones.
        assignments.removeIf(it -> saw.test(it.dot()));
        records(shown).forEach(it -> assignments.add(timed(it.dot(), it.value().time())));
        return assignments.stream()
                .max(BY_TIME)
                .filter(it -> isOwn(it.dot()) && !saw.test(it.dot()) && isOlder(it, by, since))
                .filter(_ -> front().isPresent());
    }

    /// The first type that would hide a document.
    private Optional<DataType<?, ?, ?>> front() {
        return shown.types(false, HybridTime.ZERO).stream()
                .filter(type -> type != JsonDocument.TYPE && Slot.expires(type))
                .findFirst();
    }

    /// One side of a merge after the replacements that only the other side has.
    Slot beforeMerge(Slot slot, VectorClock clock, Slot other, VectorClock otherClock) {
        var rest = slot;
        for (var made : records(other)) {
            if (!clock.contains(made.dot())) {
                rest = withoutOlder(rest, made, dot -> !otherClock.contains(dot));
            }
        }
        return rest;
    }

    /// @param merged the objects of this replica and another one
    Slot afterMerge(Slot merged, VectorClock mine, VectorClock theirs) {
        var rest = merged;
        for (var own : records(merged)) {
            if (theirs.contains(own.dot())) {
                continue;
            }
            for (var other : records(merged)) {
                rest = mine.contains(other.dot()) ? rest : decide(rest, own, other);
            }
        }
        if (merged.size() > 1) {
            for (var each : strings(rest)) {
                if (!mine.contains(each.dot())) {
                    noteHidden(rest, theirs::contains, each.replica(), each.value().time());
                }
            }
        }
        return rest;
    }

    static List<DotFun.Entry<Made>> records(Slot slot) {
        return slot.get(Replacements.TYPE).made().entries();
    }

    private static List<DotFun.Entry<Adjusted.Assigned<Bytes>>> strings(Slot slot) {
        return slot.get(StringValue.TYPE).adjusted().assigned().entries();
    }

    private static List<DotFun.Entry<HybridTime>> roots(Slot slot) {
        return slot.has(JsonDocument.TYPE)
                ? slot.get(JsonDocument.TYPE).content().roots()
                : List.of();
    }

    private static DotFun.Entry<HybridTime> timed(Dot dot, HybridTime time) {
        return new DotFun.Entry<>(dot, time);
    }

    private static boolean isOlder(DotFun.Entry<HybridTime> one, ReplicaId by, HybridTime since) {
        return BY_TIME.compare(one, timed(new Dot(by, 1), since)) < 0;
    }

    /// Undoes the older of two concurrent replacements.
    private Slot decide(Slot slot, DotFun.Entry<Made> one, DotFun.Entry<Made> other) {
        if (Replacements.isNewer(one, other.value().time(), other.replica())) {
            return undo(slot, other, one);
        }
        return Replacements.isNewer(other, one.value().time(), one.replica())
                ? undo(slot, one, other)
                : slot;
    }

    private Slot undo(Slot slot, DotFun.Entry<Made> loser, DotFun.Entry<Made> winner) {
        var records = slot.get(Replacements.TYPE);
        if (!winner.value().undoes(loser.value())
                || !records.made()
                        .anyMatch(it ->
                                it.dot().equals(loser.dot()) && !it.value().undo().isEmpty())) {
            return slot;
        }
        note(loser, winner.replica(), winner.value().time());
        var rest = slot.with(Replacements.TYPE, records.withLost(loser.dot()));
        for (var reset : loser.value().undo()) {
            rest = apply(rest, reset, Replacements.undoing(reset, loser, winner));
        }
        return rest;
    }

    private <S extends Crdt<S, O, E>, O, E> Slot apply(
            Slot slot, Field.Effect<S, O, E> reset, Stamp stamp) {
        return apply(slot, reset.field().type(), reset.effect(), stamp);
    }

    private <S extends Crdt<S, O, E>, O, E> Slot apply(
            Slot slot, DataType<S, O, E> type, E reset, Stamp stamp) {
        if (!slot.has(type)) {
            return slot;
        }
        var before = slot.get(type);
        var after = before.apply(reset, stamp);
        resets.applied(location.object(type), requireNonNull(reset), before, after);
        return slot.with(type, after);
    }

    /// Drops those concurrent assignments and times to live that are older than a replacement.
    /// Edits that have become an assignment have no time, and stay.
    private Slot withoutOlder(Slot slot, DotFun.Entry<Made> made, Predicate<Dot> isConcurrent) {
        var rest = slot;
        for (var each : strings(slot)) {
            var time = each.value().time();
            if (isConcurrent.test(each.dot())
                    && time.packed() > 0
                    && Replacements.isNewer(made, time, each.replica())) {
                var beaten =
                        new Beaten(
                                Bytes.EMPTY,
                                each.dot(),
                                time,
                                each.value().value(),
                                made.dot(),
                                made.value().time());
                lost.ifPresent(writes -> writes.replaced(location.string(), beaten));
                rest = apply(rest, StringValue.TYPE, DROP_ASSIGNMENT, seeingOnly(each.dot()));
            }
        }
        if (made.value().isDocument()) {
            return rest;
        }
        for (var root : roots(slot)) {
            if (isConcurrent.test(root.dot())
                    && Replacements.isNewer(made, root.value(), root.replica())) {
                note(JsonDocument.TYPE, root, made.replica(), made.value().time());
                // The removal from a document includes its own dot.
                var stamp = new Stamp(root.dot(), root.dot(), VectorClock.EMPTY, HybridTime.ZERO);
                rest = apply(rest, JsonDocument.TYPE, DROP_ROOT, stamp);
            }
        }
        if (!rest.lives()) {
            return rest;
        }
        var lives = rest.get(Expiry.TYPE);
        var left =
                lives.without((dot, time) ->
                        isConcurrent.test(dot) && Replacements.isNewer(made, time, dot.replica()));
        if (lives.hasLifeBeyond(left)) { // an empty result has no other effect that watches see
            resets.applied(location.expiry(), new Expiry.Operation.Reset(), lives, left);
        }
        return rest.with(Expiry.TYPE, left);
    }

    private static Stamp seeingOnly(Dot dot) {
        return new Stamp(dot.plus(1), dot, VectorClock.EMPTY, HybridTime.ZERO);
    }

    /// Notes the values that a newer, concurrent assignment of the string hides.
    private void noteHidden(Slot slot, Predicate<Dot> saw, ReplicaId by, HybridTime since) {
        for (var made : records(slot)) {
            if (!saw.test(made.dot()) && !Replacements.isNewer(made, since, by)) {
                note(made, by, since);
            }
        }
        for (var root : roots(slot)) {
            if (!saw.test(root.dot()) && isOlder(root, by, since)) {
                note(JsonDocument.TYPE, root, by, since);
            }
        }
    }

    /// A document is listed by its root.
    private void note(DotFun.Entry<Made> loser, ReplicaId by, HybridTime since) {
        shown.types(false, HybridTime.ZERO).stream()
                .filter(type -> type != JsonDocument.TYPE && loser.value().has(type))
                .findFirst()
                .ifPresent(type -> note(type, timed(loser.dot(), loser.value().time()), by, since));
    }

    private <S extends Crdt<S, O, E>, O, E> void note(
            DataType<S, O, E> type,
            DotFun.Entry<HybridTime> loser,
            ReplicaId by,
            HybridTime since) {
        var state = shown.get(type);
        if (isOwn(loser.dot()) && state.exists()) {
            lost.orElseThrow()
                    .replaced(location.object(type), loser.dot(), state, loser.value(), by, since);
        }
    }

    private boolean isOwn(Dot dot) {
        return lost.isPresent() && lost.get().isOwn(dot);
    }
}
