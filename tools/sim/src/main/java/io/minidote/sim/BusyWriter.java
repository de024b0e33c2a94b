package io.minidote.sim;

import io.minidote.replica.Action;
import io.minidote.replica.CallId;
import io.minidote.replica.ClientCallback;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.sim.random.Chance;
import io.minidote.sim.tally.Count;
import io.minidote.turn.Mail;
import io.minidote.turn.PendingCall;
import io.minidote.turn.RequestLine;
import io.minidote.turn.TurnLimit;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Steps a replica as a real node does: requests wait in a [RequestLine], and a [TurnLimit] ends
/// each turn. Each start draws the size and time of a turn, the time of a sync, and the share of
/// slow work.
final class BusyWriter {
    private static final long SLOW_NANOS = 40_000_000;

    private final Run run;
    private final Subject.Maker maker;
    private final Chance chance;
    private final RequestLine line = new RequestLine(Integer.MAX_VALUE);

    /// One object for each session, because the line compares clients by identity.
    private final Map<String, Object> clients = new HashMap<>();

    private final int mostRequests;
    private final long syncNanos;
    private final int slowPercent;
    private final long turnMicros;

    /// The answers to batches and their parts that had only refusals.
    private final Set<Response.UpdatedEach> refused = new HashSet<>(); // its order has no effect

    private long nanos;
    private boolean wasInterrupted;

    BusyWriter(Run run, Subject.Maker maker, Chance chance) {
        this.run = run;
        this.maker = maker;
        this.chance = chance;
        mostRequests = chance.pick(List.of(1, 4, 512));
        syncNanos = chance.between(0, 10_000_000);
        slowPercent = chance.pick(List.of(5, 30, 70));
        turnMicros = chance.between(0, 5_000);
    }

    CallId call(String session, Consumer<Response> answer) {
        return new PendingCall(
                new ClientCallback(clients.computeIfAbsent(session, _ -> new Object()), answer));
    }

    /// Queues an input if it belongs to a client, and returns whether it does.
    boolean queues(Input input) {
        var mail = mail(input);
        if (mail.isOfClient()) {
            line.add(mail);
        }
        return mail.isOfClient();
    }

    private Mail mail(Input input) {
        return switch (input) {
            case Input.Updates updates -> new Mail.Request(updates, updates.batch().size(), true);
            case Input.Request request -> new Mail.Request(maker.queued(request), 1, false);
            case Input.Received message -> new Mail.Message(message, 0, 0, false);
            default -> new Mail.Event(0, input);
        };
    }

    void noteAnswer(Response response) {
        if (response instanceof Response.UpdatedEach part
                && part.results().stream().allMatch(Response.class::isInstance)) {
            refused.add(part);
        }
    }

    /// Whether the answer to a batch has the clock and the results of such a part at its end.
    boolean endsWithRefusedPart(Response whole) {
        return whole instanceof Response.UpdatedEach(var clock, var results)
                && IntStream.range(1, results.size())
                        .anyMatch(from ->
                                refused.contains(
                                        new Response.UpdatedEach(
                                                clock, results.subList(from, results.size()))));
    }

    /// Whether another turn has to follow.
    boolean hasWork() {
        return !line.isEmpty() || wasInterrupted;
    }

    /// The virtual time of a turn that has left requests.
    long delayMicros() {
        return line.isEmpty() ? 0 : turnMicros;
    }

    /// Steps the replica with some inputs and the next requests.
    ///
    /// @param inbox gets the messages back for which the turn has no time
    /// @param handled gets the other inputs
    List<Action> turn(
            Subject subject, List<Input> inputs, Deque<Input> inbox, Consumer<Input> handled) {
        var mails = new ArrayList<Mail>();
        inputs.forEach(input -> mails.add(mail(input)));
        var _ = line.take(mostRequests, mails);
        var limit = new TurnLimit(mails, 0, syncNanos, this::now);
        var actions = subject.step(mails.stream().map(BusyWriter::input).toList(), limit);
        for (var mail : limit.left.reversed()) {
            if (mail.isOfClient()) {
                line.putBack(mail);
            } else {
                inbox.addFirst(input(mail));
            }
        }
        if (!limit.left.isEmpty()) {
            line.noteServed(limit.handled);
            run.tally.add(Count.TURN_CUT);
        }
        wasInterrupted = limit.hasInterrupted();
        // A broken subject may ignore the limit.
        (limit.left.isEmpty() ? mails : limit.handled).forEach(it -> handled.accept(input(it)));
        return actions;
    }

    private long now() {
        nanos += chance.percent(slowPercent) ? chance.between(0, SLOW_NANOS) : 0;
        return nanos;
    }

    private static Input input(Mail mail) {
        return switch (mail) {
            case Mail.Request request -> request.input();
            case Mail.Message message -> message.input();
            case Mail.Event event -> event.input();
        };
    }
}
