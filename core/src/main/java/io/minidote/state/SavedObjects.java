package io.minidote.state;

import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.DataTypes;
import io.minidote.crdt.Key;
import io.minidote.crdt.PlainEditor;
import io.minidote.crdt.StringValue;
import io.minidote.store.RecordBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The checked objects that follow each other in a chunk of a snapshot, all of one bucket. Plain
/// and packed ones stay bytes, which a table only has to copy.
public final class SavedObjects {

    private static final int STRING = DataTypes.number(StringValue.TYPE);

    private final Bytes bucket;
    private final RecordBatch records;
    private final List<Objects.Entry<?, ?, ?>> others = new ArrayList<>();

    /// @param in the reader of the chunk
    /// @param capacity the expected bytes of the objects
    public SavedObjects(Bytes bucket, CausalReader in, int capacity) {
        this.bucket = bucket;
        records = new RecordBatch(in.numbers(), capacity);
    }

    public Bytes bucket() {
        return bucket;
    }

    public int size() {
        return records.size() + others.size();
    }

    RecordBatch records() {
        return records;
    }

    /// The objects that are no records.
    public List<Objects.Entry<?, ?, ?>> others() {
        return others;
    }

    /// The object of a record.
    Objects.Entry<?, ?, ?> decode(int record) {
        var in = records.value(record);
        return Objects.Entry.read(
                new Key<>(bucket, records.key(record), SlotForm.readType(in)), in);
    }

    /// Reads and checks the key and the state of the next object.
    public void read(DataType<?, ?, ?> type, CausalReader in) {
        var start = in.position();
        var keyLength = in.readCount("bytes of a key");
        var keyFrom = in.position();
        var keyTo = keyFrom + keyLength;
        if (type == StringValue.TYPE && keyLength <= in.remaining()) {
            in.returnTo(keyTo);
            if (StringValue.checkPlain(in, PlainEditor.LONGEST_STRING)
                    && RecordBatch.takes(keyLength, in.position() - keyTo)) {
                records.add(in.all(), keyFrom, keyTo, STRING, in.position(), SlotForm.PLAIN_STRING);
                return;
            }
        }
        in.returnTo(start);
        read(new Key<>(bucket, in.readBytes(), type), in);
    }

    private <S extends Crdt<S, O, E>, O, E> void read(Key<S, O, E> key, CausalReader in) {
        var type = key.type();
        var from = in.position();
        var known = in.numbers().size();
        var decoded = Objects.Entry.read(key, in);
        var to = in.position();
        var mark = 0;
        if (in.numbers().size() == known // otherwise the bytes spell out a replica
                && to - from <= type.longestKept(decoded.state())
                && RecordBatch.takes(key.key().length(), to - from)) {
            in.returnTo(from);
            var kept = type == StringValue.TYPE ? decoded.state() : type.readKept(in);
            in.returnTo(to);
            mark = ObjectsBuilder.FORM.mark(new Slot(type, kept, Optional.empty()));
        }
        if (mark == 0) {
            var last = records.size() - 1;
            if (last >= 0 && records.key(last).equals(key.key())) { // such as a time to live
                others.add(decode(last));
                records.removeLast();
            }
            others.add(decoded);
        } else {
            records.add(
                    in.all(), from - key.key().length(), from, DataTypes.number(type), to, mark);
        }
    }
}
