package io.minidote.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.RouteCodecTest.Sample;
import io.minidote.near.Fitness;
import io.minidote.near.NearMessage;
import io.minidote.near.Stance;
import io.minidote.near.Stance.Claim;
import io.minidote.near.Stance.Stage;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NearCodecTest {

    private static final ReplicaId A = new ReplicaId("a", 1);
    private static final VectorClock CLOCK = VectorClock.EMPTY.with(A, 300);
    private static final String ENVELOPE = "08 0001610000000000000001 00000000000000c1 ";
    private static final String SEVEN = " 0000000000000007 ";
    private static final String NINE = " 0000000000000009 ";

    /// Format level 8.
    static final List<Sample> GOLDEN =
            List.of(
                    sample("probe", new NearMessage.Probe(-2), "00 fffffffffffffffe"),
                    sample(
                            "echo",
                            new NearMessage.Echo(7, true, false, "b", 300),
                            "01" + SEVEN + "01 00 0162 ac02"),
                    sample(
                            "greeting-without-a-claim",
                            new NearMessage.Greeting(
                                    new Stance(7, Optional.empty(), false, false, Fitness.LOADING),
                                    List.of(),
                                    VectorClock.EMPTY,
                                    true),
                            "02" + SEVEN + "00 00 00 04 00 00 01"),
                    sample(
                            "greeting-of-a-follower",
                            greeting(Stage.SERVING, Fitness.FIT),
                            greeting("02", "00")),
                    sample("copied", new NearMessage.Copied(CLOCK), "03 01 01 ac02"),
                    sample("farewell", new NearMessage.Farewell(true), "04 01"),
                    sample("open", new NearMessage.Open(7, 9), "05" + SEVEN + NINE),
                    sample(
                            "piece",
                            new NearMessage.Piece(7, 2, 300, 127, Bytes.of("x")),
                            "06" + SEVEN + "02 ac02 7f 0178"),
                    sample("close", new NearMessage.Close(7), "07" + SEVEN),
                    sample(
                            "forwarded",
                            new NearMessage.Forwarded("a", "c", new NearMessage.Close(7)),
                            "08 0161 0163 07" + SEVEN));

    private static Sample sample(String name, NearMessage message, String hex) {
        return new Sample("near-" + name, new PeerMessage.Near(message), "3e " + hex);
    }

    private static NearMessage greeting(Stage stage, Fitness fitness) {
        var claim = new Claim("b", 9, 300, stage, true);
        return new NearMessage.Greeting(
                new Stance(7, Optional.of(claim), true, false, fitness),
                List.of("b", "c"),
                CLOCK,
                false);
    }

    private static String greeting(String stage, String fitness) {
        return "02%s01 0162%sac02 %s 01 01 00 %s 02 0162 0163 01 01 ac02 00"
                .formatted(SEVEN, NINE, stage, fitness);
    }

    private static Bytes bytes(String hex) {
        return Bytes.copyOf(HexFormat.of().parseHex((ENVELOPE + hex).replace(" ", "")));
    }

    private static void assertGolden(Sample sample) {
        var envelope = new Envelope(A, 0xC1, sample.message());
        assertThat(PeerCodec.write(envelope)).as(sample.name()).isEqualTo(bytes(sample.hex()));
        assertThat(PeerCodec.read(bytes(sample.hex()))).isEqualTo(new Decoded.Value<>(envelope));
    }

    @Test
    void goldenBytes() {
        GOLDEN.forEach(NearCodecTest::assertGolden);
    }

    @ParameterizedTest
    @CsvSource({
        "ENDING, 00, SHAKY, 01",
        "GATHERING, 01, TROUBLED, 02",
        "SERVING, 02, STOPPING, 03"
    })
    void goldenStagesAndFitnesses(Stage stage, String ofStage, Fitness fitness, String ofFitness) {
        assertGolden(sample("greeting", greeting(stage, fitness), greeting(ofStage, ofFitness)));
    }

    @Test
    void anUnknownStageOrFitnessIsMalformed() {
        assertMalformed(greeting("03", "00"));
        assertMalformed(greeting("02", "05"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"09", "08 0161 0163 04 01", "08 0161 0163 08 0161 0163 07" + SEVEN})
    void anUnknownKindIsMalformedAndOnlyTunnelsAreForwarded(String hex) {
        assertMalformed(hex);
    }

    private static void assertMalformed(String hex) {
        assertThat(PeerCodec.read(bytes("3e" + hex))).isInstanceOf(Decoded.Malformed.class);
    }
}
