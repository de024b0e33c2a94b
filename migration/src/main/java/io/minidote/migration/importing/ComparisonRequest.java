package io.minidote.migration.importing;

import io.minidote.doors.redis.ingest.Ingest;
import io.minidote.migration.load.Progress;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/// Lets the following importer compare the keys before a switch, and prints its report.
final class ComparisonRequest {

    private static final Duration LOOK_AGAIN = Duration.ofMillis(20);

    /// The shortest wait for a sign of life from the importer.
    private static final Duration LEAST_PATIENCE = Duration.ofSeconds(10);

    private static final String WITHOUT = "--sample 0 switches without a comparison";

    private ComparisonRequest() {}

    /// Returns when the importer has copied the different keys again.
    static void run(List<TargetNode> nodes, long sample, Duration patience, Progress progress)
            throws InterruptedException {
        var wait = Collections.max(List.of(patience, LEAST_PATIENCE));
        var keys = sample;
        for (var node : nodes) {
            if (hasFormerReplicas(node, wait)) {
                keys = Long.MAX_VALUE;
            }
        }
        if (keys == 0) {
            return;
        }
        var request = ComparisonReport.request(keys);
        nodes.getFirst().note(Ingest.Note.REQUEST, request);
        var report = await(nodes.getFirst(), request, wait, progress);
        if (report.state() == ComparisonReport.State.FAILED) {
            throw Switchover.notSwitched(
                    "the keys can't be compared: %s; %s"
                            .formatted(report.lines().getFirst(), WITHOUT));
        }
        report.lines().forEach(name -> progress.note("differed, and was copied again: %s", name));
        progress.say(
                "compared %,d keys: %,d differed%s",
                report.compared(),
                report.differing(),
                report.differing() > report.lines().size()
                        ? "; the following importer has named all"
                        : "");
    }

    /// Whether the import has left a replica without its last transactions: see [Reconnection].
    private static boolean hasFormerReplicas(TargetNode node, Duration patience)
            throws InterruptedException {
        var former = node.note(Ingest.Note.FORMER);
        for (var replica : former.split(" ", -1)) {
            if (!replica.isEmpty() && !node.hasAllOf(replica, patience)) {
                throw Switchover.notSwitched(
                        "the import has left the member %s, whose last writes may still arrive; start it, or run `minidote forget`%s"
                                .formatted(replica, node.shard().place()));
            }
        }
        return !former.isEmpty();
    }

    private static ComparisonReport await(
            TargetNode node, String request, Duration patience, Progress progress)
            throws InterruptedException {
        var heard = "";
        var heardAt = System.nanoTime();
        while (true) {
            var text = node.note(Ingest.Note.REPORT);
            var report = ComparisonReport.parse(text, request);
            if (report.isPresent() && report.get().state() != ComparisonReport.State.RUNNING) {
                return report.get();
            }
            if (report.isPresent() && !text.equals(heard)) {
                heard = text;
                heardAt = System.nanoTime();
                if (progress.isDue()) {
                    progress.note(
                            "comparing: %,d keys, %,d differ",
                            report.get().compared(), report.get().differing());
                }
            }
            if (System.nanoTime() - heardAt > patience.toNanos()) {
                throw Switchover.notSwitched(
                        "no importer compares the keys; is `minidote import --follow` of this release running? "
                                + WITHOUT);
            }
            Thread.sleep(LOOK_AGAIN);
        }
    }
}
