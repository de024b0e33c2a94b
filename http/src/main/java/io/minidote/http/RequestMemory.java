package io.minidote.http;

import io.minidote.budget.Price;
import io.minidote.budget.Reservation;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongBinaryOperator;

/// Limits the heap in which requests are parsed, carried out and answered. A request announces
/// memory before it allocates it.
///
/// Small requests share a pool. A request that does not fit into the pool waits for its turn as the
/// only large one, and may then take all the room in the heap. The large request never waits for
/// memory, so requests cannot block each other.
final class RequestMemory {

    /// Every request may take this much without a check.
    private static final int FREE = 16 << 10;

    private static final int PATIENCE_SECONDS = 30;

    private static final ScopedValue<Share> CURRENT = ScopedValue.newInstance();

    private final LongBinaryOperator room;
    private final long pool;
    private final long longestReply;
    private final AtomicLong pooled = new AtomicLong();
    private final Semaphore turn = new Semaphore(1, true);

    /// @param room see [HttpBackend#roomForRequest]
    /// @param pool the heap of all small requests together
    /// @param longestReply `limit.http-output`
    RequestMemory(LongBinaryOperator room, long pool, long longestReply) {
        this.room = room;
        this.pool = pool;
        this.longestReply = longestReply;
    }

    /// Runs a request on this thread. The static methods of this class refer to it; on other
    /// threads they do nothing.
    void run(Runnable request) {
        var share = new Share();
        try {
            ScopedValue.where(CURRENT, share).run(request);
        } finally {
            share.release();
        }
    }

    /// Charges for reading or carrying out the request.
    ///
    /// @throws Problem if there is no room
    static void takeForRequest(Price price, long elements, long bytes) {
        take(ProblemType.TOO_LARGE, price, elements, bytes);
    }

    /// The same for building the reply.
    static void takeForReply(Price price, long elements, long bytes) {
        take(ProblemType.TOO_LONG, price, elements, bytes);
    }

    private static void take(ProblemType otherwise, Price price, long elements, long bytes) {
        if (CURRENT.isBound()) {
            CURRENT.get().otherwise = otherwise;
            CURRENT.get().charge(price, elements, bytes);
        }
    }

    /// @throws Problem if a reply of this length exceeds `limit.http-output`
    static void demandReplyFits(long length) {
        if (CURRENT.isBound()) {
            CURRENT.get().demandReplyFits(length);
        }
    }

    /// Announces that the request now uses only this much. A large request keeps its turn.
    static void keepOnly(long bytes) {
        if (CURRENT.isBound()) {
            CURRENT.get().keepOnly(bytes);
        }
    }

    /// Notes changes that have happened. Each later refusal says so.
    static void noteDone(String what) {
        if (CURRENT.isBound()) {
            CURRENT.get().done = what;
        }
    }

    /// The problem of a request that exceeds a limit.
    static Problem refusal(ProblemType type, String limit, String detail, Object... values) {
        var done = CURRENT.isBound() ? CURRENT.get().done : "";
        var problem =
                done.isEmpty()
                        ? new Problem(type, detail, values)
                        : new Problem(ProblemType.TOO_LONG, done + ", but " + detail, values)
                                .with("happened", true);
        return problem.with("limit", limit);
    }

    /// Gives back all memory and the turn, for a request that continues.
    static void release() {
        if (CURRENT.isBound()) {
            CURRENT.get().release();
        }
    }

    /// The memory of one request.
    private final class Share extends Reservation {

        private ProblemType otherwise = ProblemType.TOO_LARGE;
        private String done = "";
        private long fromPool;
        private boolean hasTurn;

        Share() {
            super(FREE);
        }

        @Override
        protected long grant(long step) {
            if (!hasTurn && takeFromPool()) {
                return total + FREE;
            }
            if (!hasTurn) {
                awaitTurn();
            }
            var most = room.applyAsLong(total, total - step);
            if (total > most) {
                throw refusal(
                        otherwise,
                        "heap",
                        "the request needs at least %d bytes of heap, and %d are free for it:"
                                + " divide it, or raise memory.total or -Xmx",
                        total,
                        most);
            }
            // Earlier charges may not be allocated yet, so it asks again halfway.
            return (total + most) / 2;
        }

        /// One request gets at most a quarter of the pool.
        private boolean takeFromPool() {
            var more = total - fromPool;
            if (total > pool / 4
                    || pooled.getAndUpdate(all -> all + more <= pool ? all + more : all) + more
                            > pool) {
                return false;
            }
            fromPool = total;
            return true;
        }

        private void awaitTurn() {
            try {
                hasTurn = turn.tryAcquire(PATIENCE_SECONDS, TimeUnit.SECONDS);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
            if (!hasTurn) {
                throw refusal(ProblemType.BUSY, "heap", "other large requests take the free heap");
            }
            leavePool();
        }

        void demandReplyFits(long length) {
            if (length > longestReply) {
                throw refusal(
                        ProblemType.TOO_LONG,
                        "limit.http-output",
                        "the reply would have more than the %d bytes of limit.http-output",
                        longestReply);
            }
        }

        void keepOnly(long bytes) {
            total = Math.min(total, bytes);
            if (hasTurn) {
                granted = 0; // the data may have grown, so the room is measured again
            }
        }

        private void leavePool() {
            if (fromPool > 0) {
                pooled.addAndGet(-fromPool);
                fromPool = 0;
            }
        }

        void release() {
            leavePool();
            total = 0;
            granted = FREE;
            if (hasTurn) {
                hasTurn = false;
                turn.release();
            }
        }
    }
}
