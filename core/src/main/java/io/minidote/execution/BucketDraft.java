package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.base.PersistentMap;
import io.minidote.crdt.DataType;
import io.minidote.state.Bucket;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;

/// The keys of a bucket as an unfinished transaction sees them.
///
/// @param before the keys without the transaction
/// @param drafted the keys that the transaction has touched
/// @param types the types of the objects that clients would see at a key
record BucketDraft(
        Bucket before, SequencedSet<Bytes> drafted, Function<Bytes, List<DataType<?, ?, ?>>> types)
        implements Bucket {

    @Override
    public int count() {
        var count = before.count();
        for (var key : drafted) {
            count += (types.apply(key).isEmpty() ? 0 : 1) - (before.has(key) ? 1 : 0);
        }
        return count;
    }

    @Override
    public boolean has(Bytes key) {
        return drafted.contains(key) ? !types.apply(key).isEmpty() : before.has(key);
    }

    @Override
    public long walk(
            long place,
            int count,
            Predicate<Bytes> wanted,
            BiConsumer<Bytes, List<DataType<?, ?, ?>>> action) {
        var next =
                before.walk(
                        place,
                        count,
                        wanted,
                        (key, _) -> {
                            if (!drafted.contains(key)) {
                                show(key, action);
                            }
                        });
        for (var key : drafted) {
            var here = PersistentMap.place(key);
            if (place <= here && (next == PersistentMap.START || here < next) && wanted.test(key)) {
                show(key, action);
            }
        }
        return next;
    }

    private void show(Bytes key, BiConsumer<Bytes, List<DataType<?, ?, ?>>> action) {
        var seen = types.apply(key);
        if (!seen.isEmpty()) {
            action.accept(key, seen);
        }
    }
}
