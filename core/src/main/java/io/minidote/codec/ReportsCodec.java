package io.minidote.codec;

import io.minidote.broadcast.Stability;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.ReplicaId;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The reports of several members as bytes, for peers and for the disk. Contacts are left out.
public final class ReportsCodec {

    private ReportsCodec() {}

    public static void write(CausalWriter out, NavigableMap<ReplicaId, Stability.Report> reports) {
        out.writeReplicas(reports.navigableKeySet());
        for (var report : reports.values()) {
            out.writeClock(report.clock());
            out.writeClockChanges(report.clock(), report.floor());
            out.writeTime(report.time());
        }
    }

    public static NavigableMap<ReplicaId, Stability.Report> read(CausalReader in) {
        var reports = new TreeMap<ReplicaId, Stability.Report>();
        for (var member : in.readReplicas()) {
            var clock = in.readClock();
            reports.put(
                    member, new Stability.Report(clock, in.readClockChanges(clock), in.readTime()));
        }
        return reports;
    }
}
