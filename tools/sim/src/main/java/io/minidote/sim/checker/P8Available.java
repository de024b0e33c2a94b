package io.minidote.sim.checker;

import io.minidote.clock.ReplicaId;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.state.Move;
import io.minidote.transaction.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// A replica that has once been complete answers reads and writes while cut off from all others,
/// until the cluster goes on without it.
///
/// Looked at: requests for nothing a replica lacks are answered within [#PATIENCE_MICROS], and not
/// with an excuse; others, and those that wait for something to come, soon after their deadline.
/// Counted are answers while cut off. The time of a write counts from the end of a move's hold.
///
/// An edge that has served keeps its id and its data until it hears a hub, unless it was forgotten.
/// Only a hub could admit its successor.
public final class P8Available extends Checker {

    /// The client whose nodes have an eviction policy, and so always have memory.
    public static final String CACHE = "cache";

    /// `start.catch-up` in the simulator. A request of that time may be refused for that reason.
    public static final Duration CATCH_UP = Duration.ofMillis(700);

    private static final long PATIENCE_MICROS = 2_000_000;

    /// After this time a replica that is cut off hears no member, and an earlier pause has ended.
    private static final long SILENCE_MICROS = 1_500_000;

    private static final class Waiting {
        final Event.Request request;

        /// When its deadline was first seen to have passed.
        long lateSince = Long.MAX_VALUE;

        /// When it was asked, or last seen during a hold.
        long since;

        Waiting(Event.Request request) {
            this.request = request;
            since = request.micros();
        }
    }

    private final Map<ReplicaId, Map<Long, Waiting>> waiting = new HashMap<>();

    /// Since when each that has served has done so.
    private final Map<ReplicaId, Long> complete = new HashMap<>();

    /// The replicas that have served a client since their latest start. The others may first repeat
    /// archived writes, and take an operator's commands meanwhile.
    private final Set<ReplicaId> serving = new HashSet<>();

    /// The replicas that have refused a client since their latest start, because they repeat
    /// writes.
    private final Set<ReplicaId> repeating = new HashSet<>();

    /// Those that the cluster goes on without.
    private final Set<ReplicaId> forgotten = new HashSet<>();

    private final Set<ReplicaId> members = new HashSet<>();

    /// The limit of each replica's latest check of its identity. The catch-up follows that check.
    private final Map<ReplicaId, Long> checkMicros = new HashMap<>();

    /// The replicas whose latest check has ended: its limit has passed, or they have issued a
    /// transaction.
    private final Set<ReplicaId> checked = new HashSet<>();

    /// The first step of each running replica as a member.
    private final Map<ReplicaId, Long> started = new HashMap<>();

    /// The first refusal of each replica that is about to stop for a merge in place.
    private final Map<ReplicaId, Long> pausing = new HashMap<>();

    /// The limit of each begun drain. A paused replica refuses clients until it stops.
    private final Map<ReplicaId, Duration> drains = new HashMap<>();

    private long now;

    /// The first step of each running replica since it was cut off.
    private final Map<ReplicaId, Long> cutOff = new HashMap<>();

    private final Set<ReplicaId> onlyMembers = new HashSet<>();
    private final Set<ReplicaId> holding = new HashSet<>();

    private final Set<String> edges = new HashSet<>();

    /// The edges that have received no message of a hub since their latest start.
    private final Set<ReplicaId> offline = new HashSet<>();

    P8Available() {
        super("P8 available");
    }

