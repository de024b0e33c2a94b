package io.minidote.crdt;

import io.minidote.base.PersistentMap;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import java.util.Optional;
import java.util.function.BiConsumer;

/// The fields of a small map whose objects are all plain strings: see [StringValue#isPlain].
record PackedStrings(PackedEntries entries) implements FieldObjects {

    static final int STRING = DataTypes.number(StringValue.TYPE);

    /// Reads what [Fields#write] has written; empty if not all fields are plain strings.
    static Optional<PackedStrings> read(CausalReader in) {
        return PackedEntries.read(in, PackedStrings::skip).map(PackedStrings::new);
    }

    /// See [DataType#readEntries].
    static PackedStrings readRest(CausalReader in) {
        return new PackedStrings(PackedEntries.readRest(in, PackedStrings::skip));
    }

    static boolean skip(CausalReader in) {
        return in.skip(STRING) && StringValueType.skipPlain(in);
    }

    private static StringValue readString(CausalReader in) {
        in.skip(STRING);
        return StringValue.TYPE.readState(in);
    }

    @Override
    public Optional<Crdt<?, ?, ?>> find(Field<?, ?, ?> field) {
        return field.type() == StringValue.TYPE
                ? entries.find(field.key()).map(PackedStrings::readString)
                : Optional.empty();
    }

    @Override
    public FieldObjects with(Field<?, ?, ?> field, Crdt<?, ?, ?> object) {
        if (object instanceof StringValue string && string.isPlain()) {
            var stamp = string.plainStamp().orElseThrow();
            var changed =
                    entries.with(
                            field.key(),
                            STRING,
                            stamp.dot(),
                            out ->
                                    StringValueType.writeAssigned(
                                            string.value(), stamp.time().packed(), out));
            if (changed.isPresent()) {
                return new PackedStrings(changed.get());
            }
        }
        return new Decoded(decoded().with(field, object));
    }

    @Override
    public FieldObjects without(Field<?, ?, ?> field) {
        return field.type() != StringValue.TYPE
                ? this
                : entries.without(field.key()).<FieldObjects>map(PackedStrings::new).orElse(NONE);
    }

    @Override
    public int size() {
        return entries.size();
    }

    @Override
    public void forEach(BiConsumer<Field<?, ?, ?>, Crdt<?, ?, ?>> action) {
        var in = entries.all();
        for (var i = 0; i < size(); i++) {
            action.accept(new Field<>(in.readBytes(), StringValue.TYPE), readString(in));
        }
    }

    @Override
    public PersistentMap<Field<?, ?, ?>, Crdt<?, ?, ?>> decoded() {
        var all = PersistentMap.<Field<?, ?, ?>, Crdt<?, ?, ?>>empty().builder();
        forEach(all::put);
        return all.build();
    }

    void write(CausalWriter out) {
        entries.write(
                out,
                (in, copy) -> {
                    copy.writeVarint(in.readVarint());
                    StringValue.TYPE.copyState(in, copy);
                });
    }

    @Override
    public long weight() {
        return Weighed.object(4) + entries.weight();
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || other instanceof FieldObjects that
                        && size() == that.size()
                        && decoded().equals(that.decoded());
    }

    @Override
    public int hashCode() {
        return decoded().hashCode();
    }

    @Override
    public String toString() {
        return decoded().toString();
    }
}
