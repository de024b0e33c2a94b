package io.minidote.crdt;

import io.minidote.base.ByteTree;
import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.DotSet;
import io.minidote.crdt.dots.DotFun;
import io.minidote.crdt.entries.EntryForm;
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
        if (object instanceof StringValue string) {
            StringValue.TYPE.writeKept(string, out); // the same bytes in fewer steps
        } else {
            write(field.type(), object, out);
        }
    }

    @SuppressWarnings("unchecked") // a field is stored with an object of its type
    private static <S extends Crdt<S, O, E>, O, E> void write(
            DataType<S, O, E> type, Crdt<?, ?, ?> object, CausalWriter out) {
        type.writeState((S) object, out);
    }

    @Override
    public Crdt<?, ?, ?> read(Field<?, ?, ?> field, CausalReader in) {
        if (may == ANY.may && field.type() == StringValue.TYPE) {
            return StringValue.TYPE.readKept(in);
        }
        return in.<Crdt<?, ?, ?>>nested(() -> field.type().readState(in));
    }

    @Override
    public int skipPlain(CausalReader in) {
        var dotAt = in.position() + 2; // behind the type and the number of assignments
        return in.skip(DataTypes.number(StringValue.TYPE))
                        && in.mayNest()
                        && may.test(StringValue.TYPE)
                        && StringValue.checkPlain(in, LIGHT)
                ? dotAt
                : NOT_PLAIN;
    }

    @Override
    public int hashOfPlain(int hashOfName) {
        return Field.hash(hashOfName, StringValue.TYPE);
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
        return object instanceof StringValue string && !string.exists();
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
    public @Nullable DotSet dots(Crdt<?, ?, ?> object) {
        if (!(object instanceof StringValue string)
                || !string.adjusted().totals().isEmpty()
                || !string.edits().isEmpty()) {
            return null;
        }
        if (string.adjusted().assigned() instanceof DotFun.Entry<?> only) {
            return only.dot();
        }
        var dots = DotSet.EMPTY;
        for (var entry : string.adjusted().assigned().entries()) {
            dots = dots.with(entry.dot());
        }
        return dots;
    }
}
