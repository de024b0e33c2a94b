package io.minidote.benchmark.measurement;

import io.minidote.benchmark.report.Quantity;
import io.minidote.benchmark.report.Row;
import io.minidote.benchmark.report.Target;
import io.minidote.benchmark.system.Contender;
import io.minidote.benchmark.system.Fill;
import io.minidote.benchmark.system.Host;
import io.minidote.benchmark.system.Minidote;
import io.minidote.benchmark.system.Redis;
import io.minidote.benchmark.system.Started;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/// The memory of data: the used part, and the process's share of the machine when the data has just
/// come and after a minute without requests.
public record Memory() implements Measurement {

    @Override
    public String name() {
        return "memory";
    }

    @Override
    public List<Row> measure(Workbench bench) throws IOException, InterruptedException {
        var quantities = new ArrayList<Quantity>();
        for (var fill : Fill.values()) {
            var work = fill.of(bench.scale().keys());
            quantities.add(quantity(work + ", live"));
            quantities.add(new Quantity(work + ", resident at once", "MiB", Map.of()));
            quantities.add(quantity(work + ", resident after a minute"));
        }
        quantities.add(new Quantity("no keys, resident after a minute", "MiB", Map.of()));
        return bench.takeTurns(
                this,
                quantities,
                Duration.ZERO,
                bench.present(new Minidote(), Redis.ALWAYS),
                contender -> measure(bench, contender));
    }

    private static Quantity quantity(String work) {
        return new Quantity(work, "MiB", Map.of(Redis.ALWAYS.name(), new Target.AtMost(2.0)));
    }

    /// Each kind of data has a server of its own, and one more stays empty. Their minutes overlap.
    private static List<Double> measure(Workbench bench, Contender contender)
            throws IOException, InterruptedException {
        record Filled(Started system, double resident, Instant at) {}
        try (var group =
                Group.start(bench, Collections.nCopies(Fill.values().length + 1, contender), 1)) {
            var filled = new ArrayList<Filled>();
            for (var fill : Fill.values()) {
                var system = group.systems().get(filled.size());
                try (var connection = system.connect(0)) {
                    fill.into(connection, bench.scale().keys());
                }
                filled.add(new Filled(system, resident(system), Instant.now()));
            }
            var numbers = new ArrayList<Double>();
            for (var each : filled) {
                Thread.sleep(
                        Duration.between(Instant.now(), each.at().plus(bench.scale().minute())));
                var idle = resident(each.system());
                numbers.addAll(List.of(each.system().liveMebibytes(), each.resident(), idle));
            }
            numbers.add(resident(group.systems().getLast()));
            return numbers;
        }
    }

    private static double resident(Started system) throws IOException {
        return Host.residentMebibytes(system.pids().getFirst());
    }
}
