package io.minidote.benchmark.measurement;

import io.minidote.benchmark.report.Figure;
import io.minidote.benchmark.report.Numbers;
import io.minidote.benchmark.report.Quantity;
import io.minidote.benchmark.report.Row;
import io.minidote.benchmark.report.Target;
import io.minidote.benchmark.system.Contender;
import io.minidote.benchmark.system.Importer;
import io.minidote.benchmark.system.Minidote;
import io.minidote.benchmark.system.Started;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.local.NodePlace;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/// `minidote import` from the first peer: its time beside a replica's full synchronisation, its
/// memory, and the wait of a client at the switch.
public record Importing() implements Measurement {

    private static final Minidote OURS = new Minidote();
    private static final int KEYS_AT_ONCE = 20_000;
    private static final Duration LOOK_AGAIN = Duration.ofMillis(5);

    /// Six of ten keys are strings. The others are a hash, a list, a set and a sorted set of five
    /// elements.
    private static final String FILL =
            """
            for i = tonumber(ARGV[1]), tonumber(ARGV[2]) - 1 do
              local key, kind, text = 'key:' .. i, i % 10, redis.sha1hex(i)
              if kind < 4 then redis.call('SET', key, text)
              elseif kind == 4 then redis.call('SET', key, text, 'EX', 86400)
              elseif kind == 5 then redis.call('SET', key, i)
              elseif kind == 6 then redis.call('HSET', key, 'a', text, 'b', i, 'c', 'x', 'd', 'y', 'e', 'z')
              elseif kind == 7 then redis.call('RPUSH', key, text, i, 'c', 'd', 'e')
              elseif kind == 8 then redis.call('SADD', key, text, i, 'c', 'd', 'e')
              else redis.call('ZADD', key, 1, text, 2, i, 3, 'c', 4, 'd', 5, 'e') end
            end
            return 0
            """;

    private record Copy(double seconds, double mebibytes) {}

    @Override
    public String name() {
        return "import";
    }

    @Override
    public Optional<String> missing() {
        return Importer.missing();
    }

    @Override
    public List<Row> measure(Workbench bench) throws IOException, InterruptedException {
        var peer =
                bench.peers().stream()
                        .findFirst()
                        .orElseThrow(() ->
                                new IOException(
                                        "no Valkey or Redis is on the PATH, or named by --beside"));
        var rows = new ArrayList<Row>();
        try (var source = withoutLog(bench, peer)) {
            rows.add(switches(bench, source));
            var keys = bench.scale().keys();
            rows.addAll(copies(bench, peer, source, keys, bench.rounds()));
            if (bench.scale().sizes().getLast() > keys) {
                rows.addAll(copies(bench, peer, source, bench.scale().sizes().getLast(), 1));
            }
        }
        return rows;
    }

    private static Started withoutLog(Workbench bench, Contender peer)
            throws IOException, InterruptedException {
        var server = bench.start(peer, bench.freshFolder(), 1);
        server.awaitServing();
        try (var connection = server.connect(0)) {
            var _ = connection.call("CONFIG", "SET", "appendonly", "no").text();
        }
        return server;
    }

    private List<Row> copies(Workbench bench, Contender peer, Started source, int keys, int rounds)
            throws IOException, InterruptedException {
        try (var connection = source.connect(0)) {
            for (var from = connection.call("DBSIZE").number(); from < keys; from += KEYS_AT_ONCE) {
                var _ =
                        connection
                                .call(
                                        "EVAL",
                                        FILL,
                                        "0",
                                        "" + from,
                                        "" + Math.min(keys, from + KEYS_AT_ONCE))
                                .number();
            }
        }
        var work = Numbers.count(keys) + " mixed keys";
        var memory = new ArrayList<Double>();
        var times =
                bench.takeTurns(
                        this,
                        List.of(
                                new Quantity(
                                        work, "s", Map.of(peer.name(), new Target.AtMost(1.5)))),
                        Duration.ZERO,
                        rounds,
                        List.of(OURS, peer),
                        system -> {
                            if (system.equals(peer)) {
                                return List.of(synchronize(bench, peer, source));
                            }
                            var copy = copy(bench, source, keys);
                            memory.add(copy.mebibytes());
                            return List.of(copy.seconds());
                        });
        return List.of(
                times.getFirst(),
                new Row(
                        name(),
                        new Quantity(work + ", the importer's peak memory", "MiB", Map.of()),
                        List.of(new Figure(OURS.name(), memory))));
    }

