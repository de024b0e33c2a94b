package io.minidote.doors.redis;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.near.NearGroup;
import io.minidote.near.NearRole;
import io.minidote.near.NearStatus;
import io.minidote.near.Tunnel;
import io.minidote.replica.ReplicaAccess;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The doors of the near hubs a and b, and of the distant hub c. The test gives them their roles,
/// and lets each tunnel through.
final class HeldGroup implements AutoCloseable {

    private static final List<String> MEMBERS = List.of("a", "b");

    final Replicas replicas = Replicas.running("a", "b", "c");

    private final Map<String, Hub> hubs = new TreeMap<>();
    private final List<RespClient> clients = new ArrayList<>();

    /// The far ends of the tunnels that wait.
    private final BlockingQueue<End> held = new LinkedBlockingQueue<>();

    HeldGroup(RedisDoorOptions options) throws IOException {
        for (var name : List.of("a", "b", "c")) {
            hubs.put(name, new Hub(name, options));
        }
    }

    private Hub hub(String name) {
        return Objects.requireNonNull(hubs.get(name));
    }

    RedisDoor door(String name) {
        return hub(name).door;
    }

    NearGroup.Sessions sessions(String name) {
        return hub(name).sessions.join();
    }

    RespClient client(String name) throws IOException {
        clients.add(new RespClient(door(name).address()));
        return clients.getLast();
    }

    void become(String name, NearRole.Kind kind) {
        var route = kind == NearRole.Kind.FOLLOWER ? toOther(name) : NearRole.Route.NONE;
        hub(name).role = new NearRole(kind, route);
        sessions(name).roleChanged();
    }

    private static NearRole.Route toOther(String name) {
        var other = name.equals("a") ? "b" : "a";
        return new NearRole.Route(other, other, 1);
    }

    /// Waits for the next tunnel.
    ///
    /// @return lets it through
    Runnable nextTunnel() throws InterruptedException {
        return Objects.requireNonNull(held.poll(1, TimeUnit.MINUTES), "no tunnel was opened")::pass;
    }

    @Override
    public void close() throws IOException {
        for (var client : clients) {
            client.close();
        }
        for (var hub : hubs.values()) {
            hub.door.close();
        }
    }

    private final class Hub implements NearGroup {
        final String name;
        final RedisDoor door;
        final CompletableFuture<Sessions> sessions = new CompletableFuture<>();
        volatile NearRole role = NearRole.ALONE;

        Hub(String name, RedisDoorOptions options) throws IOException {
            this.name = name;
            var node = replicas.node(name);
            var replica =
                    Proxy.newProxyInstance(
                            ReplicaAccess.class.getClassLoader(),
                            new Class<?>[] {ReplicaAccess.class},
                            (_, method, arguments) ->
                                    method.getName().equals("near")
                                            ? this
                                            : method.invoke(node, arguments));
            door = RedisDoor.open(options, (ReplicaAccess) replica, Admin.none(), NodeInfo.none());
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
        public NearStatus status() {
            return new NearStatus(
                    role.kind(),
                    MEMBERS,
                    List.of(),
                    List.of(),
                    Optional.empty(),
                    Optional.empty(),
                    new TreeMap<>(),
                    0,
                    0,
                    0);
        }

        @Override
        public List<NearRole.Route> members() {
            return List.of(toOther(name));
        }

        @Override
        public Runnable attach(Sessions attached) {
            sessions.complete(attached);
            return () -> {};
        }

        @Override
        public <L extends Tunnel.Listener> L open(NearRole.Route route, Function<Tunnel, L> end) {
            var here = new End();
            var there = new End();
            there.listener = sessions(route.member()).accept(new Line(here));
            var listener = end.apply(new Line(there));
            here.listener = listener;
            here.pass();
            held.add(there);
            return listener;
        }
    }

    /// Calls the listener of one end in order, and not before [#pass].
    private static final class End {
        private final CompletableFuture<Void> passed = new CompletableFuture<>();
        private CompletableFuture<Void> last = passed;
        volatile Tunnel.@Nullable Listener listener;

        void pass() {
            passed.complete(null);
        }

        synchronized void tell(Consumer<Tunnel.Listener> event) {
            last = last.thenRunAsync(() -> event.accept(Objects.requireNonNull(listener)));
        }
    }

    private record Line(End to) implements Tunnel {

        @Override
        public void send(int kind, Bytes bytes) {
            to.tell(listener -> listener.received(kind, bytes));
        }

        @Override
        public boolean hasRoom() {
            return true;
        }

        @Override
        public void consumed(int bytes) {}

        @Override
        public void close() {
            to.tell(Listener::closed);
        }

        @Override
        public void finish() {
            close();
        }
    }
}
