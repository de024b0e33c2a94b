package io.minidote.search.service;

import io.minidote.search.query.Page;
import io.minidote.search.query.Row;
import io.minidote.search.query.SearchBudget;
import io.minidote.search.schema.SearchException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The unread rows of aggregations. All rows of a cursor come from the view of its first reply.
public final class Cursors {

    public static final int MOST = 128;

    private static final Duration TICK = Duration.ofMillis(100);

    /// Streamed cursors end when updates have waited for memory for this number of ticks.
    private static final int PAUSED_TICKS = 10;

    /// @param cursor 0 after the last rows
    public record Portion(Page page, long cursor) {}

    /// The rows of one cursor. For one thread at a time.
    interface Rows {
        Page read(int count, Executor workers);

        /// As in Redis, a client's cursor ends with the first reply that is not full.
        boolean hasEnded();

        /// The bytes that it keeps until the next read.
        long memory();

        void close();
    }

    /// A result that was computed as a whole.
    static final class StoredRows implements Rows {
        private final Deque<Row> rows;
        private final long total;
        private final SearchBudget budget;
        private boolean hasEnded;

        /// @param budget is closed with these rows
        StoredRows(Page page, SearchBudget budget) {
            rows = new ArrayDeque<>(page.rows());
            total = page.total();
            this.budget = budget;
            budget.hold(rows.stream().mapToLong(Row::weight).sum() - budget.trim());
        }

        @Override
        public Page read(int count, Executor workers) {
            var page = new Page(total, new ArrayList<>());
            while (page.rows().size() < count && !rows.isEmpty()) {
                budget.hold(-rows.element().weight());
                page.rows().add(rows.remove());
            }
            hasEnded = page.rows().size() < count;
            return page;
        }

        @Override
        public boolean hasEnded() {
            return hasEnded;
        }

        @Override
        public long memory() {
            return budget.trim();
        }

        @Override
        public void close() {
            budget.close();
        }
    }

    /// The rest of a cursor whose last rows were given back.
    private static final class NoRows implements Rows {
        private final long total;
        private boolean hasEnded;

        NoRows(long total) {
            this.total = total;
        }

        @Override
        public Page read(int count, Executor workers) {
            hasEnded = true;
            return new Page(total, List.of());
        }

        @Override
        public boolean hasEnded() {
            return hasEnded;
        }

        @Override
        public long memory() {
            return 0;
        }

        @Override
        public void close() {}
    }

    private static final class Cursor {
        final Object owner;
        final Duration idle;

        /// Null after a lack of memory has ended it.
        @Nullable Rows rows;

        /// The rows of reads that were undone. They precede [#rows].
        final Deque<Row> givenBack = new ConcurrentLinkedDeque<>();

        /// The total in the page of these rows.
        volatile long total;

        long id;
        int count;
        long position;
        long memory;
        long used;

        /// Whether a read has it. That read alone may then use or close its rows.
        boolean isBusy = true;

        Cursor(Object owner, Rows rows, int count, Duration idle) {
            this.owner = owner;
            this.rows = rows;
            this.count = count;
            this.idle = idle;
        }

        Page read(Rows rest, int most, Executor threads) {
            if (givenBack.isEmpty()) {
                return rest.read(most, threads);
            }
            var page = new Page(total, new ArrayList<>());
            while (page.rows().size() < most && !givenBack.isEmpty()) {
                page.rows().add(givenBack.remove());
            }
            if (page.rows().size() < most) {
                page.rows().addAll(rest.read(most - page.rows().size(), threads).rows());
            }
            return page;
        }

        void release() {
            var open = rows;
            rows = null;
            memory = 0;
            if (open != null) {
                open.close();
            }
        }
    }

    private final Map<Long, Cursor> open = new HashMap<>();
    private final long room;
    private final Executor workers;
    private final BooleanSupplier lacksMemory;
    private boolean isWatched;
    private int pausedTicks;

    /// @param room the memory for all cursors between their reads
    /// @param lacksMemory whether updates or a reload wait for memory, which the views of cursors
    ///   may hold
    Cursors(long room, Executor workers, BooleanSupplier lacksMemory) {
        this.room = room;
        this.workers = workers;
        this.lacksMemory = lacksMemory;
    }

    /// Reads the first rows. From now on, this class closes `rows`.
    ///
    /// @param owner only an equal one can use the cursor
    Portion open(Object owner, Rows rows, int count, Duration idle) {
        return next(new Cursor(owner, rows, count, idle), count, workers);
    }

    /// @param count 0 for that of the previous read
    /// @param mayWait false if the calling thread must not wait for other threads or shards
    public Portion read(Object owner, long id, int count, boolean mayWait) {
        return read(owner, id, count, mayWait, _ -> {});
    }

