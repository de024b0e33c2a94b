package io.minidote.sim.checker;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.sim.time.DriftingClock;
import io.minidote.state.StrongFact;
import io.minidote.storage.TimeTravel;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// A clock that was hours wrong changes neither timestamps nor earlier moments once it is right.
///
/// Looked at before the first such clock, and at the end, when all replicas have compared their
/// right clocks: the timestamps of new transactions, and reads of a moment after a view and of one
/// before the run. A log that began by a wrong clock has no other time to compare with, so it may
/// show data before the run. The group of strong keys may commit a transaction long after it has
/// made it.
public final class WrongClocksLeaveNoTrace extends Checker {

    /// More than drift and small jumps explain.
    public static final Duration MARGIN = Duration.ofMinutes(30);

    private final Set<String> begunWrong = new TreeSet<>();

    private Instant now = DriftingClock.BEGINNING;

    /// Whether a replica may have the time of a wrong clock.
    private boolean isWrong;

    WrongClocksLeaveNoTrace() {
        super("wrong clocks leave no trace");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Stepped stepped -> now = stepped.clock();
            case Event.ClockHoursWrong(var wrong) -> isWrong |= wrong;
            case Event.ClocksRight _ -> isWrong = false;
            case Event.Started start when isWrong && start.recovered().isEmpty() ->
                    begunWrong.add(start.at().name());
            case Event.Appended(var at, var tagged)
                    when !isWrong
                            && tagged.first().replica().equals(at)
                            && !at.name().equals(StrongFact.GROUP_NAME) ->
                    check(
                            !isHoursApart(tagged.time().instant(), now),
                            "%s has the time %s, and it is %s",
                            tagged.first(),
                            tagged.time(),
                            now);
            case Event.MomentsRead read when !isWrong -> compare(read.at(), read);
            default -> {}
        }
    }

    public static Optional<PeerMessage.TimeOfDay> timeIn(PeerMessage message) {
        return switch (message) {
            case PeerMessage.TimeOfDay time -> Optional.of(time);
            case PeerMessage.Report report -> report.greeting();
            default -> Optional.empty();
        };
    }

    public static boolean isHoursApart(Instant one, Instant other) {
        return Duration.between(one, other).abs().compareTo(MARGIN) >= 0;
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
                !(read.before() instanceof TimeTravel.Found.Seen(var early))
                        || early.clock().isEmpty()
                        || excused(begunWrong.contains(at.name())),
                "%s shows %s at a moment before the run",
                at,
                words(read.before()));
    }

    private static Object words(TimeTravel.Found found) {
        return found instanceof TimeTravel.Found.Seen(var view) ? view.clock() : found;
    }
}
