package io.minidote.engine;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.engine.context.ReplicaContext;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;

/// Passes the requests for this replica's state to the donor, if their senders may have it.
///
/// The first request of a joining replica usually comes too early. It is kept for a moment, so that
/// the transfer need not wait for its repetition.
final class StateRequests {
    private record Early(PeerMessage.AskForState ask, Instant until) {}

    private final ReplicaContext context;
    private final ComparisonHandler comparisons;
    private final JoinHandler joins;
    private final PeerReports reports;
    private final Map<ReplicaId, Early> early = new TreeMap<>();

    StateRequests(
            ReplicaContext context,
            ComparisonHandler comparisons,
            JoinHandler joins,
            PeerReports reports) {
        this.context = context;
        this.comparisons = comparisons;
        this.joins = joins;
        this.reports = reports;
    }

    void asked(ReplicaId from, PeerMessage.AskForState ask) {
        dropExpired();
        early.remove(from);
        if (!answer(from, ask) && ask.transfer() == 0) {
            var kept = context.time.retries(2);
            early.put(from, new Early(ask, context.time.steady().plus(kept)));
        }
    }

    /// A message of a replica may have removed the obstacle to its request.
    void retry(ReplicaId from) {
        dropExpired();
        var request = early.get(from);
        if (request != null && answer(from, request.ask())) {
            early.remove(from);
        }
    }

    private void dropExpired() {
        early.values().removeIf(request -> request.until().isBefore(context.time.steady()));
    }

    /// @return false if the request is too early
    private boolean answer(ReplicaId from, PeerMessage.AskForState ask) {
        if (comparisons.mayDonate(from)) {
            if (!joins.mayServe(from) || !reports.mayGive(from)) {
                return false;
            }
            context.donor.asked(from, ask);
        }
        return true;
    }
}
