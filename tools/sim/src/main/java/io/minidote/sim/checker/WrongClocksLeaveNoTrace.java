package io.minidote.sim.checker;

import io.minidote.clock.ReplicaId;
import io.minidote.state.StrongFact;
import io.minidote.storage.TimeTravel;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.TreeSet;

/// A clock that was hours wrong changes neither timestamps nor earlier moments once it is right.
///
/// Looked at while no clock is hours wrong: the timestamps of new transactions, and reads of a
/// moment after a view and of one before the run. A log that began by a wrong clock has no other
/// time to compare with, so it may show data before the run. The group of strong keys may commit a
/// transaction long after it has made it.
public final class WrongClocksLeaveNoTrace extends Checker {

    /// More than drift and small jumps explain.
    public static final Duration MARGIN = Duration.ofMinutes(30);

    private final Set<String> begunWrong = new TreeSet<>();
    private Instant now = Instant.EPOCH;
    private boolean isWrong;
    private boolean isCorrected;

    WrongClocksLeaveNoTrace() {
        super("wrong clocks leave no trace");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Stepped stepped -> now = stepped.clock();
            case Event.ClockHoursWrong(var wrong) -> {
                isWrong = wrong;
                isCorrected = !wrong;
            }
            case Event.Started start when isWrong && start.recovered().isEmpty() ->
                    begunWrong.add(start.at().name());
            case Event.Appended(var at, var tagged)
                    when isCorrected
                            && tagged.first().replica().equals(at)
                            && !at.name().equals(StrongFact.GROUP_NAME) ->
                    check(
                            Duration.between(now, tagged.time().instant()).abs().compareTo(MARGIN)
                                    < 0,
                            "%s has the time %s, and it is %s",
                            tagged.first(),
                            tagged.time(),
                            now);
            case Event.MomentsRead read when !isWrong -> compare(read.at(), read);
            default -> {}
        }
    }

    private void compare(ReplicaId at, Event.MomentsRead read) {
        check(
                read.after() instanceof TimeTravel.Found.Seen(var again)
                        && again.clock().covers(read.view().clock()),
                "%s has published %s, and a later moment has %s",
                at,
                read.view().clock(),
                words(read.after()));
        check(
                begunWrong.contains(at.name())
                        || !(read.before() instanceof TimeTravel.Found.Seen(var early))
                        || early.clock().isEmpty(),
                "%s shows %s at a moment before the run",
                at,
                words(read.before()));
    }

    private static Object words(TimeTravel.Found found) {
        return found instanceof TimeTravel.Found.Seen(var view) ? view.clock() : found;
    }
}
