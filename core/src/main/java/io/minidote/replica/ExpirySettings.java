package io.minidote.replica;

import io.minidote.clock.HybridTime;
import java.time.Duration;

/// The settings for the removal of expired content.
///
/// @param delay `expiry.delay`: how long after the last member has seen it expire the first one
///   takes it away; if that does not, the next one does as much later again
/// @param keys `limit.expired`: of how many keys, or fields of maps, in one transaction
/// @param perStep maximum expired keys that one step of a replica counts and reports; the same
///   number of maps with expired fields. Later steps take the others
/// @param tolerance a life may end a value that begins up to this long after its end. A replica
///   marks its new values while it lacks reports that are older
public record ExpirySettings(Duration delay, int keys, int perStep, Duration tolerance) {

    /// The [#tolerance] of a real node: more than the delay of reports between distant sites.
    public static final Duration TOLERANCE = Duration.ofMillis(250);

    /// The [#perStep] of a real node.
    public static final int PER_STEP = 10_000;

    public static final ExpirySettings USUAL = new ExpirySettings(Duration.ofSeconds(5), 1_000);

    public ExpirySettings(Duration delay, int keys) {
        this(delay, keys, PER_STEP);
    }

    public ExpirySettings(Duration delay, int keys, int perStep) {
        this(delay, keys, perStep, TOLERANCE);
    }

    /// Whether a replica may lack a life that ended more than the tolerance ago.
    ///
    /// @param complete it has all updates of the members up to this time
    public boolean mayLackLives(HybridTime complete, HybridTime now) {
        return now.millis() - complete.millis() > tolerance.toMillis();
    }

    public ExpirySettings {
        if (delay.isNegative() || keys < 1) {
            throw new IllegalArgumentException(
                    "expiry.delay is not negative and limit.expired at least 1, not %s and %d"
                            .formatted(delay, keys));
        }
    }
}
