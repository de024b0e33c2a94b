package io.minidote.server.failover;

import io.minidote.server.exchange.Transfers;
import io.minidote.server.life.LifeState;
import io.minidote.server.life.Work;
import io.minidote.server.peers.Availability;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Follows a catch-up or state transfer that has outlasted `start.catch-up`, while clients are
/// served.
final class LongCatchUp {
    private final LifeState life;
    private final Transfers exchange;
    private final Availability availability;
    private final Supplier<CatchUpWait> waits;
    private @Nullable CatchUpWait current;

    /// The latest time without a state transfer.
    private Instant idle = Instant.EPOCH;

    /// Until this time, a state transfer continues a catch-up that was stuck.
    private Instant resumesUntil = Instant.MIN;

    LongCatchUp(
            LifeState life,
            Transfers exchange,
            Availability availability,
            Supplier<CatchUpWait> waits) {
        this.life = life;
        this.exchange = exchange;
        this.availability = availability;
        this.waits = waits;
    }

    /// Null unless the replica is behind.
    @Nullable CatchUpWait current() {
        return current;
    }

    void follow(CatchUpWait wait) {
        current = wait;
        resumesUntil = Instant.MIN;
    }

    void followTransferWithin(Duration time) {
        resumesUntil = availability.now().plus(time);
    }

    void step(Duration longTransfer) {
        if (!exchange.isFetchAdvancing() || current != null || !life.may(Work.SERVE)) {
            idle = availability.now();
        } else if (availability.now().isBefore(resumesUntil)
                || !availability.now().isBefore(idle.plus(longTransfer))) {
            follow(waits.get());
        }
        if (current != null && current.step() != CatchUpWait.State.ADVANCING) {
            current = null;
        }
    }
}
