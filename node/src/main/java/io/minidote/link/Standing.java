package io.minidote.link;

import io.minidote.broadcast.Role;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/// The facts about its node that a link needs.
///
/// @param cluster what its data belongs to, 0 while it has none
/// @param members the names of the cluster's members, as far as they are known
/// @param shard the identity of its shard, which all its peers share; empty without shards
/// @param banned the names of the nodes that are refused
/// @param edges the roles of the members that are edges, by name
/// @param unfit the state that keeps this hub from serving edges, such as `is loading`
/// @param cuts the peers behind a cut of a [CuttableLink]. No uplink crosses a cut
/// @param allProvePasswords whether the cluster's format level rules out members of release 0.8
public record Standing(
        long cluster,
        SortedSet<String> members,
        String shard,
        Set<String> banned,
        Map<String, Role> edges,
        Optional<String> unfit,
        Set<String> cuts,
        boolean allProvePasswords) {

    public static final Standing NONE = new Standing(0, new TreeSet<>());

    public Standing(long cluster, SortedSet<String> members) {
        this(cluster, members, "", Set.of(), Map.of(), Optional.empty(), Set.of(), false);
    }

    public Standing {
        members = Collections.unmodifiableSortedSet(new TreeSet<>(members));
        banned = Set.copyOf(banned);
        edges = Map.copyOf(edges);
        cuts = Set.copyOf(cuts);
    }

    /// Empty for a node that is no member.
    public Optional<Role> role(String name) {
        return members.contains(name)
                ? Optional.of(edges.getOrDefault(name, Role.HUB))
                : Optional.empty();
    }

    /// Whether this node may be at one end of an uplink that has `peer` at the other.
    public boolean allowsUplink(String peer) {
        return unfit.isEmpty() && !cuts.contains(peer) && !banned.contains(peer);
    }

    Standing withCuts(Set<String> peers) {
        return new Standing(
                cluster, members, shard, banned, edges, unfit, peers, allProvePasswords);
    }
}