    private static Copy copy(Workbench bench, Started source, int keys)
            throws IOException, InterruptedException {
        var folder = bench.freshFolder();
        try (var node = bench.start(OURS, folder, 1)) {
            node.awaitServing();
            var began = System.nanoTime();
            try (var importer = Importer.start(folder, source, node);
                    var connection = node.connect(0)) {
                var mebibytes = importer.await();
                var copy = new Copy((System.nanoTime() - began) / 1e9, mebibytes);
                if (connection.call("DBSIZE").number() != keys) {
                    throw new IOException("the import has not brought all keys");
                }
                node.kill();
                return copy;
            }
        }
    }

    private static double synchronize(Workbench bench, Contender peer, Started source)
            throws IOException, InterruptedException {
        try (var replica = withoutLog(bench, peer);
                var connection = replica.connect(0)) {
            var began = System.nanoTime();
            connection.call("REPLICAOF", NodePlace.HOST, "" + source.port());
            await(connection, "master_link_status:up", "INFO", "replication");
            return (System.nanoTime() - began) / 1e9;
        }
    }

    private static void await(RespConnection connection, String sign, String... request)
            throws IOException, InterruptedException {
        var began = System.nanoTime();
        while (!connection.call(request).toString().contains(sign)) {
            if (System.nanoTime() - began > Importer.PATIENCE.toNanos()) {
                throw new IOException("%s never showed %s".formatted(request[0], sign));
            }
            Thread.sleep(LOOK_AGAIN);
        }
    }

    private Row switches(Workbench bench, Started source) throws IOException, InterruptedException {
        try (var nodes = bench.start(OURS, bench.freshFolder(), 2)) {
            nodes.awaitServing();
            var quantity =
                    new Quantity(
                            "the longest write during a switch to two replicas",
                            "ms",
                            Map.of(OURS.name(), new Target.UpTo(100)));
            return bench.takeTurns(
                            this,
                            List.of(quantity),
                            Duration.ZERO,
                            List.of(nodes),
                            _ -> List.of(switchOnce(bench, source, nodes)))
                    .getFirst();
        }
    }

    private static double switchOnce(Workbench bench, Started source, Started nodes)
            throws IOException, InterruptedException {
        try (var follower =
                        Importer.start(bench.freshFolder(), source, nodes, "--follow", "--flush");
                var other = nodes.connect(1);
                var client = source.connect(0)) {
            await(other, "COMMANDS", "MINIDOTE.INGEST", "STATE");
            var writes = new FutureTask<>(() -> longestWrite(client));
            Thread.ofPlatform().daemon().start(writes);
            Thread.sleep(bench.scale().iteration());
            try (var switching =
                    Importer.start(
                            bench.freshFolder(), source, nodes, "--switch", "--max-pause", "5s")) {
                switching.await();
            }
            follower.await();
            try (var old = source.connect(0)) {
                if (!old.call("GET", "counter").equals(other.call("GET", "counter"))) {
                    throw new IOException("the switch has lost or doubled a write");
                }
                old.call("REPLICAOF", "NO", "ONE");
                old.call("FLUSHALL");
            }
            return writes.get();
        } catch (ExecutionException failed) {
            throw new IOException(failed);
        }
    }

    /// Writes until the source refuses. Returns milliseconds.
    private static double longestWrite(RespConnection client) throws InterruptedException {
        var longest = 0L;
        for (var isTaken = true; isTaken; Thread.sleep(1)) {
            var began = System.nanoTime();
            try {
                isTaken = client.call("INCR", "counter") instanceof Reply.Number;
            } catch (IOException _) {
                isTaken = false;
            }
            longest = Math.max(longest, System.nanoTime() - began);
        }
        return longest / 1e6;
    }
}
