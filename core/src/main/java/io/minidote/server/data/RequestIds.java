package io.minidote.server.data;

import io.minidote.base.Bytes;
import io.minidote.execution.TransactionBuilder;
import io.minidote.replica.CallId;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.server.time.Times;
import io.minidote.transaction.RequestRecord;
import java.util.Optional;

/// Recognizes the repetition of a request with an id, and makes the record that remembers its
/// reply.
public final class RequestIds {

    private final Times time;
    private final Data data;
    private final ReplicaOutput output;
    private final WriteCopies copies;
    private final SharedTransaction shared;

    RequestIds(
            Times time,
            Data data,
            ReplicaOutput output,
            WriteCopies copies,
            SharedTransaction shared) {
        this.time = time;
        this.data = data;
        this.output = output;
        this.copies = copies;
        this.shared = shared;
    }

    /// Answers a repeated request with the first reply, whichever replica gave that. If the first
    /// one is not on disk yet or lacks copies, the answer waits. Refuses another request under a
    /// used id.
    ///
    /// @return whether the request is answered
    public boolean answerAgain(CallId id, Intent intent) {
        var known = intent.facts().request().flatMap(request -> request.outcomeIn(data.answers()));
        known.ifPresent(outcome -> {
            if (outcome instanceof Intent.Outcome.Done(var first)) {
                copies.require(id);
                shared.updated(id, first);
            } else if (outcome instanceof Intent.Outcome.Refused(var why)) {
                output.reply(id, new Response.Refused(why));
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
        var refusal = data.state.refusalOfId(time.expiry(), memory);
        refusal.ifPresent(busy -> output.reply(id, busy));
        return refusal.isPresent();
    }

    /// The record of a request that has ended with this result; empty if it has no id.
    Optional<RequestRecord> record(Intent intent, Object result, TransactionBuilder ended) {
        var request = intent.facts().request();
        return request.isEmpty()
                ? Optional.empty()
                : Optional.of(ended.record(request.get(), (Bytes) result, data.delivered()));
    }

    /// The weight that a record adds to the data.
    long growth(Optional<RequestRecord> once) {
        return once.isEmpty() ? 0 : data.state.growth(once.get(), data.nextDot(), time.last());
    }
}
