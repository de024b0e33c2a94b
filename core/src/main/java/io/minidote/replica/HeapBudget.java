package io.minidote.replica;

import java.util.function.LongSupplier;

/// The heap that a request may take, at every door: the free heap without a reserve.
///
/// @param heap the maximum size of the heap
/// @param used measures the used heap, with its garbage
/// @param collect collects the garbage
public record HeapBudget(long heap, LongSupplier used, Runnable collect) {

    /// The heap for a short element of an operation or a reply, without its bytes.
    public static final int ELEMENT = 100;

    /// Stays free for the collector and for small requests.
    public long reserve() {
        return Math.min(heap / 16, 256 << 20);
    }

    /// The bytes that may be allocated. Collects the garbage if they would be fewer than `needed`.
    /// After a collection there must be some more room, or each check would collect.
    public long room(long needed) {
        var free = heap - used.getAsLong() - reserve();
        if (needed <= free) {
            return free;
        }
        if (needed + reserve() < heap) {
            collect.run();
        }
        return heap - used.getAsLong() - reserve() - reserve() / 2;
    }

    /// The same for a whole request whose size is estimated before it begins. An eighth of the heap
    /// needs no measurement, so a program that embeds a node rarely sees a collection.
    ///
    /// @param taken the share of `needed` that the request has allocated already
    public long roomForRequest(long needed, long taken) {
        return Math.max(heap / 8, needed <= heap / 8 ? 0 : taken + room(needed - taken));
    }
}
