package io.minidote.state;

import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaNumbers;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.DataTypes;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.KeptExpiry;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.store.RecordBatch;
import java.util.ArrayList;
import java.util.List;

/// The checked objects that follow each other in a chunk of a saved state, all of one bucket. The
/// objects of a small key become one record, which a table only has to copy.
public final class SavedObjects {

    private static final int EXPIRY = DataTypes.number(Expiry.TYPE);

    private final Bytes bucket;
    private final RecordBatch records;
    private final CausalWriter kept;
    private final List<Objects.Entry<?, ?, ?>> others = new ArrayList<>();

    // The sums over all records.
    private KeyCount count = KeyCount.NONE;
    private long indexWeight;

    /// @param numbers for the replicas in records; further replicas are added to them
    /// @param capacity the expected bytes of the objects
    public SavedObjects(Bytes bucket, ReplicaNumbers numbers, int capacity) {
        this.bucket = bucket;
        kept = new CausalWriter(numbers);
        records = new RecordBatch(numbers, capacity);
    }

    public Bytes bucket() {
        return bucket;
    }

    /// The number of records and other objects.
    public int size() {
        return records.size() + others.size();
    }

    RecordBatch records() {
        return records;
    }

    /// The keys of the records, before any has expired.
    KeyCount count() {
        return count;
    }

    /// See [Slot#indexWeight].
    long indexWeight() {
        return indexWeight;
    }

    /// The objects that are no records.
    public List<Objects.Entry<?, ?, ?>> others() {
        return others;
    }

    /// Reads and checks the next key with its objects.
    ///
    /// @param type of the first object
    /// @param bucketFrom the position of the bucket's name, which has been read
    public void read(DataType<?, ?, ?> type, int bucketFrom, CausalReader in) {
        var key = in.readBytes();
        var keyTo = in.position();
        kept.clear();
        if (type == StringValue.TYPE
                && RecordBatch.takes(key.length(), 2 * SlotForm.LONGEST_PLAIN)
                && copyString(key, bucketFrom, in)) {
            return;
        }
        kept.clear();
        in.returnTo(keyTo);
        var slot = readInto(Slot.EMPTY, new Key<>(bucket, key, type), in);
        while (continues(in, bucketFrom, keyTo)) {
            var start = in.position();
            var next = DataTypes.numbered(in.readByte());
            if (next.isEmpty() || slot.has(next.get())) {
                in.returnTo(start); // the caller finds the fault
                break;
            }
            in.returnTo(in.position() + keyTo - bucketFrom);
            slot = readInto(slot, new Key<>(bucket, key, next.get()), in);
        }
        add(key, slot, in.position() - keyTo);
    }

    /// Adds a key without decoding it, if it has a plain string and at most a plain expiry.
    private boolean copyString(Bytes key, int bucketFrom, CausalReader in) {
        var keyTo = in.position();
        if (!StringValue.checkPlain(in, SlotForm.LONGEST_PLAIN)) {
            return false;
        }
        in.returnTo(keyTo);
        SlotForm.copyPlainString(in, kept);
        if (!continues(in, bucketFrom, keyTo)) {
            records.add(key, kept, SlotForm.PLAIN_STRING);
            count = count.plus(KeyCount.lasting());
            return true;
        }
        if (!in.skip(EXPIRY)) {
            return false;
        }
        in.returnTo(in.position() + keyTo - bucketFrom);
        kept.writeVarint(EXPIRY);
        var deadline = KeptExpiry.copyBeside(keyTo, in, kept);
        if (deadline == Expiry.NEVER || continues(in, bucketFrom, keyTo)) {
            return false;
        }
        records.add(key, kept, SlotForm.EXPIRING);
        count = count.plus(KeyCount.until(deadline));
        indexWeight += Slot.EXPIRING_WEIGHT;
        return true;
    }

    /// Whether the next object repeats the names of bucket and key behind its type.
    private static boolean continues(CausalReader in, int from, int to) {
        return in.repeats(from, to, 1);
    }

    private static <S extends Crdt<S, O, E>, O, E> Slot readInto(
            Slot slot, Key<S, O, E> key, CausalReader in) {
        return slot.with(key.type(), Objects.Entry.read(key, in).state());
    }

    private void add(Bytes key, Slot slot, int savedLength) {
        if (RecordBatch.takes(key.length(), savedLength)
                && ObjectsBuilder.FORM.write(slot, kept)
                && RecordBatch.takes(key.length(), kept.length())) {
            records.add(key, kept, ObjectsBuilder.FORM.mark(slot));
            count = count.plus(slot.count(HybridTime.ZERO));
            indexWeight += slot.indexWeight();
        } else {
            slot.forEach(bucket, key, others::add);
        }
    }
}
