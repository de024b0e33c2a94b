package io.minidote.server.members;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.server.data.Contents;
import io.minidote.server.data.OwnWrites;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.life.Life;
import java.util.Optional;

/// Keeps a node that returns from serving without its own acknowledged writes.
///
/// The forgotten replica has them, and waits in [RemovalWait]. Its successor answers `LOADING`
/// until the archived writes are in its view or listed. No time ends that wait. An operator ends it
/// by removing the obstacle that the answer names, or the archive.
final class ReturnHandler {

    private final ReplicaId self;
    private final Life life;
    private final Contents data;
    private final ReplicaOutput output;
    private final OwnWrites ownWrites;
    private final RemovalWait removalWait;
    private final ReissueFloor floor;

    /// Whether the view lacks archived writes.
    private boolean lacksWrites;

    private Action.Returning told = Action.Returning.READY;

    ReturnHandler(
            ReplicaId self,
            Life life,
            Contents data,
            ReplicaOutput output,
            OwnWrites ownWrites,
            RemovalWait removalWait,
            ReissueFloor floor) {
        this.floor = floor;
        this.self = self;
        this.life = life;
        this.data = data;
        this.output = output;
        this.ownWrites = ownWrites;
        this.removalWait = removalWait;
    }

    void handle(Input.OfReturn input) {
        switch (input) {
            case Input.Reissuing(var writes) -> {
                ownWrites.archived(writes);
                lacksWrites = true;
                life.reissuing(true);
                floor.begin(hasReissued());
            }
            case Input.ReissueWaits(var obstacle) -> {
                ownWrites.obstacle(obstacle);
                floor.obstructed(obstacle.isPresent());
            }
            case Input.AllReissued() -> {
                ownWrites.archived(Optional.of(VectorClock.EMPTY));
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
            var shown = data.published().clock();
            lacksWrites = ownWrites.archived().filter(shown::covers).isEmpty();
            life.reissuing(lacksWrites);
        }
        var removal = removalWait.obstacle();
        if (!removal.equals(told.obstacle())) {
            told = new Action.Returning(removal);
            output.emit(told);
        }
    }

    private boolean hasReissued() {
        return data.membership().reissued().keySet().stream()
                .anyMatch(it -> it.name().equals(self.name()));
    }
}
