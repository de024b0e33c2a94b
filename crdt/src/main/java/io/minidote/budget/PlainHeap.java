package io.minidote.budget;

import java.util.function.LongSupplier;

/// The heap of a program without a server and without embedded nodes, such as a tool.
///
/// @param usage measures the used heap
/// @param collection frees all garbage
public record PlainHeap(long largest, LongSupplier usage, Runnable collection) implements Heap {

    @Override
    public long used() {
        return usage.getAsLong();
    }

    @Override
    public void collect() {
        collection.run();
    }
}
