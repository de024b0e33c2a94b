package io.minidote.engine.context;

import io.minidote.broadcast.PeerMessage.Phase;
import io.minidote.clock.VectorClock;
import io.minidote.life.LifeContext;
import io.minidote.life.Obstacle;
import io.minidote.life.Work;
import io.minidote.membership.Membership;
import io.minidote.replica.Action;
import java.util.Optional;

/// The replica as its [io.minidote.life.Life] sees it, and that life in words for the operator.
final class LifeFacts implements LifeContext {

    private final ReplicaContext context;

    LifeFacts(ReplicaContext context) {
        this.context = context;
    }

    @Override
    public Membership membership() {
        return context.membership();
    }

    @Override
    public boolean isIdentityChecked() {
        return context.identityCheck.isPassed();
    }

    @Override
    public boolean isNameInUse() {
        return context.identityCheck.isNameInUse();
    }

    @Override
    public boolean isCopy() {
        return context.identityCheck.copy().isPresent();
    }

    @Override
    public Optional<VectorClock> ownWrites() {
        return context.ownWrites.all(context.delivered());
    }

    @Override
    public void emit(Action action) {
        context.outbox.emit(action);
    }

    /// The gravest obstacle or the latest step, with the progress of a join or a state transfer.
    String progress() {
        var life = context.life;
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
            return context.identityCheck.progress();
        }
        var fetched = context.stateFetcher.progress();
        if (fetched.isPresent()) {
            return "%s: %s"
                    .formatted(life.isComplete() ? "catching up" : life.step(), fetched.get());
        }
        if (permits.has(Obstacle.REISSUING) && permits.allow(Work.SERVE)) {
            // Without that permit, the obstacle quotes this text.
            var obstacle = context.ownWrites.obstacle().filter(_ -> permits.allow(Work.MAINTAIN));
            return "repeating the writes of an earlier replica"
                    + obstacle.map(", which wait for "::concat).orElse("");
        }
        if (life.phase() != Phase.JOINING) {
            return life.step();
        }
        var delivered = context.delivered();
        var known = delivered;
        for (var peer : context.antiEntropy().peers()) {
            known = known.join(peer.clock());
        }
        return "%s: %d of %d updates".formatted(life.step(), delivered.total(), known.total());
    }
}
