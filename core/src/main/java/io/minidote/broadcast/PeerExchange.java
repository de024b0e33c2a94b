package io.minidote.broadcast;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The state of [AntiEntropy] for one peer.
final class PeerExchange {

    /// A pushed transaction that ends with the event `last`.
    ///
    /// @param mark see [Transit#mark]
    record Sent(long last, int bytes, long mark) {}

    /// An answer to a pull that ends with the event `last`.
    record Answer(long last, long mark) {}

    final ReplicaId id;
    boolean connected;

    /// The time from which on it has been connected.
    Instant connectedAt = Instant.MIN;

    /// The clock that it has reported. Nothing is sent to it before the first report.
    Optional<VectorClock> clock = Optional.empty();

    VectorClock stable = VectorClock.EMPTY;

    /// The replicas that it hears, by its latest report.
    Set<ReplicaId> hears = Collections.emptySet();

    /// Arrival of its latest report.
    Optional<Instant> reported = Optional.empty();

    /// The last event of this replica that was sent to it.
    long sent;

    /// Transactions up to this event are sent as whole frames: the peer may lack earlier ones.
    long wholeUpTo;

    final Deque<Sent> inFlight = new ArrayDeque<>();
    long inFlightBytes;

    /// Maximum bytes in flight. After a loss it is one message, and doubles with each
    /// acknowledgement. So little is sent in vain to a peer that has no room.
    long window;

    Instant progressed = Instant.MIN;
    boolean fetching;

    /// The time until which it may request the state, in place of pruned transactions.
    Instant prunedUntil = Instant.MIN;

    /// The origins whose transactions it has pulled, and the log is reading.
    final Set<ReplicaId> pulls = new HashSet<>(); // never iterated

    /// The latest answers to its pulls, by origin.
    final Map<ReplicaId, Answer> answers = new HashMap<>(); // never iterated

    PeerExchange(ReplicaId id, ExchangeLimits limits) {
        this.id = id;
        window = limits.windowBytes();
    }

    /// The number of events of `origin` that it has reported.
    long has(ReplicaId origin) {
        return clock.isPresent() ? clock.get().get(origin) : 0;
    }
}
