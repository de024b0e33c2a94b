package io.minidote.server.intake;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.exchange.ScopeRules;
import io.minidote.server.peers.Presence;
import io.minidote.server.time.Times;
import java.time.Instant;

/// Lets a scoped edge ask its uplink for a slice before it fetches the state of a neighbour.
///
/// A neighbour that has merged a state has no slices up to its clock. This edge mostly lacks only
/// foreign events of that clock, which its uplink has concealed.
final class UplinkFirst {

    /// The number of retry intervals in which the uplink has to supply the events.
    private static final int PATIENCE = 3;

    private final Presence peers;
    private final Times time;
    private final ScopeRules rules;
    private final ReplicaOutput output;

    private Instant askedAt = Instant.MIN;

    UplinkFirst(Presence peers, Times time, ScopeRules rules, ReplicaOutput output) {
        this.peers = peers;
        this.time = time;
        this.rules = rules;
        this.output = output;
    }

    /// @return whether this replica waits for its uplink. The peer then repeats its message
    boolean asksFor(ReplicaId peer, PeerMessage.Pruned pruned) {
        var uplink = peers.uplink();
        if (uplink.isEmpty() || !rules.isNeighbour(peer)) {
            return false;
        }
        var now = time.steady();
        if (now.isAfter(askedAt.plus(time.retries(3 * PATIENCE)))) {
            askedAt = now;
        }
        var lacking = VectorClock.EMPTY.with(pruned.origin(), pruned.wholeFrom() - 1);
        output.send(uplink.get().name(), new PeerMessage.AskForSlice(lacking));
        return now.isBefore(askedAt.plus(time.retries(PATIENCE)));
    }
}
