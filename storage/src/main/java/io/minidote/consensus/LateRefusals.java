package io.minidote.consensus;

import io.microraft.RaftEndpoint;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.RaftMessage;
import java.util.HashMap;
import java.util.Map;

/// Recognises a follower's refusal of entries that its later acknowledgement has overtaken.
///
/// The leader would take such a refusal for the loss of an acknowledged entry, and might send a
/// snapshot. After a real loss the follower refuses later requests, too.
final class LateRefusals {
    /// The first acknowledgement of each seat's highest index in the latest term.
    private final Map<RaftEndpoint, AppendEntriesSuccessResponse> highest =
            new HashMap<>(); // never iterated

    void received(RaftMessage message) {
        if (message instanceof AppendEntriesSuccessResponse response) {
            highest.merge(response.getSender(), response, LateRefusals::higher);
        }
    }

    private static AppendEntriesSuccessResponse higher(
            AppendEntriesSuccessResponse known, AppendEntriesSuccessResponse next) {
        var isHigher =
                next.getTerm() == known.getTerm()
                        ? next.getLastLogIndex() > known.getLastLogIndex()
                        : next.getTerm() > known.getTerm();
        return isHigher ? next : known;
    }

    boolean includes(AppendEntriesFailureResponse refusal) {
        var known = highest.get(refusal.getSender());
        return known != null
                && known.getTerm() == refusal.getTerm()
                && refusal.getExpectedNextIndex() == known.getLastLogIndex() + 1
                && refusal.getFlowControlSequenceNumber() <= known.getFlowControlSequenceNumber();
    }
}
