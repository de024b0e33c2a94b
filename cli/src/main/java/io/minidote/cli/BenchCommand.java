package io.minidote.cli;

import io.minidote.benchmark.Bench;
import io.minidote.benchmark.BenchOptions;
import io.minidote.benchmark.texts.Trace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `minidote bench`: compares this build with other systems on this machine.
@Command(
        name = "bench",
        description = {
            "Measures this build beside other systems on this machine, in one run: each is started"
                    + " on free ports of the loopback with fresh data, and they take turns at the"
                    + " same work. Shows medians, the least and the most of all rounds, and ratios,"
                    + " as a table; writes the same as Markdown, every number as CSV, and pictures."
                    + " Systems that are not installed are left out, with a hint what to install."
                    + " Exits with 1 if a requested measurement was not possible.",
            "",
            "What is measured:",
            "  throughput  SET, GET, INCR, SADD by redis-benchmark, 50 clients, -P 1, 16, 64",
            "  latency     SET, GET at 10 %% to 90 %% of the most that Redis takes",
            "  closed-loop SET, GET, INCR by a client that takes less of the processors",
            "  http        GET and INCR at the HTTP port, beside the Redis port of the same node",
            "  security    GET and INCR by a user with rules, and by TLS",
            "  replicas    INCR at three replicas at once, beside a Redis with two replicas",
            "  lag         until an update is visible elsewhere, idle and under load",
            "  healing     two replicas that have each missed a million updates",
            "  counters    increments at three replicas, beside Pekko and Hazelcast",
            "  memory      a million strings, counters, members of a set; no keys",
            "  start       with a million keys on disk",
            "  metadata    bytes of an update for its dependencies, simulated",
            "  parts       reads of the view, codec, data types, log, by themselves",
            "",
            "With --curves, whether cost grows:",
            "  keys        SET, GET with ten thousand, a million and ten million keys",
            "  connections SET, GET over 1, 50 and 1,000 connections",
            "  sets        members out of and into sets of ten to ten million",
            "  upkeep      SET while snapshots are written and the log is pruned all the time",
            "  aging       SET of the same thousand keys, minute after minute for ten minutes",
            "",
            "With --texts, texts that people wrote are typed again character by character: into"
                    + " the type sequence, into yjs beside it (which needs node and npm), and by"
                    + " the Java API.",
            "",
            "Run nothing else on the machine meanwhile.",
            "",
            "Examples:",
            "  minidote bench",
            "  minidote bench --only throughput,latency --pairs 3",
            "  minidote bench --quick                  only shows that everything runs",
            "  minidote bench --folder ./results",
            "  minidote bench --markdown docs/performance/results.md",
            "  minidote bench --curves --markdown docs/performance/results.md",
            "  minidote bench --texts automerge-paper.json.gz"
        })
final class BenchCommand implements Callable<Integer> {

    private static final int MOST_PAIRS = 1_000;

    /// The names of all measurements, for the help text.
    static final class Names implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return everything().iterator();
        }
    }

    private static List<String> everything() {
        return Stream.concat(Bench.names().stream(), Bench.curves().stream()).toList();
    }

    @Spec private CommandSpec spec;

    @Option(
            names = "--curves",
            description = "Measure the second list instead of the first: whether cost grows.")
    private boolean curves;

    @Option(
            names = "--texts",
            paramLabel = "PATH",
            description =
                    "In place of the first list type texts: a trace of josephg/editing-traces,"
                            + " ….json.gz, or a folder of them.")
    private @Nullable Path texts;

    @Option(
            names = "--only",
            paramLabel = "NAME",
            split = ",",
            completionCandidates = Names.class,
            description =
                    "What is measured, with commas between (default: all of a list). There are:"
                            + " ${COMPLETION-CANDIDATES}.")
    private List<String> only = List.of();

    @Option(
            names = "--pairs",
            paramLabel = "N",
            description =
                    "Number of rounds of each system (default: 5; quick: 1). Rows whose rounds differ"
                            + " most get at least 6 or 12, unless the run is quick.")
    private @Nullable Integer pairs;

    @Option(
            names = "--quick",
            description = "Measure very little, only to show that everything runs.")
    private boolean quick;

    @Option(
            names = "--folder",
            paramLabel = "DIR",
            description =
                    "The folder that gets the results, and the systems' data while they run"
                            + " (default: a temporary one). Its disk is the one that is measured.")
    private @Nullable Path folder;

    @Option(
            names = "--markdown",
            paramLabel = "FILE",
            description =
                    "A page that gets the results as well, between the lines <!-- bench --> and"
                            + " <!-- /bench --> (with --curves <!-- curves --> and <!-- /curves -->,"
                            + " with --texts <!-- texts --> and <!-- /texts -->),"
                            + " with the pictures in a folder beside it.")
    private List<Path> pages = List.of();

    @Override
    public Integer call() throws IOException {
        var rounds = pairs != null ? pairs : quick ? 1 : 5;
        if (rounds < 1 || rounds > MOST_PAIRS) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--pairs is %d, but must be 1 to %d".formatted(rounds, MOST_PAIRS));
        }
        for (var name : only) {
            if (!everything().contains(name)) {
                throw new ParameterException(
                        spec.commandLine(),
                        "--only: there is no '%s'; there are: %s"
                                .formatted(name, String.join(", ", everything())));
            }
        }
        var traces = traces();
        var usual = curves ? Bench.curves() : traces.isEmpty() ? Bench.names() : List.<String>of();
        for (var page : pages) {
            if (Files.notExists(page)) {
                throw new ParameterException(
                        spec.commandLine(), "--markdown: there is no file %s".formatted(page));
            }
        }
        var results =
                folder != null
                        ? folder.toAbsolutePath()
                        : Files.createTempDirectory("minidote-bench-");
        var options =
                new BenchOptions(
                        rounds,
                        quick,
                        only.isEmpty() ? usual : only,
                        results,
                        pages,
                        curves ? "curves" : traces.isEmpty() ? "bench" : "texts",
                        Build.current().toString(),
                        traces);
        try {
            var measured = new Bench(options, spec.commandLine().getOut()).run();
            return (measured ? ExitCode.OK : ExitCode.FAILED).number();
        } catch (InterruptedException stopped) {
            throw new CommandFailed(ExitCode.FAILED, "stopped before the end", stopped);
        }
    }

    private List<Path> traces() throws IOException {
        if (texts == null) {
            return List.of();
        }
        if (Files.notExists(texts)) {
            throw new ParameterException(
                    spec.commandLine(), "--texts: there is no %s".formatted(texts));
        }
        if (!Files.isDirectory(texts)) {
            return List.of(texts.toAbsolutePath());
        }
        try (var files = Files.list(texts.toAbsolutePath())) {
            var traces =
                    files.filter(file -> file.toString().endsWith(Trace.SUFFIX)).sorted().toList();
            if (traces.isEmpty()) {
                throw new ParameterException(
                        spec.commandLine(),
                        "--texts: there is no trace, …%s, in %s".formatted(Trace.SUFFIX, texts));
            }
            return traces;
        }
    }
}
