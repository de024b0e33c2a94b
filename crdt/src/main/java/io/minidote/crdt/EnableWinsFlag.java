package io.minidote.crdt;

import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.DotSet;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Original;
import io.minidote.crdt.dots.Stamp;
import java.util.List;

/// A flag in which an enable wins over a concurrent disable.
///
/// @param enabling the enables that no later enable, disable or reset has seen
public record EnableWinsFlag(DotSet enabling)
        implements Crdt<EnableWinsFlag, EnableWinsFlag.Operation, EnableWinsFlag.Operation> {

    public static final EnableWinsFlag EMPTY = new EnableWinsFlag(DotSet.EMPTY);

    public static final DataType<EnableWinsFlag, Operation, Operation> TYPE = new Type();

    public sealed interface Operation {

        record Enable() implements Operation {}

        record Disable() implements Operation {}

        record Reset() implements Operation {}
    }

    @Override
    public Prepared<Operation> prepare(Operation operation, ReplicaId self) {
        return !(operation instanceof Operation.Enable) && enabling.isEmpty()
                ? Prepared.nothing()
                : Prepared.as(operation);
    }

    @Override
    public EnableWinsFlag apply(Operation operation, Stamp stamp) {
        var rest = enabling.without(stamp::saw);
        return new EnableWinsFlag(
                switch (operation) {
                    case Operation.Enable() -> rest.with(stamp.dot());
                    case Operation.Disable(), Operation.Reset() -> rest;
                });
    }

    @Override
    public Prepared<Operation> again(Operation effect, Original original) {
        return original.sawAll(enabling) ? prepare(effect, original.self()) : Prepared.nothing();
    }

    @Override
    public EnableWinsFlag merge(VectorClock mine, EnableWinsFlag other, VectorClock theirs) {
        return new EnableWinsFlag(enabling.merge(mine, other.enabling, theirs));
    }

    @Override
    public Boolean value() {
        return !enabling.isEmpty();
    }

    @Override
    public long weight() {
        return Weighed.object(4) + enabling.weight();
    }

    /// A disabled flag equals one that was never enabled.
    @Override
    public boolean exists() {
        return !enabling.isEmpty();
    }

    private static final class Type extends SimpleType<EnableWinsFlag, Operation> {

        Type() {
            super(
                    "flag_ew",
                    EMPTY,
                    Pieces.flag(new Operation.Enable()),
                    Extent.scalar(),
                    "a flag in which an enable wins over a concurrent disable",
                    List.of(
                            plain("enable", "sets the flag", new Operation.Enable()),
                            plain(
                                    "disable",
                                    "clears the flag, except for enables it has not seen",
                                    new Operation.Disable()),
                            plain("reset", "does the same as disable", new Operation.Reset())));
        }

        @Override
        public void writeState(EnableWinsFlag state, CausalWriter out) {
            out.writeDots(state.enabling);
        }

        @Override
        public EnableWinsFlag readState(CausalReader in) {
            return new EnableWinsFlag(in.readDots());
        }
    }
}
