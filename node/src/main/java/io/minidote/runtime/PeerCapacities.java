package io.minidote.runtime;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.PeerMessage.Capacity;
import io.minidote.clock.ReplicaId;
import io.minidote.codec.PeerCodec;
import io.minidote.link.Link;
import io.minidote.link.Priority;
import io.minidote.state.View;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// The size of the data that each connected peer can hold, as the peers report it: within two
/// seconds of a change or a new connection, and twice a minute. Between an edge and its hub, an
/// unchanged report is not repeated.
///
/// All nodes hold the same data, so what one node accepts has to fit into the others.
public final class PeerCapacities {

    private static final Duration TELL_EVERY = Duration.ofSeconds(2);
    private static final Duration REPEAT_EVERY = Duration.ofSeconds(30);

    private record Told(Capacity capacity, Instant at) {}

    private final Optional<Link> link;
    private final Map<String, Capacity> peers = new ConcurrentHashMap<>();

    /// The latest report to each connected peer.
    private final Map<String, Told> told = new ConcurrentHashMap<>();

    private volatile Instant next = Instant.EPOCH;

    PeerCapacities(Optional<Link> link) {
        this.link = link;
    }

    /// Reports the capacity of this node to the peers, if a report is due and this node has data.
    void tell(Instant now, ReplicaId self, View view, Supplier<Capacity> own) {
        if (link.isEmpty() || view.membership().members().isEmpty() || now.isBefore(next)) {
            return;
        }
        next = now.plus(TELL_EVERY);
        var capacity = own.get();
        var question =
                new Envelope(self, view.membership().cluster(), new PeerMessage.AskForCapacity());
        var message = PeerCodec.write(new Envelope(self, view.membership().cluster(), capacity));
        var edges =
                view.membership().edges().keySet().stream()
                        .map(ReplicaId::name)
                        .collect(Collectors.toSet());
        var isEdge = view.membership().isEdge(self);
        link.get()
                .status()
                .peers()
                .forEach((peer, counts) -> {
                    if (counts.connected() && !peers.containsKey(peer)) {
                        link.get().send(peer, PeerCodec.write(question), Priority.URGENT);
                    }
                    var repeats = isEdge == edges.contains(peer);
                    if (counts.connected() && isDue(peer, capacity, now, repeats)) {
                        told.put(peer, new Told(capacity, now));
                        link.get().send(peer, message, Priority.URGENT);
                    }
                });
    }

    private boolean isDue(String peer, Capacity capacity, Instant now, boolean repeats) {
        var before = told.get(peer);
        return before == null
                || repeats && !now.isBefore(before.at().plus(REPEAT_EVERY))
                || capacity.memory() != before.capacity().memory()
                || Math.abs(capacity.snapshot() - before.capacity().snapshot())
                        > capacity.snapshot() / 64;
    }

    public void told(String peer, Capacity capacity) {
        peers.put(peer, capacity);
    }

    /// Makes the next turn report to this peer.
    public void asked(String peer) {
        told.remove(peer);
        next = Instant.EPOCH;
    }

    public void disconnected(String peer) {
        peers.remove(peer);
        told.remove(peer);
    }

    /// The latest reports by the names of the peers.
    public Map<String, Capacity> reports() {
        return Map.copyOf(peers);
    }
}
