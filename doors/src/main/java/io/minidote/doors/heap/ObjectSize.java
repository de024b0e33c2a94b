package io.minidote.doors.heap;

import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Sequence;

/// Estimates of the heap for work on a whole object.
public final class ObjectSize {

    /// The heap of an unpacked element without its bytes, with its place in a collection.
    private static final int PER_ELEMENT = 64;

    private ObjectSize() {}

    /// The heap for the value of an object. Lists and sets keep their elements packed.
    public static long ofValue(Crdt<?, ?, ?> object) {
        var packed =
                object instanceof Sequence list
                        ? list.size()
                        : object instanceof AddWinsSet set ? set.size() : 0;
        return object.weight() + packed * PER_ELEMENT;
    }

    /// The heap for a copy: its operations, and the new object.
    public static long ofCopy(Crdt<?, ?, ?> object) {
        return ofValue(object) + object.weight();
    }

    /// The heap for some elements of a list.
    public static long ofElements(Sequence list, long count) {
        return count < 2 ? 0 : ofValue(list) / list.size() * count;
    }
}
