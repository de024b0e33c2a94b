package io.minidote.node;

import static io.minidote.node.Nodes.LONG;
import static io.minidote.node.Nodes.told;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.base.Bytes;
import io.minidote.clock.ReplicaId;
import io.minidote.near.NearGroup;
import io.minidote.near.NearRole;
import io.minidote.near.NearRole.Kind;
import io.minidote.near.Tunnel;
import io.minidote.replica.Input;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A primary of near hubs that starts over as a new replica, in the same process.
@Tag("slow")
class NearReturnTest {

    @TempDir private Path folder;

    /// The link stays connected, so it reports no loss.
    @Test
    void itsTunnelsCloseAtBothEnds() throws IOException {
        try (var nodes = nodes()) {
            var a = nodes.get("a");
            var b = nodes.get("b");
            var door = formGroup(a, b);
            var home = b.near().open(role(b).route(), End::new);
            home.tunnel.send(1, Bytes.of("request"));
            await().atMost(LONG).until(() -> door.host.isPresent());

            var before = a.replica();
            a.ask(_ -> {}, id -> new Input.Rebuild(id, a.started().deadline(LONG)));
            awaitReturn(a, b, before);

            assertThat(home.isClosed).as("the end at the follower").isTrue();
            assertThat(door.host.orElseThrow().isClosed).as("the end at the primary").isTrue();
        }
    }

    @Test
    void itReturnsAsAFollowerAfterItWasForgotten() throws IOException {
        try (var nodes = nodes()) {
            var a = nodes.get("a");
            var b = nodes.get("b");
            var door = formGroup(a, b);
            told(a, "cut", "b");
            await().atMost(LONG).until(() -> forgets(b, "a"));

            var before = a.replica();
            told(a, "heal", "b", "--timeout", "1ms");
            awaitReturn(a, b, before);

            assertThat(door.primaries).containsExactly(before);
            assertThat(role(a).kind()).isEqualTo(Kind.FOLLOWER);
        }
    }

    private static boolean forgets(Node node, String member) {
        return Nodes.ask(node, "forget", member, "--force") instanceof Administration.Answer.Told;
    }

    private Nodes nodes() throws IOException {
        return new Nodes(folder, "a", "b")
                .with(Setting.PEER_NEAR, Optional.of(Duration.ofSeconds(1)))
                .openAll();
    }

    /// @return the door of the primary
    private static Door formGroup(Node primary, Node follower) {
        var door = new Door(primary);
        var _ = primary.near().attach(door);
        await().atMost(LONG).until(() -> role(primary).kind() == Kind.PRIMARY);
        var _ = follower.near().attach(new Door(follower));
        await().atMost(LONG).until(() -> role(follower).kind() == Kind.FOLLOWER);
        return door;
    }

    private static void awaitReturn(Node returning, Node other, ReplicaId before) {
        await().atMost(LONG).until(() -> !returning.replica().equals(before));
        Nodes.awaitServing(returning);
        await().atMost(LONG)
                .untilAsserted(() ->
                        assertThat(List.of(role(returning).kind(), role(other).kind()))
                                .containsExactlyInAnyOrder(Kind.PRIMARY, Kind.FOLLOWER));
    }

    private static NearRole role(Node node) {
        return node.near().role(System.nanoTime());
    }

    private static final class End implements Tunnel.Listener {
        final Tunnel tunnel;
        volatile boolean isClosed;

        End(Tunnel tunnel) {
            this.tunnel = tunnel;
        }

        @Override
        public void received(int kind, Bytes bytes) {}

        @Override
        public void hasRoom() {}

        @Override
        public void closed() {
            isClosed = true;
        }
    }

    /// A door without clients.
    private static final class Door implements NearGroup.Sessions {
        private final Node node;

        /// The replicas as which its node has been the primary.
        final Set<ReplicaId> primaries = ConcurrentHashMap.newKeySet();

        volatile Optional<End> host = Optional.empty();

        Door(Node node) {
            this.node = node;
        }

        @Override
        public void roleChanged() {
            if (role(node).kind() == Kind.PRIMARY) {
                primaries.add(node.replica());
            }
        }

        @Override
        public void gather(Runnable then) {
            then.run();
        }

        @Override
        public void settle(Runnable then) {
            then.run();
        }

        @Override
        public void abandon() {}

        @Override
        public void followedBy(NearRole.Route member) {}

        @Override
        public Tunnel.Listener accept(Tunnel tunnel) {
            var end = new End(tunnel);
            host = Optional.of(end);
            return end;
        }
    }
}
