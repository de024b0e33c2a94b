package io.minidote.runtime;

import static io.minidote.runtime.NodeLog.LOG;

import io.minidote.memory.ProcessMemory;
import io.minidote.state.View;
import io.minidote.store.Tables;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/// Frees the data of an incarnation that has ended, so that the next one has room for its own.
final class DataRelease {

    /// The longest wait for readers that still hold the dropped data.
    private static final Duration READERS = Duration.ofSeconds(15);

    /// The time for reads that were admitted before the pause to take their view.
    private static final Duration LAST_READS = Duration.ofMillis(100);

    private static final Duration LOOK_AGAIN = Duration.ofMillis(500);

    private final Lifecycle node;

    /// Every version of the data refers to this object.
    private final WeakReference<Tables> data;

    DataRelease(Lifecycle node, View view) {
        this.node = node;
        data = new WeakReference<>(view.objects().tables());
    }

    void run(String progress) {
        LockSupport.parkNanos(LAST_READS.toNanos());
        node.gateway.dropData(progress);
        if (!ProcessMemory.BUDGET.collects()) {
            return; // the next allocations free the data
        }
        var until = node.clock.now().plus(READERS);
        ProcessMemory.BUDGET.collect();
        while (!data.refersTo(null) && node.clock.now().isBefore(until)) {
            LockSupport.parkNanos(LOOK_AGAIN.toNanos());
            ProcessMemory.BUDGET.collect();
        }
        if (!data.refersTo(null)) {
            LOG.warn("a reader still holds the earlier data, so less memory is free");
        }
    }
}
