package io.minidote.near;

import io.minidote.clock.Dot;
import io.minidote.clock.VectorClock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The replies of a primary that wait until any follower has their writes on disk.
///
/// The next primary fetches the data of all present members, so one copy is enough. Without a
/// follower nothing waits. A follower that has let a wait expire counts again when it has caught
/// up.
///
/// All times are nanoseconds since any beginning.
public final class CopyWaits {

    /// After a resignation, the writes that had begun end within this time.
    private static final long REFUSAL = Duration.ofSeconds(1).toNanos();

    private record Wait(Dot write, long since, Consumer<Boolean> isConfirmed) {}

    /// In the order of their writes.
    private final Deque<Wait> waits = new ArrayDeque<>();

    /// The events that each follower has confirmed.
    private final Map<String, VectorClock> followers = new TreeMap<>();

    /// The latest write whose wait has expired.
    private @Nullable Dot overdue;

    private Optional<String> fastest = Optional.empty();
    private boolean refuses;
    private long resignedAt;
    private long uncopied;

    /// Whether [#add] may hold or refuse a reply.
    public boolean isActive() {
        return refuses || !followers.isEmpty();
    }

    public boolean isEmpty() {
        return waits.isEmpty();
    }

    /// The follower that has last been the first to confirm a write. While it keeps that up, no
    /// reply waits for the others. Empty during a hand-over, which needs all of them up to date.
    public Optional<String> fastest() {
        return fastest;
    }

    /// The replies that have left after a wait in vain.
    public long uncopied() {
        return uncopied;
    }

    /// @param write the latest own event that the reply shows
    public void add(Dot write, long now, Consumer<Boolean> isConfirmed) {
        if (refuses) {
            isConfirmed.accept(false);
        } else {
            waits.add(new Wait(write, now, isConfirmed));
            release();
        }
    }

    public void copied(String follower, VectorClock events) {
        var has = followers.computeIfPresent(follower, (_, before) -> before.join(events));
        if (has != null && !waits.isEmpty() && has.contains(waits.element().write())) {
            fastest = Optional.of(follower);
        }
        release();
    }

    /// Sets the followers, and ends the waits that are over.
    ///
    /// @param present the followers with events that they have
    /// @param serves whether this node is the primary
    public void step(Map<String, VectorClock> present, boolean serves, long now) {
        refuses &= !serves && now - resignedAt < REFUSAL;
        followers.keySet().retainAll(present.keySet());
        present.forEach((name, clock) -> followers.merge(name, clock, VectorClock::join));
        fastest = fastest.filter(it -> serves && followers.containsKey(it));
        if (followers.isEmpty()) {
            overdue = null;
        }
        release();
        if (!waits.isEmpty() && now - waits.element().since() >= Election.SILENCE) {
            overdue = waits.element().write();
            release();
        }
    }

    /// Ends all waits with an unknown result, and those of the writes that are still running.
    public void resign(long now) {
        refuses = true;
        resignedAt = now;
        followers.clear();
        while (!waits.isEmpty()) {
            waits.remove().isConfirmed().accept(false);
        }
    }

    private void release() {
        while (!waits.isEmpty()) {
            var isCopied = false;
            var isAwaited = false;
            for (var clock : followers.values()) {
                isCopied |= clock.contains(waits.element().write());
                isAwaited |= overdue == null || clock.contains(overdue);
            }
            if (!isCopied && isAwaited) {
                return;
            }
            uncopied += isCopied || followers.isEmpty() ? 0 : 1;
            waits.remove().isConfirmed().accept(true);
        }
    }
}
