package io.minidote.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.Chain;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.PeerMessage.Phase;
import io.minidote.broadcast.SliceContent;
import io.minidote.broadcast.StateChunk;
import io.minidote.broadcast.StateChunk.End;
import io.minidote.broadcast.Tagged;
import io.minidote.broadcast.Topic;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class PeerCodecTest {

    private static final ReplicaId A = new ReplicaId("a", 1);
    private static final ReplicaId B = new ReplicaId("b", 2);
    private static final VectorClock CLOCK = VectorClock.EMPTY.with(A, 300).with(B, 2);

    private static final List<PeerMessage> EVERY_KIND =
            List.of(
                    new PeerMessage.Hello(Phase.JOINING, List.of("a", "b"), CLOCK),
                    new PeerMessage.AskToJoin(CLOCK),
                    new PeerMessage.Updates(
                            B,
                            List.of(
                                    new Frame(new Dot(B, 3), 2, Bytes.of("one")),
                                    new Frame(new Dot(B, 5), 1, Bytes.of("two"))),
                            true),
                    new PeerMessage.Delivered(
                            CLOCK,
                            CLOCK.cutTo(A, 200),
                            VectorClock.EMPTY,
                            new HybridTime(0x10000),
                            both()),
                    new PeerMessage.Pull(B, 3),
                    new PeerMessage.Pruned(B, 300),
                    new PeerMessage.AskForState(0x77, 300),
                    new PeerMessage.State(
                            0x77, 300, new StateChunk(End.UNIT, 43, Bytes.of("chunk"))),
                    new PeerMessage.YouAreForgotten(B, both()),
                    new PeerMessage.Refused("not now"),
                    new PeerMessage.Brief(B, List.of(new Frame(new Dot(B, 3), 2, Bytes.of("one")))),
                    new PeerMessage.AskForRights(Bytes.of("shop"), Bytes.of("tickets"), 300, 2),
                    new PeerMessage.Accepts(1, 300),
                    new PeerMessage.Contacts(
                            CLOCK,
                            CLOCK.cutTo(A, 200),
                            new HybridTime(0x10000),
                            both(),
                            CLOCK.cutTo(B, 1),
                            new HybridTime(0x20000),
                            true),
                    new PeerMessage.Subscribers(
                            0x55,
                            3,
                            300,
                            new TreeMap<>(
                                    Map.of(
                                            new Topic(false, Bytes.of("news")),
                                            2,
                                            new Topic(true, Bytes.of("n*")),
                                            0))),
                    new PeerMessage.AskForSubscribers(),
                    new PeerMessage.TimeOfDay(
                            Instant.parse("2026-01-31T08:30:00Z"), Optional.empty()),
                    new PeerMessage.TimeOfDay(
                            Instant.parse("2026-01-31T08:30:00Z"),
                            Optional.of(Instant.parse("2026-01-31T08:20:00Z"))),
                    new PeerMessage.RunsKnown(A, 300, Bytes.of("0000000000000007 200\n")),
                    new PeerMessage.Capacity(2_000_000, Long.MAX_VALUE));

    private static SortedSet<ReplicaId> both() {
        return new TreeSet<>(List.of(A, B));
    }

    /// Every release answers a pull of an unknown origin with an empty message.
    @Test
    void aProbeIsAPullAndItsEchoTheEmptyAnswer() {
        var origin = new ReplicaId("minidote.probe", 7);
        assertSameBytes(new PeerMessage.Probe(7), new PeerMessage.Pull(origin, 1L << 47));
        assertSameBytes(new PeerMessage.Echo(7), new PeerMessage.Updates(origin, List.of(), true));
        var ofANode = new Envelope(A, 1, new PeerMessage.Pull(origin, 1));
        assertThat(PeerCodec.read(PeerCodec.write(ofANode)))
                .isEqualTo(new Decoded.Value<>(ofANode));
    }

    @Test
    void goldenReportsOfADonor() {
        Map.of(
                        new PeerMessage.StateComing(0x77, 300),
                        "500000000000000077ac02",
                        new PeerMessage.StateEnded(0x77, "no"),
                        "510000000000000077026e6f")
                .forEach((message, hex) -> {
                    var envelope = new Envelope(A, 0xC1, message);
                    var bytes = PeerCodec.write(envelope);
                    assertThat(HexFormat.of().formatHex(bytes.toArray())).endsWith("c1" + hex);
                    assertThat(PeerCodec.read(bytes)).isEqualTo(new Decoded.Value<>(envelope));
                });
    }

    @Test
    void goldenRunsWithReportedEvents() {
        var envelope = new Envelope(A, 0xC1, new PeerMessage.RunsKnown(A, 3, Bytes.of("r"), 300));
        var bytes = PeerCodec.write(envelope);
        assertThat(HexFormat.of().formatHex(bytes.toArray())).endsWith("c1" + "6401030172ac02");
        assertThat(PeerCodec.read(bytes)).isEqualTo(new Decoded.Value<>(envelope));
    }

    @Test
    void goldenTakenEvents() {
        var envelope = new Envelope(A, 0xC1, new PeerMessage.Taken(VectorClock.EMPTY.with(A, 300)));
        var bytes = PeerCodec.write(envelope);
        assertThat(HexFormat.of().formatHex(bytes.toArray())).endsWith("c1" + "710101ac02");
        assertThat(PeerCodec.read(bytes)).isEqualTo(new Decoded.Value<>(envelope));
    }

    @Test
    void goldenSlice() {
        var since = VectorClock.EMPTY.with(A, 2);
        var before = since.with(A, 5);
        var step =
                new Tagged<>(
                        new Dot(A, 6),
                        2,
                        before,
                        before,
                        new HybridTime(9),
                        Tagged.FILTERED,
                        Bytes.of("x"));
        var content =
                new SliceContent(
                        since,
                        List.of(new SliceContent.Step(before, step)),
                        since.with(A, 8),
                        List.of(1));
        var encoded = SliceCodec.write(content, since);
        var envelope =
                new Envelope(
                        A,
                        0xC1,
                        new PeerMessage.Slice(3, Optional.empty(), new HybridTime(10), encoded));
        var bytes = PeerCodec.write(envelope);

        assertThat(HexFormat.of().formatHex(bytes.toArray()))
                .endsWith(
                        "8c"
                                + "00000003"
                                + "00"
                                + "0a"
                                + "11"
                                + "0001"
                                + "010103"
                                + "0101"
                                + "0000"
                                + "0901"
                                + "0178"
                                + "010101"
                                + "01");
        assertThat(PeerCodec.read(bytes)).isEqualTo(new Decoded.Value<>(envelope));
        assertThat(SliceCodec.read(encoded, since)).isEqualTo(new Decoded.Value<>(content));
    }

    @Test
    void goldenWeights() {
        Map.of(
                        new PeerMessage.AskForWeight(), "8e",
                        new PeerMessage.Weight(VectorClock.EMPTY, 300), "8f00ac02")
                .forEach((message, end) -> {
                    var envelope = new Envelope(A, 0xC1, message);
                    var bytes = PeerCodec.write(envelope);
                    assertThat(HexFormat.of().formatHex(bytes.toArray())).endsWith(end);
                    assertThat(PeerCodec.read(bytes)).isEqualTo(new Decoded.Value<>(envelope));
                });
    }

    private static void assertSameBytes(PeerMessage message, PeerMessage earlier) {
        var bytes = PeerCodec.write(new Envelope(A, 1, earlier));
        assertThat(PeerCodec.write(new Envelope(A, 1, message))).isEqualTo(bytes);
        assertThat(PeerCodec.read(bytes))
                .isEqualTo(new Decoded.Value<>(new Envelope(A, 1, message)));
    }

    @Test
    void whatIsWrittenIsRead() {
        for (var message : EVERY_KIND) {
            var envelope = new Envelope(A, 0xC1, message);
            assertThat(PeerCodec.read(PeerCodec.write(envelope)))
                    .isEqualTo(new Decoded.Value<>(envelope));
        }
    }

    @Test
    void theAddresseeOfAHelloIsAClockToTheEarlierRelease() {
        var names = List.of("a", "b");
        var addressed =
                new Envelope(
                        A,
                        0,
                        new PeerMessage.Hello(
                                Phase.EMPTY, names, VectorClock.EMPTY, Optional.of(B)));
        var withClock =
                new Envelope(
                        A,
                        0,
                        new PeerMessage.Hello(Phase.EMPTY, names, VectorClock.EMPTY.with(B, 1)));

        assertThat(PeerCodec.write(addressed)).isEqualTo(PeerCodec.write(withClock));
        assertThat(PeerCodec.read(PeerCodec.write(addressed)))
                .isEqualTo(new Decoded.Value<>(addressed));
    }

    /// Version 8, for ever: peers of other builds send these bytes.
    @Test
    void goldenBytes() {
        assertThat(EVERY_KIND)
                .extracting(message ->
                        HexFormat.of()
                                .formatHex(
                                        PeerCodec.write(new Envelope(A, 0xC1, message)).toArray()))
                .containsExactly(
                        "08"
                                + "0001610000000000000001"
                                + "00000000000000c1"
                                + "00"
                                + "01"
                                + "02"
                                + "0161"
                                + "0162"
                                + "02"
                                + "01ac02"
                                + "000162000000000000000202",
                        "08"
                                + "0001610000000000000001"
                                + "00000000000000c1"
                                + "01"
                                + "02"
                                + "01ac02"
                                + "000162000000000000000202",
                        "08"
                                + "0001610000000000000001"
                                + "00000000000000c1"
                                + "02"
                                + "0001620000000000000002"
                                + "01"
                                + "02"
                                + "0302036f6e65"
                                + "05010374776f",
                        "08"
                                + "0001610000000000000001"
                                + "00000000000000c1"
                                + "03"
                                + "02"
                                + "01ac02"
                                + "000162000000000000000202"
                                + "02"
                                + "01c801"
                                + "0202"
                                + "00"
                                + "808004"
                                + "020102",
                        "08"
                                + "0001610000000000000001"
                                + "00000000000000c1"
                                + "04"
                                + "0001620000000000000002"
                                + "03",
                        "08"
                                + "0001610000000000000001"
                                + "00000000000000c1"
                                + "05"
                                + "0001620000000000000002"
                                + "ac02",
                        "08"
                                + "0001610000000000000001"
                                + "00000000000000c1"
                                + "06"
                                + "0000000000000077"
                                + "ac02",
                        "08"
                                + "0001610000000000000001"
                                + "00000000000000c1"
                                + "07"
                                + "0000000000000077"
                                + "ac02"
                                + "01"
                                + "2b"
                                + "01446c79"
                                + "056368756e6b",
                        "08"
                                + "0001610000000000000001"
                                + "00000000000000c1"
                                + "08"
                                + "0001620000000000000002"
                                + "02"
                                + "01"
                                + "02",
                        "08"
                                + "0001610000000000000001"
                                + "00000000000000c1"
                                + "09"
                                + "076e6f74206e6f77",
                        "08"
                                + "0001610000000000000001"
                                + "00000000000000c1"
                                + "0a"
                                + "0001620000000000000002"
                                + "01"
                                + "0302036f6e65",
                        "08"
                                + "0001610000000000000001"
                                + "00000000000000c1"
                                + "0b"
                                + "0473686f70"
                                + "077469636b657473"
                                + "ac02"
                                + "02",
                        "08" + "0001610000000000000001" + "00000000000000c1" + "0c" + "01" + "ac02",
                        "08"
                                + "0001610000000000000001"
                                + "00000000000000c1"
                                + "0d"
                                + "0201ac020001620000000000000002"
                                + "020201c80102028080040201020201ac02020180800801",
                        "08"
                                + "0001610000000000000001"
                                + "00000000000000c1"
                                + "0e"
                                + "0000000000000055"
                                + "03"
                                + "ac02"
                                + "02"
                                + "00046e65777302"
                                + "01026e2a00",
                        "08" + "0001610000000000000001" + "00000000000000c1" + "0f",
                        "08"
                                + "0001610000000000000001"
                                + "00000000000000c1"
                                + "10"
                                + "808080dac5e584ce01"
                                + "00",
                        "08"
                                + "0001610000000000000001"
                                + "00000000000000c1"
                                + "10"
                                + "808080dac5e584ce01"
                                + "8080809cb3e484ce01",
                        "08"
                                + "0001610000000000000001"
                                + "00000000000000c1"
                                + "11"
                                + "01"
                                + "ac02"
                                + "1530303030303030303030303030303037203230300a",
                        "08"
                                + "0001610000000000000001"
                                + "00000000000000c1"
                                + "12"
                                + "80897a"
                                + "ffffffffffffffff7f");
    }

    @Test
    void anotherVersionIsRefusedWithBothNumbers() {
        var bytes = PeerCodec.write(new Envelope(A, 1, new PeerMessage.Pull(B, 3))).toArray();
        bytes[0] = 1;
        assertThat(PeerCodec.read(Bytes.owning(bytes)))
                .hasToString("at byte 0: expected peer protocol version 8, found version 1");
    }

    @Test
    void anAlteredChunkIsNoticed() {
        var chunk = new StateChunk(End.NOTHING, 0, Bytes.of("chunk"));
        var bytes =
                PeerCodec.write(new Envelope(A, 1, new PeerMessage.State(7, 0, chunk))).toArray();
        bytes[bytes.length - 1] ^= 1;
        assertThat(PeerCodec.read(Bytes.owning(bytes)).toString())
                .contains("expected the checksum", "of chunk 0 with 5 bytes");
    }

    /// The end of a state that is taken for an earlier piece would leave out what is between.
    @Test
    void aChunkIsTakenForNoOther() {
        var chunk = new StateChunk(End.STATE, 100, Bytes.of("chunk"));
        var message = new PeerMessage.State(7, 6, chunk);
        var whole = PeerCodec.write(new Envelope(A, 1, message)).toArray();
        for (var bit = 0; bit < 8 * whole.length; bit++) {
            var altered = whole.clone();
            altered[bit / 8] ^= (byte) (1 << bit % 8);
            if (PeerCodec.read(Bytes.owning(altered))
                    instanceof Decoded.Value<Envelope>(var read)) {
                assertThat(read.message()).as("with bit %d turned over", bit).isEqualTo(message);
            }
        }
    }

    @Test
    void aChunkIsNeitherEmptyNorLongerThanAny() {
        for (var length : new int[] {0, StateChunk.MOST_BYTES + 1}) {
            var chunk = new StateChunk(End.NOTHING, 0, Bytes.owning(new byte[length]));
            var bytes = PeerCodec.write(new Envelope(A, 1, new PeerMessage.State(7, 0, chunk)));
            assertThat(PeerCodec.read(bytes))
                    .asString()
                    .contains("from 1 to 1048576 bytes of a state", "found " + length);
        }
    }

    @Test
    void noBytesBreakTheReader() {
        var random = new Random(1);
        for (var message : EVERY_KIND) {
            var bytes = PeerCodec.write(new Envelope(A, 0xC1, message)).toArray();
            for (var i = 0; i < 5_000; i++) {
                var hostile = bytes.clone();
                hostile[random.nextInt(hostile.length)] = (byte) random.nextInt();
                hostile[random.nextInt(hostile.length)] = (byte) random.nextInt();
                PeerCodec.read(Bytes.copyOf(hostile, 0, hostile.length - random.nextInt(3)));
            }
        }
    }

    @Test
    void aCountIsBelievedOnlyAsFarAsThereAreBytes() {
        var head =
                HexFormat.of()
                        .parseHex(
                                "08"
                                        + "0001610000000000000001"
                                        + "00000000000000c1"
                                        + "02"
                                        + "0001620000000000000002"
                                        + "01"
                                        + "ffffffff07");
        assertThat(PeerCodec.read(Bytes.owning(head)).toString()).contains("a count of frames");
    }

    @Test
    void goldenBytesOfTheMessagesAboutFailover() {
        Map.of(
                        new PeerMessage.AskForClock(-2),
                        "32fffffffffffffffe",
                        new PeerMessage.ShownClock(-2, VectorClock.EMPTY.with(A, 7)),
                        "33fffffffffffffffe010107",
                        new PeerMessage.AskToPause(-2),
                        "57fffffffffffffffe",
                        new PeerMessage.MayPause(-2),
                        "58fffffffffffffffe",
                        new PeerMessage.AskForReach(List.of(A)),
                        "460101",
                        new PeerMessage.Reach(
                                List.of(A), new TreeMap<>(Map.of(A, VectorClock.EMPTY.with(A, 7)))),
                        "4701010101010107",
                        new PeerMessage.Ready(true),
                        "3401")
                .forEach((message, hex) -> {
                    var envelope = new Envelope(A, 0xC1, message);
                    var bytes = PeerCodec.write(envelope);
                    assertThat(HexFormat.of().formatHex(bytes.toArray())).endsWith("c1" + hex);
                    assertThat(PeerCodec.read(bytes)).isEqualTo(new Decoded.Value<>(envelope));
                });
    }

    @Test
    void goldenBytesOfTheMessagesAboutFaultsAndCopies() {
        var chain = new Chain(1, List.of(new Chain.Mark(256, 7), new Chain.Mark(300, -1)));
        Map.of(
                        new PeerMessage.Chains(new TreeMap<>(Map.of(A, chain))),
                        "2901010102" + "80020000000000000007" + "ac02ffffffffffffffff",
                        new PeerMessage.AskForReport(VectorClock.EMPTY.with(A, 7)),
                        "3c010107",
                        new PeerMessage.Health(true, "b:1"),
                        "3d0103623a31",
                        new PeerMessage.Removal(A, true, 6, VectorClock.EMPTY.with(A, 7)),
                        "6e010106010107",
                        new PeerMessage.Updates(A, List.of(), true, false, 300),
                        "82ac02" + "02010100",
                        new PeerMessage.LastRuns(
                                true, VectorClock.EMPTY.with(A, 7), new TreeMap<>(Map.of(A, 300))),
                        "8301010107" + "0101ac02",
                        new PeerMessage.Diverged(new Dot(A, 7), 9, Bytes.of("r"), true, false),
                        "8401070901720100",
                        new PeerMessage.Accused(),
                        "2a")
                .forEach((message, hex) -> {
                    var envelope = new Envelope(A, 0xC1, message);
                    var bytes = PeerCodec.write(envelope);
                    assertThat(HexFormat.of().formatHex(bytes.toArray())).endsWith("c1" + hex);
                    assertThat(PeerCodec.read(bytes)).isEqualTo(new Decoded.Value<>(envelope));
                });
    }
}
