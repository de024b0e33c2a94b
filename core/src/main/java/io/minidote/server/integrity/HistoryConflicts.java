package io.minidote.server.integrity;

import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/// The peers whose events of some origin can't be combined with those here. No updates or states
/// pass between them and this replica.
public final class HistoryConflicts {

    /// Any number of replicas may claim a conflict.
    private static final int MOST = 256;

    /// How this replica knows of a conflict.
    public enum Proof {
        /// Only the peer has found it.
        CLAIM,
        /// The peer's data has another run.
        OTHER_DATA,
        /// The peer has sent an update that continues another run.
        OTHER_RUN,
        /// An update of one side has not seen the stable events of the other.
        UNSEEN_STABLE
    }

    /// @param at the origin, and a counter at or before which the histories differ
    /// @param since the time of the finding, or of the latest claim
    public record Conflict(Dot at, Proof proof, Instant since) {}

    private final Map<ReplicaId, Conflict> byPeer = new TreeMap<>();

    public boolean contains(ReplicaId peer) {
        return !byPeer.isEmpty() && byPeer.containsKey(peer);
    }

    /// An own finding stays, and replaces a claim.
    ///
    /// @return whether there was no conflict with that peer
    public boolean add(ReplicaId peer, Conflict conflict) {
        var before = byPeer.get(peer);
        if (before == null ? byPeer.size() >= MOST : before.proof() != Proof.CLAIM) {
            return false;
        }
        byPeer.put(peer, conflict);
        return before == null;
    }

    public void removeIf(Predicate<Map.Entry<ReplicaId, Conflict>> isOver) {
        byPeer.entrySet().removeIf(isOver);
    }

    public Map<ReplicaId, Conflict> all() {
        return Collections.unmodifiableMap(byPeer);
    }
}
