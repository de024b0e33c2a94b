package io.minidote.sim.checker;

import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;

/// A clock that was wrong leaves nothing behind once it is right.
///
/// Looked at: the time by which the newest view of each replica hides what has expired. A key that
/// is to expire later than now would be gone by a view that is ahead.
final class RightTime extends Checker {

    /// Clocks differ by some seconds from the start and run a little fast or slow.
    private static final Duration ALLOWED = Duration.ofSeconds(8);

    private final Map<ReplicaId, HybridTime> views = new TreeMap<>();

    RightTime() {
        super("right time");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Published(var at, var view) -> views.put(at, view.time());
            case Event.Ended(var outcomes, _) -> {
                var there = outcomes.stream().map(Event.Outcome::at).toList();
                views.keySet().retainAll(there);
            }
            case Event.ClocksRight(var now) -> views.forEach((at, time) -> compare(at, time, now));
            default -> {}
        }
    }

    private void compare(ReplicaId at, HybridTime time, Instant now) {
        check(
                !time.instant().isAfter(now.plus(ALLOWED)),
                "the view of %s has the time %s, and it is %s",
                at,
                time,
                now);
    }
}
