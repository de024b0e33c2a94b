package io.minidote.engine;

import io.minidote.engine.context.Outbox;
import java.time.Duration;
import java.time.Instant;

/// The pause between two pushes of own transactions to the peers.
///
/// The transactions of a pause leave in one message. Each message costs the sender and the receiver
/// system calls and a wake-up.
final class PushPause {

    /// With this number of bytes, a larger message saves little.
    static final int ENOUGH_BYTES = 32 << 10;

    private Duration length = Duration.ZERO;
    private Instant latestPush = Instant.MIN;

    void setLength(Duration length) {
        this.length = length;
    }

    boolean isOver(Instant now, Outbox outbox) {
        return length.isZero()
                || !now.isBefore(latestPush.plus(length))
                || outbox.sendableBytes() >= ENOUGH_BYTES;
    }

    void pushed(Instant now) {
        latestPush = now;
    }
}
