package io.minidote.doors.heap;

/// Checks the free heap before a large step of a request. Each method throws [HeapFull] if there is
/// no room. Small steps always have room, and cost one comparison.
public final class FreeHeap {

    /// The size from which a step is checked.
    static final int LARGE = 1 << 20;

    static final long HEAP = Runtime.getRuntime().maxMemory();

    /// Stays free for the collector and for small requests.
    private static final long RESERVE = Math.min(HEAP / 16, 256 << 20);

    /// The heap of a short element in lists and replies, and in an operation and its new object.
    private static final int PER_ELEMENT = 100;

    private static final int PER_WRITTEN = 150;

    /// A growing collection is checked at each multiple of this size.
    private static final int STRIDE = 1 << 14;

    private FreeHeap() {}

    public static void require(long bytes) {
        if (bytes >= LARGE && !has(bytes)) {
            throw new HeapFull();
        }
    }

    /// For elements that are about to be listed.
    public static void toList(long elements) {
        require(elements * PER_ELEMENT);
    }

    /// For elements that are about to be listed with copies of their `bytes`.
    public static void toCopy(long elements, long bytes) {
        require(elements * PER_ELEMENT + bytes);
    }

    /// For elements that are about to be added or removed.
    public static void toWrite(long elements) {
        require(elements * PER_WRITTEN);
    }

    /// For a collection whose final size is unknown, after each new element.
    public static void toGrow(int size) {
        if (size % STRIDE == 0) {
            toList(size);
        }
    }

    /// For work that has allocated `taken` bytes. Its next step may take as much again, but most of
    /// a large amount is garbage.
    public static void toContinue(long taken) {
        require(Math.min(taken, 3 * RESERVE));
    }

    /// Garbage counts as used until a collection. After one there must be some more room, or each
    /// check would collect.
    private static boolean has(long bytes) {
        if (free() >= bytes + RESERVE) {
            return true;
        }
        if (bytes + RESERVE < HEAP) {
            System.gc();
        }
        return free() >= bytes + RESERVE + RESERVE / 2;
    }

    private static long free() {
        var runtime = Runtime.getRuntime();
        return HEAP - runtime.totalMemory() + runtime.freeMemory();
    }
}
