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
import java.util.List;
import java.util.Optional;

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
/// content, and it beats each concurrent replacement that they would beat.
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
        /// type. It leaves no record: the root has a time. A replica that is behind adds a [Whole]
        /// for a new key.
        record Document() implements Operation {}

        Operation CLEAR = new Clear();
        Operation WHOLE = new Whole(List.of());
        Operation DOCUMENT = new Document();
    }

    /// @param seen the events that its issuer had seen, if its resets need them
    /// @param undo empty once it has lost
    public record Made(HybridTime time, VectorClock seen, List<Field.Effect<?, ?, ?>> undo)
            implements Weighed {

        private static final int RESET_WEIGHT = 64;
        private static final int ORIGIN_WEIGHT = 12;

        private Made lost() {
            return new Made(time, VectorClock.EMPTY, List.of());
        }

        /// Whether it has written an object of this type, and has not lost.
        public boolean has(DataType<?, ?, ?> type) {
            return undo.stream().anyMatch(reset -> reset.field().type() == type);
        }

        @Override
        public long weight() {
            return Weighed.object(12)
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
            DataType<?, ?, ?> type, DotFun.Entry<Made> loser, DotFun.Entry<Made> winner) {
        var last = new Dot(loser.replica(), Math.max(1, loser.counter() - 1));
        var dot = type == ResettableCounter.TYPE || type == HyperLogLog.TYPE ? last : winner.dot();
        return new Stamp(dot, dot, loser.value().seen().with(last), winner.value().time());
    }

    /// The part of a reset that can undo a replacement. It names no totals inside a collection, so
    /// the increments of elements survive, as concurrent ones do. The reset of a `set_2p` would
    /// also remove equal elements of the winner, for ever.
    public static Optional<Field.Effect<?, ?, ?>> undo(Field.Effect<?, ?, ?> reset) {
        return Optional.ofNullable(
                switch (reset.effect()) {
                    case TwoPhaseSet.Operation _ -> null;
                    case ResettableCounter.Effect _, HyperLogLog.Effect _ -> reset;
                    case ScoredSet.Effect.Reset _ ->
                            unnamed(ScoredSet.TYPE, new ScoredSet.Effect.Reset(List.of()));
                    case RecursiveResetMap.Effect.ClearWithLives(var named) ->
                            unnamed(
                                    RecursiveResetMap.TYPE,
                                    new RecursiveResetMap.Effect.ClearWithLives(
                                            named.stream()
                                                    .filter(it -> !namesTotals(it))
                                                    .toList()));
                    default -> namesTotals(reset) ? null : reset;
                });
    }

    private static <S extends Crdt<S, O, E>, O, E> Field.Effect<?, ?, ?> unnamed(
            DataType<S, O, E> type, E reset) {
        return new Field.Effect<>(new Field<>(Bytes.EMPTY, type), reset);
    }

    private static boolean namesTotals(Field.Effect<?, ?, ?> reset) {
        return switch (reset.effect()) {
            case ResettableCounter.Effect _, HyperLogLog.Effect _ -> true;
            case StringValue.Effect.Reset string -> !string.seen().isEmpty();
            case ScoredSet.Effect.Reset(var members) ->
                    members.stream().anyMatch(member -> !member.increases().isEmpty());
            case RecursiveResetMap.Effect.Remove(var named) ->
                    named.stream().anyMatch(Replacements::namesTotals);
            case RecursiveResetMap.Effect.ClearWithLives(var named) ->
                    named.stream().anyMatch(Replacements::namesTotals);
            default -> false;
        };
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
        if (!(effect instanceof Operation.Whole(var undo))) {
            return this;
        }
        var added = new Made(stamp.time(), undo.isEmpty() ? VectorClock.EMPTY : stamp.seen(), undo);
        var rest = made;
        for (var other : made.entries()) {
            if (stamp.saw(other.dot()) && !isNewer(other, stamp.time(), stamp.dot().replica())) {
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
                out.writeByte(DOCUMENT);
            }
        }

        @Override
        public Operation readEffect(CausalReader in) {
            return Codes.readKind(in, DOCUMENT) == WHOLE
                    ? new Operation.Whole(readResets(in))
                    : Operation.DOCUMENT;
        }

        @Override
        public void writeState(Replacements state, CausalWriter out) {
            state.made.write(
                    out,
                    (_, made) -> {
                        out.writeTime(made.time());
                        out.writeClock(made.seen());
                        writeResets(made.undo(), out);
                    });
        }

        @Override
        public Replacements readState(CausalReader in) {
            return new Replacements(
                    DotFun.read(in, _ -> new Made(in.readTime(), in.readClock(), readResets(in))));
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
