package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.NullCheck;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.DotSet;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.HyperLogLog.Effect;
import io.minidote.crdt.HyperLogLog.Operation;
import io.minidote.crdt.dots.Codes;
import io.minidote.crdt.dots.OriginTotals;
import io.minidote.crdt.dots.Original;
import io.minidote.crdt.dots.Rivals;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.dots.Sums;
import io.minidote.crdt.dots.TotalsFold;
import io.minidote.crdt.registers.Claims;
import io.minidote.crdt.registers.Ranks;
import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// An estimate of the number of different elements, in a few kilobytes. A reset undoes the adds
/// that it has seen; concurrent adds count.
///
/// Each of many registers shows the highest rank that a live add claims for it ([Registers]). A
/// reset may have seen only some of the adds, and only their dots tell which ones remain. So a
/// claim keeps its dots as long as such a reset may arrive: it is _open_. Every later reset has
/// seen all stable adds, so of the stable claims only the highest one of each register is kept,
/// without dots. These claims are _closed_, and are undone together.
///
/// In a merge, one side may have applied a reset that the other side has not. Then the closed
/// claims of the other side are dropped. The undone adds of each replica tell whether that is so
/// ([OriginTotals]).
///
/// @param adds the adds of each replica, and the part that is undone; all totals are 0
/// @param registers the highest claim of each register. It is closed unless it is open
/// @param open the claims with their dots
public record HyperLogLog(OriginTotals adds, Registers registers, Claims open)
        implements Crdt<HyperLogLog, HyperLogLog.Operation, HyperLogLog.Effect> {

    public static final HyperLogLog EMPTY =
            new HyperLogLog(OriginTotals.NONE, Registers.NONE, Claims.NONE);

    public static final DataType<HyperLogLog, Operation, Effect> TYPE = new HyperLogLogType();

    public sealed interface Operation {

        /// @param elements if empty, the add still creates the object
        record Add(List<Bytes> elements) implements Operation {
            public Add {
                elements = NullCheck.copy(elements, "elements");
            }
        }

        /// Adds all elements that these registers have counted.
        record Merge(Registers registers) implements Operation {}

        record Reset() implements Operation {}
    }

    public sealed interface Effect {

        /// @param begins whether a frame begins with it: see [OriginTotals]
        record Add(Registers registers, boolean begins) implements Effect {}

        /// @param seen the adds that its issuer had seen, except in its own transaction
        record Reset(List<OriginTotals.Seen> seen) implements Effect {
            public Reset {
                seen = List.copyOf(seen);
            }
        }
    }

    @Override
    public Prepared<Effect> prepare(Operation operation, ReplicaId self) {
        return switch (operation) {
            case Operation.Add(var elements) -> add(Registers.of(elements), self);
            case Operation.Merge(var registers) -> add(registers, self);
            case Operation.Reset() ->
                    exists() ? Prepared.as(new Effect.Reset(adds.seen())) : Prepared.nothing();
        };
    }

    /// An add has an effect even if it changes no register: it counts if a concurrent reset undoes
    /// the other adds.
    private Prepared<Effect> add(Registers registers, ReplicaId self) {
        return Prepared.as(new Effect.Add(registers, adds.begins(self)));
    }

    @Override
    public Prepared<Effect> confirm(Effect effect, ReplicaId self) {
        return switch (effect) {
            case Effect.Add(var registers, _) -> add(registers, self);
            case Effect.Reset _ -> Prepared.as(effect);
        };
    }

    @Override
    public Optional<Predicate<Effect>> undoes(Operation operation) {
        return operation instanceof Operation.Reset ? Optional.of(_ -> true) : Optional.empty();
    }

    @Override
    public HyperLogLog apply(Effect effect, Stamp stamp) {
        return switch (effect) {
            case Effect.Add(var added, var begins) ->
                    new HyperLogLog(
                            adds.plus(Sums.ZERO, begins, stamp.dot()),
                            registers.with(added),
                            open.with(added.asAdded(), stamp));
            case Effect.Reset(var seen) -> reset(adds.without(seen, stamp), stamp);
        };
    }

    /// Of many concurrent resets, only the first passes the claims that stay.
    private HyperLogLog reset(OriginTotals left, Stamp stamp) {
        if (!left.live()) {
            return new HyperLogLog(left, Registers.NONE, Claims.NONE);
        }
        var rest = open.without(stamp);
        return open.areAll()
                ? new HyperLogLog(left, registers.lowered(open.seenBy(stamp), rest::has), rest)
                : of(left, Registers.NONE, rest);
    }

    @Override
    public HyperLogLog applyStable(Effect effect, Stamp stamp, VectorClock stable) {
        var after =
                effect instanceof Effect.Add(var added, var begins)
                        ? new HyperLogLog(
                                adds.plus(Sums.ZERO, begins, stamp.dot()),
                                registers.with(added),
                                open)
                        : apply(effect, stamp);
        return after.stabilize(stable);
    }

    static HyperLogLog of(OriginTotals adds, Registers closed, Claims open) {
        return new HyperLogLog(adds, closed.with(registers(open)), open);
    }

    private static Registers registers(Claims open) {
        return open == Claims.NONE ? Registers.NONE : Registers.of(open.numbers());
    }

    @Override
    public Prepared<Effect> again(Effect effect, Original original) {
        return switch (effect) {
            case Effect.Add _ -> confirm(effect, original.self());
            case Effect.Reset(var seen) ->
                    switch (Rivals.reset(adds, seen, original)) {
                        case REISSUE -> prepare(new Operation.Reset(), original.self());
                        case SKIP -> Prepared.nothing();
                        case REFUSE -> Prepared.refused(Rivals.UNSEEN);
                    };
        };
    }

    @Override
    public HyperLogLog merge(VectorClock mine, HyperLogLog other, VectorClock theirs) {
        var here = adds.undoneIn(other.adds, theirs) ? Registers.NONE : closed();
        var there = other.adds.undoneIn(adds, mine) ? Registers.NONE : other.closed();
        var left = open.merge(mine, other.open, theirs);
        return of(adds.merge(mine, other.adds, theirs), here.with(there), left);
    }

    @Override
    public HyperLogLog stabilize(VectorClock stable) {
        var rest = adds.stabilize(stable);
        var left = open.stabilize(stable);
        return rest == adds && left == open ? this : new HyperLogLog(rest, registers, left);
    }

    @Override
    public HyperLogLog foldTotals(TotalsFold fold) {
        var folded = fold.apply(adds);
        return folded == adds ? this : new HyperLogLog(folded, registers, open);
    }

    @Override
    public HyperLogLog packed() {
        var packed = open.packed();
        return packed == open ? this : new HyperLogLog(adds, registers, packed);
    }

    @Override
    public DotSet awaitsStability() {
        return open == Claims.NONE
                ? adds.awaitsStability()
                : open.firsts().with(adds.awaitsStability()).firsts();
    }

    @Override
    public boolean isUnstable() {
        return open != Claims.NONE || !adds.awaitsStability().isEmpty();
    }

    /// The highest stable claims of the registers without an open claim that is as high.
    public Registers closed() {
        return registers.above(registers(open));
    }

    /// Whether adding the elements of these registers would leave the estimate unchanged.
    public boolean covers(Registers others) {
        return registers.covers(others);
    }

    /// The estimated number of different elements, with a standard error of 0.81 %.
    @Override
    public Long value() {
        return registers().estimate();
    }

    @Override
    public long weight() {
        return Weighed.object(12) + adds.weight() + registers.weight() + open.weight();
    }

    @Override
    public boolean exists() {
        return adds.live();
    }

    /// The operations and the codec of a [HyperLogLog].
    static final class HyperLogLogType extends DeclaredType<HyperLogLog, Operation, Effect> {

        private static final int ADD = 1;
        private static final int RESET = 2;

        HyperLogLogType() {
            super(
                    "hyperloglog",
                    HyperLogLog.EMPTY,
                    Pieces.one(
                            Pieces.Verb.ADD,
                            log -> log.registers().claims().mapToObj(Bytes::of).toList(),
                            words ->
                                    new Operation.Merge(
                                            Registers.of(
                                                    words.stream()
                                                            .mapToInt(HyperLogLogType::claim)))),
                    Extent.scalar(),
                    "the approximate number of different elements, in little memory");
        }

        @Override
        public List<Syntax<Operation>> operations() {
            return List.of(
                    Syntax.elements("add", "counts elements, each once", Operation.Add::new),
                    Syntax.plain("reset", "undoes every add it has seen", new Operation.Reset()));
        }

        @Override
        public int changedElements(Effect effect) {
            return effect instanceof Effect.Add it ? 1 + (int) (it.registers().weight() >> 7) : 1;
        }

        @Override
        public boolean removes(Effect effect) {
            return effect instanceof Effect.Reset;
        }

        @Override
        public void writeEffect(Effect effect, CausalWriter out) {
            switch (effect) {
                case Effect.Add(var registers, var begins) -> {
                    out.writeByte(ADD);
                    out.writeBoolean(begins);
                    registers.write(out);
                }
                case Effect.Reset(var seen) -> {
                    out.writeByte(RESET);
                    OriginTotals.writeSeen(out, seen, Codes.Sum.WHOLE);
                }
            }
        }

        @Override
        public Effect readEffect(CausalReader in) {
            if (Codes.readKind(in, RESET) == RESET) {
                return new Effect.Reset(OriginTotals.readSeen(in, Codes.Sum.WHOLE));
            }
            var begins = in.readBoolean();
            return new Effect.Add(Registers.read(in), begins);
        }

        @Override
        public void writeState(HyperLogLog state, CausalWriter out) {
            state.adds().write(out, Codes.Sum.WHOLE);
            state.closed().write(out);
            state.open().write(out);
        }

        @Override
        public HyperLogLog readState(CausalReader in) {
            var adds = OriginTotals.read(in, Codes.Sum.WHOLE);
            var start = in.position();
            var closed = Registers.read(in);
            var state = HyperLogLog.of(adds, closed, Claims.read(in));
            if (!state.closed().equals(closed)) {
                throw in.malformed(start, "closed claims above the open ones", closed.toString());
            }
            return state;
        }

        @Override
        public void writeImage(HyperLogLog state, ImageWriter image) {
            state.adds().write(image.item(), Codes.Sum.WHOLE);
            state.registers().write(image.item());
            state.open().writeImage(image);
        }

        @Override
        public HyperLogLog readImage(ImageReader image) {
            return new HyperLogLog(
                    OriginTotals.read(image.item(), Codes.Sum.WHOLE),
                    Registers.read(image.item()),
                    Claims.readImage(
                            image, claims -> Registers.of(Arrays.stream(claims)).asAdded()));
        }

        /// Each use decodes all claims, so only about a hundred are kept as bytes.
        @Override
        public int longestKept(HyperLogLog state) {
            return state.open() == Claims.NONE && state.registers().weight() <= 512 ? 1_024 : 0;
        }

        private static int claim(Bytes word) {
            var claim = Pieces.natural(word);
            Pieces.require(claim <= Integer.MAX_VALUE && Ranks.isClaim((int) claim));
            return (int) claim;
        }
    }
}
