package io.minidote.doors.redis.client;

import io.minidote.crdt.StringValue;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.protocol.Answer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Decides which reads take milliseconds or more, and has the threads for them: on an event loop
/// they would delay other clients.
public final class LongReads {

    private static final int MANY = Fact.Work.MANY;

    /// The weight of a collection with about [#MANY] elements.
    private static final long HEAVY = 1 << 20;

    /// Replies with at most this number of elements are searched for a long one.
    private static final int FEW = 16;

    private final ThreadPoolExecutor threads;

    /// @param threads as many as there are event loops
    LongReads(int threads) {
        this.threads =
                new ThreadPoolExecutor(
                        threads,
                        threads,
                        10,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(), // one for each connection at most
                        Thread.ofPlatform().daemon().name("redis-long-reads-", 0).factory());
        this.threads.allowCoreThreadTimeOut(true);
    }

    void execute(Runnable reply) {
        threads.execute(reply);
    }

    /// Gives the decoded word of a request, or the exception, such as a lack of memory.
    CompletableFuture<Object> decode(Fact.Decoding decoding, Request request) {
        Supplier<Object> decode =
                () -> {
                    try (var _ = Charges.open()) {
                        return decoding.decode().apply(request.word(decoding.word()));
                    }
                };
        return CompletableFuture.supplyAsync(decode, threads).exceptionally(failure -> failure);
    }

    void close() {
        threads.shutdown();
    }

    /// Whether a read takes long to make its reply.
    public static boolean isLong(RedisRoute route, Request request, ReadContext context) {
        var work = route.work();
        return work != null && work.elements(route.command(), context, request) > MANY;
    }

    /// Runs a read behind an update. If it takes long and depends only on the objects at its keys,
    /// the thread that encodes the reply runs it.
    public static Answer answer(RedisRoute route, Request request, ReadContext context) {
        var reading = route.reading();
        if (!isLong(route, request, context) || route.command().has(Trait.READS_OTHER_KEYS)) {
            return reading.answer(context, request);
        }
        var keys = route.command().keys().in(request.from(0)).orElse(List.of());
        var kept = new KeptObjects(context, request.bucket(), keys);
        return new Answer.Apart(() -> {
            try (var _ = Charges.open()) {
                return reading.answer(kept, request);
            }
        });
    }

    /// Whether encoding a reply takes long.
    public static boolean isLong(Answer answer) {
        return switch (answer) {
            case Answer.Bulk _, Answer.Status _, Answer.Whole _ -> false;
            case Answer.Apart _ -> true;
            case Answer.ByProtocol(var second, _) -> isLong(second);
            case Answer.Many(var answers) -> areLong(answers);
            case Answer.Distinct(var answers) -> areLong(answers);
            case Answer.Each<?> each -> each.things().size() > MANY;
            case Answer.Encoded encoded -> encoded.count() > MANY;
            case Answer.Tuples(var tuples) -> tuples.size() > MANY;
            case Answer.Pairs(var pairs) -> isLong(pairs);
            case Answer.Named(var pairs) -> isLong(pairs);
            case Answer.Value(var state) ->
                    !(state instanceof StringValue) && state.weight() > HEAVY;
            default -> false;
        };
    }

    private static boolean areLong(List<Answer> answers) {
        for (var i = 0; answers.size() <= FEW && i < answers.size(); i++) {
            if (isLong(answers.get(i))) {
                return true;
            }
        }
        return answers.size() > MANY;
    }

    private static boolean isLong(List<Map.Entry<Answer, Answer>> pairs) {
        for (var i = 0; pairs.size() <= FEW && i < pairs.size(); i++) {
            if (isLong(pairs.get(i).getValue())) {
                return true;
            }
        }
        return pairs.size() > MANY;
    }
}
