package io.minidote.sim.bound;

import static io.minidote.sim.checker.WrongClocksLeaveNoTrace.MARGIN;
import static io.minidote.sim.checker.WrongClocksLeaveNoTrace.isHoursApart;
import static io.minidote.sim.checker.WrongClocksLeaveNoTrace.timeIn;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.sim.checker.Checker;
import io.minidote.sim.checker.Event;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The time of wrong clocks ends with their correction, or some seconds after their last report.
///
/// Looked at after the correction: the timestamps of new transactions. Also looked at, while the
/// nodes with wrong clocks are down: the timestamps, the views and the status of each replica that
/// has had no wrong report for [#SILENCE_MICROS]. A view without expiring keys may keep the time of
/// its latest event, so it only must not be ahead.
///
/// A replica keeps a wrong time that is behind, because a silence moves no time forward. It also
/// keeps the time of clocks that it has never heard right, because its own clock may be the wrong
/// one.
public final class WrongClocksEndSoon extends Checker {

    /// A peer is silent after 5 s. The rest is for the search for such peers, and a slow clock.
    public static final long SILENCE_MICROS = 6_000_000;

    /// The replicas that have received a wrong report since their last step.
    private final Set<ReplicaId> unread = new TreeSet<>();

    /// The time of the step after each replica's latest wrong report.
    private final Map<ReplicaId, Long> misled = new TreeMap<>();

    /// The peers whose right clock each replica has heard since its latest start.
    private final Map<ReplicaId, Set<ReplicaId>> heardRight = new TreeMap<>();

    /// The replicas that keep the wrong time of silent peers.
    private final Set<ReplicaId> outvoted = new TreeSet<>();

    /// The replicas that have had no right report since their latest wrong one. An outvoted one
    /// stays so after the correction, because the stopped nodes may fail to start.
    private final Set<ReplicaId> alone = new TreeSet<>();

    private long micros;
    private boolean areStopped;
    private Instant now = Instant.EPOCH;
    private boolean isWrong;
    private boolean isCorrected;

    public WrongClocksEndSoon() {
        super("wrong clocks end soon");
    }

    @Override
    public void on(Event event) {

        if (event instanceof Event.Published(var at, var view)) {
            // A replica keeps only the clocks of its members.
            heardRight
                    .computeIfAbsent(at, _ -> new TreeSet<>())
                    .retainAll(view.membership().members());
        }
        switch (event) {
            case Event.Stepped stepped -> {
                now = stepped.clock();
                micros = stepped.micros();
                if (unread.remove(stepped.at())) {
                    misled.put(stepped.at(), micros);
                }
            }
            case Event.Received(var at, var envelope, _) ->
                    timeIn(envelope.message()).ifPresent(time -> heard(at, envelope.from(), time));
            case Event.WrongClocksStopped() -> areStopped = true;
            case Event.ClockHoursWrong(var wrong) -> {
                isWrong = wrong;
                isCorrected = !wrong;
                outvoted.removeIf(at -> wrong || !areStopped || !alone.contains(at));
                areStopped = false;
            }
            case Event.Started start -> heardRight.remove(start.at());
            case Event.Appended(var at, var tagged)
                    when (isCorrected && !outvoted.contains(at) || isPastSilence(at))
                            && tagged.first().replica().equals(at) ->
                    hasRightTime(tagged.first(), tagged.time().instant());
            case Event.Published(var at, var view) when isPastSilence(at) ->
                    check(
                            view.time().instant().isBefore(now.plus(MARGIN)),
                            "the view of %s has the time %s, and it is %s",
                            at,
                            view.time(),
                            now);
            case Event.Measured measured when isPastSilence(measured.at()) ->
                    hasRightTime(
                            "the status of " + measured.at(),
                            now.minus(
                                    measured.status()
                                            .clocks()
                                            .ahead()
                                            .getOrDefault(measured.at(), Duration.ZERO)));

            default -> {}
        }
    }

    private void heard(ReplicaId at, ReplicaId from, PeerMessage.TimeOfDay time) {
        var clock = time.clock();
        if (outvoted.contains(from)
                && time.agreed().filter(it -> isHoursApart(it, now)).isPresent()) {
            outvoted.add(at); // a replica that has just started takes the time of that peer
        }
        var right = heardRight.computeIfAbsent(at, _ -> new TreeSet<>());
        if (!isHoursApart(clock, now)) {
            alone.remove(at);
            if (!isWrong) {
                outvoted.remove(at);
            }
            right.add(from);
        } else if (isWrong) {
            unread.add(at);
            alone.add(at);
            if (clock.isBefore(now) || !right.contains(from)) {
                outvoted.add(at);
            }
        }
    }

    private boolean isPastSilence(ReplicaId at) {
        return areStopped
                && !outvoted.contains(at)
                && !unread.contains(at)
                && micros > misled.getOrDefault(at, micros) + SILENCE_MICROS;
    }

    private void hasRightTime(Object subject, Instant time) {
        check(!isHoursApart(time, now), "%s has the time %s, and it is %s", subject, time, now);
    }
}
