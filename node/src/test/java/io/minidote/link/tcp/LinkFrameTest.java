package io.minidote.link.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.Role;
import io.minidote.codec.Seal;
import io.minidote.link.PeerAddress;
import io.minidote.link.Priority;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LinkFrameTest {

    /// As version 3 wrote them. These never change; another version gets a list of its own.
    private static final Map<String, LinkFrame> VERSION_3 = new LinkedHashMap<>();

    private static final Introduction A =
            new Introduction(0x0102030405060708L, 0xC1, PeerAddress.parse("a@[::1]:7801"), "");

    static {
        VERSION_3.put(
                "3daa5c06014d494e49444f54450003010203040506070800000000000000c10161033a3a31f93c0162",
                new LinkFrame.Hello(A, "b"));
        VERSION_3.put("244fc43f0201", new LinkFrame.Beat(true));
        VERSION_3.put("d624473c0200", new LinkFrame.Beat(false));
        VERSION_3.put(
                "1136f0f00302036f6e6500",
                new LinkFrame.Messages(List.of(Bytes.of("one"), Bytes.EMPTY)));
        VERSION_3.put(
                "f145de0c054d494e49444f54450003010203040506070800000000000000c10161033a3a31f93c",
                new LinkFrame.Welcome(A));
        VERSION_3.put("3e749d8b064d494e49444f544500036e6f", new LinkFrame.Refusal(3, "no"));
        VERSION_3.put(
                "a6098bc307020161033a3a31f93c016204686f7374ffff03",
                new LinkFrame.Known(List.of(A.address(), PeerAddress.parse("b@host:65535"))));
        VERSION_3.put("73676367014d494e49444f54450007", new LinkFrame.Foreign(7));
    }

    @Test
    void framesAreWrittenAndReadAsVersion3Did() {
        VERSION_3.forEach((hex, frame) -> {
            assertThat(HexFormat.of().formatHex(frame.encode(0))).isEqualTo(hex);
            assertThat(LinkFrame.decode(HexFormat.of().parseHex(hex)))
                    .isEqualTo(new Decoded.Value<>(frame));
        });
    }

    @Test
    void extendedFramesKeepTheirKindsAndContent() {
        Map.of(
                        "0800007069656365",
                                new LinkFrame.Piece(Priority.URGENT, Bytes.of("piece"), false),
                        "0802017069656365",
                                new LinkFrame.Piece(Priority.BULK, Bytes.of("piece"), true),
                        "0c07ac0202007a",
                                new LinkFrame.Piece(Priority.BULK, 7, 300, Bytes.of("z"), false),
                        "0700", LinkFrame.askForKept(),
                        "0d0107ac02", new LinkFrame.Kept(List.of(new LinkFrame.Prefix(7, 300))),
                        "0901", new LinkFrame.Ping(true),
                        "0a00", new LinkFrame.Receipt(false),
                        "0bac027a", new LinkFrame.Packed(300, Bytes.of("z")))
                .forEach((hex, frame) -> {
                    assertThat(HexFormat.of().formatHex(frame.encode(0)).substring(8))
                            .isEqualTo(hex);
                    assertThat(LinkFrame.decode(frame.encode(0)))
                            .isEqualTo(new Decoded.Value<>(frame));
                });
        var tooLong = new LinkFrame.Packed(LinkFrame.MAX_BYTES + 1, Bytes.of("z"));
        assertThat(LinkFrame.decode(tooLong.encode(0))).isInstanceOf(Decoded.Malformed.class);
    }

    @Test
    void theFramesOfEdgesKeepTheirKindsAndContent() {
        var version4 = "4d494e49444f54450004010203040506070800000000000000c10161033a3a31f93c";
        Map.of(
                        "01" + version4 + "0173016202",
                        new LinkFrame.Hello(A.as(Role.edge("s")), "b", LinkFrame.Way.BACK),
                        "05" + version4 + "00",
                        new LinkFrame.Welcome(A.as(Role.edge(""))),
                        "0e010161033a3a31f93c",
                        new LinkFrame.Neighbours(List.of(A.address())))
                .forEach((hex, frame) -> {
                    assertThat(HexFormat.of().formatHex(frame.encode(0)).substring(8))
                            .isEqualTo(hex);
                    assertThat(LinkFrame.decode(frame.encode(0)))
                            .isEqualTo(new Decoded.Value<>(frame));
                });
    }

    @Test
    void aFrameWithAnyBitChangedOrCutShortIsMalformed() {
        for (var frame : VERSION_3.values()) {
            var bytes = frame.encode(0);
            for (var bit = 0; bit < bytes.length * 8; bit++) {
                var changed = bytes.clone();
                changed[bit / 8] ^= (byte) (1 << bit % 8);
                assertThat(LinkFrame.decode(changed)).isInstanceOf(Decoded.Malformed.class);
            }
            for (var length = 0; length < bytes.length; length++) {
                assertThat(LinkFrame.decode(Bytes.copyOf(bytes, 0, length).toArray()))
                        .isInstanceOf(Decoded.Malformed.class);
            }
        }
    }

    @Test
    void contentThatFitsItsChecksumAndNothingElseIsMalformedOrWhatItSays() {
        var chance = new Random(11);
        for (var round = 0; round < 20_000; round++) {
            var bytes = new byte[LinkFrame.ENVELOPE + chance.nextInt(40)];
            chance.nextBytes(bytes);
            bytes[4] = (byte) (1 + chance.nextInt(14));
            Seal.put(bytes);
            if (LinkFrame.decode(bytes.clone()) instanceof Decoded.Value<LinkFrame>(var frame)) {
                assertThat(frame.encode(0)).isEqualTo(bytes);
            }
        }
    }

    @Test
    void anotherVersionIsNamed() {
        assertThat(LinkFrame.decode(new LinkFrame.Foreign(7).encode(0)))
                .isEqualTo(new Decoded.Value<>(new LinkFrame.Foreign(7)));
    }
}
