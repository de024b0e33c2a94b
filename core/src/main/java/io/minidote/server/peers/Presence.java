package io.minidote.server.peers;

import io.minidote.broadcast.Role;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;

/// The answers of [Peers] on who is there.
///
/// A peer is _connected_ by the word of the link, _heard_ by any message, and _reached_ by its
/// reports. Only a reached peer is known to exchange updates with this replica.
public interface Presence extends Roles {

    // --- connected

    /// Whether the link reports a connection to the node of this name.
    boolean isConnected(String name);

    /// The names of these nodes.
    SortedSet<String> connected();

    /// See [io.minidote.broadcast.Contact#isConnected].
    boolean isConnected(ReplicaId replica);

    // --- heard

    /// Whether a replica is this one, or is not [absent][Silence#ABSENT].
    boolean hears(ReplicaId replica);

    /// The other replicas that are heard; of several replicas of one name the latest.
    SortedSet<ReplicaId> heard();

    /// The remaining members that are heard, including this replica.
    SortedSet<ReplicaId> heardMembers();

    /// The hubs among them.
    SortedSet<ReplicaId> heardHubs();

    /// The heard hubs whose connection has not ended, including this replica if it is one. A
    /// crashed hub is still heard for some seconds, so a command that needs other hubs counts only
    /// these.
    SortedSet<ReplicaId> connectedHubs();

    /// The replicas that a peer hears, by its latest report.
    SortedSet<ReplicaId> heardBy(ReplicaId peer);

    /// The time since the last contact; empty if the replica is absent.
    Optional<Duration> heardAgo(ReplicaId replica);

    /// Whether more than half of all hubs are heard.
    boolean hearsMajority();

    /// Whether all members remain and are heard.
    boolean hearsAll();

    /// Whether this replica hears no peer that could serve its clients, although there are some.
    boolean isCutOff();

    /// Whether this replica or a reachable member hears `replica`.
    boolean isAlive(ReplicaId replica);

    /// Who has heard a replica, in words; empty if it is not [alive][#isAlive].
    Optional<String> signOfLife(ReplicaId replica);

    /// The same for signs that show a member alive beside a joiner of its name. That member may
    /// have sent a message just before its disk was lost, so only later ones than the joiner's
    /// count.
    Optional<String> signOfLifeBeside(ReplicaId member, ReplicaId joiner);

    /// The time until this replica has run long enough to have heard all reachable replicas.
    Duration listensFor();

    /// Whether that time is over.
    boolean hasListened();

    /// Whether it has also run that long since its latest pause, and so may call members absent.
    boolean isListening();

    // --- whose turn it is

    /// Whether this replica is the lowest hub that is heard.
    boolean isLowestHub();

    /// The number of members that come before this one for work that one member does for all. The
    /// heard hubs are first, in the order of their names. An edge that hears any hub waits for all.
    int turn();

    // --- reached

    /// See [io.minidote.broadcast.Contact#isReached].
    boolean reaches(ReplicaId replica);

    /// Whether a replica is connected, and its latest report is younger than this limit.
    boolean hasReported(ReplicaId replica, Silence limit);

    /// The other remaining members whose reports are not [late][Silence#LATE], in their order.
    List<ReplicaId> reporting();

    /// The hub that this edge reaches. It is empty at a hub.
    Optional<ReplicaId> uplink();

    /// At a hub the time since an edge was at any hub, at an edge since it was at this hub. It is
    /// empty if there has been no such visit since the start.
    Optional<Duration> visitedAgo(ReplicaId member);

    // --- greetings

    /// The latest greetings of the hubs that are not absent, in the order of their names.
    List<Greeted> greetingsOfHubs();

    /// The clock in the latest greeting of a replica that is not absent.
    Optional<VectorClock> greetedWith(ReplicaId replica);

    /// The replica that has greeted last under a name.
    Optional<ReplicaId> replicaOf(String name);

    /// The role that it has stated.
    Optional<Role> roleOf(String name);

    /// Whether `replica` itself greets.
    boolean greets(ReplicaId replica);

    /// Whether another replica greets under its name.
    boolean hasSuccessor(ReplicaId replica);

    /// Whether a replica greets as a member.
    boolean isComplete(ReplicaId replica);

    boolean isCompleteHub(ReplicaId replica);

    /// Whether a replica greets without its own join.
    boolean isJoining(ReplicaId replica);

    /// Whether a complete hub of this cluster greets whose join is missing here.
    boolean hearsUnknownHub();

    /// The same as [#isEdge(ReplicaId)] for any replica. An edge that a copy of this disk has
    /// admitted is no member here, so its name or its greeting decides.
    boolean mayBeEdge(ReplicaId replica);

    /// Whether a forgotten replica of this name greets that is no member of another side.
    boolean isForgottenAlone(String name);

    /// The number of forgotten replicas that greet as members of another side.
    int forgottenElsewhere();
}
