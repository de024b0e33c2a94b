package io.minidote.api;

import io.minidote.base.NullCheck;
import io.minidote.crdt.HyperLogLog;

/// A `hyperloglog`: about how many different elements were added.
public final class Distinct {

    private final ObjectPlace<HyperLogLog, HyperLogLog.Operation> place;

    Distinct(ObjectPlace<HyperLogLog, HyperLogLog.Operation> place) {
        this.place = place;
    }

    public void add(String... elements) {
        place.update(new HyperLogLog.Operation.Add(NullCheck.bytes(elements, "elements")));
    }

    /// Lets the elements count, too, that another one has seen.
    public void merge(Distinct other) {
        NullCheck.of(other, "other");
        place.update(new HyperLogLog.Operation.Merge(other.place.read().registers()));
    }

    /// Undoes the adds seen here; those made meanwhile elsewhere count.
    public void reset() {
        place.update(new HyperLogLog.Operation.Reset());
    }

    /// With a standard error of 0.81 %.
    public long count() {
        return place.read().value();
    }
}
