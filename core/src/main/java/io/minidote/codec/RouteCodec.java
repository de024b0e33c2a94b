package io.minidote.codec;

import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Routing;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.ReplicaId;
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

    static PeerMessage.Sites readSites(CausalReader in) {
        var sites = new TreeMap<ReplicaId, String>();
        in.readReplicas().forEach(member -> sites.put(member, in.readText()));
        return new PeerMessage.Sites(sites);
    }
}
