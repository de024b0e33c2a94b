package io.minidote.budget;

import io.minidote.server.Replica;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Makes a budget tell each writer that garbage fills the process, until a collection has ended.
/// That lasts until the test ends it.
public final class ScarceMemory implements AutoCloseable {

    private static final long HEAP = 1L << 30;

    private final MemoryBudget budget;
    private final Heap usual;
    private final CountDownLatch begun = new CountDownLatch(1);
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile boolean isFull = true;
    private volatile boolean hasWriterWaited;

    /// Runs whenever another thread measures.
    public volatile Runnable atOtherThreads = () -> {};

    /// @param helps whether a collection makes room
    public ScarceMemory(MemoryBudget budget, boolean helps) {
        this.budget = budget;
        usual = budget.heap();
        var heap = new FakeHeap(usual.largest(), usual::used);
        heap.collection = () -> collect(helps);
        heap.meter =
                () -> {
                    if (!isWriter()) {
                        atOtherThreads.run();
                    }
                    return new Headroom(HEAP, HEAP, 0, 0, isFull && isWriter() ? HEAP : 0);
                };
        budget.use(heap);
    }

    private static boolean isWriter() {
        return StackWalker.getInstance()
                .walk(all -> all.anyMatch(it -> it.getClassName().equals(Replica.class.getName())));
    }

    private void collect(boolean helps) {
        hasWriterWaited |= isWriter();
        begun.countDown();
        if (!isWriter()) {
            await(ended);
        }
        isFull = !helps;
    }

    /// Returns when a collection runs on another thread than the writer's.
    public void awaitCollection() {
        await(begun);
        requireNoWait();
    }

    public void endCollection() {
        ended.countDown();
    }

    private static void await(CountDownLatch latch) {
        try {
            if (!latch.await(60, TimeUnit.SECONDS)) {
                throw new AssertionError("no collection has begun or ended");
            }
        } catch (InterruptedException interrupted) {
            throw new AssertionError(interrupted);
        }
    }

    private void requireNoWait() {
        if (hasWriterWaited) {
            throw new AssertionError("a writer has waited for a collection");
        }
    }

    @Override
    public void close() {
        endCollection();
        budget.use(usual);
        requireNoWait();
    }
}
