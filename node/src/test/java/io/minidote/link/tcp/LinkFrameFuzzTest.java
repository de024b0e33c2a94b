package io.minidote.link.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.Role;
import io.minidote.codec.Seal;
import io.minidote.fuzz.FuzzTarget;
import io.minidote.link.PeerAddress;
import io.minidote.link.Priority;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A frame of the link: messages to the peer port, hellos, beats, addresses and data, and their
/// answers. An input is a frame without its checksum, which is put before it.
class LinkFrameFuzzTest extends FuzzTarget {

    @Override
    public void hold(byte[] input) {
        var frame = new byte[4 + input.length];
        System.arraycopy(input, 0, frame, 4, input.length);
        Seal.put(frame);
        switch (bounded(input, () -> LinkFrame.decode(frame.clone()))) {
            case Decoded.Malformed<LinkFrame> malformed -> presentable(malformed.toString());
            case Decoded.Value<LinkFrame>(var value) -> {
                var again = value.encode(input.length);
                assertThat(LinkFrame.decode(again)).isEqualTo(new Decoded.Value<>(value));
                presentableParts(value);
            }
        }
    }

    /// What of a frame is shown to people, in logs and in the status.
    private static void presentableParts(LinkFrame frame) {
        switch (frame) {
            case LinkFrame.Hello(var from, var to, _) -> {
                presentable(from.address().toString());
                presentable(from.role().toString());
                presentable(to);
            }
            case LinkFrame.Welcome(var from) -> presentable(from.address().toString());
            case LinkFrame.Refusal(_, var why) -> presentable(why);
            case LinkFrame.Known(var addresses) ->
                    addresses.forEach(address -> presentable(address.toString()));
            case LinkFrame.Neighbours(var addresses) ->
                    addresses.forEach(address -> presentable(address.toString()));
            case LinkFrame.Foreign _,
                    LinkFrame.Challenge _,
                    LinkFrame.Proof _,
                    LinkFrame.Beat _,
                    LinkFrame.Messages _,
                    LinkFrame.Piece _,
                    LinkFrame.Kept _,
                    LinkFrame.Ping _,
                    LinkFrame.Receipt _,
                    LinkFrame.Packed _ -> {}
        }
    }

    @Override
    protected Map<String, byte[]> seeds() {
        var a = new Introduction(7, 0xC1, new PeerAddress("a", "127.0.0.1", 7800), "");
        var b = new PeerAddress("b", "::1", 65_535);
        var seeds = new TreeMap<String, byte[]>();
        seeds.put("hello-to-b", bytes(new LinkFrame.Hello(a, "b")));
        seeds.put("hello-to-whoever-is-there", bytes(new LinkFrame.Hello(a, "")));
        seeds.put("hello-to-two-lines", bytes(new LinkFrame.Hello(a, "b\nERROR not at all")));
        seeds.put("hello-of-version-5", bytes(new LinkFrame.Foreign(5)));
        var edge = a.as(Role.edge("shop"));
        seeds.put("hello-of-an-edge", bytes(new LinkFrame.Hello(edge, "b", LinkFrame.Way.BACK)));
        seeds.put("neighbours", bytes(new LinkFrame.Neighbours(List.of(b))));
        seeds.put("welcome", bytes(new LinkFrame.Welcome(a)));
        seeds.put("refusal", bytes(new LinkFrame.Refusal(2, "not in this cluster")));
        seeds.put("addresses", bytes(new LinkFrame.Known(List.of(a.address(), b))));
        seeds.put("beat", bytes(new LinkFrame.Beat(true)));
        seeds.put(
                "two-messages",
                bytes(new LinkFrame.Messages(List.of(Bytes.of("one"), Bytes.EMPTY))));
        seeds.put("last-part", bytes(new LinkFrame.Piece(Priority.BULK, Bytes.of("piece"), true)));
        seeds.put("count-of-4-billion-messages", new byte[] {3, -1, -1, -1, -1, 15});
        return seeds;
    }

    private static byte[] bytes(LinkFrame frame) {
        var bytes = frame.encode(64);
        return Arrays.copyOfRange(bytes, 4, bytes.length);
    }
}
