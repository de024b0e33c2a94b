package io.minidote.sim.workload;

import io.minidote.base.Bytes;
import io.minidote.crdt.BoundedCounter;
import io.minidote.crdt.Key;
import io.minidote.replica.Change;

/// A counter that clients nearly always want more of than there is.
public final class Stock {

    public static final Key<BoundedCounter, BoundedCounter.Operation, BoundedCounter.Effect> KEY =
            new Key<>(Bytes.of("stock"), Bytes.of("tickets"), BoundedCounter.TYPE);

    private Stock() {}

    public static Change<?, ?, ?> add(long n) {
        return new Change<>(KEY, new BoundedCounter.Operation.Increment(n));
    }

    public static Change<?, ?, ?> sell(long n) {
        return new Change<>(KEY, new BoundedCounter.Operation.Decrement(n));
    }
}
