package io.minidote.replica;

import java.time.Duration;

/// The settings for the removal of expired content.
///
/// @param delay `expiry.delay`: how long after the last member has seen it expire the first one
///   takes it away; if that does not, the next one does as much later again
/// @param keys `limit.expired`: of how many keys, or fields of maps, in one transaction
/// @param perStep maximum expired keys that one step of a replica counts and reports; the same
///   number of maps with expired fields. Later steps take the others
public record ExpirySettings(Duration delay, int keys, int perStep) {

    /// The [#perStep] of a real node.
    public static final int PER_STEP = 10_000;

    public static final ExpirySettings USUAL = new ExpirySettings(Duration.ofSeconds(5), 1_000);

    public ExpirySettings(Duration delay, int keys) {
        this(delay, keys, PER_STEP);
    }

    public ExpirySettings {
        if (delay.isNegative() || keys < 1) {
            throw new IllegalArgumentException(
                    "expiry.delay is not negative and limit.expired at least 1, not %s and %d"
                            .formatted(delay, keys));
        }
    }
}
