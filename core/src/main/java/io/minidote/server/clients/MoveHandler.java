package io.minidote.server.clients;

import io.minidote.clock.ReplicaId;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.server.data.Contents;
import io.minidote.server.data.Duty;
import io.minidote.server.data.Issuer;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.data.RoomQueue;
import io.minidote.server.data.RoomQueue.Stage;
import io.minidote.server.data.WriteCopies;
import io.minidote.server.life.Work;
import io.minidote.server.time.Times;
import io.minidote.shard.Slots;
import io.minidote.state.Move;
import io.minidote.strong.StrongHandler;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import io.minidote.watch.BlockedUpdates;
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

    private final ReplicaId self;
    private final Times time;
    private final Contents data;
    private final ReplicaOutput output;
    private final WriteCopies copies;
    private final BlockedUpdates blockedUpdates;
    private final Issuer issuer;
    private final RoomQueue roomQueue;
    private final StrongHandler strong;
    private final Deque<Held> held = new ArrayDeque<>();

    /// The move for which nothing is left to do.
    private Move handled = Move.NONE;

    MoveHandler(
            ReplicaId self,
            Times time,
            Contents data,
            ReplicaOutput output,
            WriteCopies copies,
            BlockedUpdates blockedUpdates,
            Issuer issuer,
            RoomQueue roomQueue,
            StrongHandler strong) {
        this.self = self;
        this.time = time;
        this.data = data;
        this.output = output;
        this.copies = copies;
        this.blockedUpdates = blockedUpdates;
        this.issuer = issuer;
        this.roomQueue = roomQueue;
        this.strong = strong;
    }

    int held() {
        return held.size();
    }

    void addHeldTo(Set<CallId> ids) {
        held.forEach(each -> ids.add(each.request().id()));
    }

    void refuseHeld(Response refusal) {
        held.forEach(each -> output.reply(each.request().id(), refusal));
        held.clear();
    }

    /// Whether a request that may write has to wait, or is refused.
    boolean stops(Input.Request request) {
        var move = data.move();
        if (move.takesWrites() && held.isEmpty() || isOfMove(request)) {
            return false;
        }
        if (move.hasMoved()) {
            output.reply(request.id(), moved(move));
        } else if (move.isFilling()) {
            output.reply(request.id(), new Response.Loading(Move.FILLING));
        } else {
            held.add(new Held(request, time.steady().plus(PATIENCE)));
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
            output.reply(id, new Response.Loading(Move.HELD));
        }
    }

    /// Ends the waits that are over, and confirms the last step.
    ///
    /// @param resume takes the held requests when the hold has ended
    void step(Consumer<Input.Request> resume) {
        var move = data.move();
        if (move == handled && held.isEmpty()) {
            return;
        }
        if (move.takesWrites() || !move.takesReads()) {
            var waiting = List.copyOf(held);
            held.clear();
            waiting.forEach(each -> resume.accept(each.request()));
        }
        while (!held.isEmpty() && !held.element().until().isAfter(time.steady())) {
            output.reply(held.remove().request().id(), new Response.Loading(Move.HELD));
        }
        if (move.hasMoved()) {
            blockedUpdates.removeAll().forEach(each -> output.reply(each.id(), moved(move)));
        }
        if (move.isConfirmedBy(self)) {
            handled = move;
        } else if (mayConfirm(move)) {
            issuer.perform(Duty.once(Work.MAINTAIN, () -> confirmation(move)));
        }
    }

    private Transaction confirmation(Move move) {
        var fact = move.last().orElseThrow().confirmed(data.nextDot());
        var add = new GrowOnlySet.Operation.Add(List.of(fact.write()));
        return new Transaction.Changes(List.of(new Effect<>(0, Move.KEY, add)));
    }

    private boolean mayConfirm(Move move) {
        return move.takesWrites()
                || !roomQueue.has(Stage.ADMITTED)
                        && !strong.hasRequests()
                        && copies.awaited().isEmpty();
    }
}
