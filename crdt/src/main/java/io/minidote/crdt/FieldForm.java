package io.minidote.crdt;

import io.minidote.base.ByteRange;
import io.minidote.base.ByteTree;
import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.DotSet;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Adjusted;
import io.minidote.crdt.dots.DotFun;
import io.minidote.crdt.entries.EntryBase;
import io.minidote.crdt.entries.EntryForm;
import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The entries of [Fields]: the field, and the state of its object as its type writes it.
///
/// @param may accepts the types that the map may hold
record FieldForm(Predicate<DataType<?, ?, ?>> may)
        implements EntryForm<Field<?, ?, ?>, Crdt<?, ?, ?>> {

    /// For bytes that were checked before.
    static final FieldForm ANY = new FieldForm(_ -> true);

    /// Maximum weight of an object that is kept as bytes, unless it is a string.
    private static final int LIGHT = 1_024;

    @Override
    public Bytes name(Field<?, ?, ?> field) {
        return field.key();
    }

    @Override
    public void writeRest(Field<?, ?, ?> field, CausalWriter out) {
        out.writeVarint(DataTypes.number(field.type()));
    }

    @Override
    public Field<?, ?, ?> readKey(Bytes name, CausalReader in) {
        var start = in.position();
        var field = Field.read(name, in);
        if (!may.test(field.type())) {
            throw in.malformed(start, "a type that this map takes", field.type().name());
        }
        return field;
    }

    @Override
    public void write(Field<?, ?, ?> field, Crdt<?, ?, ?> object, CausalWriter out) {
        write(field.type(), object, out);
    }

    @SuppressWarnings("unchecked") // a field is stored with an object of its type
    private static <S extends Crdt<S, O, E>, O, E> void write(
            DataType<S, O, E> type, Crdt<?, ?, ?> object, CausalWriter out) {
        type.writeState((S) object, out);
    }

    @Override
    public Crdt<?, ?, ?> read(Field<?, ?, ?> field, CausalReader in) {

        return in.<Crdt<?, ?, ?>>nested(() -> field.type().readState(in));
    }

    private static DotFun.@Nullable Entry<Adjusted.Assigned<Bytes>> asPlain(Crdt<?, ?, ?> object) {
        return object instanceof StringValue string && string.isPlain()
                ? string.adjusted().asPlain()
                : null;
    }

    @Override
    public EntryBase baseOf(Crdt<?, ?, ?> object) {
        return EntryBase.of(asPlain(object));
    }

    /// A string that is not plain begins with 0.
    @Override
    public void writeKept(
            Field<?, ?, ?> field, Crdt<?, ?, ?> object, EntryBase base, CausalWriter out) {
        var plain = asPlain(object);
        if (plain != null) {
            base.writeStamp(plain, out);
            out.writeBytes(plain.value().value());
            return;
        }
        if (field.type() == StringValue.TYPE) {
            out.writeByte(0);
        }
        write(field, object, out);
    }

    @Override
    public Crdt<?, ?, ?> readKept(Field<?, ?, ?> field, EntryBase base, CausalReader in) {
        return field.type() != StringValue.TYPE || in.skip(0)
                ? read(field, in)
                : new StringValue(base.readPlain(in, CausalReader::readBytes), Edits.NONE);
    }

    @Override
    public boolean skipToString(ByteRange value) {
        return value.takeVarint() == DataTypes.number(StringValue.TYPE);
    }

    /// Reduces the rest of a string's entry to its bytes.
    ///
    /// @return false if the string is large or not plain, so that it must be decoded
    static boolean skipToPlain(ByteRange value) {
        return value.length() > 0
                && EntryBase.skipStamp(value)
                && value.takeVarint() == value.length();
    }

    @Override
    public void writeImage(Field<?, ?, ?> field, Crdt<?, ?, ?> object, ImageWriter image) {
        writeImage(field.type(), object, image);
    }

    @SuppressWarnings("unchecked") // a field is stored with an object of its type
    private static <S extends Crdt<S, O, E>, O, E> void writeImage(
            DataType<S, O, E> type, Crdt<?, ?, ?> object, ImageWriter image) {
        type.writeImage((S) object, image);
    }

    @Override
    public Crdt<?, ?, ?> readImage(Field<?, ?, ?> field, ImageReader image) {
        return image.<Crdt<?, ?, ?>>nested(() -> field.type().readImage(image));
    }

    @Override
    public Crdt<?, ?, ?> nothing(Field<?, ?, ?> field) {
        return field.type().empty();
    }

    @Override
    public boolean isNothing(Field<?, ?, ?> field, Crdt<?, ?, ?> object) {
        return !object.exists() && object.equals(field.type().empty());
    }

    @Override
    public boolean isTrace(Crdt<?, ?, ?> object) {
        return (object instanceof StringValue || object instanceof ResettableCounter)
                && !object.exists();
    }

    @Override
    public Crdt<?, ?, ?> stabilize(Crdt<?, ?, ?> object, VectorClock stable) {
        return object.stabilize(stable);
    }

    @Override
    public boolean isLarge(Crdt<?, ?, ?> object) {
        var isCopied = object instanceof StringValue string && string.edits().isEmpty();
        return object.weight() > (isCopied ? ByteTree.SMALL_BYTES : LIGHT);
    }

    @Override
    public DotSet awaitsStability(Crdt<?, ?, ?> object) {
        return object.awaitsStability();
    }

    @Override
    public boolean isInert(Crdt<?, ?, ?> object) {
        return isTrace(object)
                || object instanceof Deletions
                || object instanceof Expiry expiry
                        && expiry.lives().entries().stream()
                                .allMatch(life -> life.value().kind() == Expiry.Kind.LEFT);
    }

    @Override
    public @Nullable DotSet resettable(Crdt<?, ?, ?> object) {
        if (object instanceof StringValue string) {
            return string.edits().isEmpty() ? string.adjusted().assigned().dots() : null;
        }
        return object instanceof Expiry expiry ? expiry.lives().dots() : DotSet.EMPTY;
    }

    @Override
    public @Nullable DotSet dots(Crdt<?, ?, ?> object) {
        return object instanceof StringValue string
                        && string.adjusted().totals().isEmpty()
                        && string.edits().isEmpty()
                ? string.adjusted().assigned().dots()
                : null;
    }
}
