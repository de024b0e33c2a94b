package io.minidote.link.repeats;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.PeerCodec;
import io.minidote.link.Link;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RepeatsTest {

    private static final ReplicaId SELF = new ReplicaId("a-node-with-a-long-name", 7);

    private final List<Bytes> wire = new ArrayList<>();
    private final RepeatReader reader = new RepeatReader();
    private final RepeatWriter writer =
            new RepeatWriter(
                    (Link)
                            Proxy.newProxyInstance(
                                    Link.class.getClassLoader(),
                                    new Class<?>[] {Link.class},
                                    (_, _, arguments) -> wire.add((Bytes) arguments[1])));

    private static PeerMessage hello(long events) {
        return new PeerMessage.Hello(
                PeerMessage.Phase.COMPLETE, List.of("a"), VectorClock.EMPTY.with(SELF, events));
    }

    private static PeerMessage time(long second) {
        return new PeerMessage.TimeOfDay(
                Instant.ofEpochSecond(1_800_000_000 + second), Optional.empty());
    }

    private List<Bytes> send(PeerMessage... messages) {
        wire.clear();
        var sent = new ArrayList<Bytes>();
        for (var message : messages) {
            sent.add(PeerCodec.write(new Envelope(SELF, 1, message)));
            writer.send("b", message, sent.getLast());
        }
        writer.flush();
        return sent;
    }

    private List<Bytes> receive() {
        var received = new ArrayList<Bytes>();
        for (var bytes : wire) {
            if (RepeatReader.isRepeat(bytes)) {
                reader.restore(bytes).ifPresent(received::addAll);
            } else {
                var envelope = ((Decoded.Value<Envelope>) PeerCodec.read(bytes)).value();
                reader.keep(envelope.message(), bytes);
                received.add(bytes);
            }
        }
        return received;
    }

    @Test
    void anUnchangedGreetingIsOneShortMessage() {
        writer.begin("b");
        assertThat(send(hello(1), time(0))).isEqualTo(receive()).isEqualTo(wire);

        assertThat(send(hello(1), time(1))).isEqualTo(receive());
        assertThat(wire).hasSize(1).allMatch(repeat -> repeat.length() < 20);
    }

    @Test
    void otherPeersGetWholeMessages() {
        send(hello(1));
        assertThat(send(hello(1))).isEqualTo(wire);
    }

    @Test
    void messagesKeepTheirOrder() {
        writer.begin("b");
        var random = new Random(1);
        for (var second = 0; second < 1_000; second++) {
            var sent =
                    send(
                            hello(1 + random.nextInt(2)),
                            time(second),
                            random.nextBoolean() ? new PeerMessage.Accused() : hello(1),
                            time(second));
            assertThat(receive()).isEqualTo(sent);
        }
    }

    @Test
    void aRepeatOfALostBaseIsDroppedUntilTheWriterBeginsAgain() {
        writer.begin("b");
        send(hello(1));
        receive();
        send(hello(2));

        send(hello(2));
        assertThat(reader.restore(wire.getFirst())).isEmpty();

        writer.end("b");
        writer.begin("b");
        assertThat(send(hello(2))).isEqualTo(receive());
    }

    @Test
    void aDamagedRepeatGivesNoMessage() {
        writer.begin("b");
        send(hello(1), time(0));
        receive();
        send(hello(1), time(1));
        var repeat = wire.getFirst();

        for (var bit = 0; bit < 8 * repeat.length(); bit++) {
            var damaged = repeat.toArray();
            damaged[bit / 8] ^= (byte) (1 << bit % 8);
            assertThat(reader.restore(Bytes.owning(damaged))).isEmpty();
            assertThat(reader.restore(repeat.slice(0, bit / 8))).isEmpty();
        }
    }
}
