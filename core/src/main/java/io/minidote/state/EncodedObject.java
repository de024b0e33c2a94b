package io.minidote.state;

import io.minidote.crdt.PlainEditor;
import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.ReplicaNumbers;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataTypes;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import java.util.Optional;

/// An object of a snapshot that a table takes as bytes. The one thread that fills the table only
/// copies them.
///
/// @param mark see [SlotForm#mark]; not 0
/// @param chunk contains the state from `from` up to `to`, which names replicas only by `numbers`
public record EncodedObject(
        Key<?, ?, ?> key, int mark, Bytes chunk, int from, int to, ReplicaNumbers numbers)
        implements SavedObject {

    /// Reads and checks the state of an object.
    public static <S extends Crdt<S, O, E>, O, E> SavedObject read(
            Key<S, O, E> key, CausalReader in) {
        var type = key.type();
        var from = in.position();
        var known = in.numbers().size();
        if (type == StringValue.TYPE && StringValue.checkPlain(in, PlainEditor.LONGEST_STRING)) {
            return new EncodedObject(
                    key, SlotForm.PLAIN_STRING, in.all(), from, in.position(), in.numbers());
        }
        in.returnTo(from);
        var decoded = Objects.Entry.read(key, in);
        var to = in.position();
        if (in.numbers().size() > known || to - from > type.longestKept(decoded.state())) {
            return decoded;
        }
        in.returnTo(from);
        var kept = type == StringValue.TYPE ? decoded.state() : type.readKept(in);
        in.returnTo(to);
        var mark = ObjectsBuilder.FORM.mark(new Slot(type, kept, Optional.empty()));
        return mark == 0 ? decoded : new EncodedObject(key, mark, in.all(), from, to, in.numbers());
    }

    private CausalReader reader() {
        var in = new CausalReader(chunk, numbers);
        in.returnTo(from);
        return in;
    }

    @Override
    public Objects.Entry<?, ?, ?> decoded() {
        return Objects.Entry.read(key, reader());
    }

    /// Writes a slot with only this object.
    void write(CausalWriter out) {
        out.writeVarint(DataTypes.number(key.type()));
        if (out.numbers().includes(numbers)) {
            out.writeRaw(chunk, from, to);
        } else {
            key.type().copyState(reader(), out);
        }
    }
}
