package io.minidote.watch;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.crdt.DataTypes;
import io.minidote.crdt.Key;
import io.minidote.execution.ChangeListener;
import io.minidote.state.Location;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/// The objects that a transaction has changed, as bytes. An object may occur several times: finding
/// that out would slow down each update.
///
/// They are encoded while the transaction is applied. After the sync, their keys are no longer in
/// the processor's cache.
public record ChangedObjects(Bytes bytes) {

    /// An object begins with its type's number and these flags. Its bucket and key follow.
    private static final int ALIKE = 1;

    private static final int SAME_BUCKET = 2;
    private static final int FLAG_BITS = 2;

    /// Whether the value of an object may look different to clients at a key that meets a
    /// condition.
    ///
    /// @param hashes the sorted hash codes of all keys that can meet it
    boolean differsAt(int[] hashes, Predicate<Location> condition) {
        var bucket = Bytes.EMPTY;
        for (var in = new ByteReader(bytes); in.remaining() > 0; ) {
            var head = (int) in.readVarint();
            bucket = (head & SAME_BUCKET) == 0 ? in.readBytes() : bucket;
            var length = (int) in.readVarint();
            var from = in.position();
            in.returnTo(from + length);
            if ((head & ALIKE) == 0
                    && Arrays.binarySearch(hashes, bytes.hashCode(from, from + length)) >= 0
                    && condition.test(new Location(bucket, bytes.slice(from, from + length)))) {
                return true;
            }
        }
        return false;
    }

    /// Passes the bucket and key of each object to `action`.
    public void forEachKey(BiConsumer<Bytes, Bytes> action) {
        var bucket = Bytes.EMPTY;
        for (var in = new ByteReader(bytes); in.remaining() > 0; ) {
            bucket = (in.readVarint() & SAME_BUCKET) == 0 ? in.readBytes() : bucket;
            action.accept(bucket, in.readBytes());
        }
    }

    /// All objects, in the order of their changes.
    public List<Key<?, ?, ?>> all() {
        return among(_ -> true);
    }

    /// The objects whose keys have an accepted hash code, in the order of their changes.
    List<Key<?, ?, ?>> among(IntPredicate hashes) {
        var objects = new ArrayList<Key<?, ?, ?>>();
        var bucket = Bytes.EMPTY;
        for (var in = new ByteReader(bytes); in.remaining() > 0; ) {
            var head = (int) in.readVarint();
            bucket = (head & SAME_BUCKET) == 0 ? in.readBytes() : bucket;
            var length = (int) in.readVarint();
            var from = in.position();
            in.returnTo(from + length);
            if (hashes.test(bytes.hashCode(from, from + length))) {
                var type = DataTypes.numbered(head >>> FLAG_BITS).orElseThrow();
                objects.add(new Key<>(bucket, bytes.slice(from, from + length), type));
            }
        }
        return objects;
    }

    /// Collects the objects of one transaction after the other.
    public static final class Builder implements ChangeListener {

        /// A longer buffer is not kept for the next transaction.
        private static final int LONGEST_KEPT = 64 << 10;

        private ByteWriter out = new ByteWriter();
        private Bytes bucket = Bytes.EMPTY;

        @Override
        public void add(Key<?, ?, ?> object, boolean isAlike) {
            var head = DataTypes.number(object.type()) << FLAG_BITS | (isAlike ? ALIKE : 0);
            if (out.length() > 0 && object.bucket().equals(bucket)) {
                out.writeVarint(head | SAME_BUCKET);
            } else {
                bucket = object.bucket();
                out.writeVarint(head);
                out.writeBytes(bucket);
            }
            out.writeBytes(object.key());
        }

        /// The objects added since the last call.
        public ChangedObjects build() {
            var bytes = out.toBytes();
            out.clear();
            if (bytes.length() > LONGEST_KEPT) {
                out = new ByteWriter();
            }
            return new ChangedObjects(bytes);
        }
    }
}
