package io.minidote.server.peers;

import io.minidote.clock.ReplicaId;
import java.util.List;
import java.util.SortedSet;

/// The roles of this replica and of the members, and what follows from them.
public interface Roles {

    /// Whether this replica is an edge. It may not be a member yet.
    boolean isEdge();

    /// Whether a member is an edge.
    boolean isEdge(ReplicaId member);

    /// The same, also for a retired replica.
    boolean isOrWasEdge(ReplicaId replica);

    /// Whether the node of this name is a member as an edge.
    boolean isEdgeNamed(String name);

    /// Whether a replica is a hub whose forgetting has not begun.
    boolean isHub(ReplicaId replica);

    /// Whether this replica is a hub, and the cluster has edges.
    boolean servesEdges();

    /// Whether this replica is a hub, and `member` is an edge.
    boolean serves(ReplicaId member);

    /// Whether one end of the link to a member is a hub, and the other an edge.
    boolean isUplink(ReplicaId member);

    /// Whether this replica waits for a member: a hub for hubs, an edge for those of its site. An
    /// edge that is no member waits for none.
    boolean counts(ReplicaId member);

    /// The remaining members that this replica [#counts], including itself.
    SortedSet<ReplicaId> countedMembers();

    /// All members. The result is the same list until they change, so each step compares it
    /// cheaply.
    List<ReplicaId> memberList();
}
