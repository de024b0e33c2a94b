package io.minidote.benchmark.measurement;

import io.minidote.benchmark.report.Numbers;
import io.minidote.benchmark.report.Quantity;
import io.minidote.benchmark.report.Row;
import io.minidote.benchmark.report.Scale;
import io.minidote.benchmark.report.Target;
import io.minidote.benchmark.system.ClosedLoop;
import io.minidote.benchmark.system.Minidote;
import io.minidote.benchmark.system.SnapshotDamage;
import io.minidote.benchmark.system.Started;
import io.minidote.benchmark.workload.DataSet;
import io.minidote.benchmark.workload.Workload;
import io.minidote.local.LocalCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;

/// The time and the messages that `verify` needs to name one changed value, while clients write.
public record Verify() implements Measurement {
    private static final Minidote OURS = new Minidote();
    private static final String KEY = "needle";
    private static final String VALUE = "the value that changes";
    private static final Pattern SENT = Pattern.compile("\"comparison\":.*?\"sent_bytes\":(\\d+)");
    private static final int DEPTH = 16;

    @Override
    public String name() {
        return "verify";
    }

    @Override
    public List<Row> measure(Workbench bench) throws IOException, InterruptedException {
        var work = "one changed value among " + Numbers.count(bench.scale().keys()) + " keys";
        return bench.takeTurns(
                this,
                List.of(
                        new Quantity(
                                work + ", time", "s", Map.of(OURS.name(), new Target.UpTo(60))),
                        new Quantity(
                                work + ", messages",
                                "kB",
                                Map.of(OURS.name(), new Target.UpTo(1_000))),
                        new Quantity("SET meanwhile", "thousand/s", Map.of())),
                Duration.ZERO,
                List.of(OURS),
                _ -> search(bench));
    }

    private static List<Double> search(Workbench bench) throws IOException, InterruptedException {
        var folder = bench.freshFolder();
        try (var system = bench.start(OURS, folder, 3)) {
            system.awaitServing();
            // The keys that the clients overwrite later.
            ClosedLoop.fill(system.port(), DataSet.STRINGS.steps(bench.scale().keys() / 2));
            try (var connection = system.connect(0)) {
                connection.call("SET", KEY, VALUE).text();
                connection.call("WAIT", "2", "0").number();
            }
        }
        SnapshotDamage.flipBitOf(VALUE, LocalCluster.place(folder, "n3", 0, 0));
        try (var system = bench.start(OURS, folder, 3)) {
            system.awaitServing();
            var figures = underLoad(system, bench.scale());
            system.kill();
            return figures;
        }
    }

    private static List<Double> underLoad(Started system, Scale scale)
            throws IOException, InterruptedException {
        var steps = Workload.SET.steps(scale.keys());
        try (var clients = new ClosedLoop(system.port(), 50);
                var threads = Executors.newSingleThreadExecutor()) {
            clients.run(steps, DEPTH, scale.warmUp());
            var began = System.nanoTime();
            var seconds = threads.submit(() -> verify(system));
            var replies = 0L;
            do {
                replies += clients.run(steps, DEPTH, scale.iteration());
            } while (!seconds.isDone());
            var rate = replies * 1e6 / (System.nanoTime() - began);
            return List.of(seconds.get(), sentBytes(system) / 1e3, rate);
        } catch (ExecutionException failed) {
            throw new IOException("verify failed: " + failed.getCause(), failed);
        }
    }

    private static double verify(Started system) throws IOException {
        try (var connection = system.connect(0).waiting(Duration.ofMinutes(10))) {
            var began = System.nanoTime();
            var answer = connection.call("MINIDOTE.ADMIN", "verify").text();
            if (!answer.contains("at 1 key; the majority contradicts n3")
                    || !answer.contains(KEY)) {
                throw new IOException(answer);
            }
            return (System.nanoTime() - began) / 1e9;
        }
    }

    /// Asks for the status, because INFO may be half a second old.
    private static long sentBytes(Started system) throws IOException {
        var sum = 0L;
        for (var i = 0; i < system.ports().size(); i++) {
            try (var connection = system.connect(i)) {
                var status = connection.call("MINIDOTE.ADMIN", "status", "--json").text();
                sum +=
                        Long.parseLong(
                                SENT.matcher(status).results().findFirst().orElseThrow().group(1));
            }
        }
        return sum;
    }
}
