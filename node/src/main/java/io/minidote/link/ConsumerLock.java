package io.minidote.link;

import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// The lock of a queue that one thread takes from, and the signal that wakes this thread.
public final class ConsumerLock implements AutoCloseable {

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition signal = lock.newCondition();

    /// Whether the consumer has been woken since it last waited.
    private boolean woken;

    /// Takes the lock until the result is closed.
    public ConsumerLock hold() {
        lock.lock();
        return this;
    }

    public ConsumerLock holdInterruptibly() throws InterruptedException {
        lock.lockInterruptibly();
        return this;
    }

    /// Releases the lock.
    @Override
    public void close() {
        lock.unlock();
    }

    /// Ends the wait of the consumer, or its next one. The caller holds the lock.
    public void wake() {
        woken = true;
        signal.signal();
    }

    /// Waits until woken, or until the time is over. The caller holds the lock.
    ///
    /// @return whether it was woken
    public boolean await(long nanos) throws InterruptedException {
        var left = nanos;
        while (!woken && left > 0) {
            left = signal.awaitNanos(left);
        }
        var wasWoken = woken;
        woken = false;
        return wasWoken;
    }
}
