package io.minidote.torture;

import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.torture.environment.FaultTarget;
import io.minidote.torture.environment.HubGroup;
import io.minidote.torture.verdict.OneRedis;
import io.minidote.torture.verdict.OneRedis.Verb;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Supplier;

/// A Redis client at one hub that reads and increments the counter of its group, until it is
/// interrupted. Each hub has its own client, so a frozen one does not stop the others.
record NearLoad(
        FaultTarget arena, HubGroup group, String hub, Supplier<Duration> clock, OneRedis numbers)
        implements Runnable {

    private static final Duration PATIENCE = Duration.ofSeconds(7);
    private static final Duration PAUSE = Duration.ofMillis(20);

    @Override
    public void run() {
        var place = arena.nodes().place(hub);
        try {
            while (true) {
                Thread.sleep(PAUSE);
                try (var connection =
                        RespConnection.open(place.host(), place.redisPort(), PATIENCE)) {
                    count(connection);
                } catch (IOException _) {
                    // The command may have run, and then only raises the later numbers.
                }
            }
        } catch (InterruptedException _) {
            // The run is over.
        }
    }

    private void count(RespConnection connection) throws IOException, InterruptedException {
        while (true) {
            if (arena.turnstiles().enter(hub)) {
                try {
                    send(connection, Verb.GET);
                    send(connection, Verb.INCR);
                } finally {
                    arena.turnstiles().leave(hub);
                }
            }
            Thread.sleep(PAUSE);
        }
    }

    private void send(RespConnection connection, Verb verb) throws IOException {
        var from = clock.get();
        var reply = connection.call(verb.name(), "near:" + group.hubs().getFirst());
        var to = clock.get();
        switch (reply) {
            case Reply.Number(var number) -> numbers.add(hub, verb, from, to, number);
            case Reply.Text(var text) -> numbers.add(hub, verb, from, to, Long.parseLong(text));
            case Reply.Nil _ -> numbers.add(hub, verb, from, to, 0);
            default -> {} // refusals are a matter of P8
        }
    }
}
