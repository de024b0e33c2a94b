package io.minidote.state;

import java.time.Duration;

/// Limits of the remembered request ids. An id is kept for the whole time; a replica that has the
/// maximum number refuses new ones.
///
/// @param time `dedup.window.time`, by hybrid time
/// @param count `dedup.window.count`
public record DedupWindow(Duration time, int count) {

    public static final DedupWindow USUAL = new DedupWindow(Duration.ofHours(1), 10_000_000);

    public DedupWindow {
        if (time.isNegative() || count < 0) {
            throw new IllegalArgumentException(
                    "dedup.window is not negative: %s, %d requests".formatted(time, count));
        }
    }

    /// The number beyond which the oldest ids are dropped. Replicas that can't reach each other
    /// each accept `count` ids.
    public int kept() {
        return Math.clamp(2L * count, 0, Integer.MAX_VALUE);
    }
}
