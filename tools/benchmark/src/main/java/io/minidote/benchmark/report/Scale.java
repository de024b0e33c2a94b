package io.minidote.benchmark.report;

import java.time.Duration;
import java.util.List;

/// The amount of work.
///
/// @param requests of one run of redis-benchmark without a pipeline
/// @param keys how many keys there are, and members of a set, where it matters
/// @param load how long a load lasts whose rate is given
/// @param iteration the time of a round of a workload, and of an iteration of JMH
/// @param minute how long one lasts where it is looked at minute after minute
/// @param sizes of what grows: numbers of keys, and of members of a set
/// @param probes how often the time is taken until an update is visible
/// @param warmUp how long one process works at something before that counts
public record Scale(
        int requests,
        int keys,
        Duration load,
        Duration iteration,
        Duration minute,
        List<Integer> sizes,
        int probes,
        Duration warmUp) {

    public Scale {
        sizes = List.copyOf(sizes);
    }

    /// Long enough for figures that mean something.
    public static final Scale FULL =
            new Scale(
                    100_000,
                    1_000_000,
                    Duration.ofSeconds(5),
                    Duration.ofSeconds(1),
                    Duration.ofMinutes(1),
                    List.of(10_000, 1_000_000, 10_000_000),
                    2_000,
                    Duration.ofSeconds(5));

    /// The full data, with shorter rounds.
    public static final Scale SHORT =
            FULL.timed(Duration.ofSeconds(2), Duration.ofMillis(500), Duration.ofSeconds(3));

    /// Only shows that everything runs.
    public static final Scale QUICK =
            new Scale(
                    2_000,
                    5_000,
                    Duration.ofMillis(300),
                    Duration.ofMillis(20),
                    Duration.ofMillis(200),
                    List.of(500, 5_000),
                    50,
                    Duration.ofMillis(1));

    public Scale timed(Duration load, Duration iteration, Duration warmUp) {
        return new Scale(requests, keys, load, iteration, minute, sizes, probes, warmUp);
    }

    public boolean isQuick() {
        return keys == QUICK.keys;
    }

    /// How many requests one run has: the more go on their way at once, the more there are, so that
    /// each takes some seconds.
    public int requests(int pipeline) {
        return requests * Math.min(10, pipeline < 16 ? 1 : pipeline / 4);
    }
}
