package io.minidote.memory;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Tells whether the process has memory for the next step of a merge. It measures, because weights
/// don't show the regions that large values fill in the heap, or the free blocks of tables.
public final class MergeRoom {

    /// Freed tables leave the resident memory only after a moment.
    private static final Duration TRIM = Duration.ofMillis(1_200);

    /// The process of a server.
    public interface Meter {
        MemoryUse measure();

        /// Frees all garbage, and returns when that is done.
        void collect();
    }

    private final MemoryPlan plan;
    private volatile @Nullable Meter meter;

    MergeRoom(MemoryPlan plan) {
        this.plan = plan;
    }

    /// Without a meter, as in a program that embeds a node, only the heap is a limit.
    public void measureWith(Meter ofServer) {
        meter = ofServer;
    }

    /// Whether `bytes` more fit beside the data, while clients are served.
    public boolean fitsBeside(long bytes) {
        return fits(bytes + freeHeap() + freeHeap() / 2, plan.aim());
    }

    /// The same while nothing else runs. All data fits that a node with this memory has accepted.
    public boolean fitsAlone(long bytes) {
        var needed = bytes + freeHeap() / 4;
        var limit = plan.aim() + plan.margin() / 2;
        if (fits(needed, limit)) {
            return true;
        }
        LockSupport.parkNanos(TRIM.toNanos());
        return fits(needed, limit);
    }

    private long freeHeap() {
        return MemoryGuard.freeHeap(Math.min(Runtime.getRuntime().maxMemory(), plan.aim()));
    }

    /// After a collection there must be some more room, or each step would collect.
    private boolean fits(long needed, long limit) {
        if (free(limit) >= needed) {
            return true;
        }
        collect();
        return free(limit) >= needed + freeHeap() / 4;
    }

    private long free(long limit) {
        var known = meter;
        if (known == null) {
            var jvm = Runtime.getRuntime();
            return jvm.maxMemory() - jvm.maxMemory() / 16 - jvm.totalMemory() + jvm.freeMemory();
        }
        var use = known.measure();
        return Math.min(use.heapWithin(limit), use.largestHeap() - use.largestHeap() / 16)
                - use.content();
    }

    public void collect() {
        var known = meter;
        if (known == null) {
            System.gc();
        } else {
            known.collect();
        }
    }
}
