package io.minidote.engine.write;

import io.minidote.base.Bytes;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.execution.TransactionBuilder;
import io.minidote.replica.CallId;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.transaction.RequestRecord;
import java.util.Optional;

/// Recognizes the repetition of a request with an id, and makes the record that remembers its
/// reply.
public final class RequestIds {

    private final ReplicaContext context;
    private final SharedTransaction shared;

    RequestIds(ReplicaContext context, SharedTransaction shared) {
        this.context = context;
        this.shared = shared;
    }

    /// Answers a repeated request with the first reply, whichever replica gave that. If the first
    /// one is not on disk yet or lacks copies, the answer waits. Refuses another request under a
    /// used id.
    ///
    /// @return whether the request is answered
    public boolean answerAgain(CallId id, Intent intent) {
        var known =
                intent.facts()
                        .request()
                        .flatMap(request -> request.outcomeIn(context.state.answers()));
        known.ifPresent(outcome -> {
            if (outcome instanceof Intent.Outcome.Done(var first)) {
                context.copies.require(id);
                shared.updated(id, first);
            } else if (outcome instanceof Intent.Outcome.Refused(var why)) {
                context.reply(id, new Response.Refused(why));
            }
        });
        return known.isPresent();
    }

    /// Refuses a request with a new id for which there is no room. A move brings ids that were
    /// accepted elsewhere.
    ///
    /// @param memory the limit of the data
    /// @return whether the request is answered
    boolean refuseIfFull(CallId id, Intent intent, long memory) {
        if (intent.facts().request().isEmpty() || intent.facts().isOfMove()) {
            return false;
        }
        var refusal = context.state.refusalOfId(context.time.expiry(), memory);
        refusal.ifPresent(busy -> context.reply(id, busy));
        return refusal.isPresent();
    }

    /// The record of a request that has ended with this result; empty if it has no id.
    Optional<RequestRecord> record(Intent intent, Object result, TransactionBuilder ended) {
        var request = intent.facts().request();
        return request.isEmpty()
                ? Optional.empty()
                : Optional.of(ended.record(request.get(), (Bytes) result, context.delivered()));
    }

    /// The weight that a record adds to the data.
    long growth(Optional<RequestRecord> once) {
        return once.isEmpty()
                ? 0
                : context.state.growth(once.get(), context.nextDot(), context.time.hybrid().last());
    }
}
