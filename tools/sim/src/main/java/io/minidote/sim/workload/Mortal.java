package io.minidote.sim.workload;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Change;
import java.util.List;

/// An object to which clients only add, with an expiry: everything that leaves it has expired.
///
/// @param number 0 for one that is used all the time; the others are new ones, as sessions are
public record Mortal(Kind kind, long number) {

    public enum Kind {
        /// A key with a set.
        KEY,
        /// A string in a map that is there all the time.
        FIELD
    }

    /// After so many milliseconds there is a new one, numbered by the time of day.
    public static final long NEW_EVERY = 200;

    public static final Bytes BUCKET = Bytes.of("mortal");

    private static final Key<
                    RecursiveResetMap, RecursiveResetMap.Operation, RecursiveResetMap.Effect>
            MAP = new Key<>(BUCKET, Bytes.of("map"), RecursiveResetMap.TYPE);

    private Bytes name() {
        return Bytes.of(number);
    }

    public Change<?, ?, ?> add(Bytes element) {
        return switch (kind) {
            case KEY ->
                    new Change<>(
                            new Key<>(BUCKET, name(), AddWinsSet.TYPE),
                            new AddWinsSet.Operation.Add(List.of(element)));
            case FIELD ->
                    inMap(
                            new Field<>(name(), StringValue.TYPE)
                                    .change(new StringValue.Operation.Assign(element)));
        };
    }

    public Change<?, ?, ?> say(Expiry.Operation life) {
        return switch (kind) {
            case KEY -> new Change<>(new Key<>(BUCKET, name(), Expiry.TYPE), life);
            case FIELD -> inMap(new Field<>(name(), Expiry.TYPE).change(life));
        };
    }

    private static Change<?, ?, ?> inMap(Field.Change<?, ?, ?> change) {
        return new Change<>(MAP, new RecursiveResetMap.Operation.Update(change));
    }
}
