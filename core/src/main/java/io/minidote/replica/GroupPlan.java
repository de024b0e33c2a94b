package io.minidote.replica;

import io.minidote.clock.ReplicaId;
import io.minidote.membership.MemberSites;
import java.util.SortedSet;

/// The consensus group that a node has to run.
///
/// @param group its name in clocks; a restart gives it another
/// @param founder its first and at first only voter
/// @param members the hubs that may keep a vote: none of them leaves or is forgotten, unless a
///   majority of the voters is forgotten
/// @param reachable those of them that may get a vote: they are reachable and have all data
/// @param relayed the members whose messages are sent by [Input.Relay]
/// @param sites the voters are spread over them
public record GroupPlan(
        ReplicaId group,
        ReplicaId founder,
        SortedSet<ReplicaId> members,
        SortedSet<ReplicaId> reachable,
        SortedSet<ReplicaId> relayed,
        MemberSites sites) {}
