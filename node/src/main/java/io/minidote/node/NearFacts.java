package io.minidote.node;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.eviction.Eviction;
import io.minidote.near.Fitness;
import io.minidote.near.NearMessage;
import io.minidote.near.host.HostNode;
import io.minidote.replica.Input;
import io.minidote.replica.ReplicaAccess.Serving;
import io.minidote.state.View;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// A running node as its group sees it.
record NearFacts(NodeRuntime node, Eviction eviction) implements HostNode {

    /// A primary yields after a turn of this length. Shorter ones are no failure.
    private static final Duration LONGEST_TURN = Duration.ofSeconds(10);

    @Override
    public ReplicaId replica() {
        return node.storage.replica();
    }

    @Override
    public View view() {
        return node.view();
    }

    @Override
    public Optional<Path> folder() {
        return node.storage.folder();
    }

    @Override
    public Fitness fitness() {
        if (!node.isComplete() || node.serving() instanceof Serving.NotYet) {
            return Fitness.LOADING;
        }
        if (node.failover.isDraining() || node.isClosing()) {
            return Fitness.STOPPING;
        }
        return node.readiness.suitsClients()
                        && node.loop.sinceTurnBegan().compareTo(LONGEST_TURN) < 0
                ? Fitness.FIT
                : Fitness.TROUBLED;
    }

    @Override
    public boolean isReadOnly() {
        return view().move().isReadOnly(node.name);
    }

    @Override
    public boolean send(String peer, NearMessage message) {
        return node.send(peer, new PeerMessage.Near(message));
    }

    @Override
    public boolean isDown(String peer) {
        return node.link.isPresent() && node.link.get().isDown(peer);
    }

    @Override
    public void afterCopies(VectorClock clock, List<String> hubs, Duration limit, Runnable then) {
        RequestQueue.ask(
                node,
                _ -> then.run(),
                id -> new Input.Acknowledge(id, clock, hubs.size(), hubs, node.deadline(limit)));
    }

    @Override
    public void follows(boolean hasPrimary) {
        eviction.setFollowsPrimary(hasPrimary);
    }
}
