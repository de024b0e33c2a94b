package io.minidote.doors.heap;

import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/// Limits the bytes of replies that wait for clients to take them. Beyond the limit, clients are
/// dropped: first those that have taken nothing for the longest time. Among clients that read, and
/// for the bytes of incomplete requests, those with the most bytes go first.
public final class OutputBudget {

    /// Maximum time of [#awaitRoom].
    private static final int PATIENCE_MILLIS = 1_000;

    /// Longer than a busy server needs to offer a reply to the socket. Until then, a client that
    /// reads cannot be told from one that does not.
    private static final long RESUMABLE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// The bytes of a closed share, which stay negative after any addition.
    private static final long CLOSED = Long.MIN_VALUE / 2;

    private final long limit;
    private final long relieved;
    private final long pause;
    private final LongSupplier nanos;
    private final IntConsumer onDropped;
    private final Set<Share> shares = ConcurrentHashMap.newKeySet();

    /// The sum of all shares. Includes dropped and closed clients until their bytes are freed.
    private final AtomicLong bytes = new AtomicLong();

    /// A limit for incoming bytes, which depends on no time.
    public OutputBudget(long limit) {
        this(limit, limit, 1, () -> 0, _ -> {});
    }

    /// @param relieved the bytes that may remain when clients have to be dropped
    /// @param pause a client that has taken bytes within so many nanoseconds is reading
    /// @param nanos the present time, to measure for how long a client has taken nothing
    /// @param onDropped gets the number of clients that were dropped together
    public OutputBudget(
            long limit, long relieved, long pause, LongSupplier nanos, IntConsumer onDropped) {
        this.limit = limit;
        this.relieved = relieved;
        this.pause = pause;
        this.onDropped = onDropped;
        this.nanos = nanos;
    }

    /// The number of waiting bytes of all clients.
    public long bytes() {
        return bytes.get();
    }

    /// Whether the limit is exceeded at this moment. Replies of dropped clients count until their
    /// connections are closed.
    public boolean isOver() {
        return bytes.get() > limit;
    }

    /// Waits until the bytes of dropped clients are freed, if the limit is exceeded.
    public void awaitRoom() throws InterruptedException {
        for (var waited = 0; isOver() && waited < PATIENCE_MILLIS; waited++) {
            Thread.sleep(1);
        }
    }

    /// The waiting bytes of one client, which count from [Share#enter] on.
    ///
    /// @param drop closes the client, and receives the number of its bytes; called on any thread
    public Share share(LongConsumer drop) {
        return new Share(drop);
    }

    /// Drops clients until the rest is within the limit. It begins with those that have at least
    /// half of the average; together they have at least half of all bytes. The bytes of a dropped
    /// client are freed a moment later, on its own event loop.
    private synchronized void relieve() {
        record Untaken(Share share, long bytes, long pauses) {}
        var now = nanos.getAsLong();
        var all =
                shares.stream()
                        .map(share -> new Untaken(share, share.untaken.get(), share.pauses(now)))
                        .filter(each -> each.bytes() > 0)
                        .toList();
        var rest = all.stream().mapToLong(Untaken::bytes).sum();
        if (rest <= limit) {
            return; // clients were dropped before, and their bytes are not freed yet
        }
        var little = rest / all.size() / 2;
        var dropped = 0;
        var order =
                Comparator.<Untaken, Boolean>comparing(each -> each.bytes() < little)
                        .thenComparing(Comparator.comparingLong(Untaken::pauses).reversed())
                        .thenComparing(Comparator.comparingLong(Untaken::bytes).reversed());
        for (var each : all.stream().sorted(order).toList()) {
            if (rest <= (each.bytes() < little ? limit : relieved)) {
                break;
            }
            dropped++;
            rest -= each.bytes();
            shares.remove(each.share());
            each.share().drop.accept(each.bytes());
        }
        onDropped.accept(dropped);
    }

    public final class Share {

        private final LongConsumer drop;
        private final AtomicLong untaken = new AtomicLong();

        /// The time when the client last took bytes, or when the first of the present bytes began
        /// to wait.
        private volatile long movedAt = nanos.getAsLong();

        /// Nanoseconds that are added to the time for which the client has taken nothing.
        private volatile long penalty;

        private Share(LongConsumer drop) {
            this.drop = drop;
        }

        public long bytes() {
            return Math.max(0, untaken.get());
        }

        private long pauses(long now) {
            return (now - movedAt + penalty) / pause;
        }

        /// Marks a feed: its client connects again, whereas a lost reply hides the outcome of an
        /// update. It is dropped before other clients, unless they have taken nothing for 5 seconds
        /// longer.
        public void markResumable() {
            penalty = RESUMABLE_NANOS;
        }

        public void enter() {
            shares.add(this);
        }

        public void leave() {
            shares.remove(this);
        }

        /// Leaves, frees its bytes at once, and ignores later changes.
        public void close() {
            leave();
            var rest = untaken.getAndSet(CLOSED);
            bytes.addAndGet(rest > CLOSED / 2 ? -rest : 0);
        }

        /// Adds waiting bytes. They are added here before they are added to the sum, so that a
        /// thread that finds the sum too large also finds the client responsible.
        public void waits(long more) {
            var before = untaken.getAndAdd(more);
            if (before == 0) {
                movedAt = nanos.getAsLong();
            }
            if (before > CLOSED / 2 && bytes.addAndGet(more) > limit) {
                relieve();
            }
        }

        /// Sets the number of waiting bytes. Only for a share that one thread changes.
        public void waitsNow(long all) {
            var more = all - untaken.get();
            if (more > 0) {
                waits(more);
            } else if (more < 0) {
                taken(-more);
            }
        }

        /// Removes bytes that no longer wait.
        public void taken(long less) {
            movedAt = nanos.getAsLong();
            if (untaken.addAndGet(-less) > CLOSED / 2) {
                bytes.addAndGet(-less);
            }
        }
    }
}
