package io.minidote.engine.failover;

import io.minidote.engine.context.ReplicaContext;
import io.minidote.life.Work;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Follows a catch-up or state transfer that has outlasted `start.catch-up`, while clients are
/// served.
final class LongCatchUp {
    private final ReplicaContext context;
    private final Presence presence;
    private final Supplier<CatchUpWait> waits;
    private @Nullable CatchUpWait current;

    /// The latest time without a state transfer.
    private Instant idle = Instant.EPOCH;

    /// Until this time, a state transfer continues a catch-up that was stuck.
    private Instant resumesUntil = Instant.MIN;

    LongCatchUp(ReplicaContext context, Presence presence, Supplier<CatchUpWait> waits) {
        this.context = context;
        this.presence = presence;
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
        resumesUntil = presence.now().plus(time);
    }

    void step(Duration longTransfer) {
        if (!context.stateFetcher.isAdvancing() || current != null || !context.may(Work.SERVE)) {
            idle = presence.now();
        } else if (presence.now().isBefore(resumesUntil)
                || !presence.now().isBefore(idle.plus(longTransfer))) {
            follow(waits.get());
        }
        if (current != null && current.step() != CatchUpWait.State.ADVANCING) {
            current = null;
        }
    }
}
