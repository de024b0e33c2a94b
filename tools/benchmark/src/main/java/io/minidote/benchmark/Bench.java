package io.minidote.benchmark;

import io.minidote.benchmark.measurement.Aging;
import io.minidote.benchmark.measurement.BullMq;
import io.minidote.benchmark.measurement.Cold;
import io.minidote.benchmark.measurement.Comparing;
import io.minidote.benchmark.measurement.Connections;
import io.minidote.benchmark.measurement.Counters;
import io.minidote.benchmark.measurement.Day;
import io.minidote.benchmark.measurement.Documents;
import io.minidote.benchmark.measurement.Everyday;
import io.minidote.benchmark.measurement.Features;
import io.minidote.benchmark.measurement.Healing;
import io.minidote.benchmark.measurement.HttpPort;
import io.minidote.benchmark.measurement.Importing;
import io.minidote.benchmark.measurement.Keys;
import io.minidote.benchmark.measurement.Lag;
import io.minidote.benchmark.measurement.Large;
import io.minidote.benchmark.measurement.Measurement;
import io.minidote.benchmark.measurement.Memory;
import io.minidote.benchmark.measurement.Metadata;
import io.minidote.benchmark.measurement.Near;
import io.minidote.benchmark.measurement.PacedLatency;
import io.minidote.benchmark.measurement.Pairs;
import io.minidote.benchmark.measurement.Parts;
import io.minidote.benchmark.measurement.Resharding;
import io.minidote.benchmark.measurement.Searches;
import io.minidote.benchmark.measurement.Security;
import io.minidote.benchmark.measurement.Sets;
import io.minidote.benchmark.measurement.Shards;
import io.minidote.benchmark.measurement.Sites;
import io.minidote.benchmark.measurement.SnapshotCost;
import io.minidote.benchmark.measurement.StartUp;
import io.minidote.benchmark.measurement.StrongWrites;
import io.minidote.benchmark.measurement.Sweep;
import io.minidote.benchmark.measurement.Texts;
import io.minidote.benchmark.measurement.Throughput;
import io.minidote.benchmark.measurement.Traffic;
import io.minidote.benchmark.measurement.Verify;
import io.minidote.benchmark.measurement.Workbench;
import io.minidote.benchmark.report.Chart;
import io.minidote.benchmark.report.Page;
import io.minidote.benchmark.report.Report;
import io.minidote.benchmark.report.Row;
import io.minidote.benchmark.system.Guaranteeing;
import io.minidote.benchmark.system.Host;
import io.minidote.benchmark.system.Minidote;
import io.minidote.benchmark.system.Redis;
import io.minidote.client.Reply;
import io.minidote.local.NodeProcess;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// A whole run: makes one measurement after the other, and writes down after each what there is.
public final class Bench {

    private static final List<Measurement> ALL =
            List.of(
                    new Sites(),
                    Everyday.ONE_NODE,
                    new Day(),
                    new Large(),
                    Everyday.THREE_REPLICAS,
                    new Features(),
                    new Memory(),
                    new PacedLatency(),
                    new BullMq(),
                    new Near(),
                    new StrongWrites(),
                    new Documents(),
                    new Searches(),
                    Sweep.ONE_NODE,
                    Sweep.THREE_REPLICAS,
                    new Throughput(),
                    new HttpPort(),
                    new Security(),
                    new Shards(),
                    new Cold(),
                    new Traffic(),
                    new Lag(),
                    new Healing(),
                    new Pairs(),
                    new Verify(),
                    new Comparing(),
                    new Counters(),
                    new StartUp(),
                    new Importing(),
                    new Resharding(),
                    new Metadata(),
                    new Parts());
    private static final List<Measurement> CURVES =
            List.of(new Keys(), new Connections(), new Sets(), new SnapshotCost(), new Aging());
    private static final List<Guaranteeing> SYSTEMS =
            List.of(
                    new Minidote(),
                    Redis.ALWAYS,
                    Redis.EVERYSEC,
                    Counters.PEKKO_DURABLE,
                    Counters.PEKKO,
                    Counters.HAZELCAST,
                    Texts.YJS);

