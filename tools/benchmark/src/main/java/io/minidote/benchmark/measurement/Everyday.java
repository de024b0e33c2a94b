package io.minidote.benchmark.measurement;

import io.minidote.benchmark.report.Quantity;
import io.minidote.benchmark.report.Row;
import io.minidote.benchmark.report.Target;
import io.minidote.benchmark.system.Minidote;
import io.minidote.benchmark.workload.Workload;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The rates of the everyday workloads beside the peers.
///
/// @param servers the number of processes of each system
/// @param mean the target for the geometric mean, which leaves out plain `GET`
public record Everyday(String name, int servers, Target mean, Target worst) implements Measurement {

    public static final Everyday ONE_NODE =
            new Everyday("everyday", 1, new Target.AtLeast(1.0), new Target.AtLeast(0.6));
    public static final Everyday THREE_REPLICAS =
            new Everyday("replicas", 3, new Target.AtLeast(0.8), new Target.None());

    @Override
    public List<Row> measure(Workbench bench) throws IOException, InterruptedException {
        var rows = new ArrayList<Row>();
        var counted = new ArrayList<Row>();
        try (var group = Group.start(bench, bench.besidePeers(new Minidote()), servers)) {
            for (var workload : bench.choice().everyday()) {
                // The first workload also compiles the code that all have in common.
                var warmUp =
                        bench.scale().warmUp().multipliedBy(servers * (rows.isEmpty() ? 3L : 1L));
                var measured = measure(bench, group, workload, warmUp);
                rows.addAll(measured);
                if (workload != Workload.GET) {
                    counted.addAll(measured);
                }
            }
        }
        rows.addAll(Row.summary(counted, mean, worst));
        return rows;
    }

    private List<Row> measure(Workbench bench, Group group, Workload workload, Duration warmUp)
            throws IOException, InterruptedException {
        var rows = new ArrayList<Row>();
        var round = bench.scale().iteration();
        var isPlain = servers == 1 && (workload == Workload.SET || workload == Workload.GET);
        var targets = bench.targets(isPlain ? mean : worst);
        try (var clients = new Clients(workload, bench.scale(), group.ports())) {
            for (var depth : bench.choice().depths()) {
                clients.rate(
                        group.ports().getFirst(),
                        servers - 1,
                        depth,
                        rows.isEmpty() ? warmUp : warmUp.dividedBy(2));
                rows.addAll(
                        bench.takeTurns(
                                this,
                                List.of(
                                        new Quantity(
                                                workload + ", depth " + depth,
                                                "thousand/s",
                                                targets)),
                                round,
                                group.systems(),
                                system ->
                                        List.of(
                                                clients.rate(
                                                        system.port(),
                                                        servers - 1,
                                                        depth,
                                                        round))));
            }
        }
        return rows;
    }
}
