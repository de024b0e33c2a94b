package io.minidote.memory;

import java.util.Optional;

/// The room for a peer's state beside the data of this node. Sizes are bytes.
///
/// @param largestHeap the JVM's limit of the heap
/// @param tables the memory of all tables outside the heap, those of the peer's state included
/// @param process empty unless a server measures the process
public record MergeRoom(long largestHeap, long tables, Optional<MemoryGuard.Report> process) {
    /// The heap of a node without data.
    private static final long OWN_HEAP = 16 << 20;

    /// @param weight of the data and the state together
    public boolean fits(long weight) {
        var inHeap = Math.max(0, weight - tables) + OWN_HEAP;
        return inHeap <= largestHeap - largestHeap / 16
                && process.map(report -> inHeap + OWN_HEAP <= heapWithin(report)).orElse(true);
    }

    /// The heap's garbage does not count: it is collected when memory gets scarce.
    private long heapWithin(MemoryGuard.Report report) {
        return MemoryPlan.bound(report.total())
                - report.use().jvm()
                - report.use().buffers()
                - tables;
    }
}
