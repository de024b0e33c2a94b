package io.minidote.api;

import io.minidote.crdt.Sequence;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/// A sequence, viewed through a [Codec]: see [Items#as]. An index counts from 0, or backwards from
/// -1, which is the last element.
public final class TypedList<T> {

    private final ObjectPlace<Sequence, Sequence.Operation> place;
    private final GuardedCodec<T> codec;

    TypedList(ObjectPlace<Sequence, Sequence.Operation> place, Codec<T> codec) {
        this.place = place;
        this.codec = new GuardedCodec<>(codec, place);
    }

    /// Appends an element.
    public void add(T element) {
        insert(-1, element);
    }

    /// Appends all elements or none.
    public void addAll(Collection<? extends T> elements) {
        var encoded = codec.encodeAll(elements, "elements");
        if (!encoded.isEmpty()) {
            place.update(Sequence.Operation.Insert.elements(-1, encoded));
        }
    }

    /// Inserts an element, which then has this index.
    public void insert(long index, T element) {
        place.update(
                Sequence.Operation.Insert.elements(
                        index, List.of(codec.encode(element, "element"))));
    }

    public void set(long index, T element) {
        place.update(new Sequence.Operation.Set(index, codec.encode(element, "element")));
    }

    public void removeAt(long index) {
        place.update(new Sequence.Operation.Delete(index, 1));
    }

    /// Removes the elements that this replica has seen.
    public void clear() {
        place.update(new Sequence.Operation.Reset());
    }

    /// Empty if no element has this index.
    public Optional<T> get(long index) {
        var list = place.read();
        return list.get(index < 0 ? list.size() + index : index).map(codec::decode);
    }

    public long size() {
        return place.read().size();
    }

    /// The existing elements from `first` to `last`, both included.
    public List<T> range(long first, long last) {
        var list = place.read();
        var range = IndexRange.of(first, last, list.size());
        return codec.decodeAll(list.slice(range.from(), range.to()));
    }

    /// An unmodifiable copy.
    public List<T> elements() {
        return range(0, -1);
    }
}
