package io.minidote.doors.heap;

import io.minidote.base.Bytes;
import io.minidote.budget.Claim;
import io.minidote.budget.MemoryBudget;
import java.util.List;

/// Asks the [MemoryBudget] before a large step of a request. Each method throws [HeapFull] if there
/// is no room. Small steps always have room, and cost one comparison.
public final class FreeHeap {

    /// The size from which a step is checked.
    static final int LARGE = 1 << 20;

    /// Without a server, as in a tool, only the heap is a limit.
    private static volatile MemoryBudget budget =
            new MemoryBudget(
                    Runtime.getRuntime().maxMemory(),
                    () -> Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory(),
                    System::gc);

    /// A growing collection is checked at each multiple of this size.
    private static final int STRIDE = 1 << 14;

    /// `G1HeapRegionSize` in jvm.options.
    private static final int REGION = 1 << 20;

    private static final int ARRAY_HEADER = 16;

    /// About the bytes in one leaf of a large collection.
    private static final int LEAF = 1 << 10;

    private FreeHeap() {}

    /// Makes all doors ask the budget of a server, before the first one opens.
    public static void use(MemoryBudget ofServer) {
        budget = ofServer;
    }

    public static MemoryBudget budget() {
        return budget;
    }

    public static void require(long bytes) {
        if (bytes >= LARGE && !budget.fits(Claim.REQUEST, bytes)) {
            throw new HeapFull();
        }
    }

    /// For elements that are about to be listed.
    public static void toList(long elements) {
        require(elements * MemoryBudget.ELEMENT);
    }

    /// For elements that are about to be listed with copies of their `bytes`.
    public static void toCopy(long elements, long bytes) {
        require(elements * MemoryBudget.ELEMENT + bytes);
    }

    /// For elements that are about to be added or removed, in an operation and its new object.
    public static void toWrite(long elements) {
        toList(elements + elements / 2);
    }

    /// For members that are about to be removed by their names. The log copies the names several
    /// times, and each removal copies the neighbours in its leaf.
    ///
    /// @param size the number of all members
    /// @return the names
    public static List<Bytes> toRemove(List<Bytes> names, int size) {
        if (names.size() <= 1) {
            return names; // such a request can't be split
        }
        var bytes = 0L;
        for (var name : names) {
            bytes += name.length();
        }
        var others = bytes / names.size() * (size - names.size());
        require(4 * bytes + Math.min(others, (long) names.size() * LEAF));
        return names;
    }

    /// For JSON texts that are about to be stored. The document and the log each get a copy.
    public static void toStoreJson(List<Bytes> texts) {
        var bytes = 0L;
        for (var text : texts) {
            bytes += text.length() + (text.length() > REGION / 2 ? unusedInRegions(text) : 0);
        }
        require(2 * bytes);
    }

    /// A document keeps each long string in an array, which fills whole regions of the heap.
    private static long unusedInRegions(Bytes json) {
        var unused = 0L;
        var start = -1;
        for (var i = 0; i < json.length(); i += json.at(i) == '\\' ? 2 : 1) {
            if (json.at(i) == '"') {
                var bytes = start < 0 ? 0 : i - start + ARRAY_HEADER;
                unused += bytes > REGION / 2 ? Math.floorMod(-bytes, REGION) : 0;
                start = start < 0 ? i : -1;
            }
        }
        return unused;
    }

    /// For a collection whose final size is unknown, after each new element.
    public static void toGrow(int size) {
        if (size % STRIDE == 0) {
            toList(size);
        }
    }

    /// The same for a tree of bytes, which never copies its earlier elements.
    public static void toGrowTree(int size) {
        if (size > 0 && size % STRIDE == 0) {
            toList(STRIDE);
        }
    }

    /// For work that has allocated `taken` bytes. Its next step may take as much again, but most of
    /// a large amount is garbage.
    public static void toContinue(long taken) {
        require(Math.min(taken, 3 * budget.reserve()));
    }
}
