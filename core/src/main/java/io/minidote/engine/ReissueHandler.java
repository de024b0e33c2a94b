package io.minidote.engine;

import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.dots.Stamp;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.engine.write.Evictor;
import io.minidote.engine.write.Writer;
import io.minidote.execution.Parts;
import io.minidote.execution.ReissueDraft;
import io.minidote.membership.RemovalDecision;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.state.SealedAnswer;
import io.minidote.transaction.Effect;
import io.minidote.transaction.ReissuedDots;
import io.minidote.transaction.Transaction;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Reissues updates of earlier replicas of this node, unless the cluster has them: from the earlier
/// replica itself, or because they have been reissued before.
///
/// That is certain once the earlier replica is retired here, and so are all later ones that may
/// have reissued the update. What another side of a partition reissued does not count.
final class ReissueHandler {

    private final ReplicaContext context;
    private final Writer writer;
    private final Evictor evictor;
    private final ReissueFloor floor;

    ReissueHandler(ReplicaContext context, Writer writer, Evictor evictor, ReissueFloor floor) {
        this.floor = floor;
        this.evictor = evictor;
        this.context = context;
        this.writer = writer;
    }

    void reissue(Input.Reissue request) {
        var update = request.update();
        var original = ReissuedDots.original(update);
        var earlier = new TreeSet<>(request.since());
        earlier.add(update.last().replica());
        earlier.add(original.replica());
        if (!context.lifecycle.serves() || context.lifecycle.isLeaving()) {
            context.reply(request.id(), new Response.Loading(context.lifecycle.progress()));
        } else if (has(update.last()) || has(original)) {
            writer.replyUpdated(request.id(), 0);
        } else if (!context.membership().retired().keySet().containsAll(earlier)) {
            earlier.forEach(this::forget);
            context.reply(
                    request.id(), new Response.Loading("an earlier replica is being forgotten"));
        } else {
            reissue(request, update.dots() > Frame.MAX_DOTS, true);
        }
    }

    private boolean has(Dot last) {
        return context.delivered().contains(last) || context.membership().hasReissued(last);
    }

    private void forget(ReplicaId earlier) {
        if (!context.membership().isForgotten(earlier)
                && context.removalDecision.judge(earlier.toString(), false, context.membership())
                        instanceof RemovalDecision.Verdict.Forget) {
            var _ = writer.issue(new Transaction.Forgotten(earlier));
        }
    }

    /// If the client has meanwhile repeated the request at another replica, the transaction has no
    /// effects: they are there, and it only records that nothing of the update is missing.
    ///
    /// @param mayLeave whether lost lives have yet to be left
    private void reissue(Input.Reissue request, boolean inParts, boolean mayLeave) {
        if (inParts && !writer.parts.arePossible()) {
            context.reply(request.id(), new Response.Loading(writer.notYet()));
            return;
        }
        writer.endShared();
        var update = request.update();
        var first = context.nextDot().plus(inParts ? Parts.DOTS : 0);
        var seen = context.delivered().with(context.self, first.counter() - 1);
        var isElsewhere = isAnswered(update);
        var draft =
                new ReissueDraft(
                        context.state,
                        isElsewhere ? update.with(update.payload().only(_ -> false)) : update,
                        request.dots(),
                        request.keys(),
                        new Stamp(first, first, seen, time(update)),
                        context.time.expiry());
        var refusal = refusal(request, draft);
        if (refusal == null || refusal instanceof Response.NotReissued) {
            floor.hold();
        }
        if (refusal != null) {
            context.reply(request.id(), refusal);
            return;
        }
        if (mayLeave && !draft.lostLives().isEmpty() && writer.mayWrite(draft.lostLives())) {
            leave(draft.lostLives(), request.dots())
                    .ifPresentOrElse(
                            notNow -> context.reply(request.id(), notNow),
                            () -> reissue(request, inParts, false));
            return;
        }
        var original = ReissuedDots.original(update);
        var reissued =
                new Transaction.Reissued(
                        original.replica(),
                        original.counter(),
                        time(update),
                        draft.effects(),
                        isElsewhere ? Optional.empty() : update.payload().once());
        refusal =
                inParts
                        ? writer.parts.issue(reissued, update.dots(), seen)
                        : writer.issue(reissued, update.dots()).orElse(null);
        if (refusal instanceof Response.Refused && !inParts && writer.parts.arePossible()) {
            reissue(request, true, false); // it is too long for a frame
        } else if (refusal instanceof Response.Refused(var tooLong)) {
            // Each further attempt would fail too, and hold up all later updates.
            var why = new TreeMap<Integer, String>();
            why.put(0, tooLong);
            context.reply(request.id(), new Response.NotReissued(why, true));
        } else if (refusal != null) {
            context.reply(request.id(), refusal);
        } else {
            var last = first.plus(update.dots() - 1L);
            writer.replyUpdated(request.id(), new ReissuedDots.Span(original, last, update.dots()));
            evictor.afterPeers();
        }
    }

    /// Returns the refusal, if there is one. Each life has its own transaction, so that it fits a
    /// frame.
    private Optional<Response> leave(List<Effect<?, ?, ?>> lives, ReissuedDots dots) {
        for (var life : lives) {
            var dot = context.nextDot();
            var refusal = writer.issue(new Transaction.Changes(List.of(life)));
            if (refusal.isPresent()) {
                return refusal;
            }
            dots.addLostLife(dot);
        }
        return Optional.empty();
    }

    private boolean isAnswered(Tagged<Transaction> update) {
        return update.payload()
                .once()
                .flatMap(once ->
                        context.state
                                .answers()
                                .find(once.request(), SealedAnswer.user(once.answer())))
                .isPresent();
    }

    /// Notes are stored before their update is reissued: after a crash nothing could tell them.
    private @Nullable Response refusal(Input.Reissue request, ReissueDraft draft) {
        if (!draft.refusals().isEmpty()) {
            return new Response.NotReissued(draft.refusals(), true);
        }
        if (!writer.mayWrite(draft.effects())) {
            return new Response.Loading(writer.notYet());
        }
        if (!evictor.admitsReissued(draft.effects(), draft.growth())) {
            return evictor.refusal();
        }
        var notes = new TreeMap<>(draft.notes());
        notes.keySet().removeAll(request.noted());
        return notes.isEmpty() ? null : new Response.NotReissued(notes, false);
    }

    private static HybridTime time(Tagged<Transaction> update) {
        return update.payload() instanceof Transaction.Reissued(_, _, var time, _, _)
                ? time
                : update.time();
    }
}
