package io.minidote.benchmark.measurement;

import io.minidote.benchmark.report.Quantity;
import io.minidote.benchmark.report.Row;
import io.minidote.benchmark.system.Contender;
import io.minidote.benchmark.system.Minidote;
import io.minidote.benchmark.workload.Workload;
import io.minidote.local.SlowLinks;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The rate of three new nodes at distant sites, while their JVMs compile. They get the full load
/// of [Sites] at once, for twelve periods.
public record Cold() implements Measurement {

    private static final int PERIODS = 12;
    private static final int DEPTH = 16;

    @Override
    public String name() {
        return "cold";
    }

    @Override
    public List<Row> measure(Workbench bench) throws IOException, InterruptedException {
        var period = bench.scale().load().multipliedBy(2);
        var seconds = period.toMillis() / 1e3;
        var quantities =
                Stream.of("first", "second", "third", "best")
                        .map(which -> "%s period of %s s".formatted(which, seconds))
                        .map(work -> new Quantity(work, "steps/s", Map.of()))
                        .toList();
        return bench.takeTurns(
                this,
                quantities,
                Duration.ZERO,
                1,
                bench.present(new Minidote()),
                contender -> {
                    var rates = rates(bench, contender, period);
                    return List.of(
                            rates.get(0), rates.get(1), rates.get(2), Collections.max(rates));
                });
    }

    /// A period ends when every node has every write.
    private static List<Double> rates(Workbench bench, Contender contender, Duration period)
            throws IOException, InterruptedException {
        var steps =
                IntStream.range(0, Sites.SERVERS)
                        .mapToObj(site -> Workload.SET_EX.steps(bench.scale().keys(), site))
                        .toList();
        try (var links = new SlowLinks(bench.choice().roundTrip().dividedBy(2));
                var group = Group.start(bench, List.of(contender), Sites.SERVERS, links::to);
                var clients = new SiteClients(group.systems().getFirst(), steps)) {
            var rates = new ArrayList<Double>();
            for (var i = 1; i <= PERIODS; i++) {
                var began = System.nanoTime();
                rates.add(clients.run(DEPTH, period) * 1e9 / (System.nanoTime() - began));
                bench.say("cold, period %d of %d: %,.0f steps/s", i, PERIODS, rates.getLast());
            }
            return rates;
        }
    }
}
