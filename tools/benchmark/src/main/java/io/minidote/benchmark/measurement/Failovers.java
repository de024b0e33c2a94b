package io.minidote.benchmark.measurement;

import io.minidote.benchmark.report.Quantity;
import io.minidote.benchmark.report.Row;
import io.minidote.benchmark.report.Target;
import io.minidote.benchmark.system.Contender;
import io.minidote.benchmark.system.Redis;
import io.minidote.benchmark.system.Sentinels;
import io.minidote.benchmark.system.Started;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.local.NodePlace;
import io.minidote.local.Shell;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The longest time in which a client gets no write through, when the primary of three servers
/// fails. Each failure meets new servers.
final class Failovers {

    private enum Failure {
        STOP("a planned stop", "-TERM", 300),
        CRASH("kill -9", "-KILL", 1_000),
        FREEZE("a freeze", "-STOP", 3_500);

        private final String words;
        private final String signal;
        private final int targetMillis;

        Failure(String words, String signal, int targetMillis) {
            this.words = words;
            this.signal = signal;
            this.targetMillis = targetMillis;
        }
    }

    /// Finds the port at which a client connects.
    private interface Address {
        int port() throws IOException;
    }

    /// The client's timeout, after which it connects anew.
    private static final Duration TIMEOUT = Duration.ofMillis(250);

    private static final Duration PAUSE = Duration.ofMillis(2);

    private Failovers() {}

    /// @param systems ours first
    static List<Row> measure(Measurement measurement, Workbench bench, List<Contender> systems)
            throws IOException, InterruptedException {
        var ours = systems.getFirst().name();
        var quantities =
                Stream.of(Failure.values())
                        .map(failure ->
                                new Quantity(
                                        "longest wait at " + failure.words,
                                        "ms",
                                        Map.of(ours, new Target.UpTo(failure.targetMillis))))
                        .toList();
        return bench.takeTurns(
                measurement,
                quantities,
                Duration.ZERO,
                systems,
                system -> {
                    var waits = new ArrayList<Double>();
                    for (var failure : Failure.values()) {
                        waits.add(longestWait(bench, system, failure));
                    }
                    return waits;
                });
    }

    /// Our client stays with the address of a follower. The client of a peer asks a Sentinel.
    private static double longestWait(Workbench bench, Contender system, Failure failure)
            throws IOException, InterruptedException {
        try (var group = Group.start(bench, List.of(system), Near.SERVERS)) {
            var servers = group.systems().getFirst();
            if (system instanceof Redis redis) {
                try (var sentinels = new Sentinels(redis, servers.port(), bench.freshFolder())) {
                    return longestWait(
                            bench, servers.pids().getFirst(), failure, sentinels::primary);
                }
            }
            var primary = servers.ports().indexOf(Near.primary(servers));
            var follower = servers.ports().get((primary + 1) % Near.SERVERS);
            return longestWait(bench, servers.pids().get(primary), failure, () -> follower);
        }
    }

    private static double longestWait(
            Workbench bench, long primary, Failure failure, Address address)
            throws IOException, InterruptedException {
        var process = ProcessHandle.of(primary).orElseThrow();
        try (var client = new Client(address)) {
            var _ = client.longestWait(bench.scale().iteration());
            Shell.run("kill", failure.signal, Long.toString(primary));
            var longest = client.longestWait(bench.scale().iteration());
            // A server that stops may answer for a while.
            while (failure == Failure.STOP && process.isAlive()) {
                longest = Math.max(longest, client.longestWait(Duration.ZERO));
            }
            return Math.max(longest, client.longestWait(Duration.ZERO)) / 1e6;
        }
    }

    /// Sends one write after the other, and repeats those that fail.
    private static final class Client implements AutoCloseable {

        private final Address address;
        private RespConnection connection;

        Client(Address address) throws IOException {
            this.address = address;
            connection = RespConnection.open(NodePlace.HOST, address.port(), TIMEOUT);
        }

        /// Writes once, and again until the time is over.
        ///
        /// @return the nanoseconds of the slowest write, with its repetitions
        long longestWait(Duration time) throws IOException, InterruptedException {
            var end = System.nanoTime() + time.toNanos();
            var longest = 0L;
            do {
                var began = System.nanoTime();
                while (!write()) {
                    if (System.nanoTime() - began > Started.PATIENCE.toNanos()) {
                        throw new IOException("no server takes a write after the failure");
                    }
                    Thread.sleep(PAUSE);
                    reconnect();
                }
                longest = Math.max(longest, System.nanoTime() - began);
                Thread.sleep(PAUSE);
            } while (System.nanoTime() - end < 0);
            return longest;
        }

        private boolean write() {
            try {
                return !(connection.call("INCR", "count") instanceof Reply.Failure);
            } catch (IOException _) {
                return false;
            }
        }

        private void reconnect() {
            connection.close();
            try {
                connection = RespConnection.open(NodePlace.HOST, address.port(), TIMEOUT);
            } catch (IOException _) {
                // The next write fails, and tries again.
            }
        }

        @Override
        public void close() {
            connection.close();
        }
    }
}
