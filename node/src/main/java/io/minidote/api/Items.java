package io.minidote.api;

import io.minidote.base.Bytes;
import io.minidote.base.NullCheck;
import io.minidote.crdt.Sequence;
import java.util.List;

/// A `sequence`: a list of elements, or a text of characters. An index counts from 0, or from -1
/// backwards: the last element, or for what is put somewhere behind the last.
public final class Items {

    private final ObjectPlace<Sequence, Sequence.Operation> place;

    Items(ObjectPlace<Sequence, Sequence.Operation> place) {
        this.place = place;
    }

    /// This list with elements of a program's class.
    public <T> TypedList<T> as(Codec<T> codec) {
        return new TypedList<>(place, codec);
    }

    /// @param elements one or more
    public void insert(long index, String... elements) {
        place.update(
                Sequence.Operation.Insert.elements(index, NullCheck.bytes(elements, "elements")));
    }

    /// @param text one or more characters, each of which becomes an element
    public void insertText(long index, String text) {
        place.update(Sequence.Operation.Insert.text(index, NullCheck.of(text, "text")));
    }

    /// As many of `count` elements as there are.
    public void delete(long index, long count) {
        place.update(new Sequence.Operation.Delete(index, count));
    }

    public void set(long index, String element) {
        place.update(new Sequence.Operation.Set(index, NullCheck.bytes(element, "element")));
    }

    /// Puts as many of `count` elements as there are before the one that now has the index `to`.
    /// Where several move an element at once it goes where the newest move puts it.
    public void move(long index, long count, long to) {
        place.update(new Sequence.Operation.Move(index, count, to));
    }

    /// Takes out the elements seen here; those inserted meanwhile elsewhere stay.
    public void reset() {
        place.update(new Sequence.Operation.Reset());
    }

    public long size() {
        return place.read().size();
    }

    public List<Bytes> elements() {
        return place.read().value();
    }

    /// The elements, one behind the other.
    public String text() {
        return place.read().text().text();
    }
}
