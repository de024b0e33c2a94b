package io.minidote.broadcast;

import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// The dependencies of recent transactions: their `after`, by their last dots.
///
/// A brief frame names direct dependencies only. These clocks restore the others. Each future
/// transaction follows all stable ones, so of these it can name only the latest of each origin.
/// While a member is absent, the oldest clocks are dropped at [#MOST_BYTES].
final class DependencyCache {

    /// With a hundred replicas, the latest six thousand transactions.
    static final int MOST_BYTES = 8 << 20;

    /// Up to this number of replicas no frame is shortened, so no clock is kept.
    private static final int FEW = 4;

    private final LinkedHashMap<Dot, VectorClock> unstable = new LinkedHashMap<>();

    /// Never iterated.
    private final Map<ReplicaId, Map.Entry<Dot, VectorClock>> latestStable = new HashMap<>();

    private long bytes;

    void add(Tagged<?> tagged) {
        var after = tagged.after();
        if (after.size() <= FEW || unstable.putIfAbsent(tagged.last(), after) != null) {
            return;
        }
        bytes += weight(after);
        while (bytes > MOST_BYTES) {
            removeOldest();
        }
    }

    void stabilize(VectorClock stable) {
        while (!unstable.isEmpty() && stable.contains(unstable.firstEntry().getKey())) {
            var oldest = removeOldest();
            latestStable.put(oldest.getKey().replica(), oldest);
        }
    }

    Optional<VectorClock> get(Dot last) {
        var latest = latestStable.get(last.replica());
        return latest != null && latest.getKey().equals(last)
                ? Optional.of(latest.getValue())
                : Optional.ofNullable(unstable.get(last));
    }

    private Map.Entry<Dot, VectorClock> removeOldest() {
        var oldest = unstable.pollFirstEntry();
        bytes -= weight(oldest.getValue());
        return oldest;
    }

    /// The entry of the map, its dot, and the clock with its two arrays.
    private static long weight(VectorClock after) {
        return 136 + 12L * after.size();
    }
}
