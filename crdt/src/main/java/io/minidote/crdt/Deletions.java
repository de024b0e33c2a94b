package io.minidote.crdt;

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
import io.minidote.crdt.dots.Original;
import io.minidote.crdt.dots.Stamp;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// The deletions of a key that win over concurrent updates.
///
/// A deletion empties all objects at its key, except those that cannot be reset, and is remembered
/// here until it is stable. An update of the key that has not seen a remembered deletion is
/// skipped. So the key holds the outcome of the updates that have seen every deletion, in each
/// order in which deletions and updates can arrive.
///
/// An update that counts never builds on one that does not. If u saw v, and v did not see the
/// deletion d, then u saw v emptied or skipped, or did not see d either.
///
/// A later deletion replaces those that it has seen: an update that has not seen the earlier one
/// has not seen the later one.
///
/// The replica's state empties and skips, because it has all objects of a key. For a string in a
/// map, the map does so.
///
/// @param made the remembered deletions, each with its time
public record Deletions(DotFun<HybridTime> made)
        implements Crdt<Deletions, Deletions.Operation, Deletions.Operation> {

    public static final Deletions NONE = new Deletions(DotFun.empty());

    public static final DataType<Deletions, Operation, Operation> TYPE = new Type();

    /// The note on an effect that is not reissued because of a deletion.
    public static final String WINS = "it has lost against a concurrent deletion";

    public enum Operation {
        DELETE
    }

    /// Whether an update counts that has seen the dots which `saw` accepts.
    public boolean allSeen(Predicate<Dot> saw) {
        return !made.anyMatch(deletion -> !saw.test(deletion.dot()));
    }

    /// The first deletion that such an update has not seen.
    public Optional<DotFun.Entry<HybridTime>> unseen(Predicate<Dot> saw) {
        return made.entries().stream().filter(deletion -> !saw.test(deletion.dot())).findFirst();
    }

    /// Deleting a key that holds nothing has an effect: it wins over concurrent updates that have
    /// not arrived.
    @Override
    public Prepared<Operation> prepare(Operation operation, ReplicaId self) {
        return Prepared.as(operation);
    }

    @Override
    public Optional<Predicate<Operation>> undoes(Operation operation) {
        return Optional.of(_ -> true);
    }

    @Override
    public Deletions apply(Operation operation, Stamp stamp) {
        return new Deletions(made.without(stamp::saw).with(stamp.dot(), stamp.time()));
    }

    @Override
    public Prepared<Operation> again(Operation effect, Original original) {
        if (!allSeen(original::saw)) {
            original.note("the key was also deleted concurrently");
        }
        return Prepared.as(effect);
    }

    @Override
    public Deletions merge(VectorClock mine, Deletions other, VectorClock theirs) {
        return new Deletions(made.merge(mine, other.made, theirs));
    }

    /// Whether a deletion is remembered.
    @Override
    public Boolean value() {
        return !made.isEmpty();
    }

    @Override
    public long weight() {
        return Weighed.object(4) + made.weight();
    }

    /// A deletion is not an object that clients see.
    @Override
    public boolean exists() {
        return false;
    }

    @Override
    public Deletions stabilize(VectorClock stable) {
        return new Deletions(made.without(stable::contains));
    }

    @Override
    public DotSet awaitsStability() {
        return made.dots().firsts();
    }

    private static final class Type extends DeclaredType<Deletions, Operation, Operation> {

        private static final int DELETE = 1;

        Type() {
            super(
                    "deletions",
                    NONE,
                    new Pieces<>(
                            (_, _) -> {},
                            (_, _, _) -> {
                                throw new IllegalArgumentException("deletions have no value");
                            }),
                    Extent.scalar(),
                    "deletions of everything at the key that win over concurrent updates");
        }

        /// A deletion has no value that could expire or be reset.
        @Override
        public List<Syntax<Operation>> operations() {
            return List.of(
                    Syntax.plain(
                            "delete",
                            "deletes the content of the key, and every update that has not seen it",
                            Operation.DELETE));
        }

        /// A deletion applies to all objects of a key.
        @Override
        public boolean inMaps() {
            return false;
        }

        @Override
        public boolean removes(Operation effect) {
            return true;
        }

        @Override
        public void writeEffect(Operation effect, CausalWriter out) {
            out.writeByte(DELETE);
        }

        @Override
        public Operation readEffect(CausalReader in) {
            var _ = Codes.readKind(in, DELETE);
            return Operation.DELETE;
        }

        @Override
        public void writeState(Deletions state, CausalWriter out) {
            state.made.write(out, CausalWriter::writeTime);
        }

        @Override
        public Deletions readState(CausalReader in) {
            return new Deletions(DotFun.read(in, CausalReader::readTime));
        }
    }
}