    @Override
    public void on(Event event) {
        if (event instanceof Event.Published(var at, var view) && view.membership().contains(at)) {
            members.add(at);
            if (view.membership().isEdge(at) || view.membership().hubs().size() > 1) {
                onlyMembers.remove(at);
            } else {
                onlyMembers.add(at);
            }
        }
        switch (event) {
            case Event.Asked(var at, var request) ->
                    waiting.computeIfAbsent(at, _ -> new LinkedHashMap<>())
                            .put(request.number(), new Waiting(request));
            case Event.Answered(var at, var request, var response, _) -> {
                waiting.getOrDefault(at, new LinkedHashMap<>()).remove(request.number());
                if (complete.getOrDefault(at, Long.MAX_VALUE) < request.micros()
                        && isAnybodys(request.kind())) {
                    require(
                            !(response instanceof Response.Loading(var why))
                                    || pausesBriefly(at, why)
                                    || repeatsWrites(at, why)
                                    || (why.startsWith("catching up")
                                                    || why.endsWith("the latest of this replica"))
                                            && isEarly(at, request)
                                    || why.equals(Input.Drain.REFUSAL) && drains.containsKey(at)
                                    || why.equals(Move.HELD) && request.mayBeHeld(),
                            "%s had been complete, and answered %s with %s",
                            at,
                            request.kind(),
                            response);
                    require(
                            !(response instanceof Response.OutOfMemory
                                    && request.session().equals(CACHE)),
                            "%s can evict keys, and answered %s",
                            at,
                            response);
                    if (request.covered() && cutOff.containsKey(at)) {
                        check(true, "%s answered", at);
                    }
                }
                if (serves(response) && isAnybodys(request.kind())) {
                    serving.add(at);
                }
                if (serves(response) && !forgotten.contains(at)) {
                    complete.putIfAbsent(at, now);
                }
            }
            case Event.Published(var at, var view) when view.move().takesWrites() ->
                    holding.remove(at);
            case Event.Published(var at, _) -> holding.add(at);
            case Event.BeganDrain(var at, var limit) -> drains.put(at, limit);
            case Event.Thawed(var at, var micros) -> thawed(at, micros);
            case Event.BeganIdentityCheck(var at, var limit) -> {
                checkMicros.put(at, limit.toMillis() * 1_000);
                checked.remove(at);
            }
            case Event.RolledBack(var at) -> gone(at);
            case Event.EdgeAdded(var node) -> edges.add(node);
            case Event.Started(var at, var before, _, _) when edges.contains(at.name()) -> {
                if (!at.equals(before)) {
                    ended(before);
                }
                offline.add(at);
            }
            case Event.SetAside(var at, _) -> ended(at);
            case Event.Lost(var at, _) -> offline.remove(at);
            case Event.Received(var at, var envelope, _)
                    when !edges.contains(envelope.from().name()) ->
                    offline.remove(at);
            case Event.Stopped(var at) -> {
                drains.remove(at);
                serving.remove(at);
                repeating.remove(at);
                waiting.remove(at);
                started.remove(at);
                pausing.remove(at);
                cutOff.remove(at);
            }
            case Event.Appended(var at, var tagged) -> {
                if (tagged.first().replica().equals(at)) {
                    checked.add(at);
                }
                switch (tagged.payload()) {
                    case Transaction.Forgotten(var gone) -> gone(gone);
                    case Transaction.Joined(var joiner, _, _) -> goneBefore(joiner);
                    case Transaction.Founded _,
                            Transaction.Changes _,
                            Transaction.Destroyed _,
                            Transaction.Assembled _,
                            Transaction.Ceased _,
                            Transaction.Retired _,
                            Transaction.Reissued _ -> {}
                }
            }
            case Event.Stepped(var at, var micros, var clock, var isCutOff) -> {
                now = micros;
                if (members.contains(at)) {
                    started.putIfAbsent(at, micros);
                }
                if (micros - started.getOrDefault(at, micros)
                        > checkMicros.getOrDefault(at, 0L) * 11 / 10) {
                    checked.add(at);
                }
                if (isCutOff) {
                    cutOff.putIfAbsent(at, micros);
                } else {
                    cutOff.remove(at);
                }
                waiting.getOrDefault(at, new LinkedHashMap<>())
                        .values()
                        .forEach(each -> look(at, each, micros, clock, isCutOff));
            }
            default -> {}
        }
    }

