package io.minidote.cli.server;

import io.minidote.budget.Heap;
import io.minidote.memory.MemoryPlan;
import java.util.function.BooleanSupplier;

/// The heap of a server with any collector. Its process is not measured.
///
/// @param snapshotEnd waits for the snapshot in progress
record UntunedHeap(MemoryPlan plan, BooleanSupplier snapshotEnd) implements Heap {

    @Override
    public long largest() {
        return Runtime.getRuntime().maxMemory();
    }

    @Override
    public long size() {
        return Math.min(largest(), plan.largestHeap());
    }

    @Override
    public long used() {
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    @Override
    public void collect() {
        System.gc();
    }

    @Override
    public boolean awaitSnapshot() {
        return snapshotEnd.getAsBoolean();
    }
}
