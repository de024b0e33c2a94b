package io.minidote.crdt.entries;

import io.minidote.base.Bytes;
import io.minidote.base.PersistentMap;
import io.minidote.base.Weighed;
import io.minidote.crdt.dots.Stamp;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Finds the entries of an [EntryMap] that a reset must name, and those that it leaves.
public record EntryResets<K extends Comparable<K> & Weighed, V extends Weighed>(
        EntryMap<K, V> map) {

    /// The bound with an index if the map is large, and without one if it has become small.
    EntryBound indexedBound() {
        var all = map.bound();
        if (all.index() != null) {
            return map.size() < ResetIndex.FROM / 2
                    ? new EntryBound(all.dots(), all.named(), null)
                    : all;
        }
        if (map.size() < ResetIndex.FROM) {
            return all;
        }
        var index = new ResetIndex[] {ResetIndex.of(all.dots(), all.named(), map.size())};
        if (index[0].named() != null) {
            BiConsumer<K, V> add =
                    (key, _) -> index[0] = index[0].withNamed(PersistentMap.place(key), map.size());
            forEachToRead(all, null, named(add));
        }
        return new EntryBound(all.dots(), all.named(), index[0]);
    }

    /// Whether a reset must name some entries: see [EntryForm#dots].
    public boolean needsNames() {
        return map.bound().named() > 0;
    }

    /// The number of these entries, perhaps without the traces.
    public long countNamed() {
        return Math.min(map.bound().named(), map.living().size());
    }

    /// Passes the entries that a reset must name to `action`, perhaps without the traces.
    public void forEachNamed(BiConsumer<K, V> action) {
        if (map.isSparse()) {
            map.forEachLiving(named(action));
        } else {
            forEachToRead(map.bound(), null, named(action));
        }
    }

    private BiConsumer<K, V> named(BiConsumer<K, V> action) {
        return (key, value) -> {
            if (map.form.dots(value) == null) {
                action.accept(key, value);
            }
        };
    }

    /// Passes the entries to `action` of which a reset may leave something.
    public void forEachLeftBy(Stamp reset, BiConsumer<K, V> action) {
        var all = map.bound();
        forEachToRead(all, reset.sawAll(all.dots()) ? null : reset, action);
    }

    /// Whether a reset leaves so many entries that it must change the map in batches. A new map of
    /// them would take several times its memory while it is built.
    ///
    /// @param named the number of entries that the reset names
    public boolean keepsMany(Stamp reset, long named) {
        if (map.size() < ResetIndex.FROM) {
            return false;
        }
        var left = new long[] {Math.max(0, countNamed() - named)};
        if (!reset.sawAll(map.bound().dots())) {
            forEachLeftBy(
                    reset,
                    (_, value) -> {
                        var dots = map.form.dots(value);
                        left[0] += dots != null && dots.anyMatch(dot -> !reset.saw(dot)) ? 1 : 0;
                    });
        }
        return left[0] >= Math.max(ResetIndex.FROM, map.size() / 8);
    }

    /// Changes each value, in batches as [EntryMap#merge] does.
    public <T> T changeAll(
            BiFunction<K, V, V> rule,
            T start,
            BiFunction<T, List<EntryMap.Merged<K, V>>, T> apply) {
        return map.merge(EntryMap.empty(map.form), _ -> {}, rule, start, apply);
    }

    /// See [ResetIndex#places].
    private void forEachToRead(EntryBound all, @Nullable Stamp reset, BiConsumer<K, V> action) {
        if (reset == null && all.named() == 0) {
            return;
        }
        var places = all.index() == null ? null : all.index().places(reset);
        if (places == null) {
            map.forEach(action);
            return;
        }
        for (var place : places) {
            for (var at = map.tree().seek(place, Bytes.EMPTY);
                    at.hasEntry() && at.order() == place;
                    at.next()) {
                map.decode(at, action);
            }
        }
    }
}
