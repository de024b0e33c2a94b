package io.minidote.benchmark.measurement;

import io.minidote.base.Bytes;
import io.minidote.benchmark.measurement.Shards.Database;
import io.minidote.benchmark.report.Figure;
import io.minidote.benchmark.report.Numbers;
import io.minidote.benchmark.report.Quantity;
import io.minidote.benchmark.report.Row;
import io.minidote.benchmark.report.Target;
import io.minidote.benchmark.system.ClosedLoop;
import io.minidote.benchmark.system.Importer;
import io.minidote.benchmark.system.Minidote;
import io.minidote.benchmark.workload.Steps;
import io.minidote.client.Reply;
import io.minidote.shard.Slots;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;

/// A move from two shards to three while a client writes: the time of the copy, and the wait of the
/// client at the switch. The first shard of each database has two replicas.
public record Resharding() implements Measurement {

    private static final String OURS = new Minidote().name();
    private static final String VALUE = "v".repeat(64);

    /// The first shard of both databases owns it.
    private static final String COUNTER = "{b}counter";

    private static final Duration LOOK_AGAIN = Duration.ofMillis(100);

    @Override
    public String name() {
        return "resharding";
    }

    @Override
    public Optional<String> missing() {
        return Importer.missing();
    }

    @Override
    public List<Row> measure(Workbench bench) throws IOException, InterruptedException {
        var keys = bench.scale().keys();
        try (var from = serving(bench, 2);
                var to = serving(bench, 3)) {
            fill(from, keys);
            var writes = new FutureTask<>(() -> longestWrite(from, to));
            Thread.ofPlatform().daemon().start(writes);
            var began = System.nanoTime();
            try (var follower =
                    Importer.start(bench.freshFolder(), from.port(0), to.port(0), "--follow")) {
                awaitCopy(follower);
                var seconds = (System.nanoTime() - began) / 1e9;
                try (var switching =
                        Importer.start(
                                bench.freshFolder(),
                                from.port(0),
                                to.port(0),
                                "--switch",
                                "--max-pause",
                                "5s")) {
                    switching.await();
                }
                follower.await();
                requireAll(to, keys + 1);
                var work = Numbers.count(keys) + " keys from two shards to three: ";
                var limit = Map.<String, Target>of(OURS, new Target.UpTo(1_000));
                return List.of(
                        row(new Quantity(work + "the copy", "s", Map.of()), seconds),
                        row(new Quantity(work + "the longest write", "ms", limit), writes.get()));
            }
        } catch (ExecutionException failed) {
            throw new IOException(failed.getMessage(), failed);
        }
    }

    private static Database serving(Workbench bench, int shards)
            throws IOException, InterruptedException {
        var database = Database.start("moving", bench, shards, 2);
        try {
            database.cluster().awaitServing();
            return database;
        } catch (InterruptedException | RuntimeException failed) {
            database.close();
            throw failed;
        }
    }

    private Row row(Quantity quantity, double value) {
        return new Row(name(), quantity, List.of(new Figure(OURS, List.of(value))));
    }

    private static void fill(Database database, int keys) throws IOException {
        for (var shard : List.of(0, 1)) {
            var own =
                    IntStream.range(0, keys)
                            .filter(i -> 2 * Slots.of(Bytes.of("key:" + i)) / Slots.COUNT == shard)
                            .toArray();
            ClosedLoop.fill(
                    database.port(2 * shard),
                    Steps.of(own.length, i -> "SET key:" + own[i] + " " + VALUE));
        }
    }

    private static void awaitCopy(Importer follower) throws IOException, InterruptedException {
        var began = System.nanoTime();
        while (!Files.readString(follower.log()).contains("following")) {
            if (!follower.process().isAlive()
                    || System.nanoTime() - began > Importer.PATIENCE.toNanos()) {
                throw new IOException("the copy has failed: " + Files.readString(follower.log()));
            }
            Thread.sleep(LOOK_AGAIN);
        }
    }

    private static void requireAll(Database database, int keys) throws IOException {
        var found = 0L;
        for (var node = 1; node < database.cluster().size(); node++) {
            try (var connection = database.cluster().node(node).connect()) {
                found += connection.call("DBSIZE").number();
            }
        }
        if (found != keys) {
            throw new IOException("the move has brought %d of %d keys".formatted(found, keys));
        }
    }

    /// Increments a counter at the second replica until it follows MOVED. Returns milliseconds.
    private static double longestWrite(Database from, Database to)
            throws IOException, InterruptedException {
        try (var old = from.cluster().node(1).connect();
                var next = to.cluster().node(1).connect()) {
            var longest = 0L;
            for (var count = 1L; ; count++) {
                var began = System.nanoTime();
                var reply = old.call("INCR", COUNTER);
                var hasMoved = reply.failsWith("MOVED");
                reply = hasMoved ? next.call("INCR", COUNTER) : reply;
                longest = Math.max(longest, System.nanoTime() - began);
                if (!reply.equals(new Reply.Number(count))) {
                    throw new IOException("increment %d was answered %s".formatted(count, reply));
                }
                if (hasMoved) {
                    return longest / 1e6;
                }
                Thread.sleep(1);
            }
        }
    }
}
