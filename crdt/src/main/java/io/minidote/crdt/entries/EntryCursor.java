package io.minidote.crdt.entries;

import io.minidote.base.PersistentMap;
import io.minidote.base.Weighed;
import io.minidote.crdt.entries.EntryMap.Merged;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/// The position of a change of all entries of an [EntryMap] that takes several steps. The map may
/// change between them.
public final class EntryCursor {

    private final int count;
    private long place = PersistentMap.START;

    /// @param count the number of entries in a step
    public EntryCursor(int count) {
        this.count = count;
    }

    /// Whether the latest step has left entries.
    public boolean hasMore() {
        return place != PersistentMap.START;
    }

    /// Changes the next entries, if the map has any that a reset must name. It may skip traces.
    ///
    /// @param start the object of the map
    public <T, K extends Comparable<K> & Weighed, V extends Weighed> T changeNext(
            EntryMap<K, V> map,
            UnaryOperator<V> rule,
            T start,
            BiFunction<T, List<Merged<K, V>>, T> apply) {
        if (!map.resets().needsNames()) {
            place = PersistentMap.START;
            return start;
        }
        var changes = new EntryBatches<>(start, apply);
        place =
                map.walk(
                        place,
                        count,
                        entry ->
                                map.decode(
                                        entry,
                                        (key, before) -> {
                                            var after = rule.apply(before);
                                            if (!after.equals(before)) {
                                                changes.add(key, before, after);
                                            }
                                        }));
        return changes.build();
    }
}
