package io.minidote.engine;

import io.minidote.clock.VectorClock;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import java.util.ArrayList;
import java.util.List;

/// Requests that wait until other members have an update, too (`WAIT`). They use the reports that
/// members exchange anyway.
final class Acknowledgements {

    private final ReplicaContext context;
    private final List<Input.Acknowledge> waiting = new ArrayList<>();

    Acknowledgements(ReplicaContext context) {
        this.context = context;
    }

    int waiting() {
        return waiting.size();
    }

    void add(Input.Acknowledge request) {
        var most = context.settings.waitingRequests();
        if (!context.serves()) {
            context.reply(request.id(), new Response.Loading(context.progress()));
        } else if (!answer(request)) {
            if (waiting.size() >= most) {
                context.reply(
                        request.id(),
                        new Response.Busy(
                                "limit.waiting-requests",
                                most + " requests already wait for other members"));
            } else {
                waiting.add(request);
            }
        }
    }

    /// Answers the requests that are fulfilled or late, after a report or a tick.
    void answerReady() {
        if (!waiting.isEmpty()) {
            waiting.removeIf(this::answer);
        }
    }

    private boolean answer(Input.Acknowledge request) {
        var have = have(request.clock());
        var over = have >= request.members() || !request.deadline().isAfter(context.now);
        if (over) {
            context.outbox.emit(new Action.Reply(request.id(), new Response.Acknowledged(have)));
        }
        return over;
    }

    /// The number of other members that have reported everything that a clock covers.
    private int have(VectorClock clock) {
        var membership = context.published().membership();
        var have = 0;
        for (var peer : context.antiEntropy().peers()) {
            if (membership.contains(peer.replica())
                    && membership.completed(peer.clock()).covers(clock)) {
                have++;
            }
        }
        return have;
    }
}
