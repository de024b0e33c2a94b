package io.minidote.cli.server;

import io.minidote.budget.Headroom;
import io.minidote.budget.Heap;
import io.minidote.doors.sockets.Transport;
import io.minidote.memory.MemoryUse;
import org.jspecify.annotations.Nullable;

/// The heap of a server with the options of `conf/jvm.options`. G1 collects it while the node
/// serves, and the whole process is measured if `memory.total` is known.
final class TunedHeap implements Heap {

    private final UntunedHeap basic;
    private final G1Heap g1;
    private final long largest;

    /// The least size of the heap.
    private final long smallest;

    private volatile @Nullable Headroom latest;

    TunedHeap(UntunedHeap basic, G1Heap g1) {
        this.basic = basic;
        this.g1 = g1;
        largest = basic.largest();
        smallest = Long.parseLong(g1.option("MinHeapSize"));
    }

    @Override
    public long largest() {
        return largest;
    }

    @Override
    public long size() {
        return Math.min(largest, basic.plan().largestHeap());
    }

    @Override
    public long used() {
        return basic.used();
    }

    @Override
    public void collect() {
        g1.collect();
    }

    @Override
    public void collectYoung() {
        g1.collectYoung();
    }

    @Override
    public boolean awaitSnapshot() {
        return basic.awaitSnapshot();
    }

    @Override
    public @Nullable Headroom measure() {
        return basic.plan().total() > 0 ? basic.plan().headroom(use()) : null;
    }

    @Override
    public @Nullable Headroom latest() {
        return latest;
    }

    /// Keeps a regular measurement for [#latest].
    void report(Headroom measured) {
        latest = measured;
    }

    /// Measures the memory of the process.
    MemoryUse use() {
        var size = g1.size();
        var resident = ResidentMemory.now();
        var use =
                new MemoryUse(
                        resident,
                        Math.max(size, g1.size()),
                        g1.occupied(),
                        largest,
                        g1.outside(),
                        Transport.bufferBytes());
        return use.heap() <= smallest ? use.withTouchedHeap() : use;
    }
}
