package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Decoded;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.ClockText;
import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import java.io.IOException;
import org.junit.jupiter.api.Timeout;

/// A door with one replica behind it, and helpers that several tests share.
@Timeout(60)
abstract class OneDoor {

    /// One event loop: once a later request of another connection is answered, all that was sent
    /// before it has been read.
    static final RedisDoorOptions OPTIONS =
            RedisDoorOptions.at(0).with(it -> it.threads = 1).with(it -> it.chance = () -> 0);

    static RedisDoor open(DoorNode node) throws IOException {
        return open(OPTIONS, node);
    }

    static RedisDoor open(RedisDoorOptions options, DoorNode node) throws IOException {
        return RedisDoor.open(options, node, Admin.none(), NodeInfo.none());
    }

    static RespClient client(RedisDoor door) throws IOException {
        return new RespClient(door.address());
    }

    /// A clock that will not be covered.
    static String unheard() {
        return ClockText.print(
                VectorClock.upTo(new Dot(new ReplicaId("z", 9), Long.MAX_VALUE / 2)));
    }

    /// Asks until the door counts so many clients, and so many of them waiting.
    static void awaitClients(RespClient client, int connected, int waiting) throws IOException {
        var wanted =
                "connected_clients:%d\\r\\nblocked_clients:%d\\r".formatted(connected, waiting);
        var said = client.ask("INFO", "clients");
        for (var i = 0; i < 100_000 && !said.contains(wanted); i++) {
            said = client.ask("INFO", "clients");
        }
        assertThat(said).contains(wanted);
    }

    static VectorClock clock(RespClient client) throws IOException {
        var word = client.ask("MINIDOTE.CLOCK").replace("\"", "");
        return ((Decoded.Value<VectorClock>) ClockText.parse(word)).value();
    }
}
