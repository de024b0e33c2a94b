package io.minidote.doors.heap;

import io.minidote.replica.HeapBudget;

/// Asks the [HeapBudget] before a large step of a request. Each method throws [HeapFull] if there
/// is no room. Small steps always have room, and cost one comparison.
public final class FreeHeap {

    /// The size from which a step is checked.
    static final int LARGE = 1 << 20;

    /// The part of the largest heap for which the process has no memory.
    private static volatile long withheld;

    private static volatile Runnable collection = System::gc;

    public static final HeapBudget BUDGET =
            new HeapBudget(
                    Runtime.getRuntime().maxMemory(),
                    () ->
                            Runtime.getRuntime().totalMemory()
                                    - Runtime.getRuntime().freeMemory()
                                    + withheld,
                    () -> collection.run());

    /// A growing collection is checked at each multiple of this size.
    private static final int STRIDE = 1 << 14;

    private FreeHeap() {}

    /// Sets the size to which the heap may grow at present.
    public static void limitTo(long bytes) {
        withheld = Math.max(0, BUDGET.heap() - BUDGET.reserve() - bytes);
    }

    /// Replaces [System#gc] before a refusal.
    public static void collectWith(Runnable whole) {
        collection = whole;
    }

    public static void require(long bytes) {
        if (bytes >= LARGE && BUDGET.room(bytes) < bytes) {
            throw new HeapFull();
        }
    }

    /// For elements that are about to be listed.
    public static void toList(long elements) {
        require(elements * HeapBudget.ELEMENT);
    }

    /// For elements that are about to be listed with copies of their `bytes`.
    public static void toCopy(long elements, long bytes) {
        require(elements * HeapBudget.ELEMENT + bytes);
    }

    /// For elements that are about to be added or removed, in an operation and its new object.
    public static void toWrite(long elements) {
        toList(elements + elements / 2);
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
        require(Math.min(taken, 3 * BUDGET.reserve()));
    }
}
