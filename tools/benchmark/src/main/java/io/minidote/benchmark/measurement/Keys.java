package io.minidote.benchmark.measurement;

import io.minidote.benchmark.report.Chart;
import io.minidote.benchmark.report.Numbers;
import io.minidote.benchmark.report.Quantity;
import io.minidote.benchmark.report.Row;
import io.minidote.benchmark.report.Scale;
import io.minidote.benchmark.system.Minidote;
import io.minidote.benchmark.system.Named;
import io.minidote.benchmark.system.Redis;
import io.minidote.benchmark.system.RedisBenchmark;
import io.minidote.benchmark.system.RedisBenchmark.Command;
import io.minidote.benchmark.system.RedisBenchmark.Load;
import io.minidote.benchmark.system.Started;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Requests per second by the number of keys.
public record Keys() implements Measurement {

    private static final int CLIENTS = 50;
    private static final int PIPELINE = 16;
    private static final List<Command> COMMANDS = List.of(Command.SET, Command.GET);

    @Override
    public String name() {
        return "keys";
    }

    @Override
    public Optional<String> missing() {
        return RedisBenchmark.missing();
    }

    /// The servers of one system: one for each number of keys, in the order of the scale.
    private record Servers(String name, List<Started> bySize) implements Named {}

    @Override
    public List<Row> measure(Workbench bench) throws IOException, InterruptedException {
        var sizes = bench.scale().sizes();
        var contenders =
                bench.present(new Minidote(), Redis.ALWAYS).stream()
                        .flatMap(contender -> Collections.nCopies(sizes.size(), contender).stream())
                        .toList();
        try (var group = Group.start(bench, contenders, 1)) {
            var systems = new ArrayList<Servers>();
            for (var from = 0; from < contenders.size(); from += sizes.size()) {
                systems.add(fill(bench, group.systems().subList(from, from + sizes.size())));
            }
            var rows = new ArrayList<Row>();
            for (var command : COMMANDS) {
                rows.addAll(
                        bench.takeTurns(
                                this,
                                sizes.stream().map(keys -> quantity(command, keys)).toList(),
                                bench.scale().warmUp().multipliedBy(sizes.size()),
                                systems,
                                servers -> rates(bench.scale(), group, servers, command)));
            }
            return rows;
        }
    }

    private Servers fill(Workbench bench, List<Started> bySize)
            throws IOException, InterruptedException {
        for (var i = 0; i < bySize.size(); i++) {
            var server = bySize.get(i);
            int keys = bench.scale().sizes().get(i);
            bench.say("%s, %s gets %s keys", name(), server.name(), Numbers.count(keys));
            RedisBenchmark.run(server.port(), new Load(Command.SET, CLIENTS, 64, 2 * keys, keys));
        }
        return new Servers(bySize.getFirst().name(), bySize);
    }

    private static Quantity quantity(Command command, int keys) {
        var work = "%s -P %d, %s keys".formatted(command, PIPELINE, Numbers.count(keys));
        return new Quantity(work, "thousand/s", keys, Map.of());
    }

    /// One round has all numbers of keys, so a change of the machine's speed affects them alike.
    private static List<Double> rates(Scale scale, Group all, Servers servers, Command command)
            throws IOException, InterruptedException {
        var rates = new ArrayList<Double>();
        for (var i = 0; i < servers.bySize().size(); i++) {
            for (var server : all.systems()) {
                server.awaitQuiet();
            }
            var keys = scale.sizes().get(i);
            var load = new Load(command, CLIENTS, PIPELINE, scale.requests(PIPELINE), keys);
            rates.add(RedisBenchmark.run(servers.bySize().get(i).port(), load).perSecond() / 1_000);
        }
        return rates;
    }

    @Override
    public Optional<Chart> chart(List<Row> measured) {
        var curves = new ArrayList<Chart.Curve>();
        for (var command : COMMANDS) {
            var rows =
                    measured.stream()
                            .filter(row -> row.quantity().work().startsWith(command.name()))
                            .toList();
            for (var i = 0; i < rows.getFirst().figures().size(); i++) {
                var system = i;
                curves.add(
                        new Chart.Curve(
                                rows.getFirst().figures().get(i).system() + " " + command,
                                false,
                                rows.stream()
                                        .map(row ->
                                                new Chart.Point(
                                                        row.quantity().at(),
                                                        row.figures().get(system).median()))
                                        .toList()));
            }
        }
        return Optional.of(
                new Chart(
                        "Throughput with more keys, pipeline of " + PIPELINE,
                        "keys",
                        "thousand requests a second",
                        curves));
    }
}
