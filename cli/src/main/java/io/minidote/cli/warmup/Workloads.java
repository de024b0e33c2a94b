package io.minidote.cli.warmup;

import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/// Writes and reads of strings, sent by several clients to each node. The JVM's profiles of this
/// load go into the start cache.
///
/// The JVM discards compiled code when it takes a branch that its profile lacks. So the load has
/// new and present keys, pipelines and single commands. It needs no other data types: the launcher
/// keeps their code out of the profiles.
public final class Workloads {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int CLIENTS = 8;
    private static final int PIPELINE = 4;

    /// Three nodes then get over 2,000 batches in all, which suffices for a profile.
    private static final int ROUNDS = 6;

    /// The steps of each workload. `#` is a random number below 10,000, `$` a short value and `&` a
    /// longer one.
    private static final List<String> ALL =
            List.of(
                    "SET plain:## $",
                    "SET cached:# & EX 3600",
                    "SET brief:# $ PX 1#; GET cached:#; GET plain:##; MGET cached:# brief:#",
                    "SET plain:# $",
                    "SET cached:## $ EX 3600");

    private final List<RespConnection> clients = new ArrayList<>();
    private final SplittableRandom random;

    private Workloads(long seed) {
        random = new SplittableRandom(seed);
    }

    /// Sends each workload to all nodes at once.
    ///
    /// @throws IOException if a command fails
    public static void run(List<InetSocketAddress> nodes) throws IOException, InterruptedException {
        var loads = new ArrayList<Callable<Boolean>>();
        for (var node : nodes) {
            var workloads = new Workloads(loads.size());
            loads.add(() -> {
                workloads.sendAll(node);
                return true;
            });
        }
        try (var threads = Executors.newCachedThreadPool()) {
            for (var load : threads.invokeAll(loads)) {
                if (load.state() == Future.State.FAILED) {
                    throw new IOException(load.exceptionNow());
                }
            }
        }
    }

    private void sendAll(InetSocketAddress node) throws IOException {
        try {
            for (var i = 0; i < CLIENTS; i++) {
                clients.add(RespConnection.open(node.getHostString(), node.getPort(), PATIENCE));
            }
            for (var workload : ALL) {
                send(workload);
            }
        } finally {
            clients.forEach(RespConnection::close);
        }
    }

    /// Sends single steps, and then pipelines from all clients at once.
    private void send(String workload) throws IOException {
        var step = Stream.of(workload.split("; ")).map(line -> List.of(line.split(" "))).toList();
        var rounds = step.size() == 1 ? 3 * ROUNDS : ROUNDS;
        for (var round = 0; round < rounds; round++) {
            send(step, clients.subList(0, 1 + round % 2), 1);
        }
        for (var round = 0; round < rounds; round++) {
            send(step, clients, PIPELINE);
        }
    }

    private void send(List<List<String>> step, List<RespConnection> senders, int steps)
            throws IOException {
        for (var client : senders) {
            for (var i = 0; i < steps; i++) {
                var number = Integer.toString(random.nextInt(10_000));
                for (var command : step) {
                    client.send(command.stream().map(word -> fill(word, number)).toList());
                }
            }
            client.flush();
        }
        for (var client : senders) {
            for (var i = 0; i < steps * step.size(); i++) {
                if (client.receive() instanceof Reply.Failure(var why)) {
                    throw new IOException("a sample command failed: " + why);
                }
            }
        }
    }

    private static String fill(String word, String number) {
        return switch (word) {
            case "$" -> number + "v".repeat(60);
            case "&" -> number + "v".repeat(300);
            default -> word.replace("#", number);
        };
    }
}
