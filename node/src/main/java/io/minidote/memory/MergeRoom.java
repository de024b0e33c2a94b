package io.minidote.memory;

/// The room for a peer's state beside the data of this node. Sizes are bytes.
///
/// @param largestHeap the JVM's limit of the heap
/// @param tables the memory of all tables outside the heap, those of the peer's state included
/// @param heapAndTables see [MemoryGuard#heapAndTables]
public record MergeRoom(long largestHeap, long tables, long heapAndTables) {
    /// The heap of a node without data.
    private static final long OWN_HEAP = 16 << 20;

    /// The least room for new objects. Garbage does not count: it is collected when memory gets
    /// scarce.
    private static final long FREE_HEAP = 16 << 20;

    /// @param weight of the data and the state together
    public boolean fits(long weight) {
        var inHeap = Math.max(0, weight - tables) + OWN_HEAP;
        return inHeap <= largestHeap - largestHeap / 16
                && inHeap + FREE_HEAP + tables <= heapAndTables;
    }
}
