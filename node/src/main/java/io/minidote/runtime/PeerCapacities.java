package io.minidote.runtime;

import io.minidote.broadcast.Envelope;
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

/// The size of the data that each connected peer can hold, as the peers report it: within two
/// seconds of a change or a new connection, and twice a minute.
///
/// All nodes hold the same data, so what one node accepts has to fit into the others.
public final class PeerCapacities {

    private static final Duration TELL_EVERY = Duration.ofSeconds(2);
    private static final Duration REPEAT_EVERY = Duration.ofSeconds(30);

    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(7);

    private record Told(Capacity capacity, Instant at) {}

    private final Optional<Link> link;
    private final Map<String, Capacity> peers = new ConcurrentHashMap<>();

    /// The latest report to each connected peer.
    private final Map<String, Told> told = new ConcurrentHashMap<>();

    /// Only the thread that takes a turn changes it.
    private volatile Instant next = Instant.EPOCH;

    PeerCapacities(Optional<Link> link) {
        this.link = link;
    }

    /// Reports the capacity of this node to the peers, if a report is due and all peers can read
    /// it.
    void tell(Instant now, ReplicaId self, View view, Supplier<Capacity> own) {
        if (link.isEmpty() || !view.isUpgraded() || now.isBefore(next)) {
            return;
        }
        next = now.plus(TELL_EVERY);
        var capacity = own.get();
        var message = PeerCodec.write(new Envelope(self, view.membership().cluster(), capacity));
        link.get()
                .status()
                .peers()
                .forEach((peer, counts) -> {
                    if (counts.connected() && isDue(peer, capacity, now)) {
                        told.put(peer, new Told(capacity, now));
                        link.get().send(peer, message, Priority.URGENT);
                    }
                });
    }

    /// A peer that has not reported may not know its cluster yet, and then ignores reports.
    private boolean isDue(String peer, Capacity capacity, Instant now) {
        var before = told.get(peer);
        return before == null
                || !peers.containsKey(peer)
                || !now.isBefore(before.at().plus(REPEAT_EVERY))
                || capacity.memory() != before.capacity().memory()
                || Math.abs(capacity.snapshot() - before.capacity().snapshot())
                        > capacity.snapshot() / 64;
    }

    /// A peer repeats its report while it lacks that of this node. So each report is answered,
    /// unless it may be an answer itself.
    public void told(String peer, Capacity capacity) {
        var before = told.get(peer);
        if (peers.put(peer, capacity) == null
                || before != null && before.at().plus(ANSWER_WITHIN).isBefore(next)) {
            told.remove(peer);
        }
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
