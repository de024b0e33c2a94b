package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.NullCheck;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;

/// The name of an object in a map. It contains the type, so that objects of different types cannot
/// clash.
public record Field<S extends Crdt<S, O, E>, O, E>(Bytes key, DataType<S, O, E> type)
        implements Comparable<Field<?, ?, ?>>, Weighed {

    public Field {
        NullCheck.of(key, "key");
        NullCheck.of(type, "type");
    }

    /// An operation on the object of a field.
    public record Change<S extends Crdt<S, O, E>, O, E>(Field<S, O, E> field, O operation) {

        public Change {
            NullCheck.of(field, "field");
            NullCheck.of(operation, "operation");
        }
    }

    /// The effect on the object of a field.
    public record Effect<S extends Crdt<S, O, E>, O, E>(Field<S, O, E> field, E effect) {}

    public Change<S, O, E> change(O operation) {
        return new Change<>(this, operation);
    }

    @Override
    public int compareTo(Field<?, ?, ?> other) {
        var order = key.compareTo(other.key);
        return order != 0
                ? order
                : Integer.compare(DataTypes.number(type), DataTypes.number(other.type));
    }

    /// Equal in every run of the JVM, unlike the hash code of a type.
    @Override
    public int hashCode() {
        return 31 * key.hashCode() + DataTypes.number(type);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Field<?, ?, ?>(var otherKey, var otherType)
                && type == otherType
                && key.equals(otherKey);
    }

    @Override
    public long weight() {
        return Weighed.object(8) + key.weight();
    }

    void write(CausalWriter out) {
        out.writeBytes(key);
        out.writeVarint(DataTypes.number(type));
    }

    static Field<?, ?, ?> read(CausalReader in) {
        return read(in.readBytes(), in);
    }

    /// Reads the type that follows a key.
    static Field<?, ?, ?> read(Bytes key, CausalReader in) {
        var start = in.position();
        var number = (int) in.readVarint(Integer.MAX_VALUE, "a data type's number");
        var type = DataTypes.numbered(number);
        if (type.isEmpty()) {
            throw in.malformed(start, "a data type's number", Integer.toString(number));
        }
        return new Field<>(key, type.get());
    }

    static <S extends Crdt<S, O, E>, O, E> void writeEffect(
            Effect<S, O, E> effect, CausalWriter out) {
        effect.field.write(out);
        effect.field.type.writeEffect(effect.effect, out);
    }

    static Effect<?, ?, ?> readEffect(CausalReader in) {
        return readEffect(read(in), in);
    }

    private static <S extends Crdt<S, O, E>, O, E> Effect<S, O, E> readEffect(
            Field<S, O, E> field, CausalReader in) {
        return new Effect<>(field, in.nested(() -> field.type.readEffect(in)));
    }

    @Override
    public String toString() {
        return key + " " + type.name();
    }
}
