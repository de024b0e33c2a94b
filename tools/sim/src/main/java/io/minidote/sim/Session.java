package io.minidote.sim;

import io.minidote.base.Bytes;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.RequestId;
import io.minidote.replica.Response;
import io.minidote.sim.checker.Event;
import io.minidote.sim.random.Chance;
import io.minidote.sim.random.Workload;
import io.minidote.sim.tally.Count;
import io.minidote.sim.workload.Mark;
import io.minidote.state.View;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/// A client that reads and writes, moves from one node to another, and carries the clock of what it
/// has seen.
final class Session {

    private static final int REMEMBERED = 8;

    /// Maximum requests that it remembers for a repetition.
    private static final int REPEATABLE = 4;

    /// An interactive transaction that this client has open.
    ///
    /// @param marks the number of marks in its view
    private record Open(
            SimulatedNode at, ReplicaId replica, long transaction, VectorClock clock, long marks) {

        /// The clock that the answer must cover; empty if the transaction has ended with its
        /// replica. Its commit may then still be answered as an earlier request with the same id.
        VectorClock covered() {
            return at.self().equals(replica) ? clock : VectorClock.EMPTY;
        }
    }

    private final int number;
    private final Nodes nodes;
    private final Workload workload;
    private final Run run;
    private final Chance chance;
    private final long thinkMicros;

    /// Number of times that the client was replaced by a new one; a part of its name.
    private int lives;

    private String name;

    private SimulatedNode at;
    private VectorClock seen = VectorClock.EMPTY;
    private final Deque<Mark> known = new ArrayDeque<>();
    private final List<RequestId> repeatable = new ArrayList<>();

    /// Number of requests with an id, and of the attempts for them.
    private int named;

    private int tries;
    private Optional<Open> open = Optional.empty();
    private int unanswered;
    private boolean thinking;
    private long pausedUntil;
    private boolean done;

    public Session(int number, Nodes nodes, Workload workload, Run run, Chance chance) {
        this.number = number;
        this.nodes = nodes;
        this.workload = workload;
        this.run = run;
        this.chance = chance;
        thinkMicros = chance.pick(List.of(3_000L, 15_000L, 60_000L));
        name = name();
        at = nodes.pick(chance);
        think();
    }

    private String name() {
        return "c" + number + "." + lives;
    }

    void pauseUntil(long micros) {
        pausedUntil = micros;
    }

    void stop() {
        done = true;
    }

    private void think() {
        if (thinking) {
            return;
        }
        thinking = true;
        var pause = Math.max(0, pausedUntil - run.agenda.micros());
        run.agenda.in(pause + chance.between(thinkMicros / 4, thinkMicros), this::act);
    }

    private void act() {
        thinking = false;
        if (done) {
            return;
        }
        if (pausedUntil > run.agenda.micros()) {
            think();
            return;
        }
        if (open.isPresent() && chance.percent(50)) {
            end(open.get());
            return;
        }
        if (chance.percent(12) || !nodes.contains(at)) {
            at = nodes.pick(chance);
            run.tally.add(Count.SESSION_MOVED);
        }
        var kind = chance.below(100);
        if (kind < 12) {
            updateOnce();
        } else if (kind < 50) {
            for (var burst = chance.percent(30) ? chance.between(2, 5) : 1; burst > 0; burst--) {
                update();
            }
        } else if (kind < 85) {
            ask(
                    Event.Kind.READ,
                    seen,
                    List.of(),
                    (id, deadline) -> new Input.Await(id, seen, deadline));
        } else if (kind < 95 && open.isEmpty()) {
            ask(
                    Event.Kind.OPEN,
                    seen,
                    List.of(),
                    (id, deadline) -> new Input.Open(id, seen, deadline));
        } else {
            ask(Event.Kind.INSPECT, VectorClock.EMPTY, List.of(), (id, _) -> new Input.Inspect(id));
        }
    }

    private void update() {
        var marks = chance.percent(60) ? List.of(workload.mark()) : List.<Mark>of();
        var intent = chance.percent(5) ? workload.refused(marks) : workload.intent(marks);
        ask(
                Event.Kind.UPDATE,
                seen,
                marks,
                (id, deadline) -> new Input.Update(id, seen, deadline, intent));
    }

    /// Sends an update with a new id, or repeats an earlier one that may have been carried out,
    /// perhaps elsewhere; sometimes twice while the first is on its way. It has no mark for the
    /// checkers: if two replicas that don't know each other's updates get the same request, both
    /// carry it out.
    private void updateOnce() {
        var request = request();
        for (var times = chance.percent(20) ? 2 : 1; times > 0; times--) {
            var intent = once(request);
            ask(
                    Event.Kind.UPDATE,
                    seen,
                    Optional.of(request),
                    List.of(),
                    (id, deadline) -> new Input.Update(id, seen, deadline, intent));
        }
    }

    private RequestId request() {
        if (!repeatable.isEmpty() && chance.percent(60)) {
            run.tally.add(Count.ASKED_AGAIN);
            return chance.pick(repeatable);
        }
        var request = RequestId.of(name + "/" + ++named);
        // A scoped edge does not know the request ids of other nodes.
        if (!run.setup.hasScopes()) {
            repeatable.add(request);
        }
        if (repeatable.size() > REPEATABLE) {
            repeatable.removeFirst();
        }
        return request;
    }

