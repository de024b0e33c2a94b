package io.minidote.api;

import io.minidote.clock.VectorClock;
import io.minidote.limit.Allowance;
import io.minidote.limit.Limit;

/// A limit for each window of time that all replicas share. No call waits for another replica.
/// Threads may share one.
public final class RateLimit {

    private final Minidote database;
    private final Limit limit;

    RateLimit(Minidote database, Limit limit) {
        this.database = database;
        this.limit = limit;
    }

    /// Takes one right, if this replica has one.
    public Allowance take() {
        return take(1);
    }

    /// Takes `cost` rights or none. A cost of 0 only reads.
    ///
    /// @throws IllegalArgumentException if the cost is negative, or above the limit
    public Allowance take(long cost) {
        database.slots.demand(limit.name().map());
        return (Allowance) database.run(limit.take(cost), VectorClock.EMPTY).result();
    }
}
