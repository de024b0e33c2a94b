package io.minidote.sim.checker;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.state.StrongFact;
import io.minidote.storage.TimeTravel;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// A clock that was hours wrong changes neither timestamps nor earlier moments once it is right.
///
/// Looked at while no clock is hours wrong: the timestamps of new transactions, and reads of a
/// moment after a view and of one before the run. A log that began by a wrong clock has no other
/// time to compare with, so it may show data before the run. The group of strong keys may commit a
/// transaction long after it has made it.
///
/// Also looked at, while the nodes with wrong clocks are down: the timestamps, the views and the
/// status of each replica that has had no wrong report for [#SILENCE_MICROS]. A view without
/// expiring keys may keep the time of its latest event, so it only must not be ahead. A replica
/// keeps a wrong time that is behind, because a silence moves no time forward. It also keeps the
/// time of clocks that it has never heard right, because its own clock may be the wrong one. The
/// same holds if its own clock jumps by more than `clock.max-drift` before the silence has counted.
///
/// The [MisledEdges] are excused.
public final class WrongClocksLeaveNoTrace extends Checker {

    /// More than drift and small jumps explain.
    public static final Duration MARGIN = Duration.ofMinutes(30);

    /// A peer is silent after 5 s. The rest is for the search for such peers, and a slow clock.
    public static final long SILENCE_MICROS = 6_000_000;

    /// Two clocks with no greater error are within `clock.max-drift`, unless one has jumped.
    private static final Duration SURELY_RIGHT = Duration.ofSeconds(5);

    private static final Duration MAX_DRIFT = Duration.ofMinutes(1);

    private final Set<String> begunWrong = new TreeSet<>();

    /// The replicas that have received a wrong report since their last step. They may be frozen.
    private final Set<ReplicaId> unread = new TreeSet<>();

    /// The time of the step after each replica's latest wrong report.
    private final Map<ReplicaId, Long> misled = new TreeMap<>();

    /// The peers whose right clock each replica has heard since its latest start.
    private final Map<ReplicaId, Set<ReplicaId>> heardRight = new TreeMap<>();

    /// The sum of the jumps of each replica's clock since other clocks became wrong.
    private final Map<ReplicaId, Duration> jumped = new TreeMap<>();

    /// The replicas that keep the wrong time of silent peers.
    private final Set<ReplicaId> outvoted = new TreeSet<>();

    /// The replicas that have had no right report since their latest wrong one. An outvoted one
    /// stays so after the correction, because the stopped nodes may fail to start.
    private final Set<ReplicaId> alone = new TreeSet<>();

    private final MisledEdges misledEdges = new MisledEdges();

    private long micros;
    private boolean areStopped;
    private Instant now = Instant.EPOCH;
    private boolean isWrong;
    private boolean isCorrected;

    WrongClocksLeaveNoTrace() {
        super("wrong clocks leave no trace");
    }

    @Override
    public void on(Event event) {
        misledEdges.on(event);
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
            case Event.Received(var at, var envelope, _)
                    when !misledEdges.isEdge(envelope.from()) ->
                    timeIn(envelope.message()).ifPresent(time -> heard(at, envelope.from(), time));
            case Event.WrongClocksStopped() -> areStopped = true;
            case Event.ClockHoursWrong(var wrong) -> {
                isWrong = wrong;
                isCorrected = !wrong;
                outvoted.removeIf(at -> wrong || !areStopped || !alone.contains(at));
                areStopped = false;
                jumped.clear();
            }
            case Event.ClockJumped(var at, var by) when isWrong && !isPastSilence(at) -> {
                if (jumped.merge(at, by, Duration::plus).abs().compareTo(MAX_DRIFT) > 0) {
                    outvoted.add(at);
                }
            }
            case Event.Started start -> {
                heardRight.remove(start.at());
                if (isWrong && start.recovered().isEmpty()) {
                    begunWrong.add(start.at().name());
                }
            }
            case Event.Appended(var at, var tagged)
                    when (isCorrected && !isExcused(at) || isPastSilence(at))
                            && tagged.first().replica().equals(at)
                            && !at.name().equals(StrongFact.GROUP_NAME) ->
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
            case Event.MomentsRead read when !isWrong && !isExcused(read.at()) ->
                    compare(read.at(), read);
            default -> {}
        }
    }

    static Optional<PeerMessage.TimeOfDay> timeIn(PeerMessage message) {
        return switch (message) {
            case PeerMessage.TimeOfDay time -> Optional.of(time);
            case PeerMessage.Report report -> report.greeting();
            default -> Optional.empty();
        };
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
            if (Duration.between(clock, now).abs().compareTo(SURELY_RIGHT) < 0) {
                right.add(from);
            }
        } else if (isWrong) {
            unread.add(at);
            alone.add(at);
            if (clock.isBefore(now) || !right.contains(from)) {
                outvoted.add(at);
            }
        }
    }

    static boolean isHoursApart(Instant one, Instant other) {
        return Duration.between(one, other).abs().compareTo(MARGIN) >= 0;
    }

    private boolean isExcused(ReplicaId at) {
        return misledEdges.contains(at) || outvoted.contains(at);
    }

    private boolean isPastSilence(ReplicaId at) {
        return areStopped
                && !isExcused(at)
                && !unread.contains(at)
                && micros > misled.getOrDefault(at, micros) + SILENCE_MICROS;
    }

    private void hasRightTime(Object subject, Instant time) {
        check(!isHoursApart(time, now), "%s has the time %s, and it is %s", subject, time, now);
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
