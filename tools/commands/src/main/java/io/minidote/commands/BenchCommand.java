package io.minidote.commands;

import io.minidote.benchmark.Bench;
import io.minidote.benchmark.BenchOptions;
import io.minidote.benchmark.report.Scale;
import io.minidote.benchmark.texts.Trace;
import io.minidote.benchmark.workload.Choice;
import io.minidote.benchmark.workload.DataSet;
import io.minidote.benchmark.workload.Workload;
import io.minidote.client.CommandFailed;
import io.minidote.client.Environment;
import io.minidote.client.ExitCode;
import io.minidote.client.PluginCommand;
import io.minidote.local.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParentCommand;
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
            "By default, in about twenty minutes:",
            "  sites       caches, sessions, rate limits, queues, leaderboards, timelines and",
            "              streams at three distant nodes that all take writes. Efficiency is the",
            "              processor time of a primary with two replicas over that of the nodes",
            "  everyday    the rates of the same work at a lone node",
            "",
            "With --only:",
            "  day         four million keys at three sites: calm, a snapshot, a crash, a lost disk",
            "  large       one node with 7 GiB: filling, starts, a snapshot, a backup, a join",
            "  replicas    the rates at three replicas without distance, with all clients at one",
            "  features    a lone node with eviction, a blocked and a tracking client, and the console",
            "  memory      resident memory of a node in use, with millions of entries",
            "  latency     sessions and a queue at half of the rate of the fastest peer",
            "  bullmq      BullMQ adds jobs and works them off (needs node and npm)",
            "  near        three near nodes: the relay, the second copy and failovers",
            "  strong      conditional writes of strong keys at three nodes, beside etcd",
            "  json        JSON documents at three sites: beside strings, and large beside small",
            "  search      indexing, searches and vectors, beside a server that has FT.SEARCH",
            "  sweep       processor time of every data command at three sizes, worst first",
            "  sweep-three the same at three replicas, until each has every write",
            "  throughput  SET, GET, INCR, SADD by redis-benchmark, 50 clients, -P 1, 16, 64",
            "  http        GET and INCR at the HTTP port, beside the Redis port of the same node",
            "  security    GET and INCR by a user with rules, and by TLS",
            "  shards      processor time at a shard; memory and traffic with one and four",
            "  cold        the rate of three new nodes under full load, while they compile",
            "  traffic     bytes between three sites, with one node at each and with three",
            "  lag         until an update is visible elsewhere, idle and under load",
            "  healing     two replicas that have each missed a million updates",
            "  pairs       whether the time of a merge is linear, for all pairs of write commands",
            "  verify      finding one changed value among a million keys, under load",
            "  comparing   three replicas with and without background comparisons",
            "  counters    increments at three replicas, beside Pekko and Hazelcast",
            "  start       with a million keys on disk",
            "  import      a million and ten million keys from Valkey or Redis, and the switch",
            "  resharding  a million keys from two shards to three, and the switch",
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
            "  minidote bench --short --workloads session,queue --depths 16",
            "  minidote bench --only sweep --workloads hash,zadd --beside ./valkey-server",
            "  minidote bench --only sites --beside ./keydb-server",
            "  minidote bench --quick                  only shows that everything runs",
            "  minidote bench --folder ./results",
            "  minidote bench --markdown results.md",
            "  minidote bench --curves",
            "  minidote bench --texts automerge-paper.json.gz"
        })
public final class BenchCommand implements PluginCommand {

    private static final int LARGEST_COUNT = 1_000;
    private static final List<String> USUAL = List.of("sites", "everyday");
    private static final int LONGEST_ROUND_TRIP = 2_000;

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
    @ParentCommand private Environment environment;

    @Option(names = "--curves", description = "Measure whether cost grows.")
    private boolean curves;

    @Option(
            names = "--texts",
            paramLabel = "PATH",
            description =
                    "Type texts: a trace of josephg/editing-traces,"
                            + " ….json.gz, or a folder of them.")
    private @Nullable Path texts;

    @Option(
            names = "--only",
            paramLabel = "NAME",
            split = ",",
            completionCandidates = Names.class,
            description =
                    "What is measured, with commas between (default: sites,everyday). There are:"
                            + " ${COMPLETION-CANDIDATES}.")
    private List<String> only = List.of();

