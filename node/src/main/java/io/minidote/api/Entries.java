package io.minidote.api;

import io.minidote.base.NullCheck;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.RecursiveResetMap.Operation;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.function.Predicate;

/// A `map_rr`: removing a field takes away what was seen in it; what is done in it meanwhile
/// elsewhere stays.
public final class Entries extends Fields {

    private final ObjectPlace<RecursiveResetMap, Operation> place;

    Entries(ObjectPlace<RecursiveResetMap, Operation> place) {
        this.place = place;
    }

    /// The strings of this map, with keys and values of a program's classes.
    public <K, V> TypedMap<K, V> as(Codec<K> keys, Codec<V> values) {
        return new TypedMap<>(place, keys, values);
    }

    @Override
    public <S extends Crdt<S, O, E>, O, E> S read(Field<S, O, E> field) {
        return place.read().get(NullCheck.of(field, "field"));
    }

    @Override
    public <S extends Crdt<S, O, E>, O, E> void update(Field<S, O, E> field, O operation) {
        NullCheck.of(field, "field");
        place.update(new Operation.Update(field.change(operation)));
    }

    @Override
    <S extends Crdt<S, O, E>, O, E> boolean updateIf(
            Field<S, O, E> field, Predicate<S> condition, O operation) {
        return place.updateIf(
                map -> condition.test(map.get(field)),
                new Operation.Update(field.change(operation)));
    }

    public void remove(Field<?, ?, ?>... fields) {
        place.update(new Operation.Remove(Arrays.asList(NullCheck.of(fields, "fields"))));
    }

    /// How long the string in a field lives. In a map that is in a map nothing expires by itself.
    public Lifetime lifetime(String field) {
        return new Lifetime(place(field, Expiry.TYPE));
    }

    public void reset() {
        place.update(new Operation.Reset());
    }

    @Override
    public int size() {
        return place.read().size();
    }

    public SortedMap<Field<?, ?, ?>, Object> values() {
        return place.read().value();
    }
}
