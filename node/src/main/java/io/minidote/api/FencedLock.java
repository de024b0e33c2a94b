package io.minidote.api;

import io.minidote.base.NullCheck;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A lock on a strong key, which has one holder at all replicas together. It ends with its lease,
/// even while the holder works. So pass [#fence] to the protected resource, and let that refuse
/// numbers below the highest one that it has seen.
///
/// The lock belongs to this object, not to a thread, and is not reentrant.
public final class FencedLock implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(FencedLock.class);

    private final LockRequests requests;
    private final long fence;
    private volatile boolean isReleased;

    FencedLock(LockRequests requests, long fence) {
        this.requests = requests;
        this.fence = fence;
    }

    /// A number above that of each earlier holder.
    public long fence() {
        return fence;
    }

    /// Lets the lease end this long from now.
    ///
    /// @return false if the lock has ended already; it is not taken again
    public boolean renew(Duration lease) {
        NullCheck.of(lease, "lease");
        return !isReleased && requests.renew(lease);
    }

    /// Ends the lock. That of a later holder stays.
    ///
    /// @return false if it had ended already
    public boolean release() {
        var wasHeld = !isReleased && requests.release();
        isReleased = true;
        return wasHeld;
    }

    /// Releases the lock. A failure is only logged, because the lease ends the lock, too.
    @Override
    public void close() {
        try {
            release();
        } catch (NotDone failed) {
            LOG.warn(
                    "the lock {} may stay until its lease ends: {}", requests, failed.getMessage());
        }
    }
}
