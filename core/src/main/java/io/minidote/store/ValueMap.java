package io.minidote.store;

import io.minidote.base.Bytes;
import io.minidote.base.PersistentMap;
import io.minidote.base.Weighed;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/// A [KeyMap] of Java objects, which shares structure with the versions it was made from.
record ValueMap<V extends Weighed>(PersistentMap<Bytes, V> all) implements KeyMap<V> {

    private static final ValueMap<?> EMPTY = new ValueMap<Bytes>(PersistentMap.empty());

    @SuppressWarnings("unchecked") // holds nothing, so it holds only Vs
    static <V extends Weighed> ValueMap<V> empty() {
        return (ValueMap<V>) EMPTY;
    }

    private static <V extends Weighed> ValueMap<V> of(PersistentMap<Bytes, V> entries) {
        return entries.isEmpty() ? empty() : new ValueMap<>(entries);
    }

    @Override
    public Optional<V> find(Bytes key) {
        return all.find(key);
    }

    @Override
    public int size() {
        return all.size();
    }

    @Override
    public long weight() {
        return all.weight();
    }

    @Override
    public long walk(
            long place,
            int count,
            Predicate<Bytes> wanted,
            BiConsumer<? super Bytes, ? super V> action) {
        return all.walk(
                place,
                count,
                (key, value) -> {
                    if (wanted.test(key)) {
                        action.accept(key, value);
                    }
                });
    }

    @Override
    public void forEach(BiConsumer<? super Bytes, ? super V> action) {
        all.forEach(action);
    }

    @Override
    public Editor<V> edit(Object owner) {
        return new ValueEditor<>(this);
    }

    private static final class ValueEditor<V extends Weighed> implements Editor<V> {

        private ValueMap<V> built;
        private final PersistentMap.Builder<Bytes, V> entries;

        ValueEditor(ValueMap<V> map) {
            built = map;
            entries = map.all.builder();
        }

        @Override
        public Optional<V> find(Bytes key) {
            return entries.find(key);
        }

        @Override
        public void put(Bytes key, V value) {
            entries.put(key, value);
        }

        @Override
        public void remove(Bytes key) {
            entries.remove(key);
        }

        @Override
        public int size() {
            return entries.size();
        }

        @Override
        public long weight() {
            return entries.weight();
        }

        @Override
        public ValueMap<V> build() {
            var newest = entries.build();
            if (newest != built.all) {
                built = ValueMap.of(newest);
            }
            return built;
        }
    }
}
