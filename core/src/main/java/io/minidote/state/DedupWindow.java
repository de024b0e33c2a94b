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

    /// The weight of ids from which new ones are refused: a quarter of the memory for the data, and
    /// at least 1 MiB. Beyond twice that weight the oldest are dropped, as beyond [#kept]. Their
    /// repetitions are refused as new ids until their time is over.
    public static long bytes(long memory) {
        return Math.max(memory / 4, 1 << 20);
    }
}
