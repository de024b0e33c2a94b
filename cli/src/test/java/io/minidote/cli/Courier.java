package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.client.RespConnection;
import io.minidote.local.NodeProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/// A client that writes at one of two nodes, carries its clock to the other, reads there what was
/// written, and goes on the other way: as long as this goes on, the two exchange updates, directly
/// or through others.
///
/// A node that holds the client up for longer than [#PATIENCE] is found by its missing answer.
final class Courier implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final ExecutorService thread = Executors.newVirtualThreadPerTaskExecutor();
    private final AtomicInteger rounds = new AtomicInteger();
    private final Future<?> running;
    private final Pace pace = new Pace();
    private volatile boolean over;

    private Courier(NodeProcess one, NodeProcess other) {
        var key = "exchanged by %s and %s".formatted(one.place().name(), other.place().name());
        running =
                thread.submit(() -> {
                    try (var here = one.connect().waiting(PATIENCE.multipliedBy(2));
                            var there = other.connect().waiting(PATIENCE.multipliedBy(2))) {
                        while (!over) {
                            carry(key, here, there);
                            carry(key, there, here);
                            rounds.incrementAndGet();
                            pace.keep();
                        }
                    }
                    return key;
                });
    }

    static Courier between(NodeProcess one, NodeProcess other) {
        return new Courier(one, other);
    }

    private static void carry(String key, RespConnection from, RespConnection to)
            throws IOException {
        var written = from.call("INCR", key).number();
        var clock = from.call("MINIDOTE.CLOCK").text();
        var patience = Long.toString(PATIENCE.toMillis());
        assertThat(to.call("MINIDOTE.AFTER", clock, patience).text()).isEqualTo("OK");
        assertThat(to.call("GET", key).text()).isEqualTo(Long.toString(written));
    }

    /// Waits until it has gone to and fro this many times more.
    void awaitMore(int more) {
        var enough = rounds.get() + more;
        pace.hurryUntil(() -> rounds.get() >= enough || running.isDone());
        if (running.isDone()) {
            throw new AssertionError("the exchange has broken", running.exceptionNow());
        }
    }

    /// Ends it; fails if an exchange did.
    void stop() throws Exception {
        over = true;
        running.get();
    }

    @Override
    public void close() {
        over = true;
        thread.close();
    }
}
