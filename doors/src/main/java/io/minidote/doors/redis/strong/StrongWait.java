package io.minidote.doors.redis.strong;

import io.minidote.clock.VectorClock;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.replica.Writing;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// A blocking command on strong keys, such as BLPOP.
///
/// It waits at its own replica until it could be answered there, and then runs at the leader. If
/// another client was faster, or there is no majority, it continues to wait. Runs on the
/// connection's event loop.
///
/// A command with a request id may be a repetition whose first reply has not arrived here. So it
/// also runs at the leader before its wait and after it, and only the leader answers nil.
public final class StrongWait {

    /// The time between two attempts without a majority.
    private static final Duration PAUSE = Duration.ofMillis(100);

    private static final Response READY = new Response.Refused(Intent.Outcome.DROPPED.why());

    private final Asker asker;
    private final Forwardable call;
    private final Intent intent;
    private final Forwarded.Sender sender;
    private final Duration limit;
    private final BooleanSupplier isHeld;
    private final Consumer<Response> answer;
    private final long began = System.nanoTime();

    /// Covers the attempts at the leader.
    private VectorClock clock;

    private boolean hasRunAtLeader;
    private boolean isGivenUp;

    /// Whether the local wait has ended without an element.
    private boolean isOver;

    private Runnable endLocalWait = () -> {};

    /// @param intent runs the call at this replica
    /// @param limit see [#limit]
    /// @param isHeld whether a pause or a drain keeps the call from running
    public StrongWait(
            Asker asker,
            Forwardable call,
            Intent intent,
            Forwarded.Sender sender,
            Duration limit,
            BooleanSupplier isHeld,
            Consumer<Response> answer) {
        this.asker = asker;
        this.call = call;
        this.intent = intent;
        this.sender = sender;
        this.limit = limit;
        this.isHeld = isHeld;
        this.answer = answer;
        clock = asker.seen();
    }

    /// @return ends the wait; an attempt at the leader is still answered
    public Runnable begin() {
        waitHere();
        return () -> {
            isGivenUp = true;
            endLocalWait.run();
        };
    }

    private boolean hasId() {
        return sender.id().isPresent();
    }

    private Duration left() {
        return isOver ? Duration.ZERO : limit.minusNanos(System.nanoTime() - began);
    }

    private void waitHere() {
        var left = left();
        var isFirst = !hasRunAtLeader;
        Intent waiting =
                intent.instead(writing ->
                        isFirst && hasId()
                                ? Intent.Outcome.DROPPED
                                : probe(intent, writing, left, isFirst));
        endLocalWait =
                asker.replica()
                        .expect(clock, asker.deadline(), waiting, asker.onLoop(this::waited));
        asker.flush();
    }

    /// Runs the command, and drops its changes. The changes that begin a wait, such as the creation
    /// of a consumer, need one run at the leader.
    private static Intent.Outcome probe(
            Intent intent, Writing writing, Duration left, boolean isFirst) {
        if (intent.on(writing) instanceof Intent.Outcome.Expects expects
                && (expects.meanwhile().isEmpty() || !isFirst)) {
            return new Intent.Outcome.Expects(
                    expects.objects(),
                    left,
                    expects.otherwise(),
                    later -> probe(expects.again(), later, left, false),
                    List.of(),
                    expects.retry(),
                    expects.isHeld());
        }
        return Intent.Outcome.DROPPED;
    }

    private void waited(Response response) {
        endLocalWait = () -> {};
        isOver = hasId() && !isGivenUp && Errors.of(response) == Answer.NO_ARRAY;
        if (!isOver && !response.equals(READY)) {
            answer.accept(response);
        } else if (asker.hasLeft()) {
            endWithoutElement();
        } else if (isHeld.getAsBoolean()) {
            asker.later(PAUSE, this::tryAgain);
        } else {
            asker.replica()
                    .strong(
                            clock,
                            asker.deadline(),
                            List.of(call.forwarded().write(sender)),
                            asker.onLoop(this::forwarded));
            asker.flush();
        }
    }

    private void forwarded(Response response) {
        if (response instanceof Response.UpdatedEach each) {
            clock = clock.join(each.clock());
        }
        switch (LeaderReply.read(response, 0, sender)) {
            case Answer.NilArray _ -> {
                hasRunAtLeader = true;
                waitAgain();
            }
            case Response.NoQuorum refusal when hasId() && left().compareTo(PAUSE) <= 0 ->
                    answer.accept(refusal);
            case Response.NoQuorum _ when hasId() -> asker.later(PAUSE, this::tryAgain);
            case Response.NoQuorum _ -> asker.later(PAUSE, this::waitAgain);
            case Response failure -> answer.accept(failure);
            case Object reply -> answer.accept(new Response.Updated(clock, reply));
        }
    }

    private void tryAgain() {
        if (isGivenUp) {
            endWithoutElement();
        } else {
            hasRunAtLeader = false;
            waitHere();
        }
    }

    private void waitAgain() {
        if (isGivenUp || !left().isPositive()) {
            endWithoutElement();
        } else {
            waitHere();
        }
    }

    private void endWithoutElement() {
        answer.accept(new Response.Updated(clock, Answer.NO_ARRAY));
    }
}
