package io.minidote.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.ComparisonMessage;
import io.minidote.broadcast.ComparisonMessage.Ask;
import io.minidote.broadcast.ComparisonMessage.AskElsewhere;
import io.minidote.broadcast.ComparisonMessage.End;
import io.minidote.broadcast.ComparisonMessage.Found;
import io.minidote.broadcast.ComparisonMessage.Held;
import io.minidote.broadcast.ComparisonMessage.Hold;
import io.minidote.broadcast.ComparisonMessage.Keys;
import io.minidote.broadcast.ComparisonMessage.Range;
import io.minidote.broadcast.ComparisonMessage.Sums;
import io.minidote.broadcast.ComparisonMessage.Unable;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.Findings;
import io.minidote.broadcast.KeyName;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ComparisonCodecTest {
    private static final ReplicaId A = new ReplicaId("a", 1);
    private static final VectorClock CLOCK = VectorClock.EMPTY.with(A, 5);
    private static final Range RANGE = new Range(64, 6);
    private static final KeyName KEY = new KeyName(Bytes.of("0"), Bytes.of("k"));
    private static final String HEAD = "08 0001610000000000000001 00000000000000c1 28";
    private static final String ROUND = " 0000000000000007 ";

    @Test
    void goldenBytes() {
        var members = new TreeSet<>(List.of(A));
        check(new Hold(7, CLOCK, RANGE, true), "00" + ROUND + "010105 4006 01");
        check(
                new Ask(7, VectorClock.EMPTY, CLOCK, RANGE, false),
                "01" + ROUND + "00 010105 4006 00");
        check(new End(7), "02" + ROUND);
        check(new Held(7, CLOCK), "03" + ROUND + "010105");
        check(
                new Sums(7, RANGE, 3, Collections.nCopies(64, -1L)),
                "04" + ROUND + "4006 03" + "ff".repeat(512));
        check(
                new Keys(7, RANGE, new TreeMap<>(Map.of(KEY, 9L))),
                "05" + ROUND + "4006 01 0130016b 0000000000000009");
        check(new Unable(7), "06" + ROUND);
        check(
                new Found(
                        new Findings(
                                new HybridTime(9),
                                members,
                                3,
                                2,
                                new TreeMap<>(Map.of(KEY, new Findings.Difference(true, members))),
                                false)),
                "07 09 0101 03 02 01 0130016b 01 0101 00");
        check(new AskElsewhere(A), "08 01");
    }

    /// Also checks that each changed byte gives another message or a malformed one, and no
    /// exception.
    private static void check(ComparisonMessage message, String hex) {
        var envelope = new Envelope(A, 0xC1, new PeerMessage.Compare(message));
        var bytes = PeerCodec.write(envelope);
        assertThat(HexFormat.of().formatHex(bytes.toArray()))
                .isEqualTo((HEAD + hex).replace(" ", ""));
        assertThat(PeerCodec.read(bytes)).isEqualTo(new Decoded.Value<>(envelope));
        for (var i = 0; i < bytes.length(); i++) {
            var changed = bytes.toArray();
            changed[i] ^= (byte) 0xC1;
            assertThat(PeerCodec.read(Bytes.owning(changed)))
                    .isNotEqualTo(new Decoded.Value<>(envelope));
        }
    }
}
