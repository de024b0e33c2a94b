package io.minidote.codec;

import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.ReplicaNumbers;
import io.minidote.crdt.Crdt;
import io.minidote.state.Objects;
import io.minidote.state.ObjectsBuilder;
import io.minidote.state.Slot;
import java.util.function.Predicate;

/// The objects that a [SavedCodec.Reader] has decoded.
final class LoadedObjects {
    /// Enough to make a table of any bucket.
    private static final int MOST_ANNOUNCED = 1 << 20;

    final ObjectsBuilder builder;
    private final SavedCodec.Known known;
    private final Predicate<Objects.Entry<?, ?, ?>> keeps;

    /// Whether an object replaces an earlier one, as in a [draft][DraftCodec].
    boolean replaces;

    private Bytes bucket = Bytes.EMPTY;

    /// Whether the bucket's table takes records as they are.
    private boolean copies;

    /// @param keeps is asked for each object, unless the builder has tables
    LoadedObjects(
            ObjectsBuilder builder,
            SavedCodec.Known known,
            Predicate<Objects.Entry<?, ?, ?>> keeps) {
        this.builder = builder;
        this.known = known;
        this.keeps = keeps;
    }

    void beginBucket(Bytes name, int keys, ReplicaNumbers numbers) {
        bucket = name;
        builder.beginLoading(name, Math.min(keys, MOST_ANNOUNCED));
        copies = builder.adopt(name, numbers);
    }

    /// Adds a record of the current bucket.
    void put(Bytes key, Bytes record, Slot slot, CausalReader in) {
        if (!copies || !builder.load(bucket, key, record, slot)) {
            slot.forEach(bucket, key, object -> put(object, in));
        }
    }

    /// @param in for the position of a fault
    <S extends Crdt<S, O, E>, O, E> void put(Objects.Entry<S, O, E> object, CausalReader in) {
        var key = object.key();
        var empty = key.type().empty();
        if (!replaces && object.state().equals(empty)) {
            throw in.malformed(in.position(), "an object", "nothing at " + key);
        }
        if (!keeps.test(object)) {
            return;
        }
        copies &= key.bucket().equals(bucket);
        builder.beginLoading(key.bucket(), 0);
        var before = builder.slot(key.bucket(), key.key());
        if (!replaces && before.has(key.type())) {
            throw in.malformed(in.position(), "each object once", key + " once more");
        }
        var same = replaces ? empty : known.get(key);
        var isShared = same != empty && object.state().equals(same);

        builder.put(
                key.bucket(),
                key.key(),
                before,
                before.with(key.type(), isShared ? same : object.state()));
    }
}
