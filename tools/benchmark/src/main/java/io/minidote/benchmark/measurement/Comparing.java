package io.minidote.benchmark.measurement;

import io.minidote.benchmark.report.Quantity;
import io.minidote.benchmark.report.Row;
import io.minidote.benchmark.report.Target;
import io.minidote.benchmark.system.Contender;
import io.minidote.benchmark.system.Minidote;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The everyday workloads at three replicas that compare their data without a pause, beside three
/// that never do.
///
/// Each round has a new cluster: one that waited for its turn would compare meanwhile, and slow the
/// other down.
public record Comparing() implements Measurement {
    private static final Contender ALWAYS =
            new Minidote("Minidote", List.of("--compare-every", "1ms"));
    private static final Contender NEVER =
            new Minidote("Minidote without", List.of("--compare-every", "0s"));

    @Override
    public String name() {
        return "comparing";
    }

    @Override
    public List<Row> measure(Workbench bench) throws IOException, InterruptedException {
        var quantities = new ArrayList<Quantity>();
        for (var workload : bench.choice().everyday()) {
            for (var depth : bench.choice().depths()) {
                quantities.add(new Quantity(workload + ", depth " + depth, "thousand/s", Map.of()));
            }
        }
        var rows =
                new ArrayList<>(
                        bench.takeTurns(
                                this,
                                quantities,
                                Duration.ZERO,
                                List.of(ALWAYS, NEVER),
                                contender -> rates(bench, contender)));
        rows.addAll(Row.summary(rows, new Target.AtLeast(0.97), new Target.None()));
        return rows;
    }

    private static List<Double> rates(Workbench bench, Contender contender)
            throws IOException, InterruptedException {
        var rates = new ArrayList<Double>();
        var scale = bench.scale();
        try (var group = Group.start(bench, List.of(contender), 3)) {
            var port = group.ports().getFirst();
            for (var workload : bench.choice().everyday()) {
                try (var clients = new Clients(workload, scale, group.ports())) {
                    for (var depth : bench.choice().depths()) {
                        clients.rate(
                                port,
                                2,
                                depth,
                                scale.warmUp().multipliedBy(rates.isEmpty() ? 6 : 1));
                        rates.add(clients.rate(port, 2, depth, scale.load()));
                    }
                }
            }
        }
        return rates;
    }
}
