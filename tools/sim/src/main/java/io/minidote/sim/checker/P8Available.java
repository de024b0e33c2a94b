package io.minidote.sim.checker;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.state.MemoryLimit;
import io.minidote.state.Move;
import io.minidote.transaction.Transaction;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// A replica that has once been complete answers reads and writes while cut off from all others,
/// until the cluster goes on without it.
///
/// Progress is judged after the faults: each probe gets `Updated` if its node has room, and `Late`
/// if the node lacks its clock.
///
/// At any time, a replica that has taken a write since its start answers `Loading` only for a cause
/// that an event has shown. An edge that has served keeps its id and its data until it hears a hub,
/// unless it was forgotten. Only a hub could admit its successor.
public final class P8Available extends Checker {

    /// The client whose nodes have an eviction policy, and so always have memory.
    public static final String CACHE = "cache";

    /// More than the weight of a probe.
    static final long ROOM = 1_000;

    /// For each running replica, the first write that it has taken. Earlier requests may have been
    /// refused before.
    private final Map<ReplicaId, Long> firstWrite = new HashMap<>();

    private final Set<ReplicaId> hasServed = new HashSet<>();

    /// The replicas that the cluster goes on without.
    private final Set<ReplicaId> forgotten = new HashSet<>();

    /// The running replicas that have begun a drain, before a stop or a merge in place.
    private final Set<ReplicaId> draining = new HashSet<>();

    /// The running replicas that have a state to merge.
    private final Set<ReplicaId> merging = new HashSet<>();

    private final Set<ReplicaId> thawed = new HashSet<>();

    /// The nodes whose clock has been wrong.
    private final Set<String> jumped = new HashSet<>();

    private final Map<ReplicaId, MemoryLimit> memory = new HashMap<>();
    private final Set<String> edges = new HashSet<>();

    /// The edges that have received no message of a hub since their latest start.
    private final Set<ReplicaId> offline = new HashSet<>();

    private long latestRequest;

    P8Available() {
        super("P8 available");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Probed probe -> judge(probe);
            case Event.Asked(_, var request) -> latestRequest = request.number();
            case Event.Answered(var at, var request, var response, _)
                    when isOfClient(request.kind()) ->
                    answered(at, request, response);
            case Event.MemoryLimited(var at, var limit) -> memory.put(at, limit);
            case Event.BeganDrain(var at, _) -> draining.add(at);
            case Event.StateFileEnded(var at) -> merging.add(at);
            case Event.Thawed(var at, _) -> thawed.add(at);
            case Event.ClockJumped(var at, _) -> jumped.add(at.name());
            case Event.OnlyWrongClock(var node) -> jumped.add(node);
            case Event.RolledBack(var at) -> forgotten.add(at);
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
                    when !edges.contains(envelope.from().name()) -> {
                offline.remove(at);
                // No transaction forgets a replica whose join lies beyond the cut of its admitter.
                if (envelope.message() instanceof PeerMessage.YouAreForgotten(var told, _)) {
                    forgotten.add(told);
                }
            }
            case Event.Stopped(var at) -> {
                firstWrite.remove(at);
                draining.remove(at);
                merging.remove(at);
                thawed.remove(at);
            }
            case Event.Appended(_, var tagged)
                    when tagged.payload() instanceof Transaction.Forgotten(var gone) ->
                    forgotten.add(gone);
            // A join begins the forgetting of earlier replicas of that name.
            case Event.Appended(_, var tagged)
                    when tagged.payload() instanceof Transaction.Joined(var joiner, _, _) ->
                    hasServed.stream()
                            .filter(it -> it.name().equals(joiner.name()) && !it.equals(joiner))
                            .forEach(forgotten::add);
            default -> {}
        }
    }

    private void judge(Event.Probed probe) {
        var answer = probe.answer().orElse(null);
        var max = memory.getOrDefault(probe.at(), MemoryLimit.NONE).max();
        check(
                probe.lacking().isEmpty()
                        ? answer instanceof Response.Updated
                                || excused(
                                        answer instanceof Response.OutOfMemory
                                                && probe.weight() + ROOM > max)
                        : answer instanceof Response.Late,
                "%s, %s, answered a write with %s; its data weighs %d of %d",
                probe.at(),
                probe.situation(),
                answer == null ? "nothing" : answer,
                probe.weight(),
                max);
    }

    private void answered(ReplicaId at, Event.Request request, Response response) {
        if (response instanceof Response.Updated
                || response instanceof Response.Covered
                || response instanceof Response.Opened) {
            hasServed.add(at);
        }
        // A repeated commit gets its remembered reply, also before the replica takes writes.
        var mayBeRemembered = request.kind() == Event.Kind.COMMIT && request.id().isPresent();
        if (response instanceof Response.Updated && !mayBeRemembered) {
            firstWrite.putIfAbsent(at, latestRequest);
        }
        if (forgotten.contains(at)) {
            return;
        }
        require(
                !(response instanceof Response.OutOfMemory && request.session().equals(CACHE)),
                "%s can evict keys, and answered %s",
                at,
                response);
        if (response instanceof Response.Loading(var why)
                && request.number() > firstWrite.getOrDefault(at, Long.MAX_VALUE)) {
            check(
                    hasCause(at, request, why),
                    "%s has taken writes since its start, and answered %s with %s",
                    at,
                    request.kind(),
                    response);
        }
    }

    private boolean hasCause(ReplicaId at, Event.Request request, String why) {
        return why.matches("merging the state of .* in place") && merging.contains(at)
                || why.startsWith("catching up") && thawed.contains(at)
                || why.equals(Input.Drain.REFUSAL) && draining.contains(at)
                || why.endsWith("keys that only looked expired") && jumped.contains(at.name())
                || why.equals(Move.HELD) && request.mayBeHeld();
    }

    private void ended(ReplicaId replica) {
        if (edges.contains(replica.name())
                && hasServed.contains(replica)
                && !forgotten.contains(replica)) {
            check(
                    !offline.contains(replica),
                    "the edge %s has ended without a link to a hub",
                    replica);
        }
    }

    private static boolean isOfClient(Event.Kind kind) {
        return switch (kind) {
            case UPDATE, TAKE, READ, OPEN, COMMIT, ABORT, INSPECT -> true;
            case FORGET, LEAVE, STRONG, MOVE, AGAIN -> false;
        };
    }
}
