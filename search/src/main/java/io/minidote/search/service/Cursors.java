package io.minidote.search.service;

import io.minidote.search.aggregate.Aggregation;
import io.minidote.search.query.Effort;
import io.minidote.search.query.Page;
import io.minidote.search.query.Row;
import io.minidote.search.schema.SearchException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/// The unread rows of aggregations. All rows of a cursor come from the view of its first reply.
public final class Cursors {

    public static final int MOST = 128;

    /// @param cursor 0 after the last rows
    public record Portion(Page page, long cursor) {}

    private record Cursor(
            Object owner,
            Deque<Row> rows,
            long total,
            int count,
            Duration idle,
            long used,
            Effort memory) {}

    private final Map<Long, Cursor> open = new HashMap<>();
    private final AtomicLong freeMemory;

    Cursors(AtomicLong freeMemory) {
        this.freeMemory = freeMemory;
    }

    /// @param owner only an equal one can use the cursor
    public synchronized Portion open(Object owner, Page page, Aggregation request) {
        if (page.rows().size() < request.cursorCount()) {
            return new Portion(page, 0);
        }
        if (size() >= MOST) {
            throw new SearchException(
                    SearchException.Reason.LIMIT,
                    "Too many cursors allocated: a node has at most " + MOST);
        }
        var memory = new Effort(freeMemory);
        try {
            page.rows().forEach(row -> memory.hold(row.weight()));
        } catch (SearchException tooLarge) {
            memory.close();
            throw tooLarge;
        }
        var id =
                ThreadLocalRandom.current()
                        .longs(1, Integer.MAX_VALUE)
                        .filter(each -> !open.containsKey(each))
                        .findFirst()
                        .orElseThrow();
        return next(
                id,
                new Cursor(
                        owner,
                        new ArrayDeque<>(page.rows()),
                        page.total(),
                        request.cursorCount(),
                        request.cursorIdle(),
                        0,
                        memory),
                0);
    }

    /// @param count 0 for that of the previous read
    public synchronized Portion read(Object owner, long id, int count) {
        return next(id, take(owner, id, "Cursor not found, id: " + id), count);
    }

    public synchronized void delete(Object owner, long id) {
        take(owner, id, "Cursor does not exist").memory.close();
    }

    private Cursor take(Object owner, long id, String unknown) {
        dropIdle();
        var cursor = open.get(id);
        if (cursor == null || !cursor.owner.equals(owner)) {
            throw SearchException.invalid(unknown);
        }
        open.remove(id);
        return cursor;
    }

    /// As in Redis, a cursor ends with the first reply that is not full.
    private Portion next(long id, Cursor cursor, int wanted) {
        var count = wanted > 0 ? wanted : cursor.count;
        var page = new Page(cursor.total, new ArrayList<>());
        while (page.rows().size() < count && !cursor.rows.isEmpty()) {
            page.rows().add(cursor.rows.remove());
        }
        if (page.rows().size() < count) {
            cursor.memory.close();
            return new Portion(page, 0);
        }
        open.put(
                id,
                new Cursor(
                        cursor.owner,
                        cursor.rows,
                        cursor.total,
                        count,
                        cursor.idle,
                        System.nanoTime(),
                        cursor.memory));
        return new Portion(page, id);
    }

    public synchronized int size() {
        dropIdle();
        return open.size();
    }

    synchronized void dropIdle() {
        for (var each = open.values().iterator(); each.hasNext(); ) {
            var cursor = each.next();
            if (System.nanoTime() - cursor.used > cursor.idle.toNanos()) {
                cursor.memory.close();
                each.remove();
            }
        }
    }
}
