package io.minidote.broadcast;

import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Upper bounds on the events that other replicas can have from this one: those that it has sent to
/// each of them, received or not.
///
/// The reachable members are told the bound for the silent replicas, with a time. They may then
/// remove content that has expired by that time and lies beyond the bound. So this replica sends a
/// silent replica nothing more until that replica confirms the time. Otherwise it could show
/// content that the members have removed.
public final class SentBounds {
    /// No origin reaches this counter.
    private static final long ALL_EVENTS = 1L << 60;

    private static final class Peer {
        /// The last counter given of each origin.
        final Map<ReplicaId, Long> given = new TreeMap<>();

        /// The time that the replica has come to, as it says.
        HybridTime reached = HybridTime.ZERO;

        /// The time it must have come to before it is given more.
        HybridTime needed;

        Peer(HybridTime needed) {
            this.needed = needed;
        }

        VectorClock clock() {
            var clock = VectorClock.EMPTY;
            for (var of : given.entrySet()) {
                clock = clock.with(of.getKey(), of.getValue());
            }
            return clock;
        }
    }

    private final Predicate<ReplicaId> confirms;

    /// The replicas that are sent no events yet, even if they confirm a time.
    private final Predicate<ReplicaId> waits;

    private final Map<ReplicaId, Peer> peers = new TreeMap<>();

    /// What replicas may have been given that are not in [#peers].
    private VectorClock others;

    /// The origins of which this replica may have forwarded more before its start than it has
    /// logged.
    private final Set<ReplicaId> unbounded = new TreeSet<>();

    private HybridTime neededOfOthers = HybridTime.ZERO;

    /// @param before what this replica had when it started: it may have given that to any other
    /// @param confirms whether a replica can confirm a time: only a member can
    /// @param waits whether a replica is given nothing yet for another reason
    public SentBounds(
            VectorClock before, Predicate<ReplicaId> confirms, Predicate<ReplicaId> waits) {
        others = before;
        this.confirms = confirms;
        this.waits = waits;
    }

    private Peer peer(ReplicaId replica) {
        return peers.computeIfAbsent(replica, _ -> new Peer(neededOfOthers));
    }

    /// Events of `origin` are on their way.
    void gave(ReplicaId to, ReplicaId origin, long last) {
        peer(to).given.merge(origin, last, Math::max);
    }

    /// A state is on its way.
    public void gave(ReplicaId to, VectorClock clock) {
        clock.forEach((origin, counter) -> gave(to, origin, counter));
    }

    /// This replica may have been the entry of these origins before its start.
    public void mayHaveForwarded(Collection<ReplicaId> origins) {
        unbounded.addAll(origins);
    }

    /// An origin has reported the number of its events, after the start of this replica.
    public void issued(ReplicaId origin, long events) {
        if (unbounded.remove(origin)) {
            others = others.with(origin, events);
        }
    }

    /// Removes a peer. Other replicas may still get from it what it was given.
    void remove(ReplicaId replica) {
        unbounded.remove(replica);
        var peer = peers.remove(replica);
        if (peer != null) {
            others = others.join(peer.clock());
        }
    }

    /// The most that replicas other than `heard` can have from this one.
    public VectorClock given(Collection<ReplicaId> heard) {
        var given = others;
        for (var origin : unbounded) {
            given = given.with(origin, ALL_EVENTS);
        }
        for (var peer : peers.entrySet()) {
            if (!heard.contains(peer.getKey())) {
                given = given.join(peer.getValue().clock());
            }
        }
        return given;
    }

    /// A reported bound without its unbounded origins outside a group. Silent members may know all
    /// events of those origins in any case, and no delivered clock covers [#ALL_EVENTS].
    static VectorClock forGroup(VectorClock given, Collection<ReplicaId> group) {
        var bound = given;
        for (var origin : given.replicas()) {
            if (given.get(origin) == ALL_EVENTS && !group.contains(origin)) {
                bound = bound.cutTo(origin, 0);
            }
        }
        return bound;
    }

    /// Members are told the bound for replicas other than `heard`, with this time. It is earlier
    /// than one before only if a wrong clock was corrected; the members then take away nothing by
    /// the times that were told with it.
    public void told(Collection<ReplicaId> heard, HybridTime time) {
        if (time.compareTo(neededOfOthers) < 0) {
            neededOfOthers = time;
            for (var peer : peers.values()) {
                peer.needed = peer.needed.compareTo(time) > 0 ? time : peer.needed;
            }
        }
        neededOfOthers = neededOfOthers.max(time);
        peers.forEach((replica, peer) -> {
            if (!heard.contains(replica)) {
                peer.needed = peer.needed.max(time);
            }
        });
    }

    /// A replica confirms that its time has come so far.
    public void reached(ReplicaId replica, HybridTime time) {
        var peer = peer(replica);
        peer.reached = peer.reached.max(time);
    }

    /// Whether a replica may be given anything now.
    public boolean mayGive(ReplicaId replica) {
        var peer = peer(replica);
        return (peer.reached.compareTo(peer.needed) >= 0 || !confirms.test(replica))
                && !waits.test(replica);
    }
}
