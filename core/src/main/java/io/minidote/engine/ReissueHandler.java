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
import io.minidote.execution.ReissuedDots;
import io.minidote.execution.Surroundings;
import io.minidote.execution.TransactionBuilder;
import io.minidote.membership.RemovalDecision;
import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.state.SealedAnswer;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeSet;

/// Reissues updates of earlier replicas of this node, unless the cluster has them: from the earlier
/// replica itself, or because they have been reissued before.
///
/// That is certain once the earlier replica is retired here, and so are all later ones that may
/// have reissued the update. What another side of a partition reissued does not count.
final class ReissueHandler {

    private final ReplicaContext context;
    private final Writer writer;
    private final Evictor evictor;
    private final ReissuedDots reissuedDots;

    ReissueHandler(ReplicaContext context, Writer writer, Evictor evictor) {
        this.evictor = evictor;
        this.context = context;
        this.writer = writer;
        reissuedDots = new ReissuedDots(context.self);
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
            reissue(request.id(), update, original, update.dots() > Frame.MAX_DOTS);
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
    private void reissue(CallId id, Tagged<Transaction> update, Dot original, boolean inParts) {
        if (inParts && !writer.parts.arePossible()) {
            context.reply(id, new Response.Loading(writer.notYet()));
            return;
        }
        var first = context.nextDot();
        var then = time(update);
        var builder =
                new TransactionBuilder(
                        context.state,
                        new Surroundings(context.watches::touched),
                        null,
                        new Stamp(first, first, context.delivered(), then),
                        then,
                        HybridTime.ZERO);
        if (inParts) {
            builder.parts().begin();
        }
        var once = update.payload().once();
        var elsewhere =
                once.flatMap(each ->
                                context.state
                                        .answers()
                                        .find(each.request(), SealedAnswer.user(each.answer())))
                        .isPresent();
        SortedMap<Integer, String> refused =
                elsewhere ? Collections.emptySortedMap() : reissuedDots.reissue(update, builder);
        if (!refused.isEmpty()) {
            context.reply(id, new Response.NotReissued(refused));
            return;
        }
        var effects = builder.end();
        if (!writer.mayWrite(effects)) {
            context.reply(id, new Response.Loading(writer.notYet()));
            return;
        }
        if (!evictor.admitsReissued(builder)) {
            context.reply(id, evictor.refusal());
            return;
        }
        var reissued =
                new Transaction.Reissued(
                        original.replica(),
                        original.counter(),
                        then,
                        effects,
                        elsewhere ? Optional.empty() : once);
        var refusal =
                inParts
                        ? writer.parts.issue(reissued, builder.start().seen())
                        : writer.issue(reissued, Effect.dots(effects)).orElse(null);
        if (refusal instanceof Response.Refused && !inParts && writer.parts.arePossible()) {
            reissue(id, update, original, true); // it is too long for a frame
        } else if (refusal != null) {
            context.reply(id, refusal);
        } else {
            reissuedDots.add(first, new Dot(context.self, context.delivered().get(context.self)));
            writer.replyUpdated(id, effects.size());
            evictor.afterPeers();
        }
    }

    private static HybridTime time(Tagged<Transaction> update) {
        return update.payload() instanceof Transaction.Reissued(_, _, var time, _, _)
                ? time
                : update.time();
    }
}
