package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.near.NearGroup;
import io.minidote.near.NearRole;
import io.minidote.near.Tunnel;
import io.minidote.replica.Failover;
import io.minidote.replica.ReplicaAccess;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A provisional login would arrive at the primary as a confirmed one, so it stays at its node.
@Tag("slow")
class ProvisionalRelayTest {

    /// A follower that catches up, once it has begun.
    private static final class Follower implements NearGroup, Failover {
        final CompletableFuture<Boolean> caughtUp = new CompletableFuture<>();
        final CompletableFuture<Boolean> relayed = new CompletableFuture<>();
        volatile boolean hasBegun;

        @Override
        public boolean isCatchingUp() {
            return hasBegun && !caughtUp.isDone();
        }

        @Override
        public void admit(Consumer<Boolean> isAdmitted) {
            var _ =
                    (hasBegun ? caughtUp : CompletableFuture.completedFuture(true))
                            .thenAccept(isAdmitted);
        }

        @Override
        public boolean isPossible() {
            return true;
        }

        @Override
        public NearRole role(long now) {
            return hasBegun
                    ? new NearRole(NearRole.Kind.FOLLOWER, new NearRole.Route("b", "b", 1))
                    : NearRole.ALONE;
        }

        @Override
        public <L extends Tunnel.Listener> L open(NearRole.Route route, Function<Tunnel, L> end) {
            relayed.complete(true);
            return end.apply(
                    proxy(
                            Tunnel.class,
                            (_, method, _) -> method.getName().equals("hasRoom") ? true : null));
        }
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @Test
    void aSessionMovesOnlyAfterTheSecondCheckOfItsLogin() throws Exception {
        var follower = new Follower();
        var node = Replicas.running("a").node("a");
        var replica =
                proxy(
                        ReplicaAccess.class,
                        (_, method, arguments) ->
                                method.getName().matches("near|failover")
                                        ? follower
                                        : method.invoke(node, arguments));
        try (var door =
                        RedisDoor.open(
                                RedisDoorOptions.at(0), replica, Admin.none(), NodeInfo.none());
                var client = new RespClient(door.address())) {
            assertThat(client.ask("ACL", "SETUSER", "ann", "on", ">secret", "~*", "+@all"))
                    .isEqualTo("+OK");
            follower.hasBegun = true;
            assertThat(client.ask("AUTH", "ann", "secret")).isEqualTo("+OK");
            assertThat(client.ask("MONITOR")).isEqualTo("+OK");
            assertThat(follower.relayed).isNotDone();

            follower.caughtUp.complete(true);
            follower.relayed.get(1, TimeUnit.MINUTES);
        }
    }
}
