package io.minidote.server.exchange;

import io.minidote.server.data.Contents;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// The pause between two pushes of own transactions to the peers.
///
/// The transactions of a pause leave in one message. Each message costs the sender and the receiver
/// system calls and a wake-up.
///
/// The last transactions of a series wait for up to two pauses: 20 ms for distant peers, and 40 ms
/// at a saturated node. A crash in that time keeps them from the peers until the node returns.
public final class PushPause {

    /// With this number of bytes, a larger message saves little.
    public static final int ENOUGH_BYTES = 32 << 10;

    private Duration length = Duration.ZERO;
    private Optional<String> exempt = Optional.empty();
    private Instant latestPush = Instant.MIN;

    /// See [io.minidote.replica.Input.Pace].
    public void set(Duration length, Optional<String> exempt) {
        this.length = length;
        this.exempt = exempt;
    }

    public Optional<String> exempt() {
        return exempt;
    }

    public boolean isOver(Instant now, Contents data) {
        return length.isZero()
                || !now.isBefore(latestPush.plus(length))
                || data.sendableBytes() >= ENOUGH_BYTES;
    }

    public void pushed(Instant now) {
        latestPush = now;
    }
}
