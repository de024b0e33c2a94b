package io.minidote.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.ReportState;
import io.minidote.broadcast.Routing;
import io.minidote.broadcast.Stability;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RouteCodecTest {
    private static final ReplicaId A = new ReplicaId("a", 1);
    private static final VectorClock CLOCK = VectorClock.EMPTY.with(A, 300);
    private static final VectorClock FLOOR = VectorClock.EMPTY.with(A, 298);
    private static final SortedSet<ReplicaId> ONLY_A = new TreeSet<>(List.of(A));
    private static final String NAMED = "0001610000000000000001";

    /// @param hex the bytes behind the envelope of `a`
    record Sample(String name, PeerMessage message, String hex) {}

    /// Format level 6, for ever.
    static final List<Sample> GOLDEN =
            List.of(
                    new Sample(
                            "forwarded",
                            new PeerMessage.Updates(
                                    A,
                                    List.of(new Frame(new Dot(A, 3), 2, Bytes.of("x"))),
                                    false,
                                    true),
                            "5a 01 01 03 02 0178"),
                    new Sample(
                            "report-without-changes",
                            new PeerMessage.Report(
                                    9,
                                    7,
                                    5,
                                    new HybridTime(3),
                                    Optional.empty(),
                                    Optional.empty(),
                                    Bytes.EMPTY),
                            "5b 00000009 02 00000005 03 00 00 00"),
                    new Sample(
                            "whole-report",
                            new PeerMessage.Report(
                                    9,
                                    0,
                                    0,
                                    new HybridTime(3),
                                    Optional.of(
                                            new PeerMessage.TimeOfDay(
                                                    Instant.ofEpochMilli(1), Optional.empty())),
                                    Optional.of(
                                            new Routing(
                                                    ONLY_A,
                                                    new TreeSet<>(List.of(new ReplicaId("b", 2))),
                                                    new TreeSet<>(),
                                                    true)),
                                    new ReportState(CLOCK, FLOOR, ONLY_A, Optional.of(FLOOR))
                                            .changesSince(ReportState.EMPTY)),
                            "5b 00000009 09 00000000 03 01 808004 00 01 0101 01 0001620000000000000002 00 01 1a 0100"
                                    + NAMED
                                    + "ac02 00 010002 0101 01 00 010002"),
                    new Sample("asks-for-capacity", new PeerMessage.AskForCapacity(), "60"),
                    new Sample("overdue", new PeerMessage.Overdue(A, CLOCK), "5c 01 0101ac02"),
                    new Sample("asks-to-relay", new PeerMessage.AskToRelay(ONLY_A), "5d 0101"),
                    new Sample(
                            "relayed",
                            new PeerMessage.Relayed(
                                    new TreeMap<>(
                                            Map.of(
                                                    A,
                                                    new Stability.Report(
                                                            CLOCK, FLOOR, new HybridTime(3))))),
                            "5e 0101 0101ac02 00 010002 03"),
                    new Sample(
                            "sites",
                            new PeerMessage.Sites(new TreeMap<>(Map.of(A, "x"))),
                            "5f 0101 0178"));

    /// Format level 7.
    static final List<Sample> OF_EDGES =
            List.of(
                    new Sample(
                            "report-with-stable-clock",
                            new PeerMessage.Report(
                                    9,
                                    7,
                                    5,
                                    new HybridTime(3),
                                    Optional.empty(),
                                    Optional.empty(),
                                    new ReportState(CLOCK, CLOCK, ONLY_A, Optional.empty(), FLOOR)
                                            .changesSince(
                                                    new ReportState(
                                                            CLOCK,
                                                            CLOCK,
                                                            ONLY_A,
                                                            Optional.empty()))),
                            "5b 00000009 02 00000005 03 00 00 15 0000 00 00 00 0100"
                                    + NAMED
                                    + "aa02 00"),
                    new Sample(
                            "edge-reports",
                            new PeerMessage.EdgeReports(
                                    true,
                                    6,
                                    new TreeMap<>(
                                            Map.of(
                                                    A,
                                                    new Stability.Report(
                                                            CLOCK, FLOOR, new HybridTime(3))))),
                            "7d 01 06 0101 010001ac02 00 00 010002 03 00"),
                    new Sample(
                            "edge-reports-with-contacts",
                            new PeerMessage.EdgeReports(
                                    false,
                                    6,
                                    new TreeMap<>(
                                            Map.of(
                                                    A,
                                                    new Stability.Report(
                                                            CLOCK,
                                                            FLOOR,
                                                            new HybridTime(3),
                                                            Optional.of(
                                                                    new Stability.Contacts(
                                                                            new HybridTime(2),
                                                                            ONLY_A,
                                                                            CLOCK)))))),
                            "7d 00 06 0101 010001ac02 00 00 010002 03 01 02 0101 0101ac02"),
                    new Sample("has-edge-reports", new PeerMessage.HasEdgeReports(6), "7e 06"));

    @Test
    void goldenBytesOfTheResourcesOfAnEdge() {
        var envelope = new Envelope(A, 0xC1, new PeerMessage.EdgeResources(300, 9, 2));
        var bytes = PeerCodec.write(envelope);

        assertThat(HexFormat.of().formatHex(bytes.toArray())).endsWith("c1feac020902");
        assertThat(PeerCodec.read(bytes)).isEqualTo(new Decoded.Value<>(envelope));
    }

    @Test
    void goldenBytes() {
        for (var sample : Stream.concat(GOLDEN.stream(), OF_EDGES.stream()).toList()) {
            var envelope = new Envelope(A, 0xC1, sample.message());
            var bytes = PeerCodec.write(envelope);
            assertThat(HexFormat.of().formatHex(bytes.toArray()))
                    .isEqualTo("08" + NAMED + "00000000000000c1" + sample.hex().replace(" ", ""));
            assertThat(PeerCodec.read(bytes)).isEqualTo(new Decoded.Value<>(envelope));
        }
    }
}
