package io.minidote.sim.workload;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Change;
import io.minidote.replica.Writing;
import java.util.List;

/// Short-lived data that clients write, change, remove and let expire, as Redis commands do.
public enum Mayfly {

    /// A string at a key: `SET` with a time to live or without.
    VALUE(false),

    /// The same in a field of a map.
    VALUE_IN_FIELD(true),

    /// A number at a key: `INCR`, `DEL`, `EXPIRE`. The client that begins it gives it a life.
    COUNT(false),

    /// The same in a field of a map.
    COUNT_IN_FIELD(true),

    /// A set at a key: `SADD`, `SREM`, `EXPIRE`. The client that begins it gives it a life.
    MEMBERS(false);

    public static final List<Mayfly> VALUES = List.of(VALUE, VALUE_IN_FIELD);

    /// Each client gives these a life, or leaves them the one they have.
    public static final List<Mayfly> ALWAYS_TIMED = List.of(COUNT, COUNT_IN_FIELD, MEMBERS);

    private static final Bytes BUCKET = Bytes.of("mayflies");

    private static final Key<
                    RecursiveResetMap, RecursiveResetMap.Operation, RecursiveResetMap.Effect>
            MAP = new Key<>(BUCKET, Bytes.of("map"), RecursiveResetMap.TYPE);

    private static final Key<AddWinsSet, AddWinsSet.Operation, AddWinsSet.Operation> SET =
            new Key<>(BUCKET, Bytes.of("MEMBERS"), AddWinsSet.TYPE);

    private final boolean inField;

    Mayfly(boolean inField) {
        this.inField = inField;
    }

    private Bytes named() {
        return Bytes.of(name());
    }

    private Key<StringValue, StringValue.Operation, StringValue.Effect> string() {
        return new Key<>(BUCKET, named(), StringValue.TYPE);
    }

    private Field<StringValue, StringValue.Operation, StringValue.Effect> stringField() {
        return new Field<>(named(), StringValue.TYPE);
    }

    public boolean exists(Writing writing) {
        if (this == MEMBERS) {
            return writing.read(SET).exists();
        }
        return (inField ? writing.read(MAP).get(stringField()) : writing.read(string())).exists();
    }

    public Change<?, ?, ?> update(StringValue.Operation operation) {
        return inField
                ? new Change<>(
                        MAP,
                        new RecursiveResetMap.Operation.Update(stringField().change(operation)))
                : new Change<>(string(), operation);
    }

    /// Puts something there, where that is a number by adding 1.
    public Change<?, ?, ?> add(Bytes element) {
        return this == MEMBERS
                ? new Change<>(SET, new AddWinsSet.Operation.Add(List.of(element)))
                : update(new StringValue.Operation.Increment(1));
    }

    /// Takes it away, of a set one element.
    public Change<?, ?, ?> remove(Bytes element) {
        if (this == MEMBERS) {
            return new Change<>(SET, new AddWinsSet.Operation.Remove(List.of(element)));
        }
        return inField
                ? new Change<>(MAP, new RecursiveResetMap.Operation.Remove(List.of(stringField())))
                : update(new StringValue.Operation.Reset());
    }

    public Change<?, ?, ?> live(Expiry.Operation life) {
        return inField
                ? new Change<>(
                        MAP,
                        new RecursiveResetMap.Operation.Update(
                                new Field<>(named(), Expiry.TYPE).change(life)))
                : new Change<>(new Key<>(BUCKET, named(), Expiry.TYPE), life);
    }
}
