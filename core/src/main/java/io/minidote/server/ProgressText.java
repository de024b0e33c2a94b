package io.minidote.server;

import io.minidote.broadcast.PeerMessage.Phase;
import io.minidote.server.data.Contents;
import io.minidote.server.data.OwnWrites;
import io.minidote.server.exchange.Transfers;
import io.minidote.server.integrity.IdentityCheck;
import io.minidote.server.life.LifeState;
import io.minidote.server.life.Obstacle;
import io.minidote.server.life.Work;

/// The life of a replica in words, for the operator and for refused clients.
final class ProgressText {

    private final LifeState life;
    private final Contents data;
    private final Transfers exchange;
    private final OwnWrites ownWrites;
    private final IdentityCheck identityCheck;

    ProgressText(
            LifeState life,
            Contents data,
            Transfers exchange,
            OwnWrites ownWrites,
            IdentityCheck identityCheck) {
        this.life = life;
        this.data = data;
        this.exchange = exchange;
        this.ownWrites = ownWrites;
        this.identityCheck = identityCheck;
    }

    /// The gravest obstacle or the latest step, with the progress of a join or a state transfer.
    String progress() {

        var permits = life.permits();
        if (life.isPaused()) {
            return life.step();
        }
        if (permits.has(Obstacle.EXPELLED)) {
            return "the cluster has expelled this node";
        }
        if (permits.has(Obstacle.LEAVE_ANNOUNCED)) {
            return "leaving the cluster";
        }
        if (permits.has(Obstacle.UNCHECKED)) {
            return identityCheck.progress();
        }
        var fetched = exchange.fetchProgress();
        if (fetched.isPresent()) {
            return "%s: %s"
                    .formatted(life.isComplete() ? "catching up" : life.step(), fetched.get());
        }
        if (permits.has(Obstacle.REISSUING) && permits.allow(Work.SERVE)) {
            // Without that permit, the obstacle quotes this text.
            var obstacle = ownWrites.obstacle().filter(_ -> permits.allow(Work.MAINTAIN));
            return "repeating the writes of an earlier replica"
                    + obstacle.map(", which wait for "::concat).orElse("");
        }
        if (life.phase() != Phase.JOINING) {
            return life.step();
        }
        var delivered = data.delivered();
        var known = delivered;
        for (var peer : exchange.peers()) {
            known = known.join(peer.clock());
        }
        return "%s: %d of %d updates".formatted(life.step(), delivered.total(), known.total());
    }
}
