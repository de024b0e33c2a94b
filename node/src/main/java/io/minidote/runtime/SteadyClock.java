package io.minidote.runtime;

import java.time.Duration;
import java.time.Instant;

/// The clock for deadlines and waiting. It begins with the time of day, and ignores later changes
/// of the system's clock.
public final class SteadyClock {

    private static final Duration LONGEST = Duration.ofDays(365);

    private record Deadline(Instant wall, Instant here) {}

    private volatile Deadline latest = new Deadline(Instant.EPOCH, Instant.EPOCH);

    private final Instant began = Instant.now();
    private final long beganNanos = System.nanoTime();

    public Instant now() {
        return began.plusNanos(System.nanoTime() - beganNanos);
    }

    /// Converts a deadline by the system's clock into one by this clock.
    public Instant deadline(Instant wall) {
        var last = latest;
        if (last.wall() != wall) { // requests that are read together share theirs
            var left = Duration.between(Instant.now(), wall);
            if (left.abs().compareTo(LONGEST) > 0) {
                left = left.isNegative() ? LONGEST.negated() : LONGEST;
            }
            last = new Deadline(wall, now().plus(left));
            latest = last;
        }
        return last.here();
    }
}
