package io.minidote.benchmark.measurement;

import io.minidote.benchmark.report.Quantity;
import io.minidote.benchmark.report.Row;
import io.minidote.benchmark.report.Target;
import io.minidote.benchmark.system.ClosedLoop;
import io.minidote.benchmark.system.Host;
import io.minidote.benchmark.system.Minidote;
import io.minidote.benchmark.system.Started;
import io.minidote.benchmark.workload.DataSet;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The resident memory of servers that have got their data and still get a few requests.
public record Memory() implements Measurement {

    private static final Target WORST = new Target.AtMost(2.2);
    private static final Duration BETWEEN_REQUESTS = Duration.ofMillis(100);

    @Override
    public String name() {
        return "memory";
    }

    @Override
    public List<Row> measure(Workbench bench) throws IOException, InterruptedException {
        var rows = new ArrayList<Row>();
        var targets = bench.targets(WORST);
        for (var data : bench.choice().among(DataSet.values())) {
            var steps = data.steps(bench.scale().keys());
            try (var group = Group.start(bench, bench.besidePeers(new Minidote()), 1)) {
                for (var port : group.ports().reversed()) {
                    ClosedLoop.fill(port, steps);
                }
                use(
                        group.systems().getFirst(),
                        Instant.now().plus(bench.scale().minute().dividedBy(3)));
                rows.addAll(
                        bench.takeTurns(
                                this,
                                List.of(
                                        new Quantity(data + ", resident", "MiB", targets),
                                        new Quantity(data + ", used_memory", "MiB", Map.of())),
                                Duration.ZERO,
                                1,
                                group.systems(),
                                system ->
                                        List.of(
                                                Host.residentMebibytes(system.pids().getFirst()),
                                                system.liveMebibytes())));
            }
            bench.tidy();
        }
        var resident = rows.stream().filter(row -> !row.quantity().targets().isEmpty()).toList();
        rows.addAll(Row.summary(resident, new Target.AtMost(1.7), WORST));
        return rows;
    }

    private static void use(Started system, Instant until)
            throws IOException, InterruptedException {
        do {
            try (var connection = system.connect(0)) {
                connection.call("INCR", "heartbeat").number();
            }
            Thread.sleep(BETWEEN_REQUESTS);
        } while (Instant.now().isBefore(until));
    }
}
