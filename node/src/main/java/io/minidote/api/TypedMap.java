package io.minidote.api;

import io.minidote.base.ByteRange;
import io.minidote.base.Bytes;
import io.minidote.base.NullCheck;
import io.minidote.crdt.Field;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.RecursiveResetMap.Operation;
import io.minidote.crdt.StringValue;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/// The strings of a map, viewed through two [Codec]s: see [Entries#as]. Redis clients see a hash.
///
/// Entries merge separately. Of concurrent puts of one key the newest wins, and a put survives a
/// concurrent removal.
public final class TypedMap<K, V> {

    private final ObjectPlace<RecursiveResetMap, Operation> place;
    private final GuardedCodec<K> keys;
    private final GuardedCodec<V> values;

    TypedMap(ObjectPlace<RecursiveResetMap, Operation> place, Codec<K> keys, Codec<V> values) {
        this.place = place;
        this.keys = new GuardedCodec<>(NullCheck.of(keys, "keys"), place);
        this.values = new GuardedCodec<>(NullCheck.of(values, "values"), place);
    }

    /// Empty if the key is missing. A value of no bytes is present.
    public Optional<V> get(K key) {
        var string = place.read().get(field(key));
        return string.exists() ? Optional.of(values.decode(string.value())) : Optional.empty();
    }

    public boolean containsKey(K key) {
        return place.read().get(field(key)).exists();
    }

    /// Adds an entry, or replaces its value. An expiry stays.
    public void put(K key, V value) {
        place.update(assignment(field(key), value));
    }

    /// Adds a missing entry, as [Text#assignIfAbsent] does.
    ///
    /// @return whether the key was missing
    public boolean putIfAbsent(K key, V value) {
        var field = field(key);
        return place.updateIf(map -> !map.get(field).exists(), assignment(field, value));
    }

    public void remove(K key) {
        place.update(new Operation.Remove(List.of(field(key))));
    }

    /// Removes the fields that this replica has seen, also those of other types.
    public void clear() {
        place.update(new Operation.Reset());
    }

    public int size() {
        return place.read().strings();
    }

    /// An unmodifiable copy, in the order of the keys' bytes.
    public Map<K, V> entries() {
        var map = place.read();
        var entries = LinkedHashMap.<K, V>newLinkedHashMap(map.strings());
        BiConsumer<ByteRange, Bytes> put =
                (key, value) -> entries.put(keys.decode(key.toBytes()), values.decode(value));
        map.forEachString(
                (key, value) -> put.accept(key, value.toBytes()),
                (key, edited) -> put.accept(key, edited.value()));
        return Collections.unmodifiableMap(entries);
    }

    private Field<StringValue, StringValue.Operation, StringValue.Effect> field(K key) {
        return new Field<>(keys.encode(key, "key"), StringValue.TYPE);
    }

    private Operation assignment(
            Field<StringValue, StringValue.Operation, StringValue.Effect> field, V value) {
        var bytes = values.encode(value, "value");
        return new Operation.Update(field.change(new StringValue.Operation.Assign(bytes)));
    }
}
