package io.minidote.doors.heap;

import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.GrowOnlyMap;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.Sequence;

/// Estimates of the heap for work on a whole object.
public final class ObjectSize {

    /// The heap of an unpacked element without its bytes, with its place in a collection.
    private static final int PER_ELEMENT = 64;

    private ObjectSize() {}

    /// The heap for the value of an object. Collections keep their elements as bytes.
    public static long ofValue(Crdt<?, ?, ?> object) {
        var elements = object instanceof Sequence list ? list.size() : entryObjects(object);
        return object.weight() + elements * PER_ELEMENT;
    }

    /// The decoded entries of a set, sorted set or map take as much as this number of elements.
    private static long entryObjects(Crdt<?, ?, ?> object) {
        return switch (object) {
            case AddWinsSet set -> 3L * set.size() / 2;
            case ScoredSet set -> 2L * set.size();
            case RecursiveResetMap map -> 3L * map.objects();
            case GrowOnlyMap map -> 3L * map.size();
            default -> 0;
        };
    }

    /// The heap for a copy: its operations, and the new object.
    public static long ofCopy(Crdt<?, ?, ?> object) {
        return ofValue(object) + object.weight() + entryObjects(object) * PER_ELEMENT;
    }

    /// The heap for some elements of a list.
    public static long ofElements(Sequence list, long count) {
        return count < 2 ? 0 : ofValue(list) / list.size() * count;
    }
}
