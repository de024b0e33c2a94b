package io.minidote.sim;

import io.minidote.base.Invariant;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.replica.WatchEvent;
import io.minidote.sim.checker.Event;
import io.minidote.sim.checker.NothingUntold;
import io.minidote.sim.tally.Count;
import io.minidote.turn.PendingCall;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/// The requests and watches of clients at a running node, until they have their answers.
final class NodeRequests {

    private record RequestNumber(long value) implements CallId {}

    /// Requests of the checkers.
    private enum Probe implements CallId {
        PROBE
    }

    private record Listening(Predicate<WatchEvent> listener) implements CallId {}

    private record Waiting(Event.Request request, Asker asker) {}

    /// A request for the status, whose answer the checkers get.
    static final Input PROBE = new Input.Inspect(Probe.PROBE);

    private final SimulatedNode node;
    private final RunningNode life;
    private final ReplicaId self;
    private final Run run;
    private final Optional<BusyWriter> writer;
    private final Map<Long, Waiting> waiting = new LinkedHashMap<>();
    private final Map<Long, Predicate<WatchEvent>> listeners = new HashMap<>();

    NodeRequests(SimulatedNode node, RunningNode life, Optional<BusyWriter> writer) {
        this.node = node;
        this.life = life;
        this.writer = writer;
        self = node.self();
        run = node.run();
    }

    boolean areAnswered() {
        return waiting.isEmpty();
    }

    /// Reports all unanswered requests as lost.
    void lose() {
        for (var each : waiting.values()) {
            run.tally.add(Count.ANSWER_LOST);
            each.asker().lost();
        }
    }

    void ask(Event.Request request, BiFunction<CallId, Instant, Input.Request> input, Asker asker) {
        run.trace.step(node.name(), "asked", request, request.number());
        run.tell(new Event.Asked(self, request));
        if (request.kind() == Event.Kind.READ && request.covered()) {
            var answer = new Response.Covered(life.published());
            run.tell(new Event.Answered(self, request, answer, life.published()));
            asker.answered(answer);
            return;
        }
        waiting.put(request.number(), new Waiting(request, asker));
        var number = new RequestNumber(request.number());
        var id = writer.map(busy -> busy.call(request.session(), it -> answer(number, it)));
        life.take(run.recorded(request, input.apply(id.orElse(number), request.deadline())));
    }

    void watch(VectorClock clock, Instant deadline, Predicate<WatchEvent> listener) {
        life.take(
                new Input.Watch(
                        new Listening(listener), clock, deadline, List.of(NothingUntold.WATCHED)));
    }

    void tell(long watch, WatchEvent event) {
        run.trace.step(node.name(), "tells", event, watch);
        if (listeners.containsKey(watch) && !listeners.get(watch).test(event)) {
            listeners.remove(watch);
            life.take(new Input.Unwatch(watch));
        }
    }

    /// The response to the first of several updates: only that one has marks.
    private static Response first(Response response) {
        return response instanceof Response.UpdatedEach(var clock, var results)
                ? results.getFirst() instanceof Response refused
                        ? refused
                        : new Response.Updated(clock, results.getFirst())
                : response;
    }

    void reply(CallId to, Response response) {
        switch (to) {
            case SimulatedDoor.Call(var then) -> then.accept(response);
            case PendingCall call -> {
                writer.ifPresent(busy -> busy.noteAnswer(response));
                call.answer(response);
            }
            case Probe _ -> life.measured(response);
            case Listening(var listener) -> {
                if (response instanceof Response.Watching(var watch)) {
                    listeners.put(watch, listener);
                }
            }
            case RequestNumber number -> answer(number, response);
            default -> Invariant.check(false, "nobody here asked as %s", to);
        }
    }

    private void answer(RequestNumber to, Response whole) {
        var response = first(whole);
        var answered =
                Optional.ofNullable(waiting.remove(to.value()))
                        .orElseThrow(() ->
                                new IllegalStateException(
                                        to + " was answered twice, now with " + response));
        run.trace.step(node.name(), "answers", response, answered.request().number());
        if (response instanceof Response.Updated
                || response instanceof Response.Covered
                || response instanceof Response.Opened) {
            node.volume.served();
        }
        if (writer.filter(busy -> busy.endsWithRefusedPart(whole)).isPresent()) {
            run.tell(new Event.EndRefused(answered.request()));
        }
        run.tell(new Event.Answered(self, answered.request(), response, life.published()));
        answered.asker().answered(response);
    }
}
