package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/// Clients at one node that count, publish and pass jobs until they are closed. The closing demands
/// that each has had every reply, message and job once, and in order.
final class NearTraffic implements AutoCloseable {

    /// The pipeline of one round, with its number.
    private static final String ROUND =
            "INCR {n}:a; PUBLISH {n} #; RPUSH {n}:jobs #; MULTI; INCR {n}:b; EXEC; GET {n}:a";

    private static final String END = "end";

    private final List<Future<?>> clients = new ArrayList<>();

    private volatile boolean isOver;

    /// @param name that of the channel, and the prefix of the keys
    NearTraffic(NearHubs hubs, String name, int node) throws IOException {
        var subscriber = hubs.client(node);
        var worker = hubs.client(node);
        var writer = hubs.client(node);
        subscriber.check("SUBSCRIBE " + name, "[subscribe, %s, :1]".formatted(name));
        var written = NearHubs.inBackground(() -> write(writer, name));
        clients.add(written);
        clients.add(
                NearHubs.inBackground(() ->
                        assertThat(count(subscriber, "", "[message, %s, #]".formatted(name)))
                                .isEqualTo(written.get())));
        var pop = "BLPOP %s:jobs 0\r\n".formatted(name);
        clients.add(
                NearHubs.inBackground(() ->
                        assertThat(count(worker, pop, "[%s:jobs, #]".formatted(name)))
                                .isEqualTo(written.get())));
    }

    /// @return the number of rounds
    private int write(InlineClient writer, String name) throws IOException {
        var rounds = 0;
        do {
            var number = "" + ++rounds;
            writer.send(ROUND.replace("{n}", name).replace("#", number));
            writer.expect(":" + number);
            assertThat(List.of(writer.next(), writer.next())).allMatch(it -> it.startsWith(":"));
            writer.expect("+OK; +QUEUED; [:#]; #".replace("#", number));
        } while (!isOver);
        writer.send("PUBLISH {n} #; RPUSH {n}:jobs #".replace("{n}", name).replace("#", END));
        return rounds;
    }

    /// Takes the numbers from 1 to the [#END], and returns the last.
    private static int count(InlineClient client, String request, String reply) throws IOException {
        for (var taken = 0; ; taken++) {
            client.raw(request);
            var next = client.next();
            if (next.equals(reply.replace("#", END))) {
                return taken;
            }
            assertThat(next).isEqualTo(reply.replace("#", "" + (taken + 1)));
        }
    }

    @Override
    public void close() throws ExecutionException {
        isOver = true;
        try {
            for (var client : clients) {
                client.get();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new ExecutionException(interrupted);
        }
    }
}
