package io.minidote.benchmark.measurement;

import io.minidote.benchmark.report.Quantity;
import io.minidote.benchmark.report.Row;
import io.minidote.benchmark.report.Target;
import io.minidote.benchmark.system.ClosedLoop;
import io.minidote.benchmark.system.Minidote;
import io.minidote.benchmark.system.Named;
import io.minidote.benchmark.system.ProcessorTime;
import io.minidote.benchmark.system.Started;
import io.minidote.benchmark.workload.Catalogue;
import io.minidote.benchmark.workload.Embeddings;
import io.minidote.benchmark.workload.SearchPart;
import io.minidote.benchmark.workload.Steps;
import io.minidote.client.Reply;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The processor time of indexing and searching at one node, beside the peers that have
/// `FT.SEARCH`.
public record Searches() implements Measurement {

    private static final int DEPTH = 16;

    /// A server has finished its background work when it uses under a tenth of such a period.
    private static final Duration QUIET = Duration.ofSeconds(3);

    private static final int MOST_PERIODS = 200;

    /// The requests of one side of a comparison.
    private record Load(String name, Started system, Steps steps) implements Named {}

    @Override
    public String name() {
        return "search";
    }

    @Override
    public Optional<String> missing() {
        return ProcessorTime.missing();
    }

    @Override
    public List<Row> measure(Workbench bench) throws IOException, InterruptedException {
        var keys = bench.scale().keys();
        var rows = new ArrayList<Row>();
        var named = bench.choice().among(SearchPart.values());
        for (var part : named.isEmpty() ? List.of(SearchPart.values()) : named) {
            switch (part) {
                case QUERIES ->
                        withNewServers(
                                bench,
                                rows,
                                run -> run.documents(new Catalogue("product", keys / 10)));
                case MILLION ->
                        withNewServers(
                                bench, rows, run -> run.largeIndex(new Catalogue("large", keys)));
                case VECTORS -> withNewServers(bench, rows, run -> run.vectors(keys / 50));
                case UNINDEXED -> new Run(this, bench, List.of(), rows).unindexedWrites();
            }
        }
        return rows;
    }

    private interface Part {
        void measure(Run run) throws IOException, InterruptedException;
    }

    private void withNewServers(Workbench bench, List<Row> rows, Part part)
            throws IOException, InterruptedException {
        try (var group = Group.start(bench, bench.besidePeers(new Minidote()), 1)) {
            var systems = new ArrayList<Started>();
            for (var system : group.systems()) {
                if (call(system, List.of("FT._LIST")) instanceof Reply.Many) {
                    systems.add(system);
                } else {
                    bench.leaveOut(
                            "search at " + system.name(),
                            "it has no FT.SEARCH; --beside takes a script that starts a server with the module");
                }
            }
            part.measure(new Run(this, bench, systems, rows));
        }
    }

    private static Reply call(Started system, List<String> request) throws IOException {
        try (var connection = system.connect(0).inBytes()) {
            return connection.call(request);
        }
    }

