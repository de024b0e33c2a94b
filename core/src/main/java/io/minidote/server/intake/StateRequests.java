package io.minidote.server.intake;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.server.exchange.Exchange;
import io.minidote.server.integrity.ComparisonHandler;
import io.minidote.server.members.Admissions;
import io.minidote.server.reports.PeerReports;
import io.minidote.server.time.Times;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;

/// Passes the requests for this replica's state to the donor, if their senders may have it.
///
/// The first request of a joining replica usually comes too early. It is kept for a moment, so that
/// the transfer need not wait for its repetition.
public final class StateRequests {
    private record Early(PeerMessage.AskForState ask, Instant until) {}

    private final Times time;
    private final Exchange exchange;
    private final ComparisonHandler comparisons;
    private final Admissions admissions;
    private final PeerReports reports;
    private final Map<ReplicaId, Early> early = new TreeMap<>();

    public StateRequests(
            Times time,
            Exchange exchange,
            ComparisonHandler comparisons,
            Admissions admissions,
            PeerReports reports) {
        this.time = time;
        this.exchange = exchange;
        this.comparisons = comparisons;
        this.admissions = admissions;
        this.reports = reports;
    }

    public void asked(ReplicaId from, PeerMessage.AskForState ask) {
        dropExpired();
        early.remove(from);
        if (!answer(from, ask) && ask.transfer() == 0) {
            var kept = time.retries(2);
            early.put(from, new Early(ask, time.steady().plus(kept)));
        }
    }

    /// A message of a replica may have removed the obstacle to its request.
    public void retry(ReplicaId from) {
        dropExpired();
        var request = early.get(from);
        if (request != null && answer(from, request.ask())) {
            early.remove(from);
        }
    }

    private void dropExpired() {
        early.values().removeIf(request -> request.until().isBefore(time.steady()));
    }

    /// @return false if the request is too early
    private boolean answer(ReplicaId from, PeerMessage.AskForState ask) {
        if (comparisons.mayDonate(from)) {
            if (!admissions.mayServe(from)
                    || !exchange.scopes().givesState(from)
                    || !reports.mayGive(from)) {
                return false;
            }
            exchange.donor().asked(from, ask);
        }
        return true;
    }
}
