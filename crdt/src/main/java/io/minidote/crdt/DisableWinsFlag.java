package io.minidote.crdt;

import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.DotSet;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Original;
import io.minidote.crdt.dots.RemoveWinsDots;
import io.minidote.crdt.dots.Stamp;
import java.util.List;

/// A flag in which a disable wins over a concurrent enable.
///
/// @param enabled the enables and disables that no later update has seen
public record DisableWinsFlag(RemoveWinsDots enabled)
        implements Crdt<DisableWinsFlag, DisableWinsFlag.Operation, DisableWinsFlag.Operation> {

    public static final DisableWinsFlag EMPTY = new DisableWinsFlag(RemoveWinsDots.NOTHING);

    public static final DataType<DisableWinsFlag, Operation, Operation> TYPE = new Type();

    public sealed interface Operation {

        record Enable() implements Operation {}

        record Disable() implements Operation {}

        /// Undoes enables and disables alike.
        record Reset() implements Operation {}
    }

    /// Disabling a cleared flag has an effect: it wins over a concurrent enable.
    @Override
    public Prepared<Operation> prepare(Operation operation, ReplicaId self) {
        return operation instanceof Operation.Reset && enabled.isEmpty()
                ? Prepared.nothing()
                : Prepared.as(operation);
    }

    @Override
    public DisableWinsFlag apply(Operation operation, Stamp stamp) {
        return new DisableWinsFlag(
                switch (operation) {
                    case Operation.Enable() -> enabled.added(stamp);
                    case Operation.Disable() -> enabled.removed(stamp);
                    case Operation.Reset() -> enabled.without(stamp::saw);
                });
    }

    @Override
    public Prepared<Operation> again(Operation effect, Original original) {
        var isNeeded =
                switch (effect) {
                    case Operation.Enable() -> enabled.takesAdd(original);
                    case Operation.Disable() -> {
                        enabled.noteRemove(original);
                        yield true;
                    }
                    case Operation.Reset() -> enabled.isResetBy(original);
                };
        return isNeeded ? prepare(effect, original.self()) : Prepared.nothing();
    }

    @Override
    public DisableWinsFlag merge(VectorClock mine, DisableWinsFlag other, VectorClock theirs) {
        return new DisableWinsFlag(enabled.merge(mine, other.enabled, theirs));
    }

    @Override
    public Boolean value() {
        return enabled.there();
    }

    @Override
    public long weight() {
        return Weighed.object(4) + enabled.weight();
    }

    /// A disabled flag equals one that was never enabled.
    @Override
    public boolean exists() {
        return enabled.there();
    }

    @Override
    public DisableWinsFlag stabilize(VectorClock stable) {
        return new DisableWinsFlag(enabled.stabilize(stable));
    }

    @Override
    public DotSet awaitsStability() {
        return enabled.awaitsStability().firsts();
    }

    private static final class Type extends SimpleType<DisableWinsFlag, Operation> {

        Type() {
            super(
                    "flag_dw",
                    EMPTY,
                    Pieces.flag(new Operation.Enable()),
                    Extent.scalar(),
                    "a flag in which a disable wins over a concurrent enable",
                    List.of(
                            plain(
                                    "enable",
                                    "sets the flag, unless there is a disable it has not seen",
                                    new Operation.Enable()),
                            plain(
                                    "disable",
                                    "clears the flag, also against enables that have not seen it",
                                    new Operation.Disable()),
                            plain(
                                    "reset",
                                    "undoes the enables and disables it has seen",
                                    new Operation.Reset())));
        }

        @Override
        public void writeState(DisableWinsFlag state, CausalWriter out) {
            state.enabled.write(out);
        }

        @Override
        public DisableWinsFlag readState(CausalReader in) {
            return new DisableWinsFlag(RemoveWinsDots.read(in));
        }
    }
}
