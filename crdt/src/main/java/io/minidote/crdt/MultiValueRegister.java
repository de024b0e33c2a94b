package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.DotFun;
import io.minidote.crdt.dots.Original;
import io.minidote.crdt.dots.Rivals;
import io.minidote.crdt.dots.Stamp;
import java.util.List;

/// A register that shows every assignment that no other has seen: several, if they were concurrent.
///
/// @param assigned the assignments that no assignment and no reset has seen
public record MultiValueRegister(DotFun<Bytes> assigned)
        implements Crdt<
                MultiValueRegister, MultiValueRegister.Operation, MultiValueRegister.Operation> {

    public static final MultiValueRegister EMPTY = new MultiValueRegister(DotFun.empty());

    public static final DataType<MultiValueRegister, Operation, Operation> TYPE = new Type();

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
    public MultiValueRegister apply(Operation operation, Stamp stamp) {
        var rest = assigned.without(stamp::saw);
        return new MultiValueRegister(
                switch (operation) {
                    case Operation.Assign(var value) -> rest.with(stamp.dot(), value);
                    case Operation.Reset() -> rest;
                });
    }

    @Override
    public Prepared<Operation> again(Operation effect, Original original) {
        if (original.sawAll(assigned.dots())) {
            return prepare(effect, original.self());
        }
        return effect instanceof Operation.Reset && !original.sawAny(assigned.dots())
                ? Prepared.nothing()
                : Prepared.refused(Rivals.UNSEEN);
    }

    @Override
    public MultiValueRegister merge(
            VectorClock mine, MultiValueRegister other, VectorClock theirs) {
        return new MultiValueRegister(assigned.merge(mine, other.assigned, theirs));
    }

    /// Sorted, without duplicates.
    @Override
    public List<Bytes> value() {
        return assigned.entries().stream().map(DotFun.Entry::value).sorted().distinct().toList();
    }

    @Override
    public long weight() {
        return Weighed.object(4) + assigned.weight();
    }

    @Override
    public boolean exists() {
        return !assigned.isEmpty();
    }

    private static final class Type extends SimpleType<MultiValueRegister, Operation> {

        Type() {
            super(
                    "register_mv",
                    EMPTY,
                    new Pieces<>(Type::pieces, Type::operations),
                    Extent.shared(register -> register.value().size()),
                    "a register that keeps every one of several concurrent assignments",
                    assignments(
                            Operation.Assign::new, Operation.Assign::value, new Operation.Reset()));
        }

        /// An assignment can restore only a single value.
        private static void pieces(MultiValueRegister register, Pieces.Sink sink) {
            var values = register.value();
            if (values.size() > 1) {
                sink.refuseCopy();
            }
            sink.add(Pieces.Verb.ASSIGN, values);
        }

        private static List<Operation> operations(
                Pieces.Verb verb, List<Bytes> words, Pieces.Target target) {
            Pieces.require(verb == Pieces.Verb.ASSIGN);
            return List.of(new Operation.Assign(words.getFirst()));
        }

        @Override
        public void writeState(MultiValueRegister state, CausalWriter out) {
            state.assigned.write(out, CausalWriter::writeBytes);
        }

        @Override
        public MultiValueRegister readState(CausalReader in) {
            return new MultiValueRegister(DotFun.read(in, CausalReader::readBytes));
        }
    }
}
