package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.DotSet;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Beaten;
import io.minidote.crdt.dots.DotFun;
import io.minidote.crdt.dots.Original;
import io.minidote.crdt.dots.Rivals;
import io.minidote.crdt.dots.Stamp;
import java.util.List;
import java.util.Optional;

/// A register that shows the newest of several concurrent assignments.
///
/// The others are kept until they are stable, because a reset that has not seen them may undo the
/// newest one. An example with three replicas: a assigns; b assigns, later by its clock; c, which
/// has received only b's assignment, resets. The assignment of a remains.
///
/// @param assigned the assignments that no assignment and no reset has seen
public record LastWriterWinsRegister(DotFun<LastWriterWinsRegister.Assigned> assigned)
        implements Crdt<
                LastWriterWinsRegister,
                LastWriterWinsRegister.Operation,
                LastWriterWinsRegister.Operation> {

    public static final LastWriterWinsRegister EMPTY = new LastWriterWinsRegister(DotFun.empty());

    public static final DataType<LastWriterWinsRegister, Operation, Operation> TYPE = new Type();

    public record Assigned(HybridTime time, Bytes value) implements DotFun.Timed {
        @Override
        public long weight() {
            return Weighed.object(8) + time.weight() + value.weight();
        }
    }

    public sealed interface Operation {

        record Assign(Bytes value) implements Operation {}

        record Reset() implements Operation {}
    }

    @Override
    public Prepared<Operation> prepare(Operation operation, ReplicaId self) {
        return operation instanceof Operation.Reset && assigned.isEmpty()
                ? Prepared.nothing()
                : Prepared.as(operation);
    }

    @Override
    public LastWriterWinsRegister apply(Operation operation, Stamp stamp) {
        var rest = assigned.without(stamp::saw);
        return new LastWriterWinsRegister(
                switch (operation) {
                    case Operation.Assign(var value) ->
                            rest.with(stamp.dot(), new Assigned(stamp.time(), value));
                    case Operation.Reset() -> rest;
                });
    }

    @Override
    public Prepared<Operation> again(Operation effect, Original original) {
        if (effect instanceof Operation.Assign) {
            return Rivals.isNewest(assigned, original, Assigned::value)
                    ? Prepared.as(effect)
                    : Prepared.nothing();
        }
        if (DotFun.newest(assigned).filter(shown -> original.saw(shown.dot())).isEmpty()) {
            return Prepared.nothing();
        }
        Rivals.noteReplaced(assigned, original, Assigned::value);
        return Prepared.as(effect);
    }

    @Override
    public LastWriterWinsRegister merge(
            VectorClock mine, LastWriterWinsRegister other, VectorClock theirs) {
        return new LastWriterWinsRegister(assigned.merge(mine, other.assigned, theirs));
    }

    /// Empty bytes if nothing is assigned.
    @Override
    public Bytes value() {
        return DotFun.newest(assigned).map(entry -> entry.value().value()).orElse(Bytes.EMPTY);
    }

    @Override
    public long weight() {
        return Weighed.object(4) + assigned.weight();
    }

    @Override
    public boolean exists() {
        return !assigned.isEmpty();
    }

    @Override
    public List<Beaten> beaten() {
        return Beaten.of(assigned, Assigned::value);
    }

    @Override
    public Optional<HybridTime> assignedAt(ReplicaId origin) {
        return DotFun.newestOf(assigned, origin);
    }

    @Override
    public LastWriterWinsRegister stabilize(VectorClock stable) {
        var left = DotFun.withoutBeaten(assigned, stable);
        return left == assigned ? this : new LastWriterWinsRegister(left);
    }

    @Override
    public DotSet awaitsStability() {
        return DotFun.beaten(assigned).firsts();
    }

    private static final class Type extends SimpleType<LastWriterWinsRegister, Operation> {

        Type() {
            super(
                    "register_lww",
                    EMPTY,
                    Pieces.word(LastWriterWinsRegister::value, Operation.Assign::new),
                    Extent.scalar(),
                    "a register where the newest of several concurrent assignments wins",
                    assignments(
                            Operation.Assign::new, Operation.Assign::value, new Operation.Reset()));
        }

        @Override
        public void writeState(LastWriterWinsRegister state, CausalWriter out) {
            state.assigned.write(
                    out,
                    (_, assigned) -> {
                        out.writeTime(assigned.time());
                        out.writeBytes(assigned.value());
                    });
        }

        @Override
        public LastWriterWinsRegister readState(CausalReader in) {
            return new LastWriterWinsRegister(
                    DotFun.read(in, _ -> new Assigned(in.readTime(), in.readBytes())));
        }
    }
}
