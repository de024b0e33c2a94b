package io.minidote.server.reports;

import io.minidote.clock.VectorClock;
import io.minidote.server.data.Contents;
import io.minidote.server.exchange.Transfers;
import io.minidote.server.members.Admissions;
import java.util.function.UnaryOperator;

/// The clocks of this replica as it reports them.
final class OwnClocks {

    private final Contents data;
    private final Transfers exchange;
    private final Admissions admissions;

    /// Gives the events of a clock that no open or unpublished interactive transaction lacks.
    private final UnaryOperator<VectorClock> ofTransactions;

    OwnClocks(
            Contents data,
            Transfers exchange,
            Admissions admissions,
            UnaryOperator<VectorClock> ofTransactions) {
        this.data = data;
        this.exchange = exchange;
        this.admissions = admissions;
        this.ofTransactions = ofTransactions;
    }

    VectorClock abridged(VectorClock clock, String peer) {
        var membership = data.published().membership();
        return membership.retired().isEmpty()
                ? clock // nearly always
                : membership.abridged(clock, exchange.known(peer));
    }

    /// The events that the published view has in common with the views of all interactive
    /// transactions that are open, or committed and not yet published. Reissues hold it back, too.
    VectorClock floor() {
        return admissions.floor(ofTransactions.apply(data.published().clock()));
    }
}
