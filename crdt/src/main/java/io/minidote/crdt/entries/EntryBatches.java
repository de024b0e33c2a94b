package io.minidote.crdt.entries;

import io.minidote.base.Weighed;
import io.minidote.crdt.entries.EntryMap.Merged;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/// Passes changes of entries to their object in batches. All changes at once would take many times
/// the memory of the map.
final class EntryBatches<T, K extends Weighed, V extends Weighed> {

    private static final long WEIGHT = 1 << 20;

    private final BiFunction<T, List<Merged<K, V>>, T> apply;
    private final List<Merged<K, V>> batch = new ArrayList<>();
    private long weight;
    private T object;

    EntryBatches(T start, BiFunction<T, List<Merged<K, V>>, T> apply) {
        this.apply = apply;
        object = start;
    }

    void add(K key, V before, V after) {
        batch.add(new Merged<>(key, before, after));
        weight += key.weight() + before.weight() + after.weight();
        if (weight >= WEIGHT) {
            var _ = build();
        }
    }

    /// The object with all changes so far.
    T build() {
        if (!batch.isEmpty()) {
            object = apply.apply(object, batch);
            batch.clear();
            weight = 0;
        }
        return object;
    }
}
