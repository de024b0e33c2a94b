package io.minidote.engine;

import io.minidote.broadcast.Stability;
import io.minidote.clock.ReplicaId;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.replica.Action;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/// Keeps the counted reports across restarts. Members that visit in turns report at different
/// times. Without their earlier reports, a replica that restarts between the visits would never
/// find an event stable.
///
/// The reports are stored when a member arrives or falls silent, and then at pauses that double up
/// to a minute. So a crash loses only the end of a visit, and a steady cluster writes rarely.
///
/// A report stays true, so an old file only delays stability.
final class StoredReports {

    /// The longest pause, in greetings.
    private static final int LONGEST_PAUSE = 60;

    private final ReplicaContext context;

    /// The reports of the other members that were stored last.
    private NavigableMap<ReplicaId, Stability.Report> stored = new TreeMap<>();

    private List<ReplicaId> reached = List.of();

    /// The present pause and its rest, in greetings.
    private int pause = 1;

    private int left;

    StoredReports(ReplicaContext context) {
        this.context = context;
    }

    /// Counts the stored reports whose clocks the recovered data covers. Other reports stem from a
    /// log that was lost, and its dots may come to name other events.
    void restore(NavigableMap<ReplicaId, Stability.Report> reports) {
        reports.forEach((member, report) -> {
            if (!member.equals(context.self)
                    && context.membership().contains(member)
                    && context.delivered().covers(report.clock())) {
                context.stability.report(member, report, context.delivered());
            }
        });
        stored = ofOthers();
    }

    /// Runs once for each round of greetings.
    void greeted() {
        var now = context.peers.reporting();
        if (!now.equals(reached)) {
            reached = now;
            pause = 1;
            left = 0;
        }
        if (--left <= 0) {
            left = pause;
            pause = Math.min(2 * pause, LONGEST_PAUSE);
            store();
        }
    }

    /// Stores the reports if those of other members have changed. This replica's own report is
    /// included for a successor on the same data.
    void store() {
        var reports = ofOthers();
        if (!context.life.hasEnded() && !reports.equals(stored)) {
            stored = new TreeMap<>(reports);
            reports.put(context.self, context.stability.reportOf(context.self));
            context.outbox.hold(new Action.StoreReports(reports));
        }
    }

    private NavigableMap<ReplicaId, Stability.Report> ofOthers() {
        var reports = new TreeMap<ReplicaId, Stability.Report>();
        for (var member : context.membership().members()) {
            var report = context.stability.reportOf(member);
            if (!member.equals(context.self) && !report.clock().isEmpty()) {
                reports.put(member, report);
            }
        }
        return reports;
    }
}
