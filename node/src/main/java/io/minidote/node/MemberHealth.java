package io.minidote.node;

import io.minidote.broadcast.PeerMessage.Health;
import io.minidote.clock.ReplicaId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Asks the members for their health, and keeps their answers. For any thread.
///
/// A question is a [Health] that is not healthy. It has no address, but may have words in that
/// place.
final class MemberHealth {
    /// The sender refuses writes, and is healthy otherwise.
    private static final String UNWRITABLE = "unwritable";

    /// The sender has named the receiver to Sentinel clients.
    private static final String REFERS = "refers";

    /// The time for which an answer of a member counts.
    private static final Duration VALID = Duration.ofSeconds(3);

    /// The maximum wait of [#askAndWait]. A member in trouble sends its own question sooner.
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    /// @param at by [System#nanoTime]
    private record Healthy(String name, boolean takesWrites, String redisAddress, long at) {}

    private final NodeRuntime node;

    /// The latest answers, by the names of the members.
    private final Map<String, Healthy> healthy = new ConcurrentHashMap<>();

    /// Completed by the next message of each member.
    private final Map<String, CompletableFuture<Boolean>> awaited = new ConcurrentHashMap<>();

    /// The member that Sentinel clients were sent to last.
    private volatile String referredTo = "";

    private volatile boolean hasReferredClients;

    MemberHealth(NodeRuntime node) {
        this.node = node;
    }

    /// @param isOnlyUnwritable whether this node is healthy, apart from refusing writes
    void ask(boolean isOnlyUnwritable) {
        for (var member : members()) {
            var words = new ArrayList<String>();
            if (isOnlyUnwritable) {
                words.add(UNWRITABLE);
            }
            if (member.equals(referredTo)) {
                words.add(REFERS);
            }
            node.send(member, new Health(false, String.join(" ", words)));
        }
    }

    /// Asks, and completes when the connected members that may take writes have answered.
    CompletableFuture<?> askAndWait(boolean isOnlyUnwritable) {
        var refusing = fresh().filter(it -> !it.takesWrites()).map(Healthy::name).toList();
        var answers =
                members().stream()
                        .filter(name -> isConnected(name) && !isReadOnly(name))
                        .filter(name -> !refusing.contains(name))
                        .map(name -> awaited.computeIfAbsent(name, _ -> new CompletableFuture<>()))
                        .toArray(CompletableFuture<?>[]::new);
        ask(isOnlyUnwritable);
        return CompletableFuture.allOf(answers)
                .thenApply(_ -> true)
                .completeOnTimeout(false, PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
    }

    /// The names of the other members .
    private List<String> members() {
        return node.loop.status().stream()
                .flatMap(status ->
                        status.membership().countedBy(status.self()).stream()
                                .filter(member -> !member.equals(status.self())))
                .map(ReplicaId::name)
                .toList();
    }

    /// Whether a node is connected that may take the clients of this one: no edge for a hub, and no
    /// hub for an edge.
    boolean isAnyConnected() {
        var membership = node.view().membership();
        var others =
                membership.members().stream()
                        .filter(member -> !membership.counts(node.storage.replica(), member))
                        .map(ReplicaId::name)
                        .toList();
        return node.link.stream()
                .flatMap(link -> link.status().peers().entrySet().stream())
                .anyMatch(peer -> peer.getValue().connected() && !others.contains(peer.getKey()));
    }

    private boolean isConnected(String member) {
        return node.link
                .map(link -> link.status().peers().get(member))
                .filter(peer -> peer.connected())
                .isPresent();
    }

    private boolean isReadOnly(String member) {
        return node.view().move().isReadOnly(member);
    }

    void told(String peer, Health health) {
        var now = System.nanoTime();
        if (health.isHealthy()) {
            healthy.put(peer, new Healthy(peer, true, health.redisAddress(), now));
        } else {
            var words = List.of(health.redisAddress().split(" ", -1));
            if (words.contains(REFERS)) {
                hasReferredClients = true;
            }
            if (words.contains(UNWRITABLE)) {
                healthy.put(peer, new Healthy(peer, false, "", now));
            } else {
                healthy.remove(peer);
            }
        }
        endWait(peer);
    }

    void disconnected(String peer) {
        healthy.remove(peer);
        endWait(peer);
    }

    private void endWait(String peer) {
        var waiting = awaited.remove(peer);
        if (waiting != null) {
            waiting.complete(true);
        }
    }

    boolean isAnyHealthy() {
        return fresh().findAny().isPresent();
    }

    /// Whether a healthy member takes writes.
    boolean isAnyWritable() {
        return writable().findAny().isPresent();
    }

    /// See [Readiness#substitute].
    Optional<String> substitute() {
        return best().map(Healthy::redisAddress);
    }

    void refer() {
        best().ifPresent(member -> referredTo = member.name());
    }

    boolean hasReferredClients() {
        return hasReferredClients;
    }

    private Optional<Healthy> best() {
        return writable()
                .filter(member -> !member.redisAddress().isEmpty())
                .min(Comparator.comparing(Healthy::name));
    }

    private Stream<Healthy> writable() {
        return fresh().filter(member -> member.takesWrites() && !isReadOnly(member.name()));
    }

    private Stream<Healthy> fresh() {
        var now = System.nanoTime();
        return healthy.values().stream().filter(member -> now - member.at() < VALID.toNanos());
    }
}
