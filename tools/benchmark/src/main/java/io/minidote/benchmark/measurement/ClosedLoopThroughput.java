package io.minidote.benchmark.measurement;

import io.minidote.benchmark.report.Quantity;
import io.minidote.benchmark.report.Row;
import io.minidote.benchmark.report.Target;
import io.minidote.benchmark.system.ClosedLoop;
import io.minidote.benchmark.system.Minidote;
import io.minidote.benchmark.system.Redis;
import io.minidote.benchmark.system.RedisBenchmark.Command;
import io.minidote.benchmark.system.RedisBenchmark.Load;
import io.minidote.benchmark.system.Started;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// How many requests one server answers a second, asked by a client that takes less processor time
/// than redis-benchmark: where that one is the limit, this one shows the servers.
public record ClosedLoopThroughput() implements Measurement {

    private static final int CLIENTS = 50;
    private static final int DEEP = 64;
    private static final List<Command> COMMANDS = List.of(Command.SET, Command.GET, Command.INCR);

    @Override
    public String name() {
        return "closed-loop";
    }

    @Override
    public Optional<String> missing() {
        return Optional.empty();
    }

    @Override
    public List<Row> measure(Workbench bench) throws IOException, InterruptedException {
        var rows = new ArrayList<Row>();
        var keys = bench.scale().keys();
        try (var group = Group.start(bench, bench.present(new Minidote(), Redis.ALWAYS), 1)) {
            for (var system : group.systems()) {
                // So that most of the keys that are asked for are there.
                var _ =
                        ClosedLoop.run(
                                system.port(),
                                new Load(Command.SET, CLIENTS, DEEP, 2 * keys, keys));
            }
            for (var command : COMMANDS) {
                for (var pipeline : List.of(1, DEEP)) {
                    rows.addAll(measure(bench, group.systems(), command, pipeline));
                }
            }
        }
        return rows;
    }

    private List<Row> measure(Workbench bench, List<Started> systems, Command command, int pipeline)
            throws IOException, InterruptedException {
        var scale = bench.scale();
        var requests = Throughput.requests(scale, pipeline);
        var load = new Load(command, CLIENTS, pipeline, requests, scale.keys());
        var quantity =
                new Quantity(
                        pipeline == 1
                                ? "%s, no pipeline".formatted(command)
                                : "%s, pipeline of %d".formatted(command, pipeline),
                        "thousand/s",
                        Map.of(Redis.ALWAYS.name(), new Target.AtLeast(pipeline == 1 ? 1 : 1.5)));
        return bench.takeTurns(
                this,
                List.of(quantity),
                scale.warmUp(),
                Throughput.rounds(bench, pipeline),
                systems,
                system -> List.of(ClosedLoop.run(system.port(), load) / 1_000));
    }
}
