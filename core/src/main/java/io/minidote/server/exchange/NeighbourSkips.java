package io.minidote.server.exchange;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The skips that a scoped edge has got from its neighbours since its latest report to its uplink.
///
/// Each edge of a site passes the skips of its own uplink on. If each of them caused a report, the
/// traffic of an uplink would grow with the size of the site.
final class NeighbourSkips {

    private @Nullable ReplicaId uplink;

    /// The clock of that report, and the same with the skips that have directly followed it.
    private VectorClock shown = VectorClock.EMPTY;

    private VectorClock skipped = VectorClock.EMPTY;

    /// Until then the reports may leave them out.
    private Instant concealedUntil = Instant.MIN;

    void shown(ReplicaId hub, VectorClock clock, Instant mayConcealUntil) {
        uplink = hub;
        shown = clock;
        skipped = clock;
        concealedUntil = mayConcealUntil;
    }

    void skipped(VectorClock from, VectorClock to) {
        if (from.equals(skipped)) {
            skipped = to;
        }
    }

    void reveal() {
        concealedUntil = Instant.MIN;
    }

    /// Whether a clock differs from the one that a peer knows, and only by these skips.
    boolean areAllNews(ReplicaId peer, VectorClock clock, Instant now) {
        return peer.equals(uplink)
                && now.isBefore(concealedUntil)
                && !shown.covers(clock)
                && skipped.covers(clock);
    }
}
