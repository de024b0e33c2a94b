package io.minidote.benchmark.workload;

import java.util.Locale;
import java.util.SplittableRandom;

/// Data that applications keep, for measurements of memory.
public enum DataSet {
    STRINGS,
    STRINGS_EX,
    SESSIONS,
    LEADERBOARD,
    STREAM;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// @param size the number of sessions; the other sets have twice as many entries
    public Steps steps(int size) {
        var random = new SplittableRandom(1);
        return Steps.of(
                this == SESSIONS ? size : 2 * size,
                i ->
                        switch (this) {
                            case STRINGS -> "SET k:" + i + " " + Workload.SHORT;
                            case STRINGS_EX -> "SET k:" + i + " " + Workload.SHORT + " EX 3600";
                            case SESSIONS -> Workload.session(i, i);
                            case LEADERBOARD -> "ZADD top " + random.nextInt(size) + " player:" + i;
                            case STREAM -> "XADD e * kind click data " + Workload.SHORT;
                        });
    }
}
