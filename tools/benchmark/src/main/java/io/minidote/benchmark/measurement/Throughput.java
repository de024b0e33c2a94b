package io.minidote.benchmark.measurement;

import io.minidote.benchmark.report.Quantity;
import io.minidote.benchmark.report.Row;
import io.minidote.benchmark.report.Scale;
import io.minidote.benchmark.report.Target;
import io.minidote.benchmark.system.Minidote;
import io.minidote.benchmark.system.Redis;
import io.minidote.benchmark.system.RedisBenchmark;
import io.minidote.benchmark.system.RedisBenchmark.Command;
import io.minidote.benchmark.system.RedisBenchmark.Load;
import io.minidote.benchmark.system.Started;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The maximum number of requests per second of one server.
public record Throughput() implements Measurement {

    private static final int CLIENTS = 50;
    private static final List<Integer> PIPELINES = List.of(1, 16, 64);

    @Override
    public String name() {
        return "throughput";
    }

    @Override
    public Optional<String> missing() {
        return RedisBenchmark.missing();
    }

    @Override
    public List<Row> measure(Workbench bench) throws IOException, InterruptedException {
        var rows = new ArrayList<Row>();
        var contenders = bench.present(new Minidote(), Redis.ALWAYS, Redis.EVERYSEC);
        try (var group = Group.start(bench, contenders, 1)) {
            for (var system : group.systems()) {
                prepare(bench, system);
            }
            for (var command : Command.values()) {
                for (var pipeline : PIPELINES) {
                    rows.addAll(measure(bench, group.systems(), command, pipeline));
                }
            }
        }
        return rows;
    }

    /// Brings in most of the keys that are asked for, and lets the JVM compile what all commands
    /// need, which takes it half a minute of work.
    private static void prepare(Workbench bench, Started system)
            throws IOException, InterruptedException {
        var keys = bench.scale().keys();
        RedisBenchmark.run(system.port(), new Load(Command.SET, CLIENTS, 64, 2 * keys, keys));
        for (var command : Command.values()) {
            RedisBenchmark.run(system.port(), new Load(command, CLIENTS, 64, keys, keys));
        }
    }

    private List<Row> measure(Workbench bench, List<Started> systems, Command command, int pipeline)
            throws IOException, InterruptedException {
        var scale = bench.scale();
        var load = new Load(command, CLIENTS, pipeline, requests(scale, pipeline), scale.keys());
        return bench.takeTurns(
                this,
                List.of(quantity(command, pipeline)),
                bench.scale().warmUp(),
                rounds(bench, pipeline),
                systems,
                system -> List.of(RedisBenchmark.run(system.port(), load).perSecond() / 1_000));
    }

    /// Rounds are short and many, because the speed of a shared machine changes within seconds.
    static int requests(Scale scale, int pipeline) {
        return scale.requests(pipeline) / 2;
    }

    /// Without a pipeline the systems are closer to each other, and need more rounds.
    static int rounds(Workbench bench, int pipeline) {
        return bench.roundsAtLeast(pipeline == 1 ? 12 : 6);
    }

    private static Quantity quantity(Command command, int pipeline) {
        var work =
                pipeline == 1
                        ? "%s, no pipeline".formatted(command)
                        : "%s -P %d".formatted(command, pipeline);
        var beside = pipeline == 1 ? 1.0 : pipeline < 64 ? 1.25 : 1.5;
        return new Quantity(
                work,
                "thousand/s",
                Map.of(
                        Redis.ALWAYS.name(),
                        new Target.AtLeast(beside),
                        Redis.EVERYSEC.name(),
                        new Target.AtLeast(0.8)));
    }
}
