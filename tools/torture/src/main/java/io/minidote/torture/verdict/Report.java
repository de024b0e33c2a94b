package io.minidote.torture.verdict;

import io.minidote.history.Outcome;
import io.minidote.torture.client.Recorder;
import io.minidote.torture.environment.NodeNames;
import io.minidote.torture.environment.Nodes;
import io.minidote.torture.fault.Fault;
import io.minidote.torture.fault.FaultKind;
import io.minidote.torture.fault.FaultRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The report of a run.
public final class Report {

    private final NodeNames cast;
    private final Set<FaultKind> kinds;
    private final List<FaultRecord> struck = new ArrayList<>();
    private final List<Verdict> verdicts = new ArrayList<>();
    private final List<Timeline.Failure> failures = new ArrayList<>();
    private final List<String> counts = new ArrayList<>();
    private String resources = "";
    private Duration time = Duration.ZERO;

    /// @param kinds the faults that were possible in this run
    public Report(NodeNames cast, Set<FaultKind> kinds) {
        this.cast = cast;
        this.kinds = EnumSet.noneOf(FaultKind.class);
        this.kinds.addAll(kinds);
    }

    public void struck(List<FaultRecord> more) {
        struck.addAll(more);
    }

    public void add(List<Verdict> more) {
        verdicts.addAll(more);
    }

    public void add(Verdict verdict) {
        verdicts.add(verdict);
    }

    public void add(ResourceUsage usage) {
        resources = usage.table();
        add(usage.judge());
    }

    public long happened(FaultKind kind) {
        return struck.stream()
                .filter(one -> one.fault().kind() == kind)
                .filter(FaultRecord::happened)
                .count();
    }

    /// Adds the duration of the whole run.
    public void time(Duration all) {
        time = all;
    }

    public void counted(Recorder recorder) {
        counts.add(
                "%,d transactions with %,d operations; %,d refused, %,d unclear"
                        .formatted(
                                recorder.count(Outcome.OK),
                                recorder.operations(),
                                recorder.count(Outcome.FAILED),
                                recorder.count(Outcome.UNKNOWN)));
        counts.addAll(recorder.refusals().lines());
    }

    /// Judges that nodes ended only when they were told to.
    ///
    /// @param starts the number of starts of all nodes
    /// @param began the beginning of the run
    public void ended(List<Nodes.Ended> ended, long starts, Instant began) {
        for (var end : ended) {
            failures.add(
                    new Timeline.Failure(
                            Duration.between(began, end.at()),
                            end.node(),
                            "ended with exit status " + end.status()));
        }
        add(
                new Verdict(
                        "P12 intact",
                        "a node ends only when it is told to",
                        starts,
                        ended.stream()
                                .map(end ->
                                        "%s ended with exit status %d; see its log"
                                                .formatted(end.node(), end.status()))
                                .toList()));
    }

    public boolean held() {
        return verdicts.stream().allMatch(Verdict::held);
    }

    /// A short list of present faults.
    public static String going(List<Fault> faults) {
        return faults.isEmpty()
                ? "nothing"
                : faults.stream().map(Report::words).collect(Collectors.joining(", "));
    }

    private static String words(Fault fault) {
        var whom =
                fault.detail().isEmpty()
                        ? String.join(" ", fault.nodes())
                        : fault.kind().track() == FaultKind.Track.LINKS
                                ? fault.detail()
                                : String.join(" ", fault.nodes()) + " " + fault.detail();
        return "%s (%s)".formatted(fault.kind().word(), whom);
    }

    public String text() {
        var text = new StringBuilder();
        text.append("faults:\n");
        for (var kind : kinds) {
            text.append("  ").append(line(kind)).append('\n');
        }
        counts.forEach(count -> text.append(count).append('\n'));
        text.append(resources).append("checks:\n");
        verdicts.forEach(verdict -> text.append(verdict.text()).append('\n'));
        text.append("promises:\n");
        var happened = new EnumMap<FaultKind, Long>(FaultKind.class);
        kinds.forEach(kind -> happened.put(kind, happened(kind)));
        for (var promise : Promise.values()) {
            text.append("  ").append(promise.line(verdicts, happened)).append('\n');
        }
        return text.append(summary()).append('\n').toString();
    }

    private String summary() {
        var broken = verdicts.stream().filter(verdict -> !verdict.held()).count();
        if (broken > 0) {
            return "%d of %d are broken".formatted(broken, verdicts.size());
        }
        var unseen = verdicts.stream().filter(Verdict::unseen).map(Verdict::name).toList();
        return "all %d held%s"
                .formatted(
                        verdicts.size(),
                        unseen.isEmpty()
                                ? ""
                                : ", but with nothing to check: " + String.join(", ", unseen));
    }

    private String line(FaultKind kind) {
        var tried = struck.stream().filter(one -> one.fault().kind() == kind).toList();
        var troubles = new TreeMap<String, Long>();
        tried.stream()
                .map(FaultRecord::trouble)
                .filter(trouble -> !trouble.isEmpty())
                .forEach(trouble -> troubles.merge(trouble, 1L, Long::sum));
        return "%-10s %3d times%s"
                .formatted(
                        kind.word(),
                        happened(kind),
                        troubles.isEmpty()
                                ? ""
                                : troubles.entrySet().stream()
                                        .map(entry ->
                                                "%s (%d)"
                                                        .formatted(
                                                                entry.getKey(), entry.getValue()))
                                        .collect(Collectors.joining("; ", "; trouble: ", "")));
    }

    /// Writes the report and the timeline to files.
    public void write(Path folder) throws IOException {
        Files.writeString(folder.resolve("report.txt"), text());
        Files.writeString(
                folder.resolve("timeline.svg"),
                Timeline.draw(cast.everybody(), time, struck, failures));
    }
}
