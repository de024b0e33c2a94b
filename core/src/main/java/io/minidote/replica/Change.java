package io.minidote.replica;

import io.minidote.base.NullCheck;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Key;
import io.minidote.crdt.Prepared;
import io.minidote.state.Location;
import java.util.List;
import java.util.Optional;

/// One operation on one object.
public record Change<S extends Crdt<S, O, E>, O, E>(Key<S, O, E> key, O operation) {

    public Change {
        NullCheck.of(key, "key");
        NullCheck.of(operation, "operation");
    }

    /// Prepares it as the next change of a transaction.
    public Prepared<E> on(Writing writing) {
        return writing.update(key, operation);
    }

    private Prepared<E> on(Writing writing, ValueLimit limit) {
        return limit.update(writing, key, operation);
    }

    /// All of these changes, from left to right, or none of them.
    public static Intent all(List<Change<?, ?, ?>> changes) {
        return all(changes, ValueLimit.NONE);
    }

    /// The same; none of them happens if one extends a string beyond the limit.
    public static Intent all(List<Change<?, ?, ?>> changes, ValueLimit limit) {
        return new All(NullCheck.copy(changes, "changes"), NullCheck.of(limit, "limit"));
    }

    private record All(List<Change<?, ?, ?>> changes, ValueLimit limit)
            implements Intent, Intent.Facts {

        @Override
        public Facts facts() {
            return this;
        }

        @Override
        public Outcome on(Writing writing) {
            for (var change : changes) {
                if (change.on(writing, limit) instanceof Prepared.Refused<?>(var why)) {
                    return new Outcome.Refused(change.key() + ": " + why);
                }
            }
            return new Outcome.Done(changes.size());
        }

        @Override
        public Optional<Location> firstKey() {
            return changes.isEmpty()
                    ? Optional.empty()
                    : Optional.of(Location.of(changes.getFirst().key()));
        }
    }
}
