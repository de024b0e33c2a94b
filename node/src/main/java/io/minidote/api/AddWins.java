package io.minidote.api;

import io.minidote.base.Bytes;
import io.minidote.base.NullCheck;
import io.minidote.crdt.AddWinsSet;
import java.util.SortedSet;

/// A `set_aw`: of an add and a remove at the same time, the add wins.
public final class AddWins {

    private final ObjectPlace<AddWinsSet, AddWinsSet.Operation> place;

    AddWins(ObjectPlace<AddWinsSet, AddWinsSet.Operation> place) {
        this.place = place;
    }

    /// This set with elements of a program's class.
    public <T> TypedSet<T> as(Codec<T> codec) {
        return new TypedSet<>(
                new TypedSet.Stored<>(
                        place,
                        AddWinsSet.Operation.Add::new,
                        AddWinsSet.Operation.Remove::new,
                        new AddWinsSet.Operation.Reset(),
                        AddWinsSet::contains,
                        AddWinsSet::size,
                        AddWinsSet::value),
                codec);
    }

    /// @param elements one or more
    public void add(String... elements) {
        place.update(new AddWinsSet.Operation.Add(NullCheck.bytes(elements, "elements")));
    }

    /// @param elements one or more
    public void remove(String... elements) {
        place.update(new AddWinsSet.Operation.Remove(NullCheck.bytes(elements, "elements")));
    }

    public void reset() {
        place.update(new AddWinsSet.Operation.Reset());
    }

    public boolean contains(String element) {
        return place.read().contains(NullCheck.bytes(element, "element"));
    }

    public int size() {
        return place.read().size();
    }

    public SortedSet<Bytes> elements() {
        return place.read().value();
    }
}
