package io.minidote.broadcast;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// The state of [AntiEntropy] for one peer.
final class PeerExchange {

    /// An answer to a pull that ends with the event `last`.
    record Answer(long last, long mark) {}

    final ReplicaId id;

    /// Its row in the table of peers.
    Contact contact;

    /// The clock that it has reported. Nothing is sent to it before the first report.
    Optional<VectorClock> clock = Optional.empty();

    /// The events that it had taken in after the latest interruption; empty if it has not told.
    VectorClock taken = VectorClock.EMPTY;

    /// Whether it chooses its sources. Otherwise it gets the transactions of this replica.
    boolean hasRoutes;

    Routing routing = Routing.NONE;

    /// By origin.
    final Map<ReplicaId, PeerFeed> feeds = new TreeMap<>();

    /// The origins whose transactions it has pulled, and the log is reading.
    final Set<ReplicaId> pulls = new HashSet<>(); // never iterated

    /// The latest answers to its pulls, by origin.
    final Map<ReplicaId, Answer> answers = new HashMap<>(); // never iterated

    PeerExchange(Contact contact) {
        id = contact.replica();
        this.contact = contact;
    }

    /// The number of events of `origin` that it has reported.
    long has(ReplicaId origin) {
        return clock.isPresent() ? clock.get().get(origin) : 0;
    }
}
