package io.minidote.torture.environment;

import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.local.NodePlace;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/// Clients that increment counters at one node as fast as it replies, each at a key of its own.
/// There are so many that at any moment some have just received a reply.
public final class Burst {

    private static final int WRITERS = 16;
    private static final int MANY = 500;
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    /// A key, and its highest acknowledged number; 0 if there is none.
    private record Counted(String key, long number) {}

    private final NodePlace place;
    private final List<FutureTask<Counted>> writers = new ArrayList<>();
    private final CountDownLatch many = new CountDownLatch(MANY);

    private Burst(NodePlace place) {
        this.place = place;
    }

    /// Starts the writers. Each ends when the node no longer replies.
    public static Burst at(NodePlace place) {
        var burst = new Burst(place);
        for (var i = 0; i < WRITERS; i++) {
            var key = "nobody's-%s-%d".formatted(place.name(), i);
            var writer = new FutureTask<>(() -> burst.count(key));
            burst.writers.add(writer);
            // Busy virtual threads could keep others from starting.
            Thread.ofPlatform().daemon().name("burst").start(writer);
        }
        return burst;
    }

    private Counted count(String key) {
        var last = new Counted(key, 0);
        try (var connection = connect(place)) {
            while (connection.call("INCR", key) instanceof Reply.Number(var number)) {
                last = new Counted(key, number);
                many.countDown();
            }
        } catch (IOException _) {
            // The node was killed, and has acknowledged nothing more.
        }
        return last;
    }

    /// The acknowledged increments that the node does not show.
    ///
    /// @throws IOException if the node does not reply, or has acknowledged nothing at all
    public List<String> lacking() throws IOException, InterruptedException {
        var lacking = new ArrayList<String>();
        var acknowledged = false;
        try (var connection = connect(place)) {
            for (var writer : writers) {
                var counted = counted(writer);
                acknowledged |= counted.number() > 0;
                var shown = shown(connection.call("GET", counted.key()));
                if (shown < counted.number()) {
                    lacking.add(
                            "%s was counted to %d, and shows %d"
                                    .formatted(counted.key(), counted.number(), shown));
                }
            }
        }
        if (!acknowledged) {
            throw new IOException(place.name() + " has acknowledged nothing before it was killed");
        }
        return lacking;
    }

    private static long shown(Reply reply) throws IOException {
        return switch (reply) {
            case Reply.Text(var number) -> Long.parseLong(number);
            case Reply.Nil _ -> 0;
            case Reply.Number _, Reply.Many _, Reply.Failure _ ->
                    throw new IOException("a counter shows " + reply);
        };
    }

    private static RespConnection connect(NodePlace place) throws IOException {
        return RespConnection.open(place.host(), place.redisPort(), PATIENCE);
    }

    /// Waits until many increments are acknowledged, no longer than `patience`.
    public void awaitMany(Duration patience) throws InterruptedException {
        var _ = many.await(patience.toMillis(), TimeUnit.MILLISECONDS);
    }

    /// Waits until the node no longer replies.
    public void await() throws InterruptedException {
        for (var writer : writers) {
            counted(writer);
        }
    }

    private static Counted counted(FutureTask<Counted> writer) throws InterruptedException {
        try {
            return writer.get();
        } catch (ExecutionException impossible) {
            throw new IllegalStateException("a writer went wrong", impossible);
        }
    }
}
