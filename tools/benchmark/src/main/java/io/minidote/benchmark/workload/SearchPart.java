package io.minidote.benchmark.workload;

import java.util.Locale;

/// The parts of the measurement `search`.
public enum SearchPart {
    QUERIES,
    MILLION,
    VECTORS,
    UNINDEXED;

    @Override
    public String toString() {
        return "search-" + name().toLowerCase(Locale.ROOT);
    }
}
