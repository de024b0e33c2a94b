package io.minidote.sim.random;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Extent;
import io.minidote.crdt.Key;
import io.minidote.crdt.Pieces;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.entries.BulkEntries;
import io.minidote.crdt.entries.BulkList;
import io.minidote.crdt.pieces.Description;
import io.minidote.replica.Intent;
import io.minidote.replica.Writing;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Loads, copies and renames whole collections at the keys of the [Workload], whose other updates
/// are concurrent with them at the source and at the destination. It also changes the [ReplacedKey]
/// and the stream with [ChosenIds].
public final class WholeCopies {

    private static final List<DataType<?, ?, ?>> TYPES =
            List.of(AddWinsSet.TYPE, ScoredSet.TYPE, RecursiveResetMap.TYPE, Sequence.TYPE);

    private final Chance chance;
    private final int most;
    private final Runnable inBulk;

    /// @param most the maximum number of elements in a load
    /// @param inBulk runs for each effect with [BulkEntries]
    public WholeCopies(Chance chance, int most, Runnable inBulk) {
        this.chance = chance;
        this.most = most;
        this.inBulk = inBulk;
    }

    /// Sometimes changes a whole collection before another intent.
    public Intent before(Intent last) {
        return writing -> {
            var refusals = new ArrayList<String>();
            if (chance.percent(12)) {
                change(writing, chance.pick(TYPES), refusals);
            } else if (chance.percent(25)) {
                new ReplacedKey(writing, chance, refusals).change();
            } else if (chance.percent(15)) {
                update(writing, ChosenIds.KEY, List.of(ChosenIds.next(writing, chance)), refusals);
            }
            return refusals.isEmpty()
                    ? last.on(writing)
                    : new Intent.Outcome.Refused(refusals.getFirst());
        };
    }

    private <S extends Crdt<S, O, E>, O, E> void change(
            Writing writing, DataType<S, O, E> type, List<String> refusals) {
        var from = Workload.key(type, chance);
        var to = Workload.key(type, chance);
        var source = writing.read(from);
        var reset = List.of(type.reset().orElseThrow());
        if (Extent.elements(source) < BulkEntries.FROM) {
            var target = new Pieces.Target(writing.level(), -1);
            update(
                    writing,
                    from,
                    type.pieces().reader().read(verb(type), words(type), target),
                    refusals);
        } else if (from.equals(to) || Extent.elements(source) > 2L * most) {
            update(writing, from, reset, refusals);
        } else {
            update(writing, to, reset, refusals);
            update(
                    writing,
                    to,
                    Description.copy(type, source, writing.level()).orElse(List.of()),
                    refusals);
            update(writing, from, chance.percent(50) ? reset : List.of(), refusals);
        }
    }

    private static Pieces.Verb verb(DataType<?, ?, ?> type) {
        if (type == ScoredSet.TYPE) {
            return Pieces.Verb.SCORES;
        }
        return type == RecursiveResetMap.TYPE ? Pieces.Verb.FIELDS : Pieces.Verb.ADD;
    }

    /// The names are small numbers, as in the workload's other updates.
    private List<Bytes> words(DataType<?, ?, ?> type) {
        var words = new ArrayList<Bytes>();
        for (var i = BulkEntries.FROM + chance.below(most - BulkEntries.FROM); i >= 0; i--) {
            words.add(Bytes.of(i));
            if (type == ScoredSet.TYPE) {
                words.add(
                        Bytes.owning(
                                ByteBuffer.allocate(Double.BYTES)
                                        .putDouble(chance.below(9))
                                        .array()));
            } else if (type == RecursiveResetMap.TYPE) {
                words.add(Bytes.of(chance.below(9)));
            }
        }
        return words;
    }

    private <S extends Crdt<S, O, E>, O, E> void update(
            Writing writing, Key<S, O, E> key, List<O> operations, List<String> refusals) {
        for (var i = 0; i < operations.size() && refusals.isEmpty(); i++) {
            switch (writing.update(key, operations.get(i))) {
                case Prepared.Refused<E>(var why) -> refusals.add(why);
                case Prepared.Effect<E>(var effect) when isBulk(effect) -> inBulk.run();
                default -> {}
            }
        }
    }

    private static boolean isBulk(Object effect) {
        return effect instanceof AddWinsSet.Operation.Add(BulkList<Bytes> _)
                || effect instanceof ScoredSet.Effect.Add(BulkList<?> _)
                || effect instanceof RecursiveResetMap.Effect.Assign(BulkList<?> _);
    }
}
