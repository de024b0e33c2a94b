package io.minidote.broadcast;

import io.minidote.base.Bytes;
import io.minidote.clock.ReplicaId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The members that use routes, by site. The other members of this replica's site are its
/// _neighbours_; those of other sites are _distant_.
public final class SiteTopology {
    /// The pairs of members that report each change between two sites. With one pair, the failure
    /// of its own member would go unnoticed for a second.
    private static final int PAIRS = 2;

    private final ReplicaId self;
    private final String site;
    private final SortedMap<ReplicaId, String> peers;
    private final List<ReplicaId> neighbours = new ArrayList<>();
    private final Map<String, List<ReplicaId>> distant = new TreeMap<>();

    /// @param peers the sites of other members; empty if this replica uses no routes
    public SiteTopology(ReplicaId self, String site, SortedMap<ReplicaId, String> peers) {
        this.self = self;
        this.site = site;
        this.peers = new TreeMap<>(peers);
        peers.forEach((peer, its) ->
                (its.equals(site)
                                ? neighbours
                                : distant.computeIfAbsent(its, _ -> new ArrayList<>()))
                        .add(peer));
    }

    public Set<ReplicaId> peers() {
        return Collections.unmodifiableSet(peers.keySet());
    }

    public boolean contains(ReplicaId peer) {
        return peers.containsKey(peer);
    }

    public List<ReplicaId> neighbours() {
        return Collections.unmodifiableList(neighbours);
    }

    public boolean isNeighbour(ReplicaId peer) {
        return site.equals(peers.get(peer));
    }

    /// The distant members to which this replica reports each change. The first reachable members
    /// of two sites are a pair, and so are the second ones.
    public List<ReplicaId> partners(Predicate<ReplicaId> isReachable) {
        var near = neighbours.stream().filter(isReachable).toList();
        var place = (int) near.stream().filter(it -> it.compareTo(self) < 0).count();
        var partners = new ArrayList<ReplicaId>();
        if (place < PAIRS) {
            for (var members : distant.values()) {
                var first = members.stream().filter(isReachable).limit(PAIRS).toList();
                partners.addAll(
                        near.isEmpty() || first.size() < PAIRS ? first : List.of(first.get(place)));
            }
        }
        return partners;
    }

    /// This replica and its neighbours, in the order in which they become the entry of an origin.
    /// Rendezvous hashing spreads the origins, and moves few of them when a member comes or goes.
    List<ReplicaId> ranking(ReplicaId origin) {
        return Stream.concat(Stream.of(self), neighbours.stream())
                .sorted(
                        Comparator.comparingLong(
                                (ReplicaId it) -> Bytes.of(origin + " " + it).hash(0)))
                .toList();
    }
}
