package io.minidote.doors.redis.relay;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.near.NearGroup;
import io.minidote.near.NearRole;
import io.minidote.near.Tunnel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;

/// The notices between a primary and the other members of its group: the values of CONFIG SET, the
/// scripts of EVAL, the filters of CLIENT KILL, and failed logins. They are in no log, so
/// replication omits them. For any thread.
public final class GroupNotices {

    /// The end of a tunnel that carries one value. The receiver closes it.
    private static final class Delivery extends TunnelEnd {
        final CompletableFuture<Boolean> ended = new CompletableFuture<>();

        Delivery(Tunnel tunnel) {
            super(tunnel);
        }

        @Override
        void received(RelaySignal signal, Bytes value) {
            throw new IllegalArgumentException("a delivery gets no " + signal);
        }

        @Override
        public void hasRoom() {}

        @Override
        public void closed() {
            ended.complete(true);
        }
    }

    private final NearGroup group;
    private final Map<String, String> values = new ConcurrentSkipListMap<>();
    private volatile CompletableFuture<?> sentScripts = CompletableFuture.completedFuture(true);

    public GroupNotices(NearGroup group) {
        this.group = group;
    }

    /// Keeps values for the members that will follow this node.
    public void keep(Map<String, String> changes) {
        if (group.isPossible()) {
            values.putAll(changes);
        }
    }

    /// Keeps the values that a client has set. A primary passes them on.
    public void spread(Map<String, String> changes) {
        keep(changes);
        if (group.role(System.nanoTime()).kind() == NearRole.Kind.PRIMARY) {
            group.members().forEach(member -> send(member, changes));
        }
    }

    /// A primary has the other members close their connections that match the filters.
    public void spreadKill(List<Bytes> filters) {
        if (group.role(System.nanoTime()).kind() == NearRole.Kind.PRIMARY) {
            for (var member : group.members()) {
                var _ = deliver(member, RelaySignal.KILL, filters);
            }
        }
    }

    /// A follower checks its logins itself, but the primary answers ACL LOG.
    public void reportFailedLogin(String user, String client) {
        var role = group.role(System.nanoTime());
        if (role.kind() == NearRole.Kind.FOLLOWER) {
            var _ =
                    deliver(
                            role.route(),
                            RelaySignal.FAILED_LOGIN,
                            List.of(Bytes.of(user), Bytes.of(client)));
        }
    }

    public void sendAll(NearRole.Route member) {
        send(member, values);
    }

    private void send(NearRole.Route member, Map<String, String> some) {
        var words = new ArrayList<Bytes>();
        some.forEach((name, value) -> words.addAll(List.of(Bytes.of(name), Bytes.of(value))));
        var _ = deliver(member, RelaySignal.SETTINGS, words);
    }

    /// A client that keeps its connection sends the text of a script only once.
    public void sendScripts(List<Bytes> texts) {
        sentScripts =
                CompletableFuture.allOf(
                        group.members().stream()
                                .map(member -> deliver(member, RelaySignal.SCRIPTS, texts))
                                .toArray(CompletableFuture<?>[]::new));
    }

    /// Completes when the other members have the latest [#sendScripts], or their tunnels have
    /// failed.
    public CompletableFuture<?> sentScripts() {
        return sentScripts;
    }

    private CompletableFuture<Boolean> deliver(
            NearRole.Route member, RelaySignal signal, List<Bytes> words) {
        if (words.isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        var out = new ByteWriter();
        out.writeAll(words, out::writeBytes);
        var delivery = group.open(member, Delivery::new);
        signal.sendWith(delivery.tunnel, out.toBytes());
        return delivery.ended;
    }
}