    private final BenchOptions options;
    private final PrintWriter out;
    private final List<Row> rows = new ArrayList<>();
    private final Map<String, Chart> charts = new LinkedHashMap<>();

    public Bench(BenchOptions options, PrintWriter out) {
        this.options = options;
        this.out = out;
    }

    /// The names of the measurements without the curves, in the order of a run.
    public static List<String> names() {
        return ALL.stream().map(Measurement::name).toList();
    }

    /// The names of what shows whether cost grows.
    public static List<String> curves() {
        return CURVES.stream().map(Measurement::name).toList();
    }

    /// @return whether everything that was asked for and can be had here was measured
    public boolean run() throws IOException, InterruptedException {
        Files.createDirectories(options.folder());
        var host = new ArrayList<>(Host.lines(options.folder(), options.build()));
        host.forEach(out::println);
        out.flush();

        var data = options.folder().resolve("data");
        var measured = true;
        try (var bench =
                new Workbench(options.pairs(), options.scale(), options.choice(), data, out)) {
            for (var measurement : measurements()) {
                measured &= measure(measurement, bench);
                bench.tidy();
                write(host, bench);
            }
            host.add("at the end, " + Host.load());
            if (options.scale().isQuick()) {
                host.add("quick: this only shows that everything runs; the figures say nothing");
            }
            var report = write(host, bench);
            for (var page : options.pages()) {
                show(report, new Page(page, options.mark()));
            }
            out.println();
            out.print(report.text());
        }
        out.println("every number of every round is in " + file("bench.csv"));
        charts.keySet().forEach(name -> out.println("a picture is in " + file(name + ".svg")));
        out.println("the same table as Markdown is in " + file("bench.md"));
        out.flush();
        return measured;
    }

    private List<Measurement> measurements() {
        return Stream.concat(
                        Stream.concat(ALL.stream(), CURVES.stream())
                                .filter(each -> options.only().contains(each.name())),
                        options.texts().stream().map(Texts::new))
                .toList();
    }

    private boolean measure(Measurement measurement, Workbench bench)
            throws IOException, InterruptedException {
        var missing = measurement.missing();
        if (missing.isPresent()) {
            bench.leaveOut(measurement.name(), missing.get());
            return false;
        }
        try {
            var measured = measurement.measure(bench);
            if (measured.isEmpty()) {
                bench.leaveOut(measurement.name(), "it has none of the chosen workloads");
                return false;
            }
            rows.addAll(measured);
            measurement.chart(measured).ifPresent(chart -> charts.put(measurement.name(), chart));
            return true;
        } catch (IOException | NodeProcess.NodeFailed | Reply.UnexpectedReply failed) {
            // What has been measured, and what is still to come, is good without this.
            bench.leaveOut(measurement.name(), "failed: " + failed);
            return false;
        }
    }

    private Report write(List<String> host, Workbench bench) throws IOException {
        var guarantees = new LinkedHashMap<String, String>();
        for (var system : Stream.concat(SYSTEMS.stream(), bench.peers().stream()).toList()) {
            if (rows.stream().anyMatch(row -> row.has(system.name()))) {
                guarantees.put(system.name(), system.guarantee());
            }
        }
        var report = new Report(host, guarantees, rows, bench.leftOut());
        Files.writeString(file("bench.csv"), report.csv());
        Files.writeString(file("bench.md"), report.markdown());
        for (var chart : charts.entrySet()) {
            Files.writeString(file(chart.getKey() + ".svg"), chart.getValue().draw());
        }
        return report;
    }

    private void show(Report report, Page page) throws IOException {
        var results = new StringBuilder(report.markdown());
        for (var chart : charts.entrySet()) {
            var picture = page.picture(chart.getKey() + ".svg", chart.getValue().draw());
            results.append("%n![%s](%s)%n".formatted(chart.getValue().title(), picture));
        }
        page.show(results.toString());
    }

    private Path file(String name) {
        return options.folder().resolve(name);
    }
}
