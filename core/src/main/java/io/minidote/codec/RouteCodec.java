package io.minidote.codec;

import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Routing;
import io.minidote.broadcast.Stability;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.util.Optional;
import java.util.TreeMap;

/// Encodes and decodes the messages of [PeerMessage.OfRoutes].
final class RouteCodec {
    static final int REPORT = 91;
    static final int OVERDUE = 92;
    static final int ASK_TO_RELAY = 93;
    static final int RELAYED = 94;
    static final int SITES = 95;
    static final int ASK_FOR_CAPACITY = 96;
    static final int EDGE_REPORTS = 125;
    static final int HAS_EDGE_REPORTS = 126;

    private RouteCodec() {}

    static void write(PeerMessage.OfRoutes message, CausalWriter out) {
        switch (message) {
            case PeerMessage.Report report -> {
                out.writeByte(REPORT);
                writeReport(report, out);
            }
            case PeerMessage.Overdue(var holder, var events) -> {
                out.writeByte(OVERDUE);
                out.writeReplica(holder);
                out.writeClock(events);
            }
            case PeerMessage.AskToRelay(var members) -> {
                out.writeByte(ASK_TO_RELAY);
                out.writeReplicas(members);
            }
            case PeerMessage.Relayed(var reports) -> {
                out.writeByte(RELAYED);
                ReportsCodec.write(out, reports);
            }
            case PeerMessage.EdgeReports reports -> {
                out.writeByte(EDGE_REPORTS);
                writeEdgeReports(reports, out);
            }
            case PeerMessage.HasEdgeReports(var number) -> {
                out.writeByte(HAS_EDGE_REPORTS);
                out.writeVarint(number);
            }
            case PeerMessage.AskForCapacity() -> out.writeByte(ASK_FOR_CAPACITY);
            case PeerMessage.Sites(var sites) -> {
                out.writeByte(SITES);
                out.writeReplicas(sites.navigableKeySet());
                sites.values().forEach(out::writeText);
            }
        }
    }

    private static void writeReport(PeerMessage.Report report, CausalWriter out) {
        out.writeInt(report.number());
        out.writeVarint(Integer.toUnsignedLong(report.number() - report.base()));
        out.writeInt(report.confirmed());
        out.writeTime(report.time());
        out.writeBoolean(report.greeting().isPresent());
        report.greeting().ifPresent(time -> PeerCodec.writeTimeOfDay(time, out));
        out.writeBoolean(report.routing().isPresent());
        report.routing()
                .ifPresent(routing -> {
                    out.writeReplicas(routing.wanted());
                    out.writeReplicas(routing.entered());
                    out.writeReplicas(routing.delayed());
                    out.writeBoolean(routing.forwards());
                });
        out.writeBytes(report.changes());
    }

    static PeerMessage.Report readReport(CausalReader in) {
        var number = in.readInt();
        return new PeerMessage.Report(
                number,
                number - (int) in.readVarint(0xFFFF_FFFFL, "the distance of a base"),
                in.readInt(),
                in.readTime(),
                in.readBoolean() ? Optional.of(PeerCodec.readTimeOfDay(in)) : Optional.empty(),
                in.readBoolean() ? Optional.of(readRouting(in)) : Optional.empty(),
                in.readBytes());
    }

    private static Routing readRouting(CausalReader in) {
        return new Routing(
                in.readReplicas(), in.readReplicas(), in.readReplicas(), in.readBoolean());
    }

    /// Connected edges have nearly the same clock, so each is written as changes of the one before.
    private static void writeEdgeReports(PeerMessage.EdgeReports message, CausalWriter out) {
        out.writeBoolean(message.isWhole());
        out.writeVarint(message.number());
        out.writeReplicas(message.reports().navigableKeySet());
        var before = VectorClock.EMPTY;
        for (var report : message.reports().values()) {
            out.writeClockChanges(before, report.clock());
            out.writeClockChanges(report.clock(), report.floor());
            out.writeTime(report.time());
            out.writeBoolean(report.contacts().isPresent());
            report.contacts().ifPresent(contacts -> write(contacts, out));
            before = report.clock();
        }
    }

    private static void write(Stability.Contacts contacts, CausalWriter out) {
        out.writeTime(contacts.time());
        out.writeReplicas(contacts.heard());
        out.writeClock(contacts.given());
    }

    private static Optional<Stability.Contacts> readContacts(CausalReader in) {
        return in.readBoolean()
                ? Optional.of(
                        new Stability.Contacts(in.readTime(), in.readReplicas(), in.readClock()))
                : Optional.empty();
    }

    static PeerMessage.EdgeReports readEdgeReports(CausalReader in) {
        var isWhole = in.readBoolean();
        var number = readChange(in);
        var reports = new TreeMap<ReplicaId, Stability.Report>();
        var clock = VectorClock.EMPTY;
        for (var edge : in.readReplicas()) {
            clock = in.readClockChanges(clock);
            var floor = in.readClockChanges(clock);
            reports.put(edge, new Stability.Report(clock, floor, in.readTime(), readContacts(in)));
        }
        return new PeerMessage.EdgeReports(isWhole, number, reports);
    }

    static long readChange(CausalReader in) {
        return in.readVarint(Long.MAX_VALUE, "the number of a change");
    }

    static PeerMessage.Sites readSites(CausalReader in) {
        var sites = new TreeMap<ReplicaId, String>();
        in.readReplicas().forEach(member -> sites.put(member, in.readText()));
        return new PeerMessage.Sites(sites);
    }
}
