package io.minidote.sim.workload;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Change;
import io.minidote.replica.Writing;
import io.minidote.state.View;
import java.util.List;
import java.util.OptionalLong;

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

    /// Reads one object, of a view or of a transaction.
    private interface Reader {
        <S extends Crdt<S, O, E>, O, E> S read(Key<S, O, E> key);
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

    private StringValue string(Reader reader) {
        return inField ? reader.read(MAP).get(stringField()) : reader.read(string());
    }

    private boolean exists(Reader reader) {
        return this == MEMBERS ? reader.read(SET).exists() : string(reader).exists();
    }

    public boolean exists(Writing writing) {
        return exists(
                new Reader() {
                    @Override
                    public <S extends Crdt<S, O, E>, O, E> S read(Key<S, O, E> key) {
                        return writing.read(key);
                    }
                });
    }

    private static Reader of(View view) {
        return new Reader() {
            @Override
            public <S extends Crdt<S, O, E>, O, E> S read(Key<S, O, E> key) {
                return view.read(key);
            }
        };
    }

    public boolean exists(View view) {
        return exists(of(view));
    }

    /// Empty where there is none.
    public Bytes value(View view) {
        return string(of(view)).value();
    }

    /// When it expires; nothing where it never does.
    public OptionalLong due(View view) {
        return inField
                ? view.read(MAP).get(new Field<>(named(), Expiry.TYPE)).due()
                : view.read(new Key<>(BUCKET, named(), Expiry.TYPE)).due();
    }

    /// What an effect assigns to it; empty where it does something else.
    public Bytes assigned(Key<?, ?, ?> key, Object effect) {
        return switch (effect) {
            case StringValue.Effect.Assign(var bytes, _) when !inField && key.equals(string()) ->
                    bytes;
            case RecursiveResetMap.Effect.Update(
                            Field.Effect<?, ?, ?>(
                                    var field,
                                    StringValue.Effect.Assign(var bytes, _)))
                    when inField && key.equals(MAP) && field.equals(stringField()) ->
                    bytes;
            default -> Bytes.EMPTY;
        };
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