    /// @param undo receives a task that gives the rows back to the cursor. The latest read must be
    ///   undone first
    public Portion read(
            Object owner, long id, int count, boolean mayWait, Consumer<Runnable> undo) {
        var cursor = take(owner, id, "Cursor not found, id: " + id);
        if (!mayWait && cursor.rows instanceof StreamedRows streamed && streamed.needsShards()) {
            keep(cursor, cursor.memory);
            throw SearchException.invalid(
                    "This cursor reads other shards; send FT.CURSOR READ outside of scripts and transactions");
        }
        cursor.count = count > 0 ? count : cursor.count;
        var portion = next(cursor, cursor.count, mayWait ? workers : Runnable::run);
        undo.accept(() -> giveBack(cursor, portion));
        return portion;
    }

    /// Opens the cursor again if this portion has ended it.
    private synchronized void giveBack(Cursor cursor, Portion portion) {
        var page = portion.page();
        cursor.total = page.total();
        page.rows().reversed().forEach(cursor.givenBack::addFirst);
        if (portion.cursor() == 0 && open.putIfAbsent(cursor.id, cursor) == null) {
            cursor.rows = new NoRows(page.total());
            keep(cursor, 0);
        }
    }

    /// Continues the cursor of another shard's node.
    Portion answer(Object owner, ShardMessage.Next request) {
        var lost = "Cursor not found at another shard; repeat the aggregation";
        var cursor = take(owner, request.cursor(), lost);
        if (request.step() == ShardMessage.Next.Step.DELETE
                || request.position() != cursor.position) {
            drop(cursor);
            throw SearchException.invalid(lost);
        }
        return next(
                cursor, request.step() == ShardMessage.Next.Step.READ ? cursor.count : 0, workers);
    }

    public void delete(Object owner, long id) {
        drop(take(owner, id, "Cursor does not exist"));
    }

    private synchronized Cursor take(Object owner, long id, String unknown) {
        dropIdle();
        var cursor = open.get(id);
        if (cursor == null || !cursor.owner.equals(owner)) {
            throw SearchException.invalid(unknown);
        }
        if (cursor.isBusy) {
            throw SearchException.invalid("Cursor is being read by another request, id: %s", id);
        }
        cursor.isBusy = true;
        return cursor;
    }

    /// A failed read ends the cursor, so that no client continues after a gap.
    private Portion next(Cursor cursor, int count, Executor threads) {
        var isKept = false;
        try {
            var rows = cursor.rows;
            if (rows == null) {
                throw new SearchException(
                        SearchException.Reason.LIMIT,
                        "The cursor was closed, because the node needed the memory of its old data; repeat the aggregation");
            }
            var page = cursor.read(rows, count, threads);
            if (rows.hasEnded()) {
                return new Portion(page, 0);
            }
            cursor.position += page.rows().size();
            keep(cursor, rows.memory());
            isKept = true;
            return new Portion(page, cursor.id);
        } finally {
            if (!isKept) {
                drop(cursor);
            }
        }
    }

    private synchronized void keep(Cursor cursor, long memory) {
        if (cursor.id == 0) {
            admit(cursor, memory);
        }
        cursor.memory = memory;
        cursor.used = System.nanoTime();
        cursor.isBusy = false;
        releaseViews();
    }

    private void admit(Cursor cursor, long memory) {
        if (size() >= MOST) {
            throw new SearchException(
                    SearchException.Reason.LIMIT,
                    "Too many cursors allocated: a node has at most " + MOST);
        }
        if (memory + open.values().stream().mapToLong(each -> each.memory).sum() > room) {
            throw new SearchException(
                    SearchException.Reason.LIMIT,
                    "The open cursors exceed their part of search.memory; delete some, leave out SORTBY, or raise the setting");
        }
        cursor.id =
                ThreadLocalRandom.current()
                        .longs(1, Integer.MAX_VALUE)
                        .filter(each -> !open.containsKey(each))
                        .findFirst()
                        .orElseThrow();
        open.put(cursor.id, cursor);
        if (!isWatched) {
            isWatched = true;
            Calls.WAITING.execute(() -> {
                do {
                    LockSupport.parkNanos(TICK.toNanos());
                } while (tick());
            });
        }
    }

    /// @return whether cursors are left
    private synchronized boolean tick() {
        isWatched = size() > 0;
        pausedTicks = isWatched && lacksMemory.getAsBoolean() ? pausedTicks + 1 : 0;
        releaseViews();
        return isWatched;
    }

    private void releaseViews() {
        if (pausedTicks >= PAUSED_TICKS) {
            open.values().stream()
                    .filter(cursor -> !cursor.isBusy && cursor.rows instanceof StreamedRows)
                    .forEach(Cursor::release);
        }
    }

    private synchronized void drop(Cursor cursor) {
        open.remove(cursor.id);
        cursor.release();
    }

    public synchronized int size() {
        dropIdle();
        return open.size();
    }

    private void dropIdle() {
        dropIf(cursor -> System.nanoTime() - cursor.used > cursor.idle.toNanos());
    }

    synchronized void close() {
        dropIf(_ -> true);
    }

    private void dropIf(Predicate<Cursor> condition) {
        open.values().stream()
                .filter(cursor -> !cursor.isBusy && condition.test(cursor))
                .toList()
                .forEach(this::drop);
    }
}
