package io.minidote.sim.bound;

import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.sim.checker.Checker;
import io.minidote.sim.checker.Event;
import io.minidote.sim.workload.Pile;
import io.minidote.state.View;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/// While a client waits for an element of the [Pile], the views of its replica show none. Only a
/// view with all logged transactions tells: another one may lack the removal for that client.
public final class WaitersAreServed extends Checker {

    /// By then a request that was asked has reached the replica.
    private static final long ARRIVED_MICROS = 100_000;

    /// The clients that wait at each replica, in order.
    private final Map<ReplicaId, Map<Long, Event.Request>> waiting = new HashMap<>();

    /// The replicas that show something that could be taken.
    private final Set<ReplicaId> showing = new HashSet<>();

    /// The latest event in the log of each replica.
    private final Map<ReplicaId, Dot> logged = new HashMap<>(); // never iterated

    public WaitersAreServed() {
        super("waiters are served");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Asked(var at, var request) when request.kind() == Event.Kind.TAKE ->
                    waitingAt(at).put(request.number(), request);
            case Event.Answered(var at, var request, _, _) ->
                    waitingAt(at).remove(request.number());
            case Event.Appended(var at, var tagged) -> {
                logged.put(at, tagged.last());
                showing.remove(at);
            }
            case Event.Published(var at, var view)
                    when view.read(Pile.THERE).exists() && hasAllLogged(at, view) ->
                    showing.add(at);
            case Event.Published(var at, _) -> showing.remove(at);
            case Event.Stepped(var at, var micros, _, _) -> {
                for (var request : waitingAt(at).values()) {
                    check(
                            !showing.contains(at) || micros < request.micros() + ARRIVED_MICROS,
                            "%s has something to take, and lets %s wait for it since %d µs",
                            at,
                            request.session(),
                            request.micros());
                }
            }
            default -> {}
        }
    }

    private boolean hasAllLogged(ReplicaId at, View view) {
        var last = logged.get(at);
        return last == null || view.clock().contains(last);
    }

    private Map<Long, Event.Request> waitingAt(ReplicaId at) {
        return waiting.computeIfAbsent(at, _ -> new LinkedHashMap<>());
    }
}
