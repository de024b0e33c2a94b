package io.minidote.spring.cache;

import io.minidote.api.NotDone;
import io.minidote.base.Bytes;
import io.minidote.spring.store.Store;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The evictions and the clear that a node has refused, because it loads, is busy or is full. They
/// are repeated until it accepts them. Until then the cache has no valid entry at this instance,
/// and it has one of the [OwedMarks].
final class OwedRemovals {

    /// More evictions become one clear.
    private static final int MAX_EVICTIONS = 10_000;

    private static final Duration PAUSE = Duration.ofMillis(250);

    private static final Logger LOG = LoggerFactory.getLogger(OwedRemovals.class);

    private final String cache;
    private final OwedMarks marks;
    private final Store store;
    private final CacheEntries entries;
    private final Set<Bytes> evictions = new HashSet<>();
    private boolean owesClear;
    private boolean isRepeating;
    private boolean isMarked;
    private volatile boolean owesAny;

    OwedRemovals(String cache, OwedMarks marks, Store store, CacheEntries entries) {
        this.cache = cache;
        this.marks = marks;
        this.store = store;
        this.entries = entries;
    }

    synchronized void addEviction(Bytes place) {
        if (evictions.size() == MAX_EVICTIONS) {
            addClear();
        } else if (!owesClear) {
            evictions.add(place);
            owe();
        }
    }

    synchronized void addClear() {
        owesClear = true;
        evictions.clear();
        owe();
    }

    private void owe() {
        owesAny = true;
        isMarked = isMarked || marks.add(cache);
        if (!isRepeating) {
            isRepeating = true;
            Thread.ofVirtual().name("minidote-cache-removals").start(this::repeat);
        }
    }

    private void repeat() {
        do {
            LockSupport.parkNanos(PAUSE.toNanos());
            var _ = settle();
        } while (continues());
    }

    private synchronized boolean continues() {
        isRepeating = owesAny && !store.hasStopped();
        return isRepeating;
    }

    /// Tries again, and returns whether the node serves and nothing is owed.
    boolean settle() {
        return store.serves() && (!owesAny || pay());
    }

    /// Tries again until a deadline of [System#nanoTime], because the instance stops.
    void settleBy(long deadline) {
        while (owesAny && !settle() && !store.hasStopped() && deadline - System.nanoTime() > 0) {
            LockSupport.parkNanos(PAUSE.toNanos());
        }
        if (owesAny) {
            LOG.warn(
                    "other instances may keep outdated entries of the cache {} until this one starts again: its node has refused their removal",
                    cache);
        }
    }

    private synchronized boolean pay() {
        try {
            if (owesClear) {
                entries.clear();
                owesClear = false;
            }
            entries.evict(evictions);
            evictions.clear();
            owesAny = false;
            isMarked = false;
            marks.remove(cache);
        } catch (NotDone refused) {
            LOG.debug("removals from a cache are repeated later: {}", refused.getMessage());
        }
        return !owesAny;
    }
}
