package io.minidote.link;

import java.util.concurrent.locks.LockSupport;

/// Lets a thread outlast a full heap. An embedding program can fill the heap for a moment, and the
/// [OutOfMemoryError] then strikes any thread that allocates.
public final class HeapShortage {

    private static final long PAUSE_NANOS = 50_000_000;

    static {
        LockSupport.parkNanos(0); // the first use of a class needs heap
    }

    private HeapShortage() {}

    /// A task that begins again after an [OutOfMemoryError], until its thread is interrupted. The
    /// task must be safe to abandon at any allocation.
    public static Runnable outlasting(Runnable task) {
        return () -> {
            while (!attempt(task) && !Thread.currentThread().isInterrupted()) {}
        };
    }

    /// Runs a task. Allocates nothing itself.
    ///
    /// @return false, after a pause, if the heap was full
    public static boolean attempt(Runnable task) {
        try {
            task.run();
            return true;
        } catch (OutOfMemoryError _) {
            LockSupport.parkNanos(PAUSE_NANOS);
            return false;
        }
    }
}
