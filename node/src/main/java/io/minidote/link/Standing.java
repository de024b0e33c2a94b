package io.minidote.link;

import java.util.Collections;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/// The facts about its node that a link needs.
///
/// @param cluster what its data belongs to, 0 while it has none
/// @param members the names of the cluster's members, as far as they are known
/// @param shard the identity of its shard, which all its peers share; empty without shards
/// @param banned the names of the nodes that are refused
public record Standing(long cluster, SortedSet<String> members, String shard, Set<String> banned) {

    public static final Standing NONE = new Standing(0, new TreeSet<>());

    public Standing(long cluster, SortedSet<String> members) {
        this(cluster, members, "", Set.of());
    }

    public Standing {
        members = Collections.unmodifiableSortedSet(new TreeSet<>(members));
        banned = Set.copyOf(banned);
    }
}
