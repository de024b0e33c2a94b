package io.minidote.engine;

import io.minidote.clock.VectorClock;
import io.minidote.engine.context.ReplicaContext;
import java.time.Instant;
import java.util.Optional;

/// Keeps reissued updates from becoming stable while more of them follow, as an open view would.
///
/// An example: a forgotten replica gave a key an hour to live, and extended that in time. A day
/// later its successor reissues the first update, and the key has expired at once. If that update
/// became stable, a member would remove the key before the extension is reissued.
///
/// The floor rises again when the reissues stall, because they may wait for a removal or for
/// memory. Both need stability.
final class ReissueFloor {

    /// The time without a reissue after which the floor rises, in greetings.
    private static final int PATIENCE = 5;

    private final ReplicaContext context;

    /// The published clock before the first reissue; empty if the floor is free.
    private Optional<VectorClock> held = Optional.empty();

    private Instant until = Instant.MIN;

    ReissueFloor(ReplicaContext context) {
        this.context = context;
    }

    /// Notes that an update is reissued or listed in this step.
    void hold() {
        if (!isHeld()) {
            held = Optional.of(context.published().clock());
        }
        until = context.time.steady().plus(context.time.greetings(PATIENCE));
    }

    void release() {
        held = Optional.empty();
    }

    boolean isHeld() {
        return held.isPresent() && context.time.steady().isBefore(until);
    }

    /// The events of `clock` that may become stable.
    VectorClock floor(VectorClock clock) {
        return isHeld() ? clock.meet(held.orElseThrow()) : clock;
    }
}
