package io.minidote.benchmark.system;

import java.util.Arrays;

/// The durations of many events.
public final class Latencies {

    private final long[] sorted;

    /// @param nanos of each, at least one
    public Latencies(long[] nanos) {
        if (nanos.length == 0) {
            throw new IllegalArgumentException("latencies of nothing");
        }
        sorted = nanos.clone();
        Arrays.sort(sorted);
    }

    /// How long it took at most for so many in a hundred.
    public double millis(double percent) {
        var rank = (int) Math.ceil(sorted.length * percent / 100);
        return sorted[Math.clamp(rank, 1, sorted.length) - 1] / 1e6;
    }
}