    @Option(
            names = "--pairs",
            paramLabel = "N",
            description =
                    "Number of rounds of each system (default: 5; short: 3; quick: 1). Rows whose rounds differ"
                            + " most get at least 6 or 12, unless the run is quick.")
    private @Nullable Integer pairs;

    @Option(
            names = "--quick",
            description = "Measure very little, only to show that everything runs.")
    private boolean quick;

    @Option(names = "--short", description = "Measure the same data with fewer and shorter rounds.")
    private boolean isShort;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description = "The unit of the times that don't count (default: 5; short: 3).")
    private @Nullable Integer warmUp;

    @Option(
            names = "--workloads",
            paramLabel = "NAME",
            split = ",",
            description =
                    "Only these workloads, data sets of memory, or groups and commands of the sweep.")
    private List<String> workloads = List.of();

    @Option(
            names = "--depths",
            paramLabel = "N",
            split = ",",
            description =
                    "Steps of a workload that a client sends at once (default: 16,1; sites: 16).")
    private List<Integer> depths = List.of();

    @Option(
            names = "--round-trip",
            paramLabel = "MS",
            description = "Milliseconds from one site to another and back (default: 80).")
    private int roundTrip = 80;

    @Option(
            names = "--beside",
            paramLabel = "PROGRAM",
            split = ",",
            description =
                    "The peers (default: valkey-server and redis-server on the PATH). Three"
                            + " servers of keydb-server run as active replicas, which all take"
                            + " writes.")
    private List<String> peers = List.of();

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
        var rounds = pairs != null ? pairs : quick ? 1 : isShort ? 3 : 5;
        checkCount("--pairs", rounds);
        // The previous release accepts this name, too.
        var names =
                only.stream().map(name -> name.equals("closed-loop") ? "everyday" : name).toList();
        for (var name : names) {
            if (!everything().contains(name)) {
                throw new ParameterException(
                        spec.commandLine(),
                        "--only: there is no '%s'; there are: %s"
                                .formatted(name, String.join(", ", everything())));
            }
        }
        var traces = traces();
        var usual = curves ? Bench.curves() : traces.isEmpty() ? USUAL : List.<String>of();
        for (var page : pages) {
            if (Files.notExists(page)) {
                throw new ParameterException(
                        spec.commandLine(), "--markdown: there is no file %s".formatted(page));
            }
        }
        var scale = scale();
        var choice = choice();
        var results =
                folder != null ? folder.toAbsolutePath() : Folders.temporary("minidote-bench-");
        var options =
                new BenchOptions(
                        rounds,
                        scale,
                        choice,
                        names.isEmpty() ? usual : names,
                        results,
                        pages,
                        curves ? "curves" : traces.isEmpty() ? "bench" : "texts",
                        environment.build(),
                        traces);
        try {
            var measured = new Bench(options, spec.commandLine().getOut()).run();
            return (measured ? ExitCode.OK : ExitCode.FAILED).number();
        } catch (InterruptedException stopped) {
            throw new CommandFailed(ExitCode.FAILED, "stopped before the end", stopped);
        }
    }

    private void checkCount(String option, int count) {
        if (count < 1 || count > LARGEST_COUNT) {
            throw new ParameterException(
                    spec.commandLine(),
                    "%s is %d, but must be 1 to %d".formatted(option, count, LARGEST_COUNT));
        }
    }

    private Scale scale() {
        var scale = quick ? Scale.QUICK : isShort ? Scale.SHORT : Scale.FULL;
        if (warmUp == null) {
            return scale;
        }
        checkCount("--warm-up", warmUp);
        return scale.timed(scale.load(), scale.iteration(), Duration.ofSeconds(warmUp));
    }

    private Choice choice() {
        depths.forEach(depth -> checkCount("--depths", depth));
        if (roundTrip < 0 || roundTrip > LONGEST_ROUND_TRIP) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--round-trip is %d, but must be 0 to %d milliseconds"
                            .formatted(roundTrip, LONGEST_ROUND_TRIP));
        }
        var choice =
                new Choice(
                        workloads.stream().map(name -> name.toLowerCase(Locale.ROOT)).toList(),
                        depths,
                        peers,
                        Duration.ofMillis(roundTrip));
        var unknown = choice.unknown();
        if (!unknown.isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--workloads: there is no '%s'; there are %s, for memory %s, and the data commands"
                            .formatted(
                                    unknown.getFirst(),
                                    List.of(Workload.values()),
                                    List.of(DataSet.values())));
        }
        return choice;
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
