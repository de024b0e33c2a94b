package io.minidote.sim.checker;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.state.StrongFact;
import io.minidote.state.View;
import io.minidote.transaction.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// One wrong clock gives no other replica a wrong time. It gives none to its own replica either,
/// once that has the time of a majority, however long the others are silent.
///
/// Looked at while one clock is hours wrong: the timestamps of new transactions, and the time of
/// views. A clock that is the only one among its members is their majority, and ends these checks.
/// An edge has the time of its uplink, so it is excused if that has given it a wrong one. Otherwise
/// it never goes back behind the floor that it has stored, even if its clock does.
///
/// Looked at when all clocks are right again: the time by which the newest view of each replica
/// hides what has expired. A key that is to expire later than now would be gone by a view that is
/// ahead.
final class RightTime extends Checker {

    /// Clocks differ by some seconds from the start and run a little fast or slow.
    private static final Duration ALLOWED = Duration.ofSeconds(8);

    private final Map<ReplicaId, HybridTime> views = new TreeMap<>();

    /// The replicas that have told a peer the right time as agreed, since their latest start.
    private final Set<ReplicaId> agreed = new TreeSet<>();

    /// The other hubs of each node: those of its latest view that it has not forgotten since.
    private final Map<String, Set<ReplicaId>> others = new TreeMap<>();

    /// The replicas that have stored an own timestamp while all clocks were right. The data of
    /// another replica may have only times of the wrong clock, which then looks right.
    private final Set<ReplicaId> dated = new TreeSet<>();

    private final Map<ReplicaId, Instant> floors = new TreeMap<>();
    private final Set<String> edges = new TreeSet<>();

    /// The edges that have heard a wrong time from their uplink. They have no other clock to
    /// compare with.
    private final Set<String> misled = new TreeSet<>();

    private Optional<String> wrong = Optional.empty();
    private Instant now = Instant.EPOCH;

    RightTime() {
        super("right time");
    }

    @Override
    public void on(Event event) {

        if (event instanceof Event.Appended(var at, var tagged)
                && tagged.first().replica().equals(at)) {
            compareWithFloor(at, tagged.time().instant());
        }
        switch (event) {
            case Event.Stepped stepped -> now = stepped.clock();
            case Event.EdgeAdded(var node) -> edges.add(node);
            case Event.Received(var at, var envelope, _)
                    when edges.contains(at.name()) && !edges.contains(envelope.from().name()) ->
                    WrongClocksLeaveNoTrace.timeIn(envelope.message())
                            .filter(time -> !isRight(time.agreed().orElse(time.clock())))
                            .ifPresent(_ -> misled.add(at.name()));
            case Event.Started start -> agreed.remove(start.at());
            case Event.OnlyWrongClock(var node) ->
                    wrong = Optional.of(node).filter(it -> !isAlone(it));
            case Event.TimeFloorStored(var at, var floor) -> floors.put(at, floor);
            case Event.Lost(var at, _) -> floors.remove(at);
            case Event.Damaged(var at, _) -> floors.remove(at);
            case Event.ClockHoursWrong _ -> wrong = Optional.empty();
            case Event.Sent(var at, var envelope) ->
                    WrongClocksLeaveNoTrace.timeIn(envelope.message())
                            .flatMap(PeerMessage.TimeOfDay::agreed)
                            .filter(this::isRight)
                            .ifPresent(_ -> agreed.add(at));
            case Event.Published(var at, var view) -> published(at, view);
            case Event.Appended(var at, var tagged)
                    when tagged.payload() instanceof Transaction.Forgotten(var member) ->
                    forget(at, member::equals);
            case Event.Appended(var at, var tagged)
                    when tagged.first().replica().equals(at) && isBound(at) ->
                    check(
                            isRight(tagged.time().instant()),
                            "%s has the time %s at %s, and only the clock of %s is wrong",
                            tagged.first(),
                            tagged.time(),
                            now,
                            wrong.orElseThrow());
            case Event.Ended(var outcomes) -> {
                var there = outcomes.stream().map(Event.Outcome::at).toList();
                views.keySet().retainAll(there);
            }
            case Event.ClocksRight(var end) -> {
                misled.clear();
                views.forEach((at, time) -> compare(at, time, end));
            }
            default -> {}
        }
    }

    /// A view without expiring keys may keep the time of its latest event, so it only must not be
    /// ahead.
    private void published(ReplicaId at, View view) {
        views.put(at, view.time());
        if (wrong.isEmpty() && view.clock().get(at) > 0) {
            dated.add(at);
        }
        var members = view.membership().hubs();
        if (members.isEmpty()) {
            others.remove(at.name());
        } else {
            others.put(at.name(), new TreeSet<>(members));
            forget(at, member -> member.name().equals(at.name()));
        }
        if (isBound(at)) {
            check(
                    view.time().instant().isBefore(now.plus(WrongClocksLeaveNoTrace.MARGIN)),
                    "the view of %s has the time %s at %s, and only the clock of %s is wrong",
                    at,
                    view.time(),
                    now,
                    wrong.orElseThrow());
        }
    }

    private void compareWithFloor(ReplicaId edge, Instant time) {
        var floor = floors.get(edge);
        if (floor != null && isRight(floor) && !excused(misled.contains(edge.name()))) {
            check(
                    time.isAfter(floor) || isRight(time),
                    "the edge %s has stored the floor %s, and has the time %s",
                    edge,
                    floor,
                    time);
        }
    }

    private void forget(ReplicaId at, Predicate<ReplicaId> members) {
        others.getOrDefault(at.name(), new TreeSet<>()).removeIf(members);
        wrong = wrong.filter(node -> !isAlone(node));
    }

    private boolean isAlone(String node) {
        return Optional.ofNullable(others.get(node)).filter(Set::isEmpty).isPresent();
    }

    /// The group of strong keys has the time of its leader, which may be the wrong node.
    private boolean isBound(ReplicaId at) {
        return wrong.isPresent()
                && !excused(misled.contains(at.name()))
                && !at.name().equals(StrongFact.GROUP_NAME)
                && (!wrong.get().equals(at.name()) && dated.contains(at) || agreed.contains(at));
    }

    private boolean isRight(Instant time) {
        return !WrongClocksLeaveNoTrace.isHoursApart(time, now);
    }

    private void compare(ReplicaId at, HybridTime time, Instant end) {
        check(
                !time.instant().isAfter(end.plus(ALLOWED)),
                "the view of %s has the time %s, and it is %s",
                at,
                time,
                end);
    }
}
