package io.minidote.crdt.pieces;

import io.minidote.base.Capability;
import io.minidote.base.MalformedBytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.DataTypes;
import io.minidote.crdt.Pieces;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.entries.BulkEntries;
import io.minidote.crdt.entries.BulkForm;
import io.minidote.crdt.entries.BulkList;
import io.minidote.crdt.entries.BulkMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Makes a set, a sorted set or a hash from foreign data, apart from any key. Only its value has a
/// meaning. A [copy][Description#copy] of it shares its leaves, so the writer has little left to
/// do.
public final class BulkState {

    private static final int LEVEL = Capability.OLDEST_LEVEL;
    private static final Dot FIRST = new Dot(new ReplicaId("bulk", 0), 1);

    private final DataType<?, ?, ?> type;
    private final CausalReader in;
    private final int stringType = DataTypes.number(StringValue.TYPE);
    private final BulkEntries.Builder entries;

    /// The position of the latest name; negative before the first one.
    private int latestFrom = -1;

    private int latestTo;

    private BulkState(DataType<?, ?, ?> type, CausalReader in) {
        this.type = type;
        this.in = in;
        entries =
                new BulkEntries.Builder(
                        type == AddWinsSet.TYPE
                                ? BulkForm.MEMBERS
                                : type == ScoredSet.TYPE
                                        ? BulkForm.SCORES
                                        : BulkForm.strings(stringType));
    }

    /// Whether the type is one of these three.
    public static boolean takes(DataType<?, ?, ?> type) {
        return type == AddWinsSet.TYPE || type == ScoredSet.TYPE || type == RecursiveResetMap.TYPE;
    }

    /// The object that a piece at the root gives.
    public static <S extends Crdt<S, O, E>, O, E> S of(DataType<S, O, E> type, Piece piece) {
        var target = new Pieces.Target(LEVEL, -1);
        return made(type, type.pieces().reader().read(piece.verb(), piece.words(), target));
    }

    private static <S extends Crdt<S, O, E>, O, E> S made(
            DataType<S, O, E> type, List<O> operations) {
        var state = type.empty();
        var stamp = new Stamp(FIRST, FIRST, VectorClock.EMPTY, HybridTime.ZERO);
        for (var operation : operations) {
            if (state.prepare(operation, FIRST.replica(), LEVEL)
                    instanceof Prepared.Effect<E>(var effect)) {
                state = state.apply(effect, stamp);
            }
            stamp = stamp.plus(1);
        }
        return state;
    }

    /// Reads the bytes of `DataType.writeState` without an object for an element, if each element
    /// has a single add or a short assignment. Those of a dump have.
    ///
    /// @return empty for all other bytes, which only `DataType.readState` can judge
    @SuppressWarnings("unchecked") // the operation is chosen by the type
    public static <S extends Crdt<S, O, E>, O, E> Optional<S> read(
            DataType<S, O, E> type, CausalReader in) {
        try {
            return Optional.of(made(type, List.of((O) new BulkState(type, in).readAll())));
        } catch (MalformedBytes _) {
            return Optional.empty();
        }
    }

    private Object readAll() {
        var count = in.readCount("elements");
        in.require(count > 0, "at least one element");
        for (var i = 0; i < count; i++) {
            readElement();
        }
        var bulk = entries.build();
        if (type == ScoredSet.TYPE) {
            return new ScoredSet.Operation.Add(
                    new BulkMap<>(
                            bulk, score -> new ScoredSet.Score(score.asBuffer().getDouble(0))));
        }
        return type == AddWinsSet.TYPE
                ? new AddWinsSet.Operation.Add(BulkList.ofNames(bulk))
                : new RecursiveResetMap.Operation.Assign(new BulkList<>(bulk, Map::entry));
    }

    private void readElement() {
        var from = in.skipToEnd();
        var to = in.position();
        in.require(
                latestFrom < 0 || in.compare(latestFrom, latestTo, from, to) < 0,
                "ascending names");
        latestFrom = from;
        latestTo = to;
        var isHash = type == RecursiveResetMap.TYPE;
        in.require((!isHash || in.skip(stringType)) && in.skip(1), "a single dot");
        var _ = in.readReplica();
        var _ = in.readCounter();
        if (type == AddWinsSet.TYPE) {
            entries.read(in, from, to);
            return;
        }
        var _ = in.readVarint(Long.MAX_VALUE, "a time");
        entries.read(in, from, to);
        in.require(in.skip(0), "no bases");
        in.require(in.skip(0), "no totals");
        in.require(!isHash || in.skip(0), "no edits");
    }
}
