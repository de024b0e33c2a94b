package io.minidote.server.intake;

import io.minidote.broadcast.AntiEntropy.PeerState;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.eviction.Eviction;
import io.minidote.server.data.Contents;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.exchange.Exchange;
import io.minidote.server.peers.Presence;
import io.minidote.server.time.Times;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Lets a full hub exceed its memory for the frames of a scoped edge, if together they shrink its
/// data. The hub takes no state from such an edge, so it can't skip the peak of that edge's data.
///
/// The hub weighs the keys that the edge may write, and asks the edge for the same weight. If that
/// is lower, it takes all frames up to the edge's clock while the process has room.
public final class Overdraft {

    /// The intervals between two passes of a hub over its data.
    private static final int REST = 5;

    private final Eviction eviction;
    private final Presence peers;
    private final Times time;
    private final Contents data;
    private final Exchange exchange;
    private final ReplicaOutput output;

    private @Nullable ScopeWeighing running;

    /// At an edge, the hubs that wait for its weight.
    private final SortedSet<ReplicaId> askers = new TreeSet<>();

    /// At a full hub, its latest weights.
    private @Nullable ScopeWeighing finished;

    private Instant nextPass = Instant.MIN;

    /// By edge, the events that are taken beyond the limit.
    private final Map<ReplicaId, VectorClock> granted = new TreeMap<>();

    Overdraft(
            Eviction eviction,
            Presence peers,
            Times time,
            Contents data,
            Exchange exchange,
            ReplicaOutput output) {
        this.eviction = eviction;
        this.peers = peers;
        this.time = time;
        this.data = data;
        this.exchange = exchange;
        this.output = output;
    }

    boolean admits(Frame frame) {
        return !eviction.isProcessFull()
                && granted.values().stream().anyMatch(clock -> clock.contains(frame.first()));
    }

    public boolean isIdle() {
        return running == null;
    }

    /// @param isFull whether the data has filled `memory.reserve`
    void tick(boolean isFull) {
        if (peers.isEdge()) {
            answer();
        } else if (isFull) {
            ask();
        } else {
            running = null;
            finished = null;
            granted.clear();
        }
    }

    private void ask() {
        if (!peers.servesEdges() || running == null && time.steady().isBefore(nextPass)) {
            return;
        }
        var membership = data.membership();
        var edges = edgesWithNews();
        nextPass = time.steady().plus(time.retries(REST));
        if (running == null) {
            running =
                    new ScopeWeighing(
                            edges.stream().map(membership::scope).toList(),
                            data.published().objects());
        }
        if (running.step(data.published().objects())) {
            finished = running;
            running = null;
            granted.keySet().retainAll(edges);
            edges.forEach(edge -> output.send(edge.name(), new PeerMessage.AskForWeight()));
        }
    }

    private List<ReplicaId> edgesWithNews() {
        return exchange.peers().stream()
                .filter(peer -> peer.connected() && !data.delivered().covers(peer.clock()))
                .map(PeerState::replica)
                .filter(data.membership()::isScoped)
                .toList();
    }

    private void answer() {
        if (running != null && running.step(data.published().objects())) {
            var weight = new PeerMessage.Weight(data.published().clock(), running.of(data.scope()));
            askers.forEach(hub -> output.send(hub.name(), weight));
            askers.clear();
            running = null;
        }
    }

    public void received(ReplicaId from, PeerMessage.OfWeight message) {
        switch (message) {
            case PeerMessage.AskForWeight() -> {
                if (exchange.scopes().isScoped() && peers.isHub(from)) {
                    askers.add(from);
                    if (running == null) {
                        running =
                                new ScopeWeighing(
                                        List.of(data.scope()), data.published().objects());
                    }
                }
            }
            case PeerMessage.Weight(var clock, var bytes) -> {
                if (finished == null || bytes >= finished.of(data.membership().scope(from))) {
                    granted.remove(from);
                } else if (granted.put(from, clock) == null) {
                    output.note(
                            "the updates of the edge %s remove more than they add: they are taken in although the memory is full"
                                    .formatted(from.name()));
                }
            }
        }
    }
}
