package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.near.NearGroup;
import io.minidote.near.NearRole;
import io.minidote.near.Tunnel;
import io.minidote.replica.ReplicaAccess;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/// A primary can cease to serve, for example after a failed sync, before its election notices. The
/// clients of a healthy follower must not get its `LOADING`.
class StoppedPrimaryTest {

    private final ReplicaAccess node = Replicas.running("a").node("a");
    private final Member primary = new Member(NearRole.of(NearRole.Kind.PRIMARY));
    private final Member follower =
            new Member(new NearRole(NearRole.Kind.FOLLOWER, new NearRole.Route("b", "b", 1)));

    /// One end of a tunnel in memory.
    private static final class End implements Tunnel {
        volatile Listener other;

        @Override
        public void send(int kind, Bytes bytes) {
            other.received(kind, bytes);
        }

        @Override
        public boolean hasRoom() {
            return true;
        }

        @Override
        public void consumed(int bytes) {}

        @Override
        public void close() {
            other.closed();
        }

        @Override
        public void finish() {
            close();
        }
    }

    /// A door with a role that the test sets. Both have the same data.
    private final class Member implements NearGroup {

        /// A request asks twice whether the node serves; a waiting session asks again and again.
        final CountDownLatch refusals = new CountDownLatch(5);

        volatile NearRole role;
        volatile Sessions sessions;
        volatile boolean hasStopped;

        Member(NearRole role) {
            this.role = role;
        }

        RedisDoor openDoor() throws IOException {
            var replica =
                    Proxy.newProxyInstance(
                            ReplicaAccess.class.getClassLoader(),
                            new Class<?>[] {ReplicaAccess.class},
                            (_, method, arguments) ->
                                    switch (method.getName()) {
                                        case "near" -> this;
                                        case "serving" -> serving();
                                        default -> method.invoke(node, arguments);
                                    });
            return RedisDoor.open(
                    RedisDoorOptions.at(0), (ReplicaAccess) replica, Admin.none(), NodeInfo.none());
        }

        private ReplicaAccess.Serving serving() {
            if (!hasStopped) {
                return node.serving();
            }
            refusals.countDown();
            return new ReplicaAccess.Serving.NotYet("the node has stopped");
        }

        void become(NearRole next) {
            role = next;
            sessions.roleChanged();
        }

        @Override
        public boolean isPossible() {
            return true;
        }

        @Override
        public NearRole role(long now) {
            return role;
        }

        @Override
        public Runnable attach(Sessions attached) {
            sessions = attached;
            return () -> {};
        }

        @Override
        public <L extends Tunnel.Listener> L open(NearRole.Route route, Function<Tunnel, L> end) {
            var atHome = new End();
            var atHost = new End();
            var home = end.apply(atHome);
            atHost.other = home;
            atHome.other = primary.sessions.accept(atHost);
            return home;
        }
    }

    @Test
    void aRelayedRequestWaitsForTheSuccessor() throws Exception {
        try (var _ = primary.openDoor();
                var door = follower.openDoor();
                var client = new RespClient(door.address())) {
            assertThat(client.ask("INCR", "n")).isEqualTo(":1");

            primary.hasStopped = true;
            client.say("INCR", "n");
            var _ = primary.refusals.await(2, TimeUnit.SECONDS);
            follower.become(NearRole.of(NearRole.Kind.PRIMARY));
            primary.become(NearRole.of(NearRole.Kind.WITHDRAWN));

            assertThat(client.answer()).isEqualTo(":2");
        }
    }
}
