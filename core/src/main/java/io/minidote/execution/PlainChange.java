package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.EntrySplice;
import io.minidote.crdt.Key;
import io.minidote.crdt.PlainCounter;
import io.minidote.crdt.PlainEntry;
import io.minidote.crdt.PushSplice;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.Stamp;
import io.minidote.crdt.StringValue;
import io.minidote.state.Objects;
import io.minidote.transaction.Effect;

/// A change that needs no object for the state before it: see [PlainUpdates].
sealed interface PlainChange<S extends Crdt<S, O, E>, O, E> {

    /// Upper bound of the weight of a collection with one entry, without names and values.
    long MOST_AROUND = 1 << 10;

    Key<S, O, E> key();

    O operation();

    E effect();

    default Effect<S, O, E> at(int offset) {
        return new Effect<>(offset, key(), effect());
    }

    void install(WorkingState state, Stamp stamp);

    /// Upper bound of the growth of memory.
    long weight();

    record Assignment(
            Key<StringValue, StringValue.Operation, StringValue.Effect> key,
            StringValue.Operation.Assign operation,
            StringValue.Effect.Assign effect)
            implements PlainChange<StringValue, StringValue.Operation, StringValue.Effect> {

        @Override
        public void install(WorkingState state, Stamp stamp) {
            state.plain().assign(key, operation.bytes(), stamp);
        }

        @Override
        public long weight() {
            return Objects.plainWeight(key, operation.bytes());
        }
    }

    record Increment(
            Key<StringValue, StringValue.Operation, StringValue.Effect> key,
            long n,
            PlainCounter after)
            implements PlainChange<StringValue, StringValue.Operation, StringValue.Effect> {

        @Override
        public StringValue.Operation operation() {
            return new StringValue.Operation.Increment(n);
        }

        @Override
        public StringValue.Effect effect() {
            return new StringValue.Effect.Increment(n, after.begins());
        }

        @Override
        public void install(WorkingState state, Stamp stamp) {
            state.plain().put(key, after);
        }

        @Override
        public long weight() {
            return Objects.plainWeight(key, Bytes.EMPTY) + PlainCounter.MOST_WEIGHT;
        }
    }

    record Put<S extends Crdt<S, O, E>, O, E>(
            Key<S, O, E> key, PlainEntry<S, O, E> entry, EntrySplice splice)
            implements PlainChange<S, O, E> {

        @Override
        public O operation() {
            return entry.operation();
        }

        @Override
        public E effect() {
            return entry.effect();
        }

        @Override
        public void install(WorkingState state, Stamp stamp) {
            state.plain().put(key, splice, stamp);
        }

        @Override
        public long weight() {
            return MOST_AROUND + key.key().length() + entry.length();
        }
    }

    record Push(
            Key<Sequence, Sequence.Operation, Sequence.Effect> key,
            Sequence.Operation.Insert operation,
            PushSplice splice)
            implements PlainChange<Sequence, Sequence.Operation, Sequence.Effect> {

        @Override
        public Sequence.Effect effect() {
            return splice.effect();
        }

        @Override
        public void install(WorkingState state, Stamp stamp) {
            state.plain().put(key, splice, stamp);
        }

        @Override
        public long weight() {
            return MOST_AROUND + key.key().length() + operation.elements().weight();
        }
    }
}
