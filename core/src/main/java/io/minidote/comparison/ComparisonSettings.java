package io.minidote.comparison;

import java.time.Duration;

/// The pace of comparisons.
///
/// @param every `compare.every`: the time between two in the background; zero for none
/// @param sliceBytes the maximum weight of the data in an average round
/// @param bytesPerSecond the weight of the data that is compared in a second in the background
/// @param historyBytes the growth of the history of changed keys while a view is held
public record ComparisonSettings(
        Duration every, long sliceBytes, long bytesPerSecond, long historyBytes) {
    public static final ComparisonSettings ON_REQUEST = usual(Duration.ZERO);

    public static ComparisonSettings usual(Duration every) {
        return new ComparisonSettings(every, 8 << 20, 1 << 20, 16 << 20);
    }

    /// The pause after a round in the background.
    public Duration pauseAfter(long bytes) {
        return Duration.ofMillis(1_000 * bytes / bytesPerSecond);
    }
}
