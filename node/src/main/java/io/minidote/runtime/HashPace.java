package io.minidote.runtime;

import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/// Divides the hashing for a comparison into short steps, because clients need the processors more.
/// It runs between any two pieces of work, on the thread of the job.
final class HashPace implements Runnable {
    static final long STEP_NANOS = 1_000_000;
    static final long REST_NANOS = 3_000_000;

    /// About the time for one byte of weight, with the rests.
    private static final long NANOS_FOR_BYTE = 60;

    /// Members begin in this number of groups. With more, they would hold their views for too long.
    private static final int GROUPS = 3;

    private final BooleanSupplier mustHurry;
    private final LongSupplier clock;
    private final LongConsumer rest;
    private long stepBegan;

    /// @param clock gives nanoseconds
    /// @param rest waits for nanoseconds
    HashPace(BooleanSupplier mustHurry, LongSupplier clock, LongConsumer rest) {
        this.mustHurry = mustHurry;
        this.clock = clock;
        this.rest = rest;
    }

    /// Waits until the members before this one have probably hashed the same keys.
    void begin(int position, long weight) {
        var until = clock.getAsLong() + position % GROUPS * weight * NANOS_FOR_BYTE;
        while (clock.getAsLong() - until < 0 && !mustHurry.getAsBoolean()) {
            rest.accept(10 * REST_NANOS);
        }
        stepBegan = clock.getAsLong();
    }

    @Override
    public void run() {
        if (clock.getAsLong() - stepBegan >= STEP_NANOS) {
            if (!mustHurry.getAsBoolean()) {
                rest.accept(REST_NANOS);
            }
            stepBegan = clock.getAsLong();
        }
    }
}
