package io.minidote.doors.redis.client;

import java.time.Duration;
import java.time.Instant;

/// The deadlines of requests that may have to wait for their session's clock.
///
/// All requests of a millisecond share one, so the node converts it to its steady clock only once.
/// From any thread.
public final class Deadlines {

    private static final long SHARED_NANOS = 1_000_000;

    /// @param made by [System#nanoTime]
    private record Deadline(long made, Instant at) {}

    private final Duration timeout;
    private volatile Deadline latest;

    Deadlines(Duration timeout) {
        this.timeout = timeout;
        latest = new Deadline(System.nanoTime(), Instant.now().plus(timeout));
    }

    /// @param now by [System#nanoTime]
    public Instant of(long now) {
        var deadline = latest;
        if (now - deadline.made() > SHARED_NANOS) {
            deadline = new Deadline(now, Instant.now().plus(timeout));
            latest = deadline;
        }
        return deadline.at();
    }
}
