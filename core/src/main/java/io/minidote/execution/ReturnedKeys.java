package io.minidote.execution;

import io.minidote.crdt.RecursiveResetMap;
import io.minidote.replica.ReadMark;
import io.minidote.state.Location;
import io.minidote.state.Slot;
import io.minidote.state.View;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Finds the keys and fields that _return_: they had expired, and the time has gone back before
/// they were removed. No transaction shows that change, so each part that reports changes learns of
/// it here.
///
/// Example: a session ends at 12:30. At noon a wrong clock shows 13:00, so the session is hidden,
/// and a follower deletes it. The clock is corrected. The session is visible again, and the
/// follower must get it back.
public final class ReturnedKeys {

    /// One step back of the time.
    ///
    /// @param millis the time after it
    /// @param number the [View#returns] of the views that show it
    /// @param keys the keys with content that has returned; null if they are too many to list
    public record Setback(long millis, long number, @Nullable List<Location> keys) {

        /// Whether any content has returned.
        public boolean isVisible() {
            return keys == null || !keys.isEmpty();
        }
    }

    private final Supplier<ExpiryIndex> index;

    /// The latest time that was followed, and the steady time at that moment.
    private long reached;

    private Instant reachedAt = Instant.EPOCH;

    /// The number of visible setbacks, and the latest time that one has started from.
    private long count;

    private long highest;

    ReturnedKeys(Supplier<ExpiryIndex> index) {
        this.index = index;
    }

    /// See [View#returns].
    long count() {
        return count;
    }

    /// Follows the time that decides on expiries. It must be called before that time is used.
    ///
    /// @param most the maximum number of keys to list
    /// @return null unless the time has gone back
    public @Nullable Setback follow(long millis, Instant steady, int most) {
        var before = reached;
        var beforeAt = reachedAt;
        reached = millis;
        reachedAt = steady;
        if (millis >= before) {
            return null;
        }
        // Between two steps, readers have hidden further content by their own time: see View#at.
        var hiddenUpTo = before + Duration.between(beforeAt, steady).toMillis();
        var keys = index.get().expiringBetween(millis, hiddenUpTo, most + 1);
        if (!keys.isEmpty()) {
            count++;
            highest = Math.max(highest, hiddenUpTo);
        }
        return new Setback(millis, count, keys.size() > most ? null : keys);
    }

    /// Whether content of a key may have returned since it was read.
    boolean mayInclude(ReadMark read, Slot slot) {
        var firstField = slot.get(RecursiveResetMap.TYPE).dueAfter(0).orElse(View.NEVER);
        return read.returns() < count && Math.min(slot.deadline(), firstField) <= highest;
    }
}
