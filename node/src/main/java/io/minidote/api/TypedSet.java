package io.minidote.api;

import io.minidote.base.Bytes;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/// A set, viewed through a [Codec]: see [AddWins#as] and [RemoveWins#as]. Elements are equal if
/// their bytes are.
public final class TypedSet<T> {

    /// A set of either type.
    record Stored<S, O>(
            ObjectPlace<S, O> place,
            Function<List<Bytes>, O> addition,
            Function<List<Bytes>, O> removal,
            O reset,
            BiPredicate<S, Bytes> membership,
            ToIntFunction<S> count,
            Function<S, Set<Bytes>> content) {

        void add(List<Bytes> elements) {
            place.update(addition.apply(elements));
        }

        void remove(List<Bytes> elements) {
            place.update(removal.apply(elements));
        }

        void clear() {
            place.update(reset);
        }

        boolean contains(Bytes element) {
            return membership.test(place.read(), element);
        }

        int size() {
            return count.applyAsInt(place.read());
        }

        Set<Bytes> elements() {
            return content.apply(place.read());
        }
    }

    private final Stored<?, ?> stored;
    private final GuardedCodec<T> codec;

    TypedSet(Stored<?, ?> stored, Codec<T> codec) {
        this.stored = stored;
        this.codec = new GuardedCodec<>(codec, stored.place());
    }

    public void add(T element) {
        stored.add(List.of(codec.encode(element, "element")));
    }

    /// Adds all elements or none.
    public void addAll(Collection<? extends T> elements) {
        var encoded = codec.encodeAll(elements, "elements");
        if (!encoded.isEmpty()) {
            stored.add(encoded);
        }
    }

    public void remove(T element) {
        stored.remove(List.of(codec.encode(element, "element")));
    }

    /// Removes the elements that this replica has seen.
    public void clear() {
        stored.clear();
    }

    public boolean contains(T element) {
        return stored.contains(codec.encode(element, "element"));
    }

    public int size() {
        return stored.size();
    }

    /// An unmodifiable copy, in the order of the bytes.
    public Set<T> elements() {
        return Collections.unmodifiableSet(new LinkedHashSet<>(codec.decodeAll(stored.elements())));
    }
}
