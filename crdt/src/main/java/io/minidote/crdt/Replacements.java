package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Codes;
import io.minidote.crdt.dots.DotFun;
import io.minidote.crdt.dots.Stamp;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The replacements of a key's whole value that are not stable yet. Clients can't name this type.
///
/// A replacement resets the content that it has seen, and writes new content, by ordinary effects.
/// Its last effect is recorded here, with the resets that undo exactly this new content. Of two
/// concurrent replacements, every replica applies the resets of the older one. So the newer value
/// stays alone, and the other concurrent updates meet an ordinary reset, which they survive.
///
/// The replica's state applies the resets, because it has all objects of a key.
///
/// A later replacement drops the records that it has seen. Its own resets have removed their
/// content, and it beats each concurrent update that they would beat. A document beats fewer, so it
/// drops only the records of documents.
public record Replacements(DotFun<Replacements.Made> made)
        implements Crdt<Replacements, Replacements.Operation, Replacements.Operation> {

    public static final Replacements NONE = new Replacements(DotFun.empty());

    public static final DataType<Replacements, Operation, Operation> TYPE = new Type();

    public sealed interface Operation {

        /// Precedes the other changes of a [Whole]: resets the content that clients don't see. It
        /// has no effect of its own.
        record Clear() implements Operation {}

        /// The transaction has replaced all objects of the key, and its time to live.
        ///
        /// @param undo the resets of its objects, in fields without names. The transaction adds
        ///   them when it ends
        record Whole(List<Field.Effect<?, ?, ?>> undo) implements Operation {
            public Whole {
                undo = List.copyOf(undo);
            }
        }

        /// The transaction has assigned the root of the key's document, in place of a value of any
        /// type. It keeps the time to live.
        ///
        /// @param isRecorded whether it leaves a record. The transaction decides that when it ends
        record Document(boolean isRecorded) implements Operation {}

        Operation CLEAR = new Clear();
        Operation WHOLE = new Whole(List.of());
        Operation DOCUMENT = new Document(false);
        Operation RECORDED_DOCUMENT = new Document(true);
    }

    /// @param seen the events that its issuer had seen, if its resets need them
    /// @param undo empty once it has lost
    /// @param isDocument whether it is a [Operation.Document], which removes no times to live and
    ///   no other documents
    public record Made(
            HybridTime time, VectorClock seen, List<Field.Effect<?, ?, ?>> undo, boolean isDocument)
            implements Weighed {

        private static final int RESET_WEIGHT = 64;
        private static final int ORIGIN_WEIGHT = 12;

        private Made lost() {
            return new Made(time, VectorClock.EMPTY, List.of(), isDocument);
        }

        /// Whether it has written an object of this type, and has not lost.
        public boolean has(DataType<?, ?, ?> type) {
            return undo.stream().anyMatch(reset -> reset.field().type() == type);
        }

        /// Whether it removes an older replacement. Two documents decide by their roots.
        public boolean undoes(Made older) {
            return !isDocument || older.undo.size() > 1 || !older.has(JsonDocument.TYPE);
        }

        @Override
        public long weight() {
            return Weighed.object(13)
                    + (long) ORIGIN_WEIGHT * seen.replicas().size()
                    + (long) RESET_WEIGHT * undo.size();
        }
    }

    /// Whether a replacement is newer than an update at `replica`. Of equal times, that of the
    /// greater replica is newer, as for assignments.
    public static boolean isNewer(DotFun.Entry<Made> one, HybridTime time, ReplicaId replica) {
        var order = one.value().time().compareTo(time);
        return (order == 0 ? one.replica().compareTo(replica) : order) > 0;
    }

    /// The stamp of a loser's reset. It counts as a part of the winner: an update that has seen the
    /// winner has never seen the loser's content.
    ///
    /// Replicas may meet different winners first, and a total can keep the dot of its reset for
    /// ever. So it gets the last dot of the loser's content. Each reset that has seen the loser
    /// reaches further, and takes its place.
    public static Stamp undoing(
            Field.Effect<?, ?, ?> reset, DotFun.Entry<Made> loser, DotFun.Entry<Made> winner) {
        var last = new Dot(loser.replica(), Math.max(1, loser.counter() - 1));
        var dot = part(reset, true) == null ? winner.dot() : last;
        return new Stamp(dot, dot, loser.value().seen().with(last), winner.value().time());
    }

    /// The parts of a reset that can undo a replacement. Counters have their own, because their
    /// [stamp][#undoing] differs.
    public static List<Field.Effect<?, ?, ?>> undo(Field.Effect<?, ?, ?> reset) {
        return Stream.of(false, true)
                .<Field.Effect<?, ?, ?>>mapMulti((ofCounters, parts) -> {
                    var part = part(reset, ofCounters);
                    if (part != null) {
                        parts.accept(part);
                    }
                })
                .toList();
    }

    /// Names no increments of strings and scores: a copy assigns these values, and their increments
    /// survive as concurrent ones do. The reset of a `set_2p` would also remove equal elements of
    /// the winner, for ever.
    ///
    /// @param ofCounters whether the counters and HyperLogLogs are wanted, or all other objects
    private static Field.@Nullable Effect<?, ?, ?> part(
            Field.Effect<?, ?, ?> reset, boolean ofCounters) {
        var name = reset.field().key();
        return switch (reset.effect()) {
            case ResettableCounter.Effect _, HyperLogLog.Effect _ -> ofCounters ? reset : null;
            case RecursiveResetMap.Effect.Remove(var named) -> removal(name, named, ofCounters);
            case RecursiveResetMap.Effect.ClearWithLives(var named) ->
                    ofCounters
                            ? removal(name, named, true)
                            : effect(
                                    name,
                                    RecursiveResetMap.TYPE,
                                    new RecursiveResetMap.Effect.ClearWithLives(
                                            parts(named, false)));
            case Object _ when ofCounters -> null;
            case TwoPhaseSet.Operation _ -> null;
            case ScoredSet.Effect.Reset _ ->
                    effect(name, ScoredSet.TYPE, new ScoredSet.Effect.Reset(List.of()));
            case StringValue.Effect.Reset _ ->
                    effect(name, StringValue.TYPE, new StringValue.Effect.Reset(List.of()));
            default -> reset;
        };
    }

    private static Field.@Nullable Effect<?, ?, ?> removal(
            Bytes name, List<Field.Effect<?, ?, ?>> resets, boolean ofCounters) {
        var parts = parts(resets, ofCounters);
        return parts.isEmpty()
                ? null
                : effect(name, RecursiveResetMap.TYPE, new RecursiveResetMap.Effect.Remove(parts));
    }

    private static List<Field.Effect<?, ?, ?>> parts(
            List<Field.Effect<?, ?, ?>> resets, boolean ofCounters) {
        var parts = new ArrayList<Field.Effect<?, ?, ?>>();
        for (var reset : resets) {
            var part = part(reset, ofCounters);
            if (part != null) {
                parts.add(part);
            }
        }
        return parts;
    }

    private static <S extends Crdt<S, O, E>, O, E> Field.Effect<?, ?, ?> effect(
            Bytes name, DataType<S, O, E> type, E reset) {
        return new Field.Effect<>(new Field<>(name, type), reset);
    }

    /// The same after the resets of a replacement were applied.
    public Replacements withLost(Dot loser) {
        return new Replacements(made.map(loser::equals, Made::lost));
    }

    @Override
    public Prepared<Operation> prepare(Operation operation, ReplicaId self) {
        return operation instanceof Operation.Clear ? Prepared.nothing() : Prepared.as(operation);
    }

    @Override
    public Replacements apply(Operation effect, Stamp stamp) {
        var isDocument = effect.equals(Operation.RECORDED_DOCUMENT);
        if (!isDocument && !(effect instanceof Operation.Whole)) {
            return this;
        }
        var undo =
                effect instanceof Operation.Whole whole
                        ? whole.undo()
                        : List.<Field.Effect<?, ?, ?>>of();
        var seen = undo.isEmpty() ? VectorClock.EMPTY : stamp.seen();
        var added = new Made(stamp.time(), seen, undo, isDocument);
        var rest = made;
        for (var other : made.entries()) {
            if (stamp.saw(other.dot())
                    && !isNewer(other, stamp.time(), stamp.dot().replica())
                    && (!isDocument || other.value().isDocument())) {
                rest = rest.without(other.dot()::equals);
            }
        }
        return new Replacements(rest.with(stamp.dot(), added));
    }

    @Override
    public Replacements merge(VectorClock mine, Replacements other, VectorClock theirs) {
        var merged = new Replacements(made.merge(mine, other.made, theirs));
        for (var entry : other.made.entries()) {
            if (entry.value().undo().isEmpty()) {
                merged = merged.withLost(entry.dot());
            }
        }
        return merged;
    }

    /// Whether a replacement is remembered.
    @Override
    public Boolean value() {
        return !made.isEmpty();
    }

    @Override
    public long weight() {
        return Weighed.object(4) + made.weight();
    }

    @Override
    public boolean exists() {
        return false;
    }

    @Override
    public Replacements stabilize(VectorClock stable) {
        var rest = made.without(stable::contains);
        return rest == made ? this : new Replacements(rest);
    }

    @Override
    public DotSet awaitsStability() {
        return made.dots().firsts();
    }

    private static final class Type extends DeclaredType<Replacements, Operation, Operation> {

        private static final int WHOLE = 1;
        private static final int DOCUMENT = 2;
        private static final int RECORDED_DOCUMENT = 3;

        Type() {
            super(
                    "replacements",
                    NONE,
                    new Pieces<>(
                            (_, _) -> {},
                            (_, _, _) -> {
                                throw new IllegalArgumentException("replacements have no value");
                            }),
                    Extent.scalar(),
                    "replacements of the whole key: of concurrent ones the newest wins");
        }

        @Override
        public List<Syntax<Operation>> operations() {
            return List.of();
        }

        @Override
        public boolean inMaps() {
            return false;
        }

        @Override
        public boolean removes(Operation effect) {
            return true;
        }

        @Override
        public int effectLevel(Operation effect) {
            return Capability.WHOLE_VALUES.level();
        }

        @Override
        public int stateLevel(Replacements state) {
            return state.made.isEmpty() ? 0 : Capability.WHOLE_VALUES.level();
        }

        @Override
        public void writeEffect(Operation effect, CausalWriter out) {
            if (effect instanceof Operation.Whole(var undo)) {
                out.writeByte(WHOLE);
                writeResets(undo, out);
            } else {
                out.writeByte(effect.equals(Operation.DOCUMENT) ? DOCUMENT : RECORDED_DOCUMENT);
            }
        }

        @Override
        public Operation readEffect(CausalReader in) {
            var kind = Codes.readKind(in, RECORDED_DOCUMENT);
            return kind == WHOLE
                    ? new Operation.Whole(readResets(in))
                    : new Operation.Document(kind == RECORDED_DOCUMENT);
        }

        @Override
        public void writeState(Replacements state, CausalWriter out) {
            state.made.write(
                    out,
                    (_, made) -> {
                        out.writeTime(made.time());
                        out.writeClock(made.seen());
                        writeResets(made.undo(), out);
                        out.writeBoolean(made.isDocument());
                    });
        }

        @Override
        public Replacements readState(CausalReader in) {
            return new Replacements(
                    DotFun.read(
                            in,
                            _ ->
                                    new Made(
                                            in.readTime(),
                                            in.readClock(),
                                            readResets(in),
                                            in.readBoolean())));
        }

        private static void writeResets(List<Field.Effect<?, ?, ?>> resets, CausalWriter out) {
            out.writeVarint(resets.size());
            for (var reset : resets) {
                writeReset(reset, out);
            }
        }

        /// A reset lies at the level of its key, so it does not count as nested.
        private static <S extends Crdt<S, O, E>, O, E> void writeReset(
                Field.Effect<S, O, E> reset, CausalWriter out) {
            out.writeVarint(DataTypes.number(reset.field().type()));
            reset.field().type().writeEffect(reset.effect(), out);
        }

        private static List<Field.Effect<?, ?, ?>> readResets(CausalReader in) {
            return List.copyOf(
                    in.<Field.Effect<?, ?, ?>>readAll(
                            "resets", () -> readReset(Field.read(Bytes.EMPTY, in), in)));
        }

        private static <S extends Crdt<S, O, E>, O, E> Field.Effect<S, O, E> readReset(
                Field<S, O, E> object, CausalReader in) {
            var start = in.position();
            var effect = object.type().readEffect(in);
            if (object.type().reset().isEmpty() || !object.type().removes(effect)) {
                throw in.malformed(start, "a reset", "another effect of " + object.type().name());
            }
            return new Field.Effect<>(object, effect);
        }
    }
}
