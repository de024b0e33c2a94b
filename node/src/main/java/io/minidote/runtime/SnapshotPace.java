package io.minidote.runtime;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Lets the thread of a snapshot rest between two chunks, because clients need the processors more.
/// A snapshot is urgent, and has no rests, until [#relax] is called.
final class SnapshotPace {

    /// The length of a rest, in lengths of the work before it.
    private static final int REST_TO_WORK = 2;

    private volatile CountDownLatch urgent = new CountDownLatch(0);

    /// The next snapshot has time.
    void relax() {
        urgent = new CountDownLatch(1);
    }

    /// Ends the present rest, and allows no further one. A rest can be long: the work before it may
    /// have included a slow write, or a pause of the process.
    void hurry() {
        urgent.countDown();
    }

    void restAfter(long workNanos) {
        try {
            var _ = urgent.await(REST_TO_WORK * workNanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
