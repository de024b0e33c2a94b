package io.minidote.state;

import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.DataTypes;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.store.RecordBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// The checked objects that follow each other in a chunk of a snapshot, all of one bucket. Small
/// ones become records, which a table only has to copy.
public final class SavedObjects {

    private static final int STRING = DataTypes.number(StringValue.TYPE);

    private final Bytes bucket;
    private final RecordBatch records;

    private final CausalWriter kept;
    private final List<Objects.Entry<?, ?, ?>> others = new ArrayList<>();

    /// @param in the reader of the chunk
    /// @param capacity the expected bytes of the objects
    public SavedObjects(Bytes bucket, CausalReader in, int capacity) {
        this.bucket = bucket;
        kept = new CausalWriter(in.numbers());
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

    /// Passes the object of a record to `action`.
    void decode(int record, Consumer<Objects.Entry<?, ?, ?>> action) {
        ObjectsBuilder.FORM
                .read(records.value(record))
                .forEach(bucket, records.key(record), action);
    }

    /// Reads and checks the key and the state of the next object.
    public void read(DataType<?, ?, ?> type, CausalReader in) {
        var start = in.position();
        var keyLength = in.readCount("bytes of a key");
        var keyFrom = in.position();
        var keyTo = keyFrom + keyLength;
        if (type == StringValue.TYPE && keyLength <= in.remaining()) {
            in.returnTo(keyTo);
            if (StringValue.checkPlain(in, SlotForm.LONGEST_PLAIN)
                    && RecordBatch.takes(keyLength, in.position() - keyTo)) {
                records.add(
                        in.all(),
                        keyFrom,
                        keyTo,
                        STRING,
                        keyTo,
                        in.position(),
                        SlotForm.PLAIN_STRING);
                return;
            }
        }
        in.returnTo(start);
        read(new Key<>(bucket, in.readBytes(), type), in);
    }

    private <S extends Crdt<S, O, E>, O, E> void read(Key<S, O, E> key, CausalReader in) {
        var decoded = Objects.Entry.read(key, in);
        var slot = Slot.EMPTY.with(key.type(), decoded.state());
        var mark = ObjectsBuilder.FORM.mark(slot);
        var length = key.key().length();
        kept.clear();
        kept.writeRaw(key.key());
        if (mark != 0
                && ObjectsBuilder.FORM.write(slot, kept)
                && RecordBatch.takes(length, kept.length() - length)) {
            var bytes = kept.toBytes();
            records.add(bytes, 0, length, bytes.at(length), length + 1, bytes.length(), mark);
            return;
        }
        var last = records.size() - 1;
        if (last >= 0 && records.key(last).equals(key.key())) { // such as a time to live
            decode(last, others::add);
            records.removeLast();
        }
        others.add(decoded);
    }
}
