package io.minidote.engine;

import io.minidote.crdt.GrowOnlySet;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.engine.write.RoomQueue.Stage;
import io.minidote.engine.write.Writer;
import io.minidote.life.Work;
import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.shard.Slots;
import io.minidote.state.Move;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// Keeps clients from writing during and after a [Move], and confirms its steps.
///
/// A confirmation follows the last write of this replica's clients, strong ones included. So a
/// replica that has the confirmations of all members has every write that was answered.
final class MoveHandler {

    /// The longest wait of a held request.
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private record Held(Input.Request request, Instant until) {}

    private final ReplicaContext context;
    private final Writer writer;
    private final StrongHandler strong;
    private final Deque<Held> held = new ArrayDeque<>();

    /// The move for which nothing is left to do.
    private Move handled = Move.NONE;

    MoveHandler(ReplicaContext context, Writer writer, StrongHandler strong) {
        this.context = context;
        this.writer = writer;
        this.strong = strong;
    }

    int held() {
        return held.size();
    }

    void addHeldTo(Set<CallId> ids) {
        held.forEach(each -> ids.add(each.request().id()));
    }

    void refuseHeld(Response refusal) {
        held.forEach(each -> context.reply(each.request().id(), refusal));
        held.clear();
    }

    /// Whether a request that may write has to wait, or is refused.
    boolean stops(Input.Request request) {
        var move = context.state.move();
        if (move.takesWrites() && held.isEmpty() || isOfMove(request)) {
            return false;
        }
        if (move.hasMoved()) {
            context.reply(request.id(), moved(move));
        } else if (move.isFilling()) {
            context.reply(request.id(), new Response.Loading(Move.FILLING));
        } else {
            held.add(new Held(request, context.time.steady().plus(PATIENCE)));
        }
        return true;
    }

    private static boolean isOfMove(Input.Request request) {
        return switch (request) {
            case Input.Update update -> update.intent().facts().isOfMove();
            case Input.Commit commit -> commit.intent().facts().isOfMove();
            default -> false;
        };
    }

    private static Response moved(Move move) {
        return new Response.Refused(move.redirection(Slots.NONE));
    }

    void giveUp(CallId id) {
        if (held.removeIf(each -> each.request().id().equals(id))) {
            context.reply(id, new Response.Loading(Move.HELD));
        }
    }

    /// Ends the waits that are over, and confirms the last step.
    ///
    /// @param resume takes the held requests when the hold has ended
    void step(Consumer<Input.Request> resume) {
        var move = context.state.move();
        if (move == handled && held.isEmpty()) {
            return;
        }
        if (move.takesWrites() || !move.takesReads()) {
            var waiting = List.copyOf(held);
            held.clear();
            waiting.forEach(each -> resume.accept(each.request()));
        }
        while (!held.isEmpty() && !held.element().until().isAfter(context.time.steady())) {
            context.reply(held.remove().request().id(), new Response.Loading(Move.HELD));
        }
        if (move.hasMoved()) {
            context.blockedUpdates
                    .removeAll()
                    .forEach(each -> context.reply(each.id(), moved(move)));
        }
        if (move.isConfirmedBy(context.self)) {
            handled = move;
        } else if (mayConfirm(move)) {
            writer.endShared();
            var fact = move.last().orElseThrow().confirmed(context.nextDot());
            var add = new GrowOnlySet.Operation.Add(List.of(fact.write()));
            var _ = writer.issue(new Transaction.Changes(List.of(new Effect<>(0, Move.KEY, add))));
        }
    }

    private boolean mayConfirm(Move move) {
        return context.may(Work.MAINTAIN)
                && (move.takesWrites()
                        || !writer.roomQueue.has(Stage.ADMITTED)
                                && !strong.hasRequests()
                                && context.copies.awaited().isEmpty());
    }
}
