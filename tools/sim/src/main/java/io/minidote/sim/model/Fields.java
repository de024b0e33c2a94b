package io.minidote.sim.model;

import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Field;
import io.minidote.crdt.GrowOnlyMap;
import io.minidote.crdt.RecursiveResetMap;
import org.jspecify.annotations.Nullable;

/// Uniform access to the fields of both types of maps.
final class Fields {

    private Fields() {}

    static boolean isMap(DataType<?, ?, ?> type) {
        return type == RecursiveResetMap.TYPE || type == GrowOnlyMap.TYPE;
    }

    /// Null unless the operation changes one field of a map.
    static Field.@Nullable Change<?, ?, ?> changeIn(@Nullable Object operation) {
        return switch (operation) {
            case RecursiveResetMap.Operation.Update(var change) -> change;
            case Field.Change<?, ?, ?> change -> change;
            case null, default -> null;
        };
    }

    /// Null unless the effect changes one field of a map.
    static @Nullable Object effectIn(@Nullable Object effect) {
        return switch (effect) {
            case RecursiveResetMap.Effect.Update(var inner) -> inner.effect();
            case Field.Effect<?, ?, ?> inner -> inner.effect();
            case null, default -> null;
        };
    }

    static Crdt<?, ?, ?> read(Crdt<?, ?, ?> map, Field<?, ?, ?> field) {
        return map instanceof GrowOnlyMap growing
                ? growing.get(field)
                : ((RecursiveResetMap) map).get(field);
    }

    static Iterable<Field<?, ?, ?>> names(Crdt<?, ?, ?> map) {
        return map instanceof GrowOnlyMap growing
                ? growing.unsortedNames()
                : ((RecursiveResetMap) map).unsortedNames();
    }
}
