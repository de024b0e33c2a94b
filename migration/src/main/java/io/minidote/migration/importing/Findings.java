package io.minidote.migration.importing;

import io.minidote.client.Reply;
import io.minidote.doors.redis.ingest.Ingest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The requested comparison over all sources of a [Load], and its [ComparisonReport].
final class Findings {

    /// The importer prints all names.
    private static final int MOST_NAMED = 100;

    private static final Duration ASK_EVERY = Duration.ofMillis(100);

    private final Load load;
    private final List<String> lines = new ArrayList<>();
    private long askedAt = System.nanoTime();
    private String request = "";
    private boolean isOpen;
    private int finished;
    private long beat;
    private long compared;
    private long differing;

    Findings(Load load) {
        this.load = load;
    }

    /// The request that has no final answer yet, or empty.
    synchronized String open() {
        if (System.nanoTime() - askedAt > ASK_EVERY.toNanos()) {
            var latest = note(Ingest.Note.REQUEST.name());
            if (!latest.equals(request)) {
                begin(latest);
            }
            if (isOpen) {
                report(ComparisonReport.State.RUNNING);
            }
            askedAt = System.nanoTime();
        }
        return isOpen ? request : "";
    }

    private void begin(String latest) {
        request = latest;
        isOpen =
                !latest.isEmpty()
                        && ComparisonReport.parse(note(Ingest.Note.REPORT.name()), latest)
                                .filter(report -> report.state() != ComparisonReport.State.RUNNING)
                                .isEmpty();
        lines.clear();
        finished = 0;
        compared = 0;
        differing = 0;
    }

    synchronized void count(int keys) {
        compared += keys;
    }

    synchronized void differs(KeyName name) {
        if (differing++ < MOST_NAMED) {
            lines.add(name.toString());
        }
    }

    /// One source has done its part of a request.
    synchronized void finish(String done) {
        if (isOpen && done.equals(request) && ++finished == load.sources.count()) {
            report(ComparisonReport.State.DONE);
        }
    }

    synchronized void fail(String cause) {
        if (isOpen) {
            lines.clear();
            lines.add(cause);
            report(ComparisonReport.State.FAILED);
        }
    }

    private void report(ComparisonReport.State state) {
        isOpen = state == ComparisonReport.State.RUNNING;
        note(
                Ingest.Note.REPORT.name(),
                new ComparisonReport(request, state, beat++, compared, differing, lines).text());
    }

    private String note(String... words) {
        var all = Stream.concat(Stream.of(TargetNode.INGEST, "NOTE"), Stream.of(words)).toList();
        return load.ask(0, node -> node.call(all)) instanceof Reply.Text(var text) ? text : "";
    }
}
