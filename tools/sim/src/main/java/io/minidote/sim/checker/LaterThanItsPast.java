package io.minidote.sim.checker;

import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// A transaction has a later timestamp than all that its replica has delivered before. Excused is a
/// run in which a clock was so far off that its timestamps may not be followed.
///
/// Looked at: the own transactions in each log, against the frames since the start.
final class LaterThanItsPast extends Checker {

    /// A third of `clock.max-drift`: two clocks may jump in opposite directions.
    private static final Duration FAR = Duration.ofSeconds(20);

    private final Map<ReplicaId, HybridTime> latest = new HashMap<>(); // never iterated

    /// The sum of the jumps of each node's clock.
    private final Map<String, Duration> offsets = new HashMap<>(); // never iterated

    private boolean wasFarOff;

    LaterThanItsPast() {
        super("later than its past");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Appended(var at, var tagged) -> {
                var before = latest.getOrDefault(at, HybridTime.ZERO);
                if (tagged.first().replica().equals(at)) {
                    check(
                            tagged.time().compareTo(before) > 0 || excused(wasFarOff),
                            "%s has the time %s, but follows a transaction of %s",
                            tagged.first(),
                            tagged.time(),
                            before);
                }
                latest.put(at, before.max(tagged.time()));
            }
            case Event.Started started -> latest.remove(started.at());
            case Event.ClockJumped(var at, var by) ->
                    wasFarOff |=
                            offsets.merge(at.name(), by, Duration::plus).abs().compareTo(FAR) > 0;
            case Event.ClockHoursWrong _ -> wasFarOff = true;
            default -> {}
        }
    }
}
