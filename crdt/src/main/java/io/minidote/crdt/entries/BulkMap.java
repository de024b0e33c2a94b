package io.minidote.crdt.entries;

import io.minidote.base.Bytes;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// [BulkEntries] as an immutable map in an operation, in the order of their places.
public final class BulkMap<V> extends AbstractMap<Bytes, V> implements BulkEntries.Shown {

    private final BulkEntries bulk;
    private final Function<Bytes, V> decode;

    public BulkMap(BulkEntries bulk, Function<Bytes, V> decode) {
        this.bulk = bulk;
        this.decode = decode;
    }

    @Override
    public BulkEntries bulk() {
        return bulk;
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        return get(key) != null;
    }

    @Override
    public @Nullable V get(@Nullable Object key) {
        var value = key instanceof Bytes name ? bulk.find(name) : null;
        return value == null ? null : decode.apply(value);
    }

    @Override
    public Set<Map.Entry<Bytes, V>> entrySet() {
        var entries = new BulkList<>(bulk, (name, value) -> Map.entry(name, decode.apply(value)));
        return new AbstractSet<>() {
            @Override
            public Iterator<Map.Entry<Bytes, V>> iterator() {
                return entries.iterator();
            }

            @Override
            public int size() {
                return entries.size();
            }
        };
    }
}
