package io.minidote.crdt.entries;

import io.minidote.base.Iterators;
import io.minidote.base.LazyList;
import io.minidote.base.TreeEntry;
import io.minidote.base.Weighed;
import java.util.Iterator;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// What the effect of a reset says about the entries of a large map, as a view of that map.
final class NamedEntries<K extends Comparable<K> & Weighed, V extends Weighed, E>
        extends LazyList<E> {

    final EntryMap<K, V> map;

    /// Gives null for an entry that the effect does not name.
    final BiFunction<K, V, @Nullable E> name;

    /// Negative until it is counted. Threads replace it without ordering.
    int count = -1;

    NamedEntries(EntryMap<K, V> map, BiFunction<K, V, @Nullable E> name) {
        this.map = map;
        this.name = name;
    }

    @Override
    public int size() {
        if (count < 0) {
            var found = 0;
            for (var at = map.living().at(0); at.hasEntry(); at.next()) {
                found += name(at) == null ? 0 : 1;
            }
            count = found;
        }
        return count;
    }

    private @Nullable E name(TreeEntry entry) {
        var decoded = map.decode(entry);
        return name.apply(decoded.getKey(), decoded.getValue());
    }

    /// In the order of keys: see [ByteTree#byName].
    @Override
    public Iterator<E> iterator() {
        var entries = map.living().byName();
        return Iterators.until(() -> {
            E next = null;
            while (next == null && entries.hasNext()) {
                next = name(entries.next());
            }
            return next;
        });
    }
}
