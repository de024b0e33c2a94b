package io.minidote.benchmark.measurement;

import io.minidote.benchmark.report.Quantity;
import io.minidote.benchmark.report.Row;
import io.minidote.benchmark.report.Target;
import io.minidote.benchmark.system.ClosedLoop;
import io.minidote.benchmark.system.Minidote;
import io.minidote.benchmark.system.Named;
import io.minidote.benchmark.system.ProcessorTime;
import io.minidote.benchmark.system.Started;
import io.minidote.benchmark.workload.Steps;
import io.minidote.local.SlowLinks;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The cost of JSON documents at three distant sites: whole documents beside strings with the same
/// text, and one member of a large document beside one of a small document.
public record Documents() implements Measurement {

    private static final int DEPTH = 16;
    private static final int STEPS = 10_000;
    private static final int SMALL = 1_000;
    private static final int LARGE = 1_000_000;

    /// The number of documents in which members are changed, of each size.
    private static final int CHANGED = 20;

    /// The requests of one side of a comparison.
    ///
    /// @param request makes one from a random number
    private record Load(String name, IntFunction<String> request) implements Named {
        List<Steps> steps() {
            var random = new Random(1);
            return IntStream.range(0, Sites.SERVERS)
                    .mapToObj(_ -> Steps.of(STEPS, _ -> request.apply(random.nextInt(1 << 30))))
                    .toList();
        }
    }

    /// @param member the text of a child by its number; all have the same length
    /// @param path leads to a number in that child
    private record Shape(String name, String around, String member, String path) {
        int count(int bytes) {
            return bytes / (member.formatted(0).length() + 1);
        }

        String text(int bytes) {
            return around.formatted(
                    IntStream.range(0, count(bytes))
                            .mapToObj(member::formatted)
                            .collect(Collectors.joining(",")));
        }

        String key(int bytes, int number) {
            return "%s:%d:%d".formatted(name, bytes, number % CHANGED);
        }

        Load changes(String label, int bytes) {
            var count = count(bytes);
            return new Load(
                    label,
                    n ->
                            "JSON.SET %s %s %d"
                                    .formatted(
                                            key(bytes, n),
                                            path.formatted(n / CHANGED % count),
                                            10_000 + n % 90_000));
        }
    }

    private static final Shape RECORDS =
            new Shape(
                    "records",
                    "{\"items\":[%s]}",
                    "{\"sku\":\"A-%06d\",\"name\":\"a-garden-chair\",\"price\":19.95,\"stock\":10000,\"sold\":true}",
                    "$.items[%d].stock");

    private static final Shape FLAT =
            new Shape("object", "{%s}", "\"member_%06d\":10000", "$.member_%06d");

    @Override
    public String name() {
        return "json";
    }

    @Override
    public Optional<String> missing() {
        return ProcessorTime.missing();
    }

    @Override
    public List<Row> measure(Workbench bench) throws IOException, InterruptedException {
        var rows = new ArrayList<Row>();
        try (var links = new SlowLinks(bench.choice().roundTrip().dividedBy(2));
                var group = Group.start(bench, List.of(new Minidote()), Sites.SERVERS, links::to)) {
            var system = group.systems().getFirst();
            var keys = Math.min(STEPS, bench.scale().keys());
            var text = RECORDS.text(SMALL);
            var set = new Load("SET", n -> "SET s" + n % keys + " " + text);
            var jsonSet = new Load("JSON.SET", n -> "JSON.SET d" + n % keys + " $ " + text);
            var get = new Load("GET", n -> "GET s" + n % keys);
            var jsonGet = new Load("JSON.GET", n -> "JSON.GET d" + n % keys);
            ClosedLoop.fill(system.port(), Steps.of(keys, set.request));
            ClosedLoop.fill(system.port(), Steps.of(keys, jsonSet.request));
            rows.addAll(
                    compare(bench, system, "a whole document of 1 kB, written", jsonSet, set, 2));
            rows.addAll(
                    compare(bench, system, "a whole document of 1 kB, read", jsonGet, get, 1.5));
            for (var shape : List.of(RECORDS, FLAT)) {
                for (var bytes : List.of(SMALL, LARGE)) {
                    var whole = shape.text(bytes);
                    ClosedLoop.fill(
                            system.port(),
                            Steps.of(
                                    CHANGED,
                                    n -> "JSON.SET " + shape.key(bytes, n) + " $ " + whole));
                }
                var large = shape.changes("1 MB", LARGE);
                var small = shape.changes("1 kB", SMALL);
                rows.addAll(compare(bench, system, "one member of " + shape.name, large, small, 3));
            }
        }
        return rows;
    }

    private List<Row> compare(
            Workbench bench, Started system, String work, Load ours, Load theirs, double bound)
            throws IOException, InterruptedException {
        var quantity =
                new Quantity(work, "µs a request", Map.of(theirs.name, new Target.AtMost(bound)));
        var time = new ProcessorTime(system.pids());
        try (var ourClients = new SiteClients(system, ours.steps());
                var theirClients = new SiteClients(system, theirs.steps())) {
            ourClients.run(DEPTH, bench.scale().warmUp().multipliedBy(3).dividedBy(2));
            theirClients.run(DEPTH, bench.scale().warmUp().dividedBy(2));
            return bench.takeTurns(
                    this,
                    List.of(quantity),
                    Duration.ZERO,
                    List.of(ours, theirs),
                    load -> {
                        system.awaitQuiet();
                        time.lap();
                        var clients = load.equals(ours) ? ourClients : theirClients;
                        var requests = clients.run(DEPTH, bench.scale().iteration());
                        return List.of(time.lap() / 1e3 / requests);
                    });
        }
    }
}
