package io.minidote.sim.edge;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.codec.PeerCodec;
import io.minidote.sim.checker.Shops;
import io.minidote.sim.random.Chance;
import io.minidote.state.View;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeSet;

/// Altered software at a scoped edge: it changes a part of its messages to the hubs.
public final class Liar {

    private final ReplicaId edge;
    private final Chance chance;

    public Liar(ReplicaId edge, Chance chance) {
        this.edge = edge;
        this.chance = chance;
    }

    /// The message that a hub with this view gets in place of one that was sent to it.
    public PeerMessage alter(Envelope sent, View hub) {
        var message = sent.message();
        if (!sent.from().equals(edge) || chance.percent(60)) {
            return message;
        }
        var other = chance.pick(List.copyOf(hub.membership().members()));
        if (message instanceof PeerMessage.Updates updates && chance.percent(60)) {
            return forged(updates.frames(), chance.percent(50) ? edge : other, hub);
        }
        if (message instanceof PeerMessage.Brief brief && chance.percent(60)) {
            return forged(brief.frames(), edge, hub);
        }
        if (chance.percent(90)) {
            return withOtherByte(sent);
        }
        return chance.pick(
                List.of(
                        new PeerMessage.YouAreForgotten(other, new TreeSet<>(List.of(edge))),
                        new PeerMessage.Pruned(other, hub.clock().get(other) + 9),
                        new PeerMessage.Overdue(other, hub.clock().with(other, 1 << 20)),
                        new PeerMessage.Accused(),
                        new PeerMessage.AskToPause(1)));
    }

    /// The frames with the keys of another shop, as the next ones of an origin.
    private static PeerMessage forged(List<Frame> frames, ReplicaId origin, View hub) {
        var shift =
                frames.isEmpty()
                        ? 0
                        : hub.clock().get(origin) + 1 - frames.getFirst().first().counter();
        var forged =
                frames.stream()
                        .map(frame ->
                                new Frame(
                                        new Dot(origin, frame.first().counter() + shift),
                                        frame.dots(),
                                        ofOtherShop(frame.bytes())))
                        .toList();
        return new PeerMessage.Updates(origin, forged, false);
    }

    private static Bytes ofOtherShop(Bytes bytes) {
        var text = new String(bytes.toArray(), StandardCharsets.ISO_8859_1);
        return Bytes.owning(
                text.replace(Shops.FIRST, Shops.OTHER).getBytes(StandardCharsets.ISO_8859_1));
    }

    private PeerMessage withOtherByte(Envelope sent) {
        var bytes = PeerCodec.write(sent).toArray();
        bytes[chance.below(bytes.length)] ^= (byte) (1 << chance.below(8));
        return PeerCodec.read(Bytes.owning(bytes)) instanceof Decoded.Value<Envelope>(var read)
                ? read.message()
                : sent.message();
    }
}
