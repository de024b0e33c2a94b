package io.minidote.runtime;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// Lets requests gather before a turn of a busy replica, if processors are scarce.
///
/// Clients that wait for their replies fall into two groups: one sends while the updates of the
/// other are synced. That overlap helps only with a free processor, and it doubles the number of
/// turns. So the thread yields its processor before a turn that lacks some of the usual requests.
/// With a free processor, a yield returns at once.
///
/// Times are those of [System#nanoTime].
final class Gathering {

    /// The maximum number of yields before a turn.
    private static final int MOST_YIELDS = 2;

    /// A program that only computes keeps the processor for longer than this, on average.
    private static final long LONG_YIELD_NANOS = Duration.ofMillis(1).toNanos();

    /// A yield counts with this time at most: a single stall of the machine is no such program.
    private static final long LONGEST_YIELD_NANOS = 4 * LONG_YIELD_NANOS;

    /// Time without yields after long ones.
    private static final long OFF_NANOS = Duration.ofMillis(200).toNanos();

    /// Yields, and returns the duration.
    private final LongSupplier yielding;

    private final AtomicLong yields = new AtomicLong();
    private final AtomicLong yieldNanos = new AtomicLong();

    /// The number of requests for which a turn waits.
    private volatile int usual;

    private long offUntil;

    Gathering(long now, LongSupplier yielding) {
        this.yielding = yielding;
        offUntil = now;
    }

    /// Yields the processor of this thread, and returns the duration.
    @SuppressWarnings("ThreadPriorityCheck") // no result depends on it
    static long yieldProcessor() {
        var began = System.nanoTime();
        Thread.yield();
        return System.nanoTime() - began;
    }

    /// Whether it may yield at present. For any thread.
    ///
    /// @param earlier the number of yields before this turn
    boolean mayYield(int earlier) {
        return earlier < MOST_YIELDS && usual > 0;
    }

    /// Yields if some requests wait, but fewer than usual. For any thread.
    ///
    /// @return whether it has yielded
    boolean yieldsWith(int waiting) {
        if (waiting == 0 || waiting >= usual) {
            return false;
        }
        yieldNanos.addAndGet(Math.min(yielding.getAsLong(), LONGEST_YIELD_NANOS));
        yields.incrementAndGet();
        return true;
    }

    /// Begins a period. Only for the thread that takes a turn.
    ///
    /// @param most the most requests in a turn of the last period; 0 if the replica is not busy
    void decide(long now, int most) {
        if (yieldNanos.getAndSet(0) > LONG_YIELD_NANOS * Math.max(1, yields.getAndSet(0))) {
            offUntil = now + OFF_NANOS;
        }
        usual = now - offUntil < 0 ? 0 : most;
    }
}
