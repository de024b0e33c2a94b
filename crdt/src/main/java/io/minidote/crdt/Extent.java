package io.minidote.crdt;

import io.minidote.base.Weighed;
import java.util.function.ToLongFunction;

/// The size of the objects of a type, for the checks that precede work on a whole object. As Java
/// objects, the elements of a set or a text take many times the memory of their state.
///
/// @param elements the number of elements in the value, without reading them; 0 for a scalar
/// @param value an estimate of the heap for [Crdt#value]
/// @param copy the same for a copy: its operations, and the new object
public record Extent<S>(
        ToLongFunction<S> elements, ToLongFunction<S> value, ToLongFunction<S> copy) {

    /// The heap of an unpacked element without its bytes, with its place in a collection.
    static final int ELEMENT = 64;

    /// A value that shares its bytes with the state.
    public static <S extends Weighed> Extent<S> shared(ToLongFunction<S> elements) {
        return new Extent<>(elements, state -> state.weight() / 2, state -> 2 * state.weight());
    }

    public static <S extends Weighed> Extent<S> scalar() {
        return shared(_ -> 0);
    }

    /// A collection that keeps its entries as bytes.
    ///
    /// @param entry the heap of a decoded entry without its bytes
    static <S extends Weighed> Extent<S> packed(ToLongFunction<S> elements, int entry) {
        ToLongFunction<S> value = state -> state.weight() + entry * elements.applyAsLong(state);
        return new Extent<>(elements, value, state -> 2 * value.applyAsLong(state));
    }

    public static long elements(Crdt<?, ?, ?> state) {
        return of(state).elements.applyAsLong(state);
    }

    public static long ofValue(Crdt<?, ?, ?> state) {
        return of(state).value.applyAsLong(state);
    }

    /// The heap for [Crdt#value(int)].
    public static long ofValue(Crdt<?, ?, ?> state, int most) {
        var size = state.readsSome() ? elements(state) : 0;
        return most < size ? ofValue(state) / size * most : ofValue(state);
    }

    /// The heap for changes in a tree that has an object for each element. A change copies a path,
    /// but all changes together copy each node once.
    static long ofChanges(long changes, long size) {
        return changes * ELEMENT + Math.min(changes * 10 * ELEMENT, (size + changes) * ELEMENT / 2);
    }

    public static long ofCopy(Crdt<?, ?, ?> state) {
        return of(state).copy.applyAsLong(state);
    }

    @SuppressWarnings("unchecked") // the type is that of the state
    private static Extent<Object> of(Crdt<?, ?, ?> state) {
        for (var entry : DataTypes.ALL) {
            if (entry.type().empty().getClass() == state.getClass()) {
                return (Extent<Object>) entry.type().extent();
            }
        }
        throw new IllegalArgumentException(state.getClass() + " is not in the catalogue");
    }
}
