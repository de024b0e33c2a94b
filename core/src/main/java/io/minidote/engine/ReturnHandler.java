package io.minidote.engine;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.life.Work;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;

/// Keeps a node that returns from being ready while it lacks its own acknowledged writes.
///
/// The forgotten replica waits in [RemovalWait]. Its successor answers `LOADING` until the archived
/// writes are in its view or listed. If their repetition stalls, because it waits for a removal or
/// for memory, the successor serves without being ready.
final class ReturnHandler {

    /// The time without progress after which clients are served, in greetings.
    private static final int PATIENCE = 5;

    private final ReplicaContext context;
    private final RemovalWait removalWait;
    private final ReissueFloor floor;

    /// Whether the view lacks archived writes.
    private boolean lacksWrites;

    private Map<ReplicaId, Long> reissued = Collections.emptyMap();
    private Optional<Instant> progressAt = Optional.empty();
    private Action.Returning told = Action.Returning.READY;

    ReturnHandler(ReplicaContext context, RemovalWait removalWait, ReissueFloor floor) {
        this.floor = floor;
        this.context = context;
        this.removalWait = removalWait;
    }

    void handle(Input.OfReturn input) {
        switch (input) {
            case Input.Reissuing(var writes) -> {
                context.ownWrites.archived(writes);
                lacksWrites = true;
                context.life.reissuing(true);
            }
            case Input.AllReissued() -> {
                context.ownWrites.archived(Optional.of(VectorClock.EMPTY));
                floor.release();
            }
        }
        step();
    }

    boolean isIdle() {
        return told.obstacle().isEmpty() && !floor.isHeld();
    }

    /// Follows the published view, and tells the node each change of its readiness.
    void step() {
        if (lacksWrites) {
            var shown = context.published().clock();
            lacksWrites = context.ownWrites.archived().filter(shown::covers).isEmpty();
            if (!lacksWrites || hasStalled()) {
                context.life.reissuing(false);
            }
        }
        var removal = removalWait.obstacle();
        var obstacle = lacksWrites ? Optional.of(lackOfWrites()) : removal;
        if (!obstacle.equals(told.obstacle()) || removal.isPresent() != told.isForgotten()) {
            told = new Action.Returning(obstacle, removal.isPresent());
            context.outbox.emit(told);
        }
    }

    private boolean hasStalled() {
        var now = context.time.steady();
        var latest = context.membership().reissued();
        if (progressAt.isEmpty() || !context.may(Work.SERVE) || !latest.equals(reissued)) {
            reissued = latest;
            progressAt = Optional.of(now);
        }
        return !now.isBefore(progressAt.get().plus(context.time.greetings(PATIENCE)));
    }

    private String lackOfWrites() {
        var awaitsRemoval =
                context.membership().members().stream()
                        .anyMatch(it ->
                                it.name().equals(context.self.name()) && !it.equals(context.self));
        return awaitsRemoval
                ? "this node repeats its archived writes when all members have taken part in the"
                        + " removal of its earlier replica"
                : "this node has yet to repeat its archived writes; its log names any obstacle";
    }
}
