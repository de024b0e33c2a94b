package io.minidote.budget;

/// The limits of the heap at one moment, in bytes.
///
/// @param largestHeap the JVM's limit
/// @param left the part of the budget that tables, buffers and the JVM leave; may be negative
/// @param margin the room above it, for the work that has begun when updates are paused
/// @param spare the part of the heap that stays free for new objects
/// @param content the objects that have survived a collection, garbage included
public record Headroom(long largestHeap, long left, long margin, long spare, long content) {

    /// The size that the heap may have.
    public long ceiling() {
        return Math.clamp(left, 0, largestHeap);
    }

    /// The same with the margin.
    public long utmost() {
        return Math.clamp(left + margin, 0, largestHeap);
    }

    /// The size up to which a claim may fill the heap.
    public long limit(Claim claim) {
        var usable = largestHeap - largestHeap / 16;
        return switch (claim) {
            case MERGE -> Math.min(ceiling(), usable) - spare - spare / 2;
            case BACKGROUND -> ceiling() - spare;
            case MERGE_IN_PLACE -> Math.min(left + margin / 2, usable) - spare / 4;
            case REQUEST -> Math.min(utmost(), largestHeap - reserve(largestHeap));
        };
    }

    /// The part of a heap that stays free for the collector and for small requests.
    static long reserve(long heap) {
        return Math.min(heap / 16, 256 << 20);
    }
}
