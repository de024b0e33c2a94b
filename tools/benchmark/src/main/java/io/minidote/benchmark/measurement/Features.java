package io.minidote.benchmark.measurement;

import io.minidote.benchmark.report.Quantity;
import io.minidote.benchmark.report.Row;
import io.minidote.benchmark.report.Target;
import io.minidote.benchmark.system.Bystanders;
import io.minidote.benchmark.system.Named;
import io.minidote.local.FreePorts;
import io.minidote.local.LocalCluster;
import io.minidote.local.NodePlace;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The rates of the everyday workloads at one node, with and without [Bystanders].
public record Features() implements Measurement {

    private static final List<Mode> MODES =
            List.of(new Mode("Minidote", true), new Mode("without the features", false));

    private record Mode(String name, boolean hasFeatures) implements Named {
        double rate(NodePlace node, Clients clients, int depth, Duration time) throws IOException {
            try (var _ =
                    hasFeatures
                            ? new Bystanders(node.redisPort(), node.httpPort().orElseThrow())
                            : null) {
                return clients.rate(node.redisPort(), 0, depth, time);
            }
        }
    }

    @Override
    public String name() {
        return "features";
    }

    @Override
    public List<Row> measure(Workbench bench) throws IOException, InterruptedException {
        var ports = FreePorts.find(3);
        var place =
                LocalCluster.place(bench.freshFolder(), "n1", ports.get(0), ports.get(1))
                        .withHttp(ports.get(2));
        var rows = new ArrayList<Row>();
        try (var node = LocalCluster.start(List.of(place), List.of(), () -> {})) {
            node.awaitServing();
            for (var workload : bench.choice().everyday()) {
                try (var clients =
                        new Clients(workload, bench.scale(), List.of(place.redisPort()))) {
                    for (var depth : bench.choice().depths()) {
                        var quantity =
                                new Quantity(workload + ", depth " + depth, "thousand/s", Map.of());
                        var warmUp =
                                bench.scale()
                                        .warmUp()
                                        .multipliedBy(rows.isEmpty() ? 3 : 1)
                                        .dividedBy(2);
                        rows.addAll(
                                bench.takeTurns(
                                        this,
                                        List.of(quantity),
                                        warmUp,
                                        MODES,
                                        mode ->
                                                List.of(
                                                        mode.rate(
                                                                place,
                                                                clients,
                                                                depth,
                                                                bench.scale().iteration()))));
                    }
                }
            }
        }
        rows.addAll(Row.summary(rows, new Target.AtLeast(0.85), new Target.None()));
        return rows;
    }
}
