package io.minidote.doors.heap;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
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

    /// The result of a step that runs once.
    private static final class Result {
        final Object value;
        final @Nullable Runnable undo;

        /// Whether the latest run has got it.
        boolean isUsed;

        Result(Object value, @Nullable Runnable undo) {
            this.value = value;
            this.undo = undo;
        }
    }

    /// The result of a step outside the data, such as the rows of a cursor.
    ///
    /// @param undo restores the state before the step; null if nothing can
    public record Done<T>(T value, @Nullable Runnable undo) {}

    private @Nullable SequencedMap<List<Object>, Result> results;

    void begin() {
        shown = Math.max(shown, shows);
        counted = Math.max(counted, counts);
        shows = 0;
        counts = 0;
        steps = 0;
        isWithdrawn = false;
        if (results != null) {
            results.values().forEach(result -> result.isUsed = false);
        }
    }

    boolean shows() {
        return !isWithdrawn && ++shows > shown;
    }

    boolean counts() {
        return !isWithdrawn && ++counts > counted;
    }

    @SuppressWarnings("unchecked") // equal words name the same step
    <T> T once(List<?> words, Supplier<Done<T>> step) {
        results = results == null ? new LinkedHashMap<>() : results;
        var result =
                results.computeIfAbsent(
                        List.of(steps++, List.copyOf(words)),
                        _ -> {
                            var done = step.get();
                            return new Result(done.value(), done.undo());
                        });
        result.isUsed = true;
        return (T) result.value;
    }

    /// Follows a run. It undoes the steps that only earlier runs have taken: a watched key may have
    /// changed meanwhile, or a script may have taken another branch.
    public void undoUnused() {
        undo(false);
    }

    /// Undoes all steps, because the request is refused and its client gets none of their results.
    public void undoAll() {
        undo(true);
    }

    private void undo(boolean isAll) {
        if (results == null) {
            return;
        }
        for (var each = results.sequencedValues().reversed().iterator(); each.hasNext(); ) {
            var result = each.next();
            if (result.undo != null && (isAll || !result.isUsed)) {
                result.undo.run();
                each.remove();
            }
        }
    }
}
