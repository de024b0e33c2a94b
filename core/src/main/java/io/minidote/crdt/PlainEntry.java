package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// One entry for a set, a map of strings or a sorted set: most updates of these types.
///
/// It is put into the bytes of [PackedEntries] without an object for the state: see [EntrySplice].
public sealed interface PlainEntry<S extends Crdt<S, O, E>, O, E> {

    DataType<S, O, E> type();

    Bytes name();

    /// The length of its name and value.
    default long length() {
        return name().length();
    }

    O operation();

    /// The effect of [#operation] on a state that is packed or empty.
    E effect();

    /// Skips the bytes behind the name of such an entry.
    void skip(CausalReader in);

    /// Writes the bytes behind its name.
    void write(Stamp stamp, CausalWriter out);

    /// The entry that an effect puts; empty if it does anything else.
    static Optional<PlainEntry<?, ?, ?>> of(Object effect) {
        if (effect instanceof AddWinsSet.Operation.Add(var elements) && elements.size() == 1) {
            return Optional.of(new OfSet(elements.getFirst()));
        }
        if (effect instanceof RecursiveResetMap.Effect.Update(var update)
                && update.effect() instanceof StringValue.Effect.Assign(var value, var increments)
                && increments.isEmpty()) {
            return Optional.of(new OfMap(update.field().key(), value));
        }
        if (effect instanceof ScoredSet.Effect.Add(var added)
                && added.size() == 1
                && added.getFirst().seen().isEmpty()) {
            return Optional.of(
                    new OfScoredSet(added.getFirst().member(), added.getFirst().score()));
        }
        return Optional.empty();
    }

    record OfSet(Bytes name)
            implements PlainEntry<AddWinsSet, AddWinsSet.Operation, AddWinsSet.Operation> {
        @Override
        public DataType<AddWinsSet, AddWinsSet.Operation, AddWinsSet.Operation> type() {
            return AddWinsSet.TYPE;
        }

        @Override
        public AddWinsSet.Operation operation() {
            return new AddWinsSet.Operation.Add(List.of(name));
        }

        @Override
        public AddWinsSet.Operation effect() {
            return operation();
        }

        @Override
        public void skip(CausalReader in) {
            in.skipVarints(3); // the count, and one dot
        }

        @Override
        public void write(Stamp stamp, CausalWriter out) {
            out.writeVarint(1);
            out.writeDot(stamp.dot());
        }
    }

    record OfMap(Bytes name, Bytes value)
            implements PlainEntry<
                    RecursiveResetMap, RecursiveResetMap.Operation, RecursiveResetMap.Effect> {
        @Override
        public DataType<RecursiveResetMap, RecursiveResetMap.Operation, RecursiveResetMap.Effect>
                type() {
            return RecursiveResetMap.TYPE;
        }

        @Override
        public long length() {
            return (long) name.length() + value.length();
        }

        @Override
        public RecursiveResetMap.Operation operation() {
            var field = new Field<>(name, StringValue.TYPE);
            return new RecursiveResetMap.Operation.Update(
                    field.change(new StringValue.Operation.Assign(value)));
        }

        @Override
        public RecursiveResetMap.Effect effect() {
            var field = new Field<>(name, StringValue.TYPE);
            return new RecursiveResetMap.Effect.Update(
                    new Field.Effect<>(field, new StringValue.Effect.Assign(value, List.of())));
        }

        @Override
        public void skip(CausalReader in) {
            var _ = PackedStrings.skip(in);
        }

        @Override
        public void write(Stamp stamp, CausalWriter out) {
            out.writeVarint(PackedStrings.STRING);
            StringValueType.writePlain(value, stamp, out);
        }
    }

    record OfScoredSet(Bytes name, ScoredSet.Score score)
            implements PlainEntry<ScoredSet, ScoredSet.Operation, ScoredSet.Effect> {
        @Override
        public DataType<ScoredSet, ScoredSet.Operation, ScoredSet.Effect> type() {
            return ScoredSet.TYPE;
        }

        @Override
        public ScoredSet.Operation operation() {
            return new ScoredSet.Operation.Add(Collections.singletonMap(name, score));
        }

        @Override
        public ScoredSet.Effect effect() {
            return new ScoredSet.Effect.Add(List.of(new ScoredSet.Added(name, score, List.of())));
        }

        @Override
        public void skip(CausalReader in) {
            var _ = PackedScores.skip(in);
        }

        @Override
        public void write(Stamp stamp, CausalWriter out) {
            out.writeVarint(1);
            out.writeDot(stamp.dot());
            PackedScores.write(stamp.time().packed(), score, out);
        }
    }
}
