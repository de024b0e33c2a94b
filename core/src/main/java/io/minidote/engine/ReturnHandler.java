package io.minidote.engine;

import io.minidote.clock.VectorClock;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import java.util.Optional;

/// Keeps a node that returns from serving without its own acknowledged writes.
///
/// The forgotten replica has them, and waits in [RemovalWait]. Its successor answers `LOADING`
/// until the archived writes are in its view or listed. No time ends that wait. An operator ends it
/// by removing the obstacle that the answer names, or the archive.
final class ReturnHandler {

    private final ReplicaContext context;
    private final RemovalWait removalWait;
    private final ReissueFloor floor;

    /// Whether the view lacks archived writes.
    private boolean lacksWrites;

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
                floor.begin(hasReissued());
            }
            case Input.ReissueWaits(var obstacle) -> {
                context.ownWrites.obstacle(obstacle);
                floor.obstructed(obstacle.isPresent());
            }
            case Input.AllReissued() -> {
                context.ownWrites.archived(Optional.of(VectorClock.EMPTY));
                floor.end();
            }
        }
        step();
    }

    boolean isIdle() {
        return !lacksWrites && told.obstacle().isEmpty() && !floor.isHeld();
    }

    /// Follows the published view, and tells the node each change of its readiness.
    void step() {
        if (lacksWrites) {
            var shown = context.published().clock();
            lacksWrites = context.ownWrites.archived().filter(shown::covers).isEmpty();
            context.life.reissuing(lacksWrites);
        }
        var removal = removalWait.obstacle();
        if (!removal.equals(told.obstacle())) {
            told = new Action.Returning(removal);
            context.outbox.emit(told);
        }
    }

    private boolean hasReissued() {
        return context.membership().reissued().keySet().stream()
                .anyMatch(it -> it.name().equals(context.self.name()));
    }
}
