package io.minidote.comparison;

import java.time.Duration;

/// The pace of comparisons.
///
/// @param every `compare.every`: the time between two in the background; zero for none
/// @param sliceBytes the maximum weight of the data in an average round
/// @param bytesPerSecond the weight of the data that is compared in a second in the background
/// @param historyBytes the growth of the history of changed keys while a view is held
/// @param bytesPerChange the weight that is compared for each change in the background
public record ComparisonSettings(
        Duration every,
        long sliceBytes,
        long bytesPerSecond,
        long historyBytes,
        long bytesPerChange) {

    /// Without changes a comparison is slower by this factor. It must not stop: defective memory
    /// also damages keys that no client changes.
    private static final int CALM = 16;

    public static final ComparisonSettings ON_REQUEST = usual(Duration.ZERO);

    /// With a pace that does not depend on changes.
    public ComparisonSettings(
            Duration every, long sliceBytes, long bytesPerSecond, long historyBytes) {
        this(every, sliceBytes, bytesPerSecond, historyBytes, Long.MAX_VALUE);
    }

    public static ComparisonSettings usual(Duration every) {
        return new ComparisonSettings(every, 8 << 20, 1 << 20, 16 << 20, 1 << 10);
    }

    /// The pause after a round in the background.
    public Duration pauseAfter(long bytes) {
        return Duration.ofMillis(1_000 * bytes / bytesPerSecond);
    }

    /// The longest wait for changes behind a pause. After [#every], another member would begin.
    Duration restAfter(Duration pause) {
        return Duration.ofMillis(Math.min((CALM - 1) * pause.toMillis(), every.toMillis() / 2));
    }
}
