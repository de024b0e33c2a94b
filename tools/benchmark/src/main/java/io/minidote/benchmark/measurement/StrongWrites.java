package io.minidote.benchmark.measurement;

import io.minidote.benchmark.report.Quantity;
import io.minidote.benchmark.report.Row;
import io.minidote.benchmark.report.Target;
import io.minidote.benchmark.system.Arbiter;
import io.minidote.benchmark.system.EtcdCluster;
import io.minidote.benchmark.system.Latencies;
import io.minidote.benchmark.system.StrongCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// Conditional writes of new keys at three nodes: beside etcd, and over slow links.
public record StrongWrites() implements Measurement {
    private static final int CLIENTS = 50;
    private static final int PIPELINE = 16;
    private static final Duration ROUND_TRIP = Duration.ofMillis(100);

    @Override
    public String name() {
        return "strong";
    }

    @Override
    public List<Row> measure(Workbench bench) throws IOException, InterruptedException {
        var rows = new ArrayList<Row>();
        try (var ours = StrongCluster.start(bench.freshFolder(), Duration.ZERO)) {
            // Three JVMs compile on the processors that they measure.
            for (var i = 0; i < 4; i++) {
                rate(ours, 1, bench.scale().warmUp());
                latency(ours, i % Arbiter.SERVERS, bench.scale().warmUp());
            }
            if (EtcdCluster.isInstalled()) {
                try (var etcd = new EtcdCluster(bench.freshFolder())) {
                    rows.addAll(near(bench, List.of(ours, etcd)));
                }
            } else {
                bench.leaveOut(EtcdCluster.NAME, "it is not on the PATH (apt install etcd-server)");
                rows.addAll(near(bench, List.of(ours)));
            }
        }
        try (var ours = StrongCluster.start(bench.freshFolder(), ROUND_TRIP)) {
            rows.addAll(far(bench, ours));
        }
        return rows;
    }

    private List<Row> near(Workbench bench, List<Arbiter> systems)
            throws IOException, InterruptedException {
        var slower = Map.<String, Target>of(EtcdCluster.NAME, new Target.AtMost(1.25));
        var quantities =
                List.of(
                        new Quantity(
                                "50 clients",
                                "writes/s",
                                Map.of(EtcdCluster.NAME, new Target.AtLeast(2))),
                        new Quantity("1 client at the leader, median", "ms", slower),
                        new Quantity("1 client at a follower, median", "ms", slower));
        var time = bench.scale().iteration();
        return bench.takeTurns(
                this,
                quantities,
                time,
                systems,
                system -> {
                    var leader = system.leader();
                    return List.of(
                            rate(system, 1, time.multipliedBy(2)),
                            latency(system, leader, time),
                            latency(system, (leader + 1) % Arbiter.SERVERS, time));
                });
    }

    private List<Row> far(Workbench bench, Arbiter ours) throws IOException, InterruptedException {
        var quantities =
                List.of(
                        new Quantity(
                                "100 ms apart, 50 clients, pipelines of 16",
                                "writes/s",
                                Map.of(ours.name(), new Target.From(1000))),
                        new Quantity(
                                "100 ms apart, 1 client at the leader, median", "ms", Map.of()),
                        new Quantity(
                                "100 ms apart, 1 client at a follower, median", "ms", Map.of()));
        var time = bench.scale().iteration();
        return bench.takeTurns(
                this,
                quantities,
                time,
                List.of(ours),
                system -> {
                    var leader = system.leader();
                    return List.of(
                            rate(system, PIPELINE, bench.scale().load()),
                            latency(system, leader, time),
                            latency(system, (leader + 1) % Arbiter.SERVERS, time));
                });
    }

    /// Writes a second of clients that are spread over all servers.
    private static double rate(Arbiter system, int depth, Duration time)
            throws IOException, InterruptedException {
        var clients =
                IntStream.range(0, CLIENTS)
                        .<Callable<long[]>>mapToObj(
                                i -> () -> write(system, i % Arbiter.SERVERS, depth, time))
                        .toList();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var began = System.nanoTime();
            var pipelines = 0L;
            for (var client : threads.invokeAll(clients)) {
                pipelines += client.get().length;
            }
            return 1e9 * pipelines * depth / (System.nanoTime() - began);
        } catch (ExecutionException failed) {
            throw new IOException(failed.getMessage(), failed);
        }
    }

    private static double latency(Arbiter system, int server, Duration time) throws IOException {
        return new Latencies(write(system, server, 1, time)).millis(50);
    }

    /// Returns the nanoseconds of each pipeline.
    private static long[] write(Arbiter system, int server, int depth, Duration time)
            throws IOException {
        var nanos = LongStream.builder();
        try (var client = system.connect(server)) {
            var end = System.nanoTime() + time.toNanos();
            do {
                var keys = new ArrayList<String>(depth);
                while (keys.size() < depth) {
                    keys.add(
                            Arbiter.PREFIX
                                    + Long.toHexString(ThreadLocalRandom.current().nextLong()));
                }
                var began = System.nanoTime();
                client.claim(keys);
                nanos.add(System.nanoTime() - began);
            } while (System.nanoTime() - end < 0);
        }
        return nanos.build().toArray();
    }
}