    /// The times of a replica begin again after a freeze, and it may catch up as after a start.
    /// Only a check of its identity that the freeze has interrupted gets its time again.
    private void thawed(ReplicaId at, long micros) {
        if (checked.contains(at)) {
            checkMicros.remove(at);
        }
        for (var each : waiting.getOrDefault(at, Map.of()).values()) {
            each.since = micros;
            each.lateSince = Long.MAX_VALUE;
        }
        started.replace(at, micros);
        pausing.replace(at, micros);
        cutOff.replace(at, micros);
    }

    /// A replica that repeats archived writes names a catch-up first, if both keep it from serving.
    private boolean repeatsWrites(ReplicaId at, String why) {
        var isNamed = why.startsWith("repeating the writes");
        if (isNamed) {
            repeating.add(at);
        }
        return !serving.contains(at)
                && (isNamed || repeating.contains(at) && why.startsWith("catching up"));
    }

    private boolean pausesBriefly(ReplicaId at, String why) {
        var drain = drains.getOrDefault(at, Duration.ZERO).toMillis() * 1_000;
        var servesAlone =
                !onlyMembers.contains(at)
                        && now > cutOff.getOrDefault(at, now) + SILENCE_MICROS + drain;
        return why.matches("merging the state of .* in place")
                && !servesAlone
                && now <= pausing.computeIfAbsent(at, _ -> now) + PATIENCE_MICROS / 4 + drain;
    }

    /// Whether a request came within the catch-up, with a tenth more for ticks and a slow clock.
    private boolean isEarly(ReplicaId at, Event.Request request) {
        return request.micros() - started.getOrDefault(at, request.micros())
                < (CATCH_UP.toMillis() * 1_000 + checkMicros.getOrDefault(at, 0L)) * 11 / 10;
    }

    private void ended(ReplicaId replica) {
        if (edges.contains(replica.name()) && complete.containsKey(replica)) {
            check(
                    !offline.contains(replica),
                    "the edge %s has ended without a link to a hub",
                    replica);
        }
    }

    /// The forgetting of it has begun.
    private void gone(ReplicaId replica) {
        forgotten.add(replica);
        complete.remove(replica);
    }

    /// A replica that joins under a name begins the forgetting of earlier replicas of that name.
    private void goneBefore(ReplicaId joiner) {
        List.copyOf(complete.keySet()).stream()
                .filter(other -> other.name().equals(joiner.name()) && !other.equals(joiner))
                .forEach(this::gone);
    }

    /// Whether a client asks, rather than the operator.
    private static boolean isAnybodys(Event.Kind kind) {
        return switch (kind) {
            case UPDATE, TAKE, READ, OPEN, COMMIT, ABORT, INSPECT -> true;
            case FORGET, LEAVE, STRONG, MOVE, AGAIN -> false;
        };
    }

    private static boolean serves(Response response) {
        return response instanceof Response.Updated
                || response instanceof Response.Covered
                || response instanceof Response.Opened;
    }

    private void look(ReplicaId at, Waiting each, long micros, Instant clock, boolean isCutOff) {
        var request = each.request;
        var isHeld = holding.contains(at) && request.mayBeHeld();
        if (isHeld) {
            each.since = micros;
        }
        if (isHeld || clock.isBefore(request.deadline())) {
            each.lateSince = Long.MAX_VALUE;
        } else if (each.lateSince == Long.MAX_VALUE) {
            each.lateSince = micros;
        }
        require(
                !request.covered()
                        || request.kind() == Event.Kind.TAKE
                        || micros < started.getOrDefault(at, 0L) + checkMicros.getOrDefault(at, 0L)
                        || !isAnybodys(request.kind())
                        || micros <= each.since + PATIENCE_MICROS,
                "%s%s has everything for %s %d of %d µs, and has not answered at %d µs",
                at,
                isCutOff ? ", cut off," : "",
                request.kind(),
                request.number(),
                request.micros(),
                micros);
        require(
                each.lateSince == Long.MAX_VALUE
                        || !isAnybodys(request.kind())
                        || micros <= each.lateSince + PATIENCE_MICROS,
                "%s has not answered %s %d at %s, its deadline was %s",
                at,
                request.kind(),
                request.number(),
                clock,
                request.deadline());
    }
}
