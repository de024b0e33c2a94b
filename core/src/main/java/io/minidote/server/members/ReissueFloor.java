package io.minidote.server.members;

import io.minidote.clock.VectorClock;
import io.minidote.server.data.Contents;
import io.minidote.server.time.Times;
import java.time.Instant;
import java.util.Optional;

/// Keeps reissued updates from becoming stable while more of them follow, as an open view would.
///
/// An example: a forgotten replica gave a key an hour to live, and extended that in time. A day
/// later its successor reissues the first update, and the key has expired at once. If that update
/// became stable, a member would remove the key before the extension is reissued.
///
/// The floor rises again when an obstacle lasts, because a removal, memory and room on the disk
/// need stability. A reissue that is only slow or frozen keeps it.
final class ReissueFloor {

    /// The time at an obstacle after which the floor rises, in greetings.
    private static final int PATIENCE = 5;

    private final Times time;
    private final Contents data;

    /// Whether the node will tell the end of the reissue.
    private boolean hasBegun;

    /// The published clock before the first reissue; empty if the floor is free.
    private Optional<VectorClock> held = Optional.empty();

    private boolean isObstructed;

    /// The end of the hold, while the reissue is obstructed.
    private Instant until = Instant.MIN;

    ReissueFloor(Times time, Contents data) {
        this.time = time;
        this.data = data;
    }

    /// @param continues whether a run before this start may have held the floor
    void begin(boolean continues) {
        hasBegun = true;
        held = continues ? Optional.of(data.published().stable()) : Optional.empty();
    }

    /// Notes that an update is reissued or listed in this step.
    void hold() {
        if (hasBegun && !isHeld()) {
            held = Optional.of(data.published().clock());
        }
        extend();
    }

    void obstructed(boolean isNow) {
        if (!isHeld()) {
            held = Optional.empty();
        }
        if (isNow && !isObstructed) {
            extend();
        }
        isObstructed = isNow;
    }

    private void extend() {
        until = time.steady().plus(time.greetings(PATIENCE));
    }

    void end() {
        hasBegun = false;
        held = Optional.empty();
    }

    boolean isHeld() {
        return held.isPresent() && (!isObstructed || time.steady().isBefore(until));
    }

    /// The events of `clock` that may become stable.
    VectorClock floor(VectorClock clock) {
        return isHeld() ? clock.meet(held.orElseThrow()) : clock;
    }
}
