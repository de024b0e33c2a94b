package io.minidote.runtime;

import io.minidote.replica.Action;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// Reports turns that take so long that clients notice it. During a turn no other update begins,
/// and no timeout is answered. Only the thread that takes a turn calls it.
///
/// Times are those of [System#nanoTime].
final class LongTurns {

    private static final long LONG_NANOS = Duration.ofSeconds(1).toNanos();

    /// After a report, only a longer turn is reported within this time.
    private static final long QUIET_NANOS = Duration.ofMinutes(1).toNanos();

    private final Consumer<String> warn;
    private long reportedNanos;
    private long reportedAt;

    LongTurns(Consumer<String> warn) {
        this.warn = warn;
    }

    /// @param stepped the end of the replica's step; the rest of a turn is mostly for the disk
    /// @param actions the result of that step
    void count(long began, long stepped, long ended, List<Action> actions) {
        var nanos = ended - began;
        if (nanos < LONG_NANOS || nanos <= reportedNanos && ended - reportedAt < QUIET_NANOS) {
            return;
        }
        reportedNanos = nanos;
        reportedAt = ended;
        var merged = actions.stream().anyMatch(Action.Adopt.class::isInstance);
        warn.accept(
                "updates and timeouts waited for %s: %s to %s, %s to write and sync"
                        .formatted(
                                time(nanos),
                                time(stepped - began),
                                merged ? "merge the state of another node" : "apply updates",
                                time(ended - stepped)));
    }

    private static String time(long nanos) {
        return Readable.time(Duration.ofNanos(nanos));
    }
}
