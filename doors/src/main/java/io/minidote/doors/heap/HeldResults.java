package io.minidote.doors.heap;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/// Measures commands whose results stay in memory together: the unsent replies of a pipeline, or
/// the changes of an interactive transaction. From any thread.
public final class HeldResults {

    /// Commands that allocate less are bounded by their number.
    private static final int LEAST = 4 << 10;

    private final AtomicLong taken = new AtomicLong();

    private volatile boolean isFull;

    /// Runs a command.
    ///
    /// @throws HeapFull if the heap has no room for it, and from then on
    public <T> T add(Supplier<T> command) {
        if (isFull) {
            throw new HeapFull();
        }
        try {
            FreeHeap.toContinue(taken.get());
        } catch (HeapFull full) {
            isFull = true;
            throw full;
        }
        return measure(command);
    }

    /// Runs a command without a check.
    public <T> T measure(Supplier<T> command) {
        var before = HeapMeter.allocated();
        var result = command.get();
        var bytes = HeapMeter.allocated() - before;
        if (bytes >= LEAST) {
            taken.addAndGet(bytes);
        }
        return result;
    }

    /// Whether the results may take a notable part of the heap.
    public boolean isLarge() {
        return isFull || taken.get() > FreeHeap.budget().size() / 16;
    }

    /// Throws [HeapFull] unless the heap has room for the same results once more.
    public void requireCopy() {
        FreeHeap.require(Math.min(taken.get(), FreeHeap.budget().size() / 2));
    }

    /// The results have left memory.
    public void clear() {
        if (taken.get() > 0) {
            taken.set(0);
            isFull = false;
        }
    }
}
