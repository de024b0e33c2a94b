package io.minidote.api;

import io.minidote.base.Bytes;
import io.minidote.base.NullCheck;
import io.minidote.crdt.RemoveWinsSet;
import java.util.SortedSet;

/// A `set_rw`: of an add and a remove at the same time, the remove wins.
public final class RemoveWins {

    private final ObjectPlace<RemoveWinsSet, RemoveWinsSet.Operation> place;

    RemoveWins(ObjectPlace<RemoveWinsSet, RemoveWinsSet.Operation> place) {
        this.place = place;
    }

    /// This set with elements of a program's class.
    public <T> TypedSet<T> as(Codec<T> codec) {
        return new TypedSet<>(
                new TypedSet.Stored<>(
                        place,
                        RemoveWinsSet.Operation.Add::new,
                        RemoveWinsSet.Operation.Remove::new,
                        new RemoveWinsSet.Operation.Reset(),
                        RemoveWinsSet::contains,
                        RemoveWinsSet::size,
                        RemoveWinsSet::value),
                codec);
    }

    /// @param elements one or more
    public void add(String... elements) {
        place.update(new RemoveWinsSet.Operation.Add(NullCheck.bytes(elements, "elements")));
    }

    /// @param elements one or more
    public void remove(String... elements) {
        place.update(new RemoveWinsSet.Operation.Remove(NullCheck.bytes(elements, "elements")));
    }

    public void reset() {
        place.update(new RemoveWinsSet.Operation.Reset());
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
