package io.minidote.doors.heap;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The side effects of one request, which the writer may run several times: after a collection,
/// when its element has come, or for parts. A run skips those that an earlier run has had.
public final class Reruns {

    // The positions in this run, and the furthest ones in any run.
    private int shows;
    private int shown;
    private int counts;
    private int counted;
    private int steps;

    /// Whether this run has lacked memory, and its outcome will be dropped.
    boolean isWithdrawn;

    private @Nullable Map<List<Object>, Object> results;

    void begin() {
        shown = Math.max(shown, shows);
        counted = Math.max(counted, counts);
        shows = 0;
        counts = 0;
        steps = 0;
        isWithdrawn = false;
    }

    boolean shows() {
        return !isWithdrawn && ++shows > shown;
    }

    boolean counts() {
        return !isWithdrawn && ++counts > counted;
    }

    @SuppressWarnings("unchecked") // equal words name the same step
    <T> T once(List<?> words, Supplier<T> step) {
        results = results == null ? new HashMap<>() : results;
        return (T) results.computeIfAbsent(List.of(steps++, List.copyOf(words)), _ -> step.get());
    }
}
