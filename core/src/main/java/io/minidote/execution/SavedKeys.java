package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.base.PersistentMap;
import io.minidote.base.SharedBytes;
import io.minidote.codec.SavedCodec;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Key;
import io.minidote.state.Objects;
import io.minidote.state.RememberedReplies;
import io.minidote.state.Slot;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reads the keys of a saved state in their order, and holds only those of the latest chunk.
final class SavedKeys {

    /// Keys are saved in this order. Several may have one position.
    record Position(Bytes bucket, long place) implements Comparable<Position> {
        static Position of(Key<?, ?, ?> key) {
            return new Position(key.bucket(), PersistentMap.place(key.key()));
        }

        @Override
        public int compareTo(Position other) {
            var order = bucket.compareTo(other.bucket);
            return order != 0 ? order : Long.compare(place, other.place);
        }
    }

    private final Deque<Objects.Entry<?, ?, ?>> decoded = new ArrayDeque<>();
    private final SavedCodec.Reader reader;
    private final Predicate<SavedCodec.Reader> chunks;
    private boolean hasChunks = true;

    /// @param chunks passes the next chunk to a reader, and returns whether there was one
    SavedKeys(Predicate<SavedCodec.Reader> chunks, SharedBytes shared) {
        this.chunks = chunks;
        reader = SavedCodec.Reader.streaming(decoded::add).sharing(shared);
    }

    /// The position of the next key; null at the end.
    @Nullable Position next() {
        while (decoded.isEmpty() && hasChunks) {
            hasChunks = chunks.test(reader);
        }
        return decoded.isEmpty() ? null : Position.of(decoded.element().key());
    }

    /// Removes the keys at a position that is not behind the [#next] one.
    Map<Bytes, Slot> take(Position position) {
        var keys = new TreeMap<Bytes, Slot>();
        var next = next();
        for (; position.equals(next); next = next()) {
            add(decoded.remove(), keys);
        }
        if (next != null && next.compareTo(position) < 0) {
            throw new MergeRefused(
                    MergeRefused.Kind.INPUT, "the keys of a snapshot are out of order");
        }
        return keys;
    }

    private static <S extends Crdt<S, O, E>, O, E> void add(
            Objects.Entry<S, O, E> object, Map<Bytes, Slot> keys) {
        var key = object.key();
        keys.put(
                key.key(),
                keys.getOrDefault(key.key(), Slot.EMPTY).with(key.type(), object.state()));
    }

    /// The remembered replies, after the last key.
    RememberedReplies answers() {
        return reader.finish().view().answers();
    }
}
