package io.minidote.budget;

import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// A heap whose sizes and collections a test sets.
public final class FakeHeap implements Heap {

    private final long largest;
    private final LongSupplier used;

    public volatile long size;
    public volatile Runnable collection = () -> {};
    public volatile Runnable youngCollection = () -> {};
    public volatile BooleanSupplier snapshotEnd = () -> false;
    public volatile Supplier<Headroom> meter = () -> null;
    public volatile Headroom latest;

    /// If it is set, it replaces the collections.
    public volatile LongPredicate trial;

    public FakeHeap(long largest, LongSupplier used) {
        this.largest = largest;
        this.used = used;
        size = largest;
    }

    @Override
    public long largest() {
        return largest;
    }

    @Override
    public long size() {
        return size;
    }

    @Override
    public long used() {
        return used.getAsLong();
    }

    @Override
    public boolean collects() {
        return trial == null;
    }

    @Override
    public boolean hasRoom(long bytes) {
        return trial.test(bytes);
    }

    @Override
    public void collect() {
        collection.run();
    }

    @Override
    public void collectYoung() {
        youngCollection.run();
    }

    @Override
    public boolean awaitSnapshot() {
        return snapshotEnd.getAsBoolean();
    }

    @Override
    public Headroom measure() {
        return meter.get();
    }

    @Override
    public Headroom latest() {
        return latest;
    }
}
