package io.minidote.sim;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.StringValue;
import io.minidote.replica.CallId;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.sim.checker.Event;
import io.minidote.sim.random.Chance;
import io.minidote.sim.tally.Count;
import io.minidote.sim.time.DriftingClock;
import io.minidote.sim.workload.Mayfly;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/// A client that writes data with an expiry at any node: see [Mayfly]. Some of its transactions are
/// interactive. Each of its requests is a session of its own.
final class ExpiryClient {

    private static final List<Bytes> ELEMENTS =
            List.of(Bytes.of("x"), Bytes.of("y"), Bytes.of("z"));

    /// Maximum time until an expiry, in milliseconds.
    private static final int LONGEST_LIFE = 3_000;

    private final Nodes nodes;
    private final Run run;
    private final Chance chance;
    private final DriftingClock clock;
    private int written;
    private int asked;
    private boolean done;

    /// @param clock a clock that belongs to no node
    ExpiryClient(Nodes nodes, Run run, Chance chance, DriftingClock clock) {
        this.nodes = nodes;
        this.run = run;
        this.chance = chance;
        this.clock = clock;
        comeBack();
    }

    void stop() {
        done = true;
    }

    private void comeBack() {
        run.agenda.in(chance.between(5_000, 100_000), this::act);
    }

    private void act() {
        if (done) {
            return;
        }
        var at = nodes.pick(chance);
        var intent = chance.percent(40) ? write() : change();
        if (chance.percent(80)) {
            ask(
                    at,
                    Event.Kind.UPDATE,
                    (id, deadline) -> new Input.Update(id, VectorClock.EMPTY, deadline, intent),
                    _ -> comeBack());
        } else {
            ask(
                    at,
                    Event.Kind.OPEN,
                    (id, deadline) -> new Input.Open(id, VectorClock.EMPTY, deadline),
                    response -> goOn(at, response, intent));
        }
    }

    private void goOn(SimulatedNode at, Response response, Intent intent) {
        if (response instanceof Response.Opened opened) {
            run.agenda.in(
                    chance.between(1_000, 500_000),
                    () ->
                            ask(
                                    at,
                                    Event.Kind.COMMIT,
                                    (id, _) -> new Input.Commit(id, opened.transaction(), intent),
                                    _ -> comeBack()));
        } else {
            comeBack();
        }
    }

    private void ask(
            SimulatedNode at,
            Event.Kind kind,
            BiFunction<CallId, Instant, Input.Request> input,
            Consumer<Response> then) {
        at.ask(
                "expiry client " + ++asked,
                kind,
                VectorClock.EMPTY,
                Duration.ofSeconds(1),
                List.of(),
                List.of(),
                input,
                new Asker() {
                    @Override
                    public void answered(Response response) {
                        run.tally.add(
                                Count.MORTAL_UPDATED, response instanceof Response.Updated ? 1 : 0);
                        then.accept(response);
                    }

                    @Override
                    public void lost() {
                        comeBack();
                    }
                });
    }

    private long soon() {
        return clock.now().toEpochMilli() + chance.between(1, LONGEST_LIFE);
    }

    /// An assignment like `SET`, with or without a time to live, which the value names.
    private Intent write() {
        var value = chance.pick(Mayfly.VALUES);
        var name = Integer.toString(++written);
        if (chance.percent(50)) {
            return all(assign(value, name), value.live(new Expiry.Operation.Reset()));
        }
        var until = soon();
        return all(
                assign(value, name + " " + until),
                value.live(new Expiry.Operation.ExpireAt(until)));
    }

    private static Change<?, ?, ?> assign(Mayfly value, String text) {
        return value.update(new StringValue.Operation.Assign(Bytes.of(text)));
    }

    /// Adds or removes an element, or changes the time to live. A new object begins with one.
    private Intent change() {
        var what = chance.pick(Mayfly.ALWAYS_TIMED);
        var element = chance.pick(ELEMENTS);
        var live = what.live(new Expiry.Operation.ExpireAt(soon()));
        var begin = all(what.add(element), live);
        var change =
                switch (chance.below(8)) {
                    case 0 -> all(live);
                    case 1, 2, 3 -> all(what.remove(element));
                    default -> all(what.add(element));
                };
        return writing -> (what.exists(writing) ? change : begin).on(writing);
    }

    private static Intent all(Change<?, ?, ?>... changes) {
        return Change.all(List.of(changes));
    }
}
