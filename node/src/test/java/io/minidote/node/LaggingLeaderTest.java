package io.minidote.node;

import static io.minidote.node.Nodes.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.PeerCodec;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Key;
import io.minidote.link.Link;
import io.minidote.link.MemoryNetwork;
import io.minidote.link.PeerAddress;
import io.minidote.replica.Change;
import io.minidote.replica.GroupStatus;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class LaggingLeaderTest {
    private static final List<PeerAddress> ADDRESSES =
            List.of(
                    new PeerAddress("a", "127.0.0.1", 7801),
                    new PeerAddress("b", "127.0.0.1", 7802),
                    new PeerAddress("c", "127.0.0.1", 7803));

    private static final Change<?, ?, ?> ORDINARY =
            new Change<>(
                    new Key<>(Bytes.of("bucket"), Bytes.of("ordinary"), AddWinsSet.TYPE),
                    new AddWinsSet.Operation.Add(List.of(Bytes.of("x"))));

    private final MemoryNetwork network = new MemoryNetwork();

    /// The node that is told of pruned logs instead of receiving updates.
    private volatile String lagging = "";

    @Test
    void aLeaderWithoutRoomForAStateHandsOver() throws IOException {
        try (var a = open("a");
                var b = open("b");
                var c = open("c")) {
            var nodes = List.of(a, b, c);
            await().atMost(LONG).until(() -> nodes.stream().allMatch(this::knowsAllVoters));
            // Only a node that runs forwarded commands takes the lead over.
            var evaluation = new Input.Evaluate(_ -> Change.all(List.of()));
            nodes.forEach(node -> node.loop().evaluateWith(evaluation));
            await().atMost(LONG).untilAsserted(() -> Nodes.added(a, "before"));
            var id = await().atMost(LONG).until(() -> leaderAt(a), Optional::isPresent);
            var leader = nodes.get("abc".indexOf(id.orElseThrow().name()));
            var other = leader == a ? b : a;

            ((FaultyStorage) leader.storage()).full = true;
            lagging = id.orElseThrow().name();
            assertThat(Nodes.update(other, VectorClock.EMPTY, ORDINARY))
                    .isInstanceOf(Response.Updated.class);
            await().atMost(LONG).until(() -> leader.status().orElseThrow().states().lacksDisk());

            await().atMost(LONG)
                    .until(() -> leaderAt(other), it -> it.isPresent() && !it.equals(id));
            await().atMost(LONG).untilAsserted(() -> Nodes.added(other, "after"));
            ((FaultyStorage) leader.storage()).full = false;
            lagging = "";
        }
    }

    private static Optional<GroupStatus> groupAt(Node node) {
        return node.status().flatMap(it -> it.strong().group());
    }

    private static Optional<ReplicaId> leaderAt(Node node) {
        return groupAt(node).flatMap(GroupStatus::leader);
    }

    private boolean knowsAllVoters(Node node) {
        return groupAt(node).filter(it -> it.voters().size() == 3).isPresent();
    }

    private Node open(String name) throws IOException {
        return Node.open(
                Configuration.defaults()
                        .with(Setting.LIMIT_TRANSACTION, 64L << 10)
                        .with(Setting.LOG_SEGMENT_BYTES, 128L << 10)
                        .with(
                                Setting.STRONG_KEYS,
                                Setting.STRONG_KEYS.parse("bucket/se*", "a test"))
                        .with(Setting.NODES, ADDRESSES)
                        .with(Setting.NODE_NAME, name),
                new FaultyStorage(name),
                options -> pruning(network.link(options)));
    }

    private Link pruning(Link link) {
        return (Link)
                Proxy.newProxyInstance(
                        Link.class.getClassLoader(),
                        new Class<?>[] {Link.class},
                        (_, method, arguments) -> {
                            if (method.getName().equals("send") && arguments[0].equals(lagging)) {
                                arguments[1] = pruned((Bytes) arguments[1]);
                            }
                            return method.invoke(link, arguments);
                        });
    }

    private static Bytes pruned(Bytes bytes) {
        if (!(PeerCodec.read(bytes) instanceof Decoded.Value<Envelope>(var sent))) {
            return bytes;
        }
        var message =
                switch (sent.message()) {
                    case PeerMessage.Updates it -> new PeerMessage.Pruned(it.origin(), 1_000_000);
                    case PeerMessage.Brief it -> new PeerMessage.Pruned(it.origin(), 1_000_000);
                    default -> sent.message();
                };
        return PeerCodec.write(new Envelope(sent.from(), sent.cluster(), message));
    }
}
