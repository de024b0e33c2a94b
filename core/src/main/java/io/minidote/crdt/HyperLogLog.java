package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.NullCheck;
import io.minidote.base.Weighed;
import io.minidote.clock.DotSet;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.OriginTotals;
import io.minidote.crdt.dots.Original;
import io.minidote.crdt.dots.Rivals;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.dots.Sums;
import io.minidote.crdt.dots.TotalsFold;
import io.minidote.crdt.registers.Claims;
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
                            open.with(added.allClaims(), stamp));
            case Effect.Reset(var seen) ->
                    of(adds.without(seen, stamp), Registers.NONE, open.without(stamp::saw));
        };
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
}
