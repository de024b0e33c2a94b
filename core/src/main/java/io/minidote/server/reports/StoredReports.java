package io.minidote.server.reports;

import io.minidote.broadcast.Stability;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.Action;
import io.minidote.server.data.Contents;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.knowledge.Knowledge;
import io.minidote.server.life.LifeState;
import io.minidote.server.peers.Presence;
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

    private final ReplicaId self;
    private final LifeState life;
    private final Presence peers;
    private final Knowledge knowledge;
    private final Contents data;
    private final ReplicaOutput output;

    /// The reports of the other members that were stored last.
    private NavigableMap<ReplicaId, Stability.Report> stored = new TreeMap<>();

    private List<ReplicaId> reached = List.of();

    /// The present pause and its rest, in greetings.
    private int pause = 1;

    private int left;

    StoredReports(
            ReplicaId self,
            LifeState life,
            Presence peers,
            Knowledge knowledge,
            Contents data,
            ReplicaOutput output) {
        this.self = self;
        this.life = life;
        this.peers = peers;
        this.knowledge = knowledge;
        this.data = data;
        this.output = output;
    }

    /// Counts the stored reports whose clocks the recovered data covers. Other reports stem from a
    /// log that was lost, and its dots may come to name other events.
    void restore(NavigableMap<ReplicaId, Stability.Report> reports) {
        reports.forEach((member, report) -> {
            if (!member.equals(self)
                    && data.membership().contains(member)
                    && data.delivered().covers(report.clock())) {
                knowledge.report(member, report, data.delivered());
            }
        });
        stored = ofOthers();
    }

    /// Runs once for each round of greetings.
    void greeted() {
        var now = peers.reporting();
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
        if (!life.hasEnded() && !reports.equals(stored)) {
            stored = new TreeMap<>(reports);
            reports.put(self, knowledge.reportOf(self));
            output.hold(new Action.StoreReports(reports));
        }
    }

    private NavigableMap<ReplicaId, Stability.Report> ofOthers() {
        var reports = new TreeMap<ReplicaId, Stability.Report>();
        for (var member : data.membership().members()) {
            var report = knowledge.reportOf(member);
            if (!member.equals(self) && !report.clock().isEmpty()) {
                reports.put(member, report);
            }
        }
        return reports;
    }
}
