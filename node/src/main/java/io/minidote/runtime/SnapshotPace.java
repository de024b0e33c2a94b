package io.minidote.runtime;

import java.lang.management.ManagementFactory;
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

    /// Ends the present rest, and allows no further one.
    void hurry() {
        urgent.countDown();
    }

    /// The processor time of the calling thread; the time of a clock if the JVM does not measure
    /// it.
    static long workNanos() {
        var threads = ManagementFactory.getThreadMXBean();
        return threads.isCurrentThreadCpuTimeSupported() && threads.isThreadCpuTimeEnabled()
                ? threads.getCurrentThreadCpuTime()
                : System.nanoTime();
    }

    /// A wait for the disk or for a processor counts as rest. Otherwise a snapshot would take
    /// minutes on a busy machine.
    ///
    /// @param passedNanos the work and its waits
    void restAfter(long workNanos, long passedNanos) {
        try {
            var _ =
                    urgent.await(
                            REST_TO_WORK * workNanos - (passedNanos - workNanos),
                            TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
