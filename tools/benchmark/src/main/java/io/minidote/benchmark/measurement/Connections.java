package io.minidote.benchmark.measurement;

import io.minidote.benchmark.report.Numbers;
import io.minidote.benchmark.report.Quantity;
import io.minidote.benchmark.report.Row;
import io.minidote.benchmark.system.Minidote;
import io.minidote.benchmark.system.Redis;
import io.minidote.benchmark.system.RedisBenchmark;
import io.minidote.benchmark.system.RedisBenchmark.Command;
import io.minidote.benchmark.system.RedisBenchmark.Load;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Requests per second over one connection, over fifty and over a thousand, without a pipeline.
public record Connections() implements Measurement {

    private static final List<Integer> CONNECTIONS = List.of(1, 50, 1_000);

    @Override
    public String name() {
        return "connections";
    }

    @Override
    public Optional<String> missing() {
        return RedisBenchmark.missing();
    }

    @Override
    public List<Row> measure(Workbench bench) throws IOException, InterruptedException {
        var rows = new ArrayList<Row>();
        var scale = bench.scale();
        try (var group = Group.start(bench, bench.present(new Minidote(), Redis.ALWAYS), 1)) {
            for (var command : List.of(Command.SET, Command.GET)) {
                for (var connections : CONNECTIONS) {
                    // One waits for each of its answers, so it gets through less.
                    var requests = connections == 1 ? scale.requests() / 10 : scale.requests();
                    var load = new Load(command, connections, 1, requests, scale.keys());
                    rows.addAll(
                            bench.takeTurns(
                                    this,
                                    List.of(quantity(command, connections)),
                                    bench.scale().warmUp(),
                                    group.systems(),
                                    system ->
                                            List.of(
                                                    RedisBenchmark.run(system.port(), load)
                                                                    .perSecond()
                                                            / 1_000)));
                }
            }
        }
        return rows;
    }

    private static Quantity quantity(Command command, int connections) {
        return new Quantity(
                connections == 1
                        ? command + ", one connection"
                        : "%s, %s connections".formatted(command, Numbers.count(connections)),
                "thousand/s",
                connections,
                Map.of());
    }
}
