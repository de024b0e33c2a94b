package io.minidote.benchmark.measurement;

import io.minidote.benchmark.system.Latencies;
import io.minidote.benchmark.system.Started;
import io.minidote.benchmark.workload.DayWork;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// A reader and a writer at each of two sites, with 500 commands a second each. A latency counts
/// from the time at which its command was due.
final class DayClients implements AutoCloseable {

    private static final long INTERVAL_NANOS = 2_000_000;
    private static final int LONGEST_PIPELINE = 500;

    private final List<FutureTask<long[]>> clients = new ArrayList<>();
    private volatile boolean isOver;

    DayClients(Started system, int users, long seed) {
        for (var i = 0; i < 4; i++) {
            var work = new DayWork(users, 4 * seed + i);
            var server = i / 2 % system.writers();
            Supplier<String> commands = i % 2 == 0 ? work::read : work::write;
            clients.add(new FutureTask<>(() -> run(system, server, commands)));
            Thread.ofPlatform().daemon().name("day-client").start(clients.getLast());
        }
    }

    private long[] run(Started system, int server, Supplier<String> commands) throws IOException {
        var latencies = LongStream.builder();
        try (var connection = system.connect(server)) {
            var due = System.nanoTime();
            do {
                LockSupport.parkNanos(due - System.nanoTime());
                var count =
                        Math.clamp(
                                1 + (System.nanoTime() - due) / INTERVAL_NANOS,
                                1,
                                LONGEST_PIPELINE);
                call(connection, Stream.generate(commands).limit(count).toList());
                for (var i = 0; i < count; i++, due += INTERVAL_NANOS) {
                    latencies.add(System.nanoTime() - due);
                }
            } while (!isOver);
        }
        return latencies.build().toArray();
    }

    /// Sends a pipeline, of which no command may fail.
    static void call(RespConnection connection, List<String> commands) throws IOException {
        for (var command : commands) {
            connection.send(command.split(" "));
        }
        connection.flush();
        for (var _ : commands) {
            if (connection.receive() instanceof Reply.Failure(var error)) {
                throw new IOException("the server refused a command: " + error);
            }
        }
    }

    /// Stops the clients, and returns the latencies of each.
    List<Latencies> finish() throws IOException, InterruptedException {
        close();
        var latencies = new ArrayList<Latencies>();
        try {
            for (var client : clients) {
                latencies.add(new Latencies(client.get()));
            }
        } catch (ExecutionException failed) {
            throw new IOException("a client failed: " + failed.getCause(), failed);
        }
        return latencies;
    }

    @Override
    public void close() {
        isOver = true;
    }
}