    /// @param systems ours first
    private record Run(
            Searches measurement, Workbench bench, List<Started> systems, List<Row> rows) {

        void documents(Catalogue all) throws IOException, InterruptedException {
            var ours = systems.getFirst();
            var tenth = new Catalogue("few", all.size() / 10);
            var plain = new Catalogue("plain", all.size());
            index(ours, tenth.definition(Catalogue.ALL_FIELDS), tenth.products());
            indexing(
                    "write and index a document",
                    1.5,
                    all.definition(Catalogue.ALL_FIELDS),
                    all.products());
            indexing(
                    "the same with only tags and numbers",
                    2,
                    plain.definition(Catalogue.TAGS_AND_NUMBERS),
                    plain.products());
            searching("a tag, 10 matches, sorted", 2.5, all.byTag());
            searching("a tag and a range, 100 matches", 1, all.byTagAndRange());
            searching("a range, 10,000 matches, sorted", 0.3, all.byRange());
            searching("two words, 400 matches", 1.2, all.byTwoWords());
            searching("a phrase", 1.5, all.byPhrase());
            searching("a prefix, 1,500 matches", 1.2, all.byPrefix());
            searching("a radius, 160 matches", 1, all.byRadius());
            compare(
                    "a tag, 10 matches",
                    Map.of("a tenth", new Target.AtMost(2)),
                    List.of(
                            new Load("all documents", ours, all.byTag()),
                            new Load("a tenth", ours, tenth.byTag())));
            searching("a write, then a search for its tag", 2.5, all.writesWithSearches());
        }

        /// These are elapsed times, with the default timeout at Minidote.
        void largeIndex(Catalogue all) throws IOException, InterruptedException {
            var products = all.products();
            for (var system : systems) {
                ClosedLoop.fill(system.port(), products);
                if (!system.equals(systems.getFirst())) {
                    // RediSearch would return partial results.
                    call(system, List.of("FT.CONFIG", "SET", "TIMEOUT", "0"));
                }
            }
            var large = new LargeIndex(all);
            elapsed(all, "build the index", 1, large::build);
            for (var system : systems) {
                var _ = awaitRest(system, all.name(), new ProcessorTime(system.pids()));
            }
            elapsed(all, "count and sum by tag", bench.roundsAtLeast(3), large::countByTag);
            elapsed(all, "export by a cursor", 1, large::export);
            elapsed(all, "from kill -9 to the first answer", 1, large::crash);
        }

        private interface Task {
            void run(Started system) throws IOException, InterruptedException;
        }

        private void elapsed(Catalogue all, String work, int rounds, Task task)
                throws IOException, InterruptedException {
            var quantity =
                    new Quantity(
                            String.format(Locale.ROOT, "%,d documents: %s", all.size(), work),
                            "ms",
                            Map.of());
            rows.addAll(
                    bench.takeTurns(
                            measurement,
                            List.of(quantity),
                            Duration.ZERO,
                            rounds,
                            systems,
                            system -> {
                                var began = System.nanoTime();
                                task.run(system);
                                return List.of((System.nanoTime() - began) / 1e6);
                            }));
        }

        void vectors(int size) throws IOException, InterruptedException {
            // A node gets vector instructions at its first start with a vector index.
            var ours = systems.getFirst();
            call(ours, Embeddings.definition("FLAT")).orFail();
            var _ = call(ours, List.of("FT.SEARCH", "FLAT", "*")); // waits for its files

            ours.crashLast(false);
            ours.awaitServing();
            call(ours, List.of("FT.DROPINDEX", "FLAT")).orFail();

            var vectors = new Embeddings(size);
            indexing(
                    "write a vector, and add it to the graph",
                    3,
                    Embeddings.definition("HNSW"),
                    vectors.writes());
            var nearest =
                    IntStream.range(0, Embeddings.QUESTIONS).mapToObj(vectors::nearest).toList();
            once(
                    new Quantity(
                            "recall with the default EF_RUNTIME",
                            "share",
                            Map.of(systems.getFirst().name(), new Target.From(0.95))),
                    system -> List.of(recall(system, vectors, "", nearest)));
            for (var option : List.of(" EF_RUNTIME 40", " EF_RUNTIME 100")) {
                searching("10 neighbours," + option, 2, vectors.searches("HNSW", "*", option));
                once(
                        new Quantity("recall with" + option, "share", Map.of()),
                        system -> List.of(recall(system, vectors, option, nearest)));
            }
            searching("10 neighbours among 1 %", 2.5, vectors.searches("HNSW", "@group:{g7}", ""));
            for (var system : systems) {
                index(system, Embeddings.definition("FLAT"), new Steps(0, _ -> List.of()));
            }
            searching("10 exact neighbours", 1.2, vectors.searches("FLAT", "*", ""));
        }

        /// Both nodes are new, so that their compilers have seen the same requests.
        void unindexedWrites() throws IOException, InterruptedException {
            var few = new Catalogue("few", 100);
            var writes = Steps.of(10_000, i -> "HSET session:%d seen %d".formatted(i % 997, i));
            try (var group =
                    Group.start(
                            bench,
                            List.of(
                                    new Minidote("with an index", List.of()),
                                    new Minidote("without", List.of())),
                            1)) {
                index(
                        group.systems().getFirst(),
                        few.definition(Catalogue.ALL_FIELDS),
                        few.products());
                var quantity =
                        new Quantity(
                                "HSET of unindexed keys",
                                "thousand/s",
                                Map.of("without", new Target.AtLeast(0.95)));
                rows.addAll(
                        bench.takeTurns(
                                measurement,
                                List.of(quantity),
                                bench.scale().warmUp(),
                                bench.roundsAtLeast(7),
                                group.systems(),
                                system -> {
                                    try (var clients = new ClosedLoop(system.port(), 16)) {
                                        var began = System.nanoTime();
                                        var requests =
                                                clients.run(
                                                        writes, DEPTH, bench.scale().iteration());
                                        return List.of(
                                                1e6 * requests / (System.nanoTime() - began));
                                    }
                                }));
            }
        }

        private static double recall(
                Started system, Embeddings vectors, String options, List<List<String>> nearest)
                throws IOException {
            var found = 0.0;
            for (var i = 0; i < nearest.size(); i++) {
                found +=
                        call(system, vectors.search("HNSW", "*", options, i)).many().stream()
                                .skip(1)
                                .map(Reply::text)
                                .filter(nearest.get(i)::contains)
                                .count();
            }
            return found / nearest.size() / Embeddings.NEIGHBOURS;
        }

        private void indexing(String work, double bound, List<String> definition, Steps writes)
                throws IOException, InterruptedException {
            once(
                    new Quantity(work, "µs each", bench.targets(new Target.AtMost(bound))),
                    system -> List.of(index(system, definition, writes) / 1e3 / writes.count()));
        }

        private void once(Quantity quantity, Workbench.Trial<Started> trial)
                throws IOException, InterruptedException {
            rows.addAll(
                    bench.takeTurns(
                            measurement, List.of(quantity), Duration.ZERO, 1, systems, trial));
        }

        /// Returns the processor time until the server rests again, in nanoseconds.
        private long index(Started system, List<String> definition, Steps writes)
                throws IOException, InterruptedException {
            var _ = call(system, definition).text();
            var threads = new ProcessorTime(system.pids());
            threads.lap();
            var before = used(system);
            ClosedLoop.fill(system.port(), writes);
            var compiling = awaitRest(system, definition.get(1), threads);
            return used(system) - before - compiling;
        }

        /// Returns the processor time of the compilers, in nanoseconds.
        private long awaitRest(Started system, String index, ProcessorTime threads)
                throws IOException, InterruptedException {
            var compiling = 0L;
            for (var period = 0; period < MOST_PERIODS && !bench.scale().isQuick(); period++) {
                var earlier = used(system);
                Thread.sleep(QUIET);
                threads.lap();
                compiling += threads.compiling();
                if (used(system) - earlier < QUIET.toNanos() / 10 && !isBusy(system, index)) {
                    break;
                }
            }
            return compiling;
        }

        /// On a busy machine, background work may get less than a tenth of a processor.
        private static boolean isBusy(Started system, String index) throws IOException {
            var info = call(system, List.of("FT.INFO", index)).many();
            return Stream.of("indexing", "backlog", "merging")
                    .mapToInt(name -> info.indexOf(new Reply.Text(name)))
                    .anyMatch(at ->
                            at >= 0
                                    && info.get(at + 1) instanceof Reply.Number(var value)
                                    && value > 0);
        }

        /// Unlike [ProcessorTime], this includes threads that have ended, as those of merges do.
        private static long used(Started system) {
            return ProcessHandle.of(system.pids().getFirst())
                    .flatMap(process -> process.info().totalCpuDuration())
                    .orElseThrow()
                    .toNanos();
        }

        private void searching(String work, double bound, Steps steps)
                throws IOException, InterruptedException {
            compare(
                    work,
                    bench.targets(new Target.AtMost(bound)),
                    systems.stream()
                            .map(system -> new Load(system.name(), system, steps))
                            .toList());
        }

        private void compare(String work, Map<String, Target> targets, List<Load> loads)
                throws IOException, InterruptedException {
            rows.addAll(
                    bench.takeTurns(
                            measurement,
                            List.of(new Quantity(work, "µs each", targets)),
                            bench.scale().warmUp(),
                            loads,
                            load -> {
                                var time = new ProcessorTime(load.system().pids());
                                try (var client = new ClosedLoop(load.system().port(), 1)) {
                                    time.lap();
                                    var requests =
                                            client.run(
                                                    load.steps(), DEPTH, bench.scale().iteration());
                                    return List.of(
                                            time.lap()
                                                    / 1e3
                                                    / requests
                                                    * load.steps().requests(0, 1));
                                }
                            }));
        }
    }
}