    /// The intent of a request with an id. Each attempt would make another change, and answer with
    /// it.
    private Intent once(RequestId request) {
        var answer = Bytes.of(request + ", try " + ++tries);
        return workload.intent(List.of()).once(request, _ -> answer);
    }

    private void end(Open transaction) {
        open = Optional.empty();
        at = transaction.at();
        if (chance.percent(20)) {
            ask(
                    Event.Kind.ABORT,
                    transaction.covered(),
                    List.of(),
                    (id, _) -> new Input.Abort(id, transaction.transaction()));
        } else if (chance.percent(20)) {
            var request = request();
            var intent = once(request);
            ask(
                    Event.Kind.COMMIT,
                    transaction.covered(),
                    Optional.of(request),
                    List.of(),
                    (id, _) -> new Input.Commit(id, transaction.transaction(), intent));
        } else {
            commit(transaction);
        }
    }

    private void commit(Open transaction) {
        var marks = List.of(workload.mark());
        var intent = workload.intent(marks);
        var unchanged =
                chance.percent(30)
                        ? List.<Key<?, ?, ?>>of(
                                chance.percent(50) ? Mark.counter() : workload.key())
                        : List.<Key<?, ?, ?>>of();
        var passed =
                new Event.WatchPassed(
                        transaction.replica(), transaction.marks(), Mark.total(at.published()));
        ask(
                Event.Kind.COMMIT,
                transaction.covered(),
                Optional.empty(),
                marks,
                (id, _) -> new Input.Commit(id, transaction.transaction(), unchanged, intent),
                response -> {
                    if (response instanceof Response.Updated
                            && unchanged.contains(Mark.counter())) {
                        run.tell(passed);
                    }
                });
    }

    private void ask(
            Event.Kind kind,
            VectorClock atLeast,
            List<Mark> marks,
            BiFunction<CallId, Instant, Input.Request> input) {
        ask(kind, atLeast, Optional.empty(), marks, input);
    }

    private void ask(
            Event.Kind kind,
            VectorClock atLeast,
            Optional<RequestId> request,
            List<Mark> marks,
            BiFunction<CallId, Instant, Input.Request> input) {
        ask(kind, atLeast, request, marks, input, _ -> {});
    }

    private void ask(
            Event.Kind kind,
            VectorClock atLeast,
            Optional<RequestId> request,
            List<Mark> marks,
            BiFunction<CallId, Instant, Input.Request> input,
            Consumer<Response> then) {
        unanswered++;
        var asked = at;
        asked.ask(
                name,
                kind,
                atLeast,
                Duration.ofMillis(chance.pick(List.of(5L, 100L, 1_000L, 5_000L))),
                request,
                marks,
                List.copyOf(known),
                input,
                new Asker() {
                    @Override
                    public void answered(Response response) {
                        then.accept(response);
                        take(asked, kind, marks, response);
                        goOn();
                    }

                    @Override
                    public void lost() {
                        goOn();
                    }
                });
    }

    private void goOn() {
        unanswered--;
        if (unanswered == 0) {
            think();
        }
    }

    private void take(SimulatedNode asked, Event.Kind kind, List<Mark> marks, Response response) {
        switch (response) {
            case Response.Updated(var clock, _) -> {
                run.tally.add(kind == Event.Kind.COMMIT ? Count.COMMITTED : Count.UPDATED);
                seen = seen.join(clock);
                marks.forEach(this::remember);
            }
            case Response.Covered(var view) -> {
                run.tally.add(Count.READ);
                look(view);
            }
            case Response.Opened(var transaction, _, var view, _) -> {
                run.tally.add(Count.OPENED);
                look(view);
                open =
                        Optional.of(
                                new Open(
                                        asked,
                                        asked.self(),
                                        transaction,
                                        view.clock(),
                                        Mark.total(view)));
            }
            case Response.Aborted() -> run.tally.add(Count.ABORTED);
            case Response.Watching _,
                    Response.Acknowledged _,
                    Response.Inspected _,
                    Response.Forgotten _,
                    Response.Left _,
                    Response.UpdatedEach _,
                    Response.TooEarly _ -> {}
            case Response.Refused _ -> {
                run.tally.add(Count.REFUSED);
                if (chance.percent(10)) {
                    beginAnew();
                }
            }
            case Response.Changed _ -> run.tally.add(Count.CHANGED_MEANWHILE);
            case Response.Late _ -> run.tally.add(Count.LATE);
            case Response.Loading _ -> run.tally.add(Count.LOADING);
            case Response.Busy _ -> run.tally.add(Count.BUSY);
            case Response.NoRoom() -> run.tally.add(Count.NO_ROOM);
            case Response.OutOfMemory _ -> run.tally.add(Count.OUT_OF_MEMORY);
            case Response.NoQuorum _, Response.NoReplicas _ -> {}
            case Response.Stopped _, Response.Unknown _ -> run.tally.add(Count.ANSWER_LOST);
        }
    }

    /// Becomes a new client, which has seen nothing.
    private void beginAnew() {
        lives++;
        name = name();
        seen = VectorClock.EMPTY;
        known.clear();
    }

    private void look(View view) {
        seen = seen.join(view.clock());
        for (var mark : workload.recent()) {
            if (mark.in(view)) {
                remember(mark);
            }
        }
    }

    private void remember(Mark mark) {
        if (!known.contains(mark)) {
            known.add(mark);
            if (known.size() > REMEMBERED) {
                known.remove();
            }
        }
    }
}
