package io.minidote.search.service;

import io.minidote.base.Bytes;
import io.minidote.search.aggregate.Aggregation;
import io.minidote.search.query.Page;
import io.minidote.search.query.SearchBudget;
import io.minidote.shard.Shard;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// The matches of a streamed aggregation at another shard.
final class ShardCursor {

    /// The other shard keeps its cursor for this long. That is enough for a client that reads as
    /// rarely as it may.
    static final Duration IDLE = Aggregation.LONGEST_IDLE.multipliedBy(2);

    private static final Duration RENEWAL = Duration.ofMinutes(1);

    private final Calls calls;
    private final Shard shard;
    private final ShardMessage.Sender sender;
    private CompletableFuture<Bytes> reply;
    private long asked = System.nanoTime();
    private long cursor;
    private long position;

    /// Asks for the first rows.
    ShardCursor(Calls calls, Shard shard, ShardMessage.Read read) {
        this.calls = calls;
        this.shard = shard;
        sender = read.sender();
        reply = calls.ask(shard, read.encode());
    }

    /// Waits for the rows that were asked for.
    Page receive(SearchBudget budget) {
        var bytes = Calls.join(reply);
        var page = ShardMessage.page(bytes, budget);
        cursor = ShardMessage.cursor(bytes);
        position += page.rows().size();
        return page;
    }

    boolean hasEnded() {
        return cursor == 0;
    }

    void ask(ShardMessage.Next.Step step) {
        asked = System.nanoTime();
        reply = send(cursor, step);
    }

    void keepAlive(SearchBudget budget) {
        if (System.nanoTime() - asked > RENEWAL.toNanos()) {
            ask(ShardMessage.Next.Step.KEEP);
            var _ = receive(budget);
        }
    }

    /// Does not wait. The cursor at an unreachable shard expires.
    void close() {
        var _ =
                reply.thenApply(ShardMessage::cursor)
                        .thenAccept(open -> {
                            if (open != 0) {
                                var _ = send(open, ShardMessage.Next.Step.DELETE);
                            }
                        });
    }

    private CompletableFuture<Bytes> send(long id, ShardMessage.Next.Step step) {
        return calls.ask(shard, new ShardMessage.Next(id, position, step, sender).encode());
    }
}
