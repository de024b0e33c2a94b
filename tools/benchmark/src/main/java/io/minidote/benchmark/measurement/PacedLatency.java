package io.minidote.benchmark.measurement;

import io.minidote.benchmark.report.Numbers;
import io.minidote.benchmark.report.Quantity;
import io.minidote.benchmark.report.Row;
import io.minidote.benchmark.report.Target;
import io.minidote.benchmark.system.Minidote;
import io.minidote.benchmark.system.OpenLoop;
import io.minidote.benchmark.workload.Workload;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The latency of steps that come at half of the highest rate of the fastest peer without a
/// pipeline.
public record PacedLatency() implements Measurement {

    @Override
    public String name() {
        return "latency";
    }

    @Override
    public List<Row> measure(Workbench bench) throws IOException, InterruptedException {
        var rows = new ArrayList<Row>();
        var workloads =
                bench.choice().workloads().isEmpty()
                        ? List.of(Workload.SESSION, Workload.QUEUE)
                        : bench.choice().everyday();
        var scale = bench.scale();
        try (var group = Group.start(bench, bench.besidePeers(new Minidote()), 1)) {
            for (var workload : workloads) {
                try (var clients = new Clients(workload, scale, group.ports())) {
                    clients.rate(group.ports().getFirst(), 0, 16, scale.warmUp().multipliedBy(2));
                    clients.rate(group.ports().getFirst(), 0, 1, scale.warmUp().multipliedBy(2));
                    var rate =
                            stepsPerSecond(clients, group, scale.iteration().multipliedBy(2)) / 2;
                    var work = "%s, %s steps/s, p".formatted(workload, Numbers.of(rate));
                    var quantities =
                            List.of(
                                    new Quantity(work + 50, "ms", Map.of()),
                                    new Quantity(
                                            work + 99,
                                            "ms",
                                            bench.targets(new Target.AtMost(1.5))));
                    rows.addAll(
                            bench.takeTurns(
                                    this,
                                    quantities,
                                    scale.load(),
                                    group.systems(),
                                    system -> {
                                        var latencies =
                                                OpenLoop.run(
                                                        system.port(),
                                                        clients.steps(),
                                                        rate,
                                                        scale.load());
                                        return List.of(latencies.millis(50), latencies.millis(99));
                                    }));
                }
            }
        }
        return rows;
    }

    /// The highest rate of the peers; without a peer, our own.
    private static double stepsPerSecond(Clients clients, Group group, Duration time)
            throws IOException, InterruptedException {
        group.systems().getFirst().awaitQuiet();
        var ports = group.ports();
        var most = 0.0;
        for (var port : ports.subList(Math.min(1, ports.size() - 1), ports.size())) {
            most = Math.max(most, clients.rate(port, 0, 1, time));
        }
        return 1_000 * most / clients.steps().requests(0, 1);
    }
}
