package io.minidote.sim.checker;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Response;
import io.minidote.sim.workload.Pile;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Clients that wait for an element are served by any element that arrives, in the order of their
/// requests, and an element they receive is taken: a replica that knows this does not hand it out
/// again.
///
/// Looked at: all consumers of the [Pile].
final class EachServedInTurn extends Checker {

    /// A transaction that took an element for a client.
    private record Taking(Dot dot, Pile.Taken taken) {}

    /// The clients that wait at each replica, in order.
    private final Map<ReplicaId, Map<Long, Event.Request>> waiting = new HashMap<>();

    /// The number of the latest request that each replica has served.
    private final Map<ReplicaId, Long> served = new HashMap<>();

    private final Map<Bytes, Taking> byTaker = new HashMap<>();
    private final Map<Bytes, List<Taking>> byElement = new HashMap<>();

    EachServedInTurn() {
        super("each served in turn");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Started(var at, var before, var recovered, _) -> {
                forgetLost(at, recovered);
                forgetLost(before, recovered);
            }

            case Event.Stopped(var at) -> waiting.remove(at);
            case Event.Asked(var at, var request) when request.kind() == Event.Kind.TAKE ->
                    waiting.computeIfAbsent(at, _ -> new LinkedHashMap<>())
                            .put(request.number(), request);
            case Event.SectionAppended(var at, var tagged)
                    when tagged.first().replica().equals(at) ->
                    Pile.taken(tagged).ifPresent(taken -> took(at, tagged, taken));
            case Event.Answered(var at, var request, var response, _)
                    when request.kind() == Event.Kind.TAKE -> {
                waiting.getOrDefault(at, new HashMap<>()).remove(request.number());
                answered(at, request, response);
            }
            default -> {}
        }
    }

    private void forgetLost(ReplicaId at, VectorClock recovered) {
        byTaker.values().removeIf(taking -> isLost(taking, at, recovered));
        byElement.values().forEach(each -> each.removeIf(taking -> isLost(taking, at, recovered)));
    }

    private static boolean isLost(Taking taking, ReplicaId at, VectorClock recovered) {
        return taking.dot().replica().equals(at) && !recovered.contains(taking.dot());
    }

    private void took(ReplicaId at, Tagged<Transaction> tagged, Pile.Taken taken) {
        var taking = new Taking(tagged.first(), taken);
        var request =
                waiting.getOrDefault(at, Map.of()).values().stream()
                        .filter(each -> each.session().equals(taken.taker().text()))
                        .findFirst();
        check(
                request.isPresent() && !byTaker.containsKey(taken.taker()),
                "%s took %s for %s, who does not wait there or was given something before",
                at,
                taken.element(),
                taken.taker());
        byTaker.put(taken.taker(), taking);

        var number = request.map(Event.Request::number).orElse(0L);
        var before = served.getOrDefault(at, 0L);
        check(
                number > before,
                "%s served %s, who asked as number %d, after number %d",
                at,
                taken.taker(),
                number,
                before);
        served.put(at, number);
        var others = byElement.computeIfAbsent(taken.element(), _ -> new ArrayList<>());
        for (var other : others) {
            check(
                    !tagged.seen().contains(other.dot()),
                    "%s gave %s to %s, and had heard that %s was given it",
                    at,
                    taken.element(),
                    taken.taker(),
                    other.taken().taker());
        }
        others.add(taking);
    }

    /// A client that received an element has taken it, and a client that received none has not.
    /// Only a taking can lack its copies, and so have an unknown result.
    private void answered(ReplicaId at, Event.Request request, Response response) {
        var taking = byTaker.get(Bytes.of(request.session()));
        var given =
                response instanceof Response.Updated(_, var result) && !result.equals(Pile.NOTHING)
                        ? result
                        : Pile.NOTHING;
        var took = taking == null ? Pile.NOTHING : taking.taken().element();
        check(
                given.equals(took) || taking != null && response instanceof Response.Unknown,
                "%s answered %s with %s, and took %s for him",
                at,
                request.session(),
                response,
                took);
    }
}
