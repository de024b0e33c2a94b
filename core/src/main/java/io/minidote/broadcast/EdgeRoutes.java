package io.minidote.broadcast;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The routes of a cluster with edges. They follow from the roles and the connections, so no member
/// has to announce them.
///
/// An edge gets all origins from its _uplink_, the one hub that it is connected to. Only the other
/// edges of its site send their transactions themselves. The uplink also passes the transactions of
/// its edges on to the other hubs. A member that passes an origin on is the _carrier_ of that
/// origin.
///
/// A carrier sends only transactions from its log. So a distant edge never has more of an edge than
/// the hubs have, and a removal needs no report from it.
public final class EdgeRoutes {
    private final ReplicaId self;
    private final Map<ReplicaId, PeerExchange> peers;
    private final Predicate<ReplicaId> reaches;

    private boolean isEdge;
    private Set<ReplicaId> hubs = Collections.emptySet();
    private Set<ReplicaId> edges = Collections.emptySet(); // never iterated

    /// At a hub: the latest events of edges that have arrived from an edge.
    private VectorClock received = VectorClock.EMPTY;

    EdgeRoutes(ReplicaId self, Map<ReplicaId, PeerExchange> peers, Predicate<ReplicaId> reaches) {
        this.self = self;
        this.peers = peers;
        this.reaches = reaches;
    }

    /// @param isEdge whether this replica is an edge, which may not be a member yet
    public void use(boolean isEdge, Set<ReplicaId> hubs, Set<ReplicaId> edges) {
        this.isEdge = isEdge;
        this.hubs = hubs;
        this.edges = new HashSet<>(edges);
        for (var origin : received.replicas()) {
            received = edges.contains(origin) ? received : received.cutTo(origin, 0);
        }
    }

    /// Whether this replica is a hub, and the cluster has edges.
    boolean hasCarriers() {
        return !isEdge && !edges.isEmpty();
    }

    /// Whether this replica is a hub, and `member` is an edge.
    boolean serves(ReplicaId member) {
        return !isEdge && edges.contains(member);
    }

    boolean servesAny() {
        return hasCarriers() && !Collections.disjoint(edges, peers.keySet());
    }

    /// The origins that a peer may subscribe to. Frames cross the link of an edge only after their
    /// delivery, so a subscription there is for the sender's own ones.
    Set<ReplicaId> allowed(ReplicaId peer, Set<ReplicaId> wanted) {
        if (!isEdge && !edges.contains(peer)) {
            return wanted;
        }
        return wanted.contains(self) ? Collections.singleton(self) : Collections.emptySet();
    }

    /// The peer that passes the transactions of an origin on to this replica; null if the origin
    /// sends them itself, or no peer does.
    public @Nullable ReplicaId carrier(ReplicaId origin) {
        if (origin.equals(self) || (edges.contains(origin) ? reaches.test(origin) : !isEdge)) {
            return null;
        }
        for (var hub : hubs) {
            var peer = peers.get(hub);
            if (peer != null
                    && (isEdge || peer.contact.hears().contains(origin))
                    && reaches.test(hub)) {
                return hub;
            }
        }
        return null;
    }

    /// New transactions of an origin have arrived from a peer.
    void arrived(ReplicaId from, ReplicaId origin, long last) {
        if (serves(from) && edges.contains(origin)) {
            received = received.with(origin, last);
        }
    }

    /// The last event of an origin that this hub passes on to a peer; 0 if there is none.
    ///
    /// @param logged the last one in the log
    long carried(PeerExchange peer, ReplicaId origin, long logged) {
        if (edges.contains(peer.id)) {
            var isDirect = edges.contains(origin) && peer.contact.hears().contains(origin);
            return isDirect || origin.equals(peer.id) ? 0 : logged;
        }
        return hubs.contains(peer.id) ? Math.min(logged, received.get(origin)) : 0;
    }
}
