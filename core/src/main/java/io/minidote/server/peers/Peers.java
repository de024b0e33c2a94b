package io.minidote.server.peers;

import io.minidote.broadcast.Contact;
import io.minidote.broadcast.ExchangeLimits;
import io.minidote.broadcast.Inflow;
import io.minidote.broadcast.PeerMessage.Phase;
import io.minidote.broadcast.Role;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.membership.Membership;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The one table of who is there: the connection, role, phase, pace and last contact of each peer.
///
/// Only reports of the link and messages that have really arrived change it. Nothing of it is
/// stored, so after a start each peer is absent until it is heard.
///
/// Rules read it through [Presence]. [Uplinks] and [Availability] answer from the same rows.
public final class Peers implements Presence {

    /// The heard part of a membership.
    private record Present(
            Membership of, long version, SortedSet<ReplicaId> members, SortedSet<ReplicaId> hubs) {}

    private final ReplicaId self;
    private final boolean isEdge;
    private final Supplier<Membership> members;
    private final PeerTable table;
    private final Uplinks uplinks;
    private final Availability availability;

    /// The first tick; null before it.
    private @Nullable Instant began;

    /// When this replica started, or continued after a pause in which it heard no member.
    private Instant awake = Instant.MIN;

    // The fields below only keep answers. Each is valid for the members or the version beside it.

    private Membership listed = Membership.NONE;
    private List<ReplicaId> memberList = List.of();
    private SortedSet<ReplicaId> counted = Collections.emptySortedSet();

    private @Nullable Present present;

    private long heardVersion = -1;
    private SortedSet<ReplicaId> heard = Collections.emptySortedSet();

    /// @param members gives the members in the working state
    /// @param transit tells whose data is arriving, which delays its reports
    public Peers(
            ReplicaId self,
            Role role,
            ExchangeLimits limits,
            Supplier<Membership> members,
            Inflow transit) {
        this.self = self;
        this.members = members;
        isEdge = role.isEdge();
        table = new PeerTable(limits, transit::isArriving);
        uplinks = new Uplinks(table, limits.helloEvery(), members);
        availability =
                new Availability(
                        self.name(),
                        table,
                        limits,
                        this::countedMembers,
                        transit::isArrivingInPieces);
    }

    public Uplinks uplinks() {
        return uplinks;
    }

    public Availability availability() {
        return availability;
    }

    // --- changes

    /// @param now the steady time
    /// @return whether this replica has paused for longer than a greeting
    public boolean pass(Instant now) {
        if (!now.isBefore(table.now().plus(table.length(Silence.ABSENT)))) {
            awake = now;
        }
        began = began == null ? now : began;
        table.pass(now, members.get());
        return availability.pass(now);
    }

    /// The link reports a new connection.
    public void opened(String name) {
        var node = table.node(name);
        node.session = new PeerNode.Session(availability.now());
        table.endUplink(node, members.get());
    }

    /// The link reports the end of a connection. [#lost] follows.
    public void closed(String name) {
        var node = table.node(name);
        node.session = null;
        node.unreadyAt = null;
        table.endUplink(node, members.get());
    }

    /// The exchange with a node has ended, so its greeting no longer holds. A hub keeps no report
    /// of an absent edge.
    public void lost(String name) {
        var node = table.node(name);
        node.greeting = null;
        if (node.partner != null) {
            node.partner.disconnect();
            if (serves(node.partner.replica())) {
                endExchange(node);
            }
        }
    }

    /// A replica is forgotten, and exchanges no more updates.
    public void forgotten(ReplicaId replica) {
        var node = table.nodes.get(replica.name());
        if (node != null && node.partner != null && node.partner.replica().equals(replica)) {
            endExchange(node);
        }
    }

    private void endExchange(PeerNode node) {
        var peer = node.partner;
        if (peer != null) {
            if (node.uplink != null && node.uplink.peer == peer) {
                table.endUplink(node, members.get());
            }
            peer.disconnect();
            peer.dropReport();
            node.partner = null;
        }
    }

    /// Any message has arrived, also one of a forgotten replica.
    public void heard(ReplicaId from) {
        table.heard(from);
    }

    /// A message of this cluster has arrived. Its sender replaces an earlier replica of its name.
    public Contact exchanged(ReplicaId from) {
        var node = table.node(from.name());
        var peer = node.partner;
        if (peer == null || !peer.replica().equals(from)) {
            endExchange(node);
            peer = table.replica(from);
            node.partner = peer;
        }
        peer.exchanged(table.now());
        return peer;
    }

    /// A greeting or a message of this cluster has arrived, so the connection works.
    public void answered(ReplicaId from) {
        var node = table.node(from.name());
        if (node.session != null) {
            node.session.replica = from;
            node.session.answeredAt = availability.now();
            node.session.isMute = false;
        }
        if (isUplink(from)) {
            uplinks.heard(node, table.replica(from));
        } else if (node.uplink != null) {
            table.endUplink(node, members.get());
        }
    }

    /// Records a greeting, unless a later one has overtaken it: a replica that has had data is
    /// never empty again.
    ///
    /// @return whether it contains anything new
    public boolean greeted(Greeted greeting) {
        var node = table.node(greeting.from().name());
        var before = node.greeting;
        if (before != null
                && before.from().equals(greeting.from())
                && before.hello().phase() != Phase.EMPTY
                && greeting.hello().phase() == Phase.EMPTY) {
            return false;
        }
        node.greeting = greeting;
        node.greetedAt = table.now();
        return before == null
                || !before.from().equals(greeting.from())
                || before.hello().phase() != greeting.hello().phase()
                || !before.isFor(self) && greeting.isFor(self);
    }

    /// A forgotten replica has greeted.
    ///
    /// @param isElsewhere whether it is a member of another side
    public void greetedForgotten(ReplicaId forgotten, boolean isElsewhere) {
        var node = table.node(forgotten.name());
        node.forgottenAt = table.now();
        node.isElsewhere = isElsewhere;
    }

    /// A peer has reported its clock.
    ///
    /// @param hears the replicas that it hears
    public void reported(ReplicaId from, SortedSet<ReplicaId> hears) {
        var peer = table.replicas.get(from);
        if (peer != null) {
            peer.reported(hears, table.now());
        }
        var membership = members.get();
        if (!membership.remains(from)) {
            return;
        }
        var hearsay = new PeerReplica.Hearsay(from, table.now());
        for (var each : hears) {
            if (membership.contains(each)) {
                table.replica(each).hearsay = hearsay;
            } else if (!each.equals(self) && hears(each)) {
                table.replica(each).firstReports.putIfAbsent(from, table.now());
            }
        }
    }

    // --- roles

    @Override
    public boolean isEdge() {
        return isEdge;
    }

    @Override
    public boolean isEdge(ReplicaId member) {
        return members.get().isEdge(member);
    }

    @Override
    public boolean isOrWasEdge(ReplicaId replica) {
        return members.get().isOrWasEdge(replica);
    }

    @Override
    public boolean isEdgeNamed(String name) {
        return members.get().edges().keySet().stream().anyMatch(edge -> edge.name().equals(name));
    }

    @Override
    public boolean isHub(ReplicaId replica) {
        return members.get().hubs().contains(replica);
    }

    @Override
    public boolean servesEdges() {
        return !isEdge && members.get().hasEdges();
    }

    @Override
    public boolean serves(ReplicaId member) {
        return !isEdge && isEdge(member);
    }

    @Override
    public boolean isUplink(ReplicaId member) {
        return isEdge ? isHub(member) : isEdge(member);
    }

    @Override
    public boolean counts(ReplicaId member) {
        return !isEdgeWithoutJoin() && members.get().counts(self, member);
    }

    /// The members take a replica that they don't list for a hub.
    private boolean isEdgeWithoutJoin() {
        return isEdge && !isEdge(self);
    }

    @Override
    public SortedSet<ReplicaId> countedMembers() {
        followMembers();
        return counted;
    }

    @Override
    public List<ReplicaId> memberList() {
        followMembers();
        return memberList;
    }

    private void followMembers() {
        if (listed != members.get()) {
            listed = members.get();
            memberList = List.copyOf(listed.members());
            counted = isEdgeWithoutJoin() ? Collections.emptySortedSet() : listed.countedBy(self);
        }
    }

    // --- connected

    @Override
    public boolean isConnected(String name) {
        var node = table.nodes.get(name);
        return node != null && node.session != null;
    }

    @Override
    public SortedSet<String> connected() {
        return names(node -> node.session != null);
    }

    /// The nodes that may need a greeting: they are connected, greet, or use an uplink.
    public SortedSet<String> nodesInTouch() {
        return names(node -> node.session != null || node.greeting != null || node.uplink != null);
    }

    private SortedSet<String> names(Predicate<PeerNode> filter) {
        var names = new TreeSet<String>();
        table.nodes.forEach((name, node) -> {
            if (filter.test(node)) {
                names.add(name);
            }
        });
        return names;
    }

    @Override
    public boolean isConnected(ReplicaId replica) {
        var peer = table.replicas.get(replica);
        return peer != null && peer.isConnected();
    }

    /// The latest contact with the replica of this name that is connected.
    public Instant lastExchange(String name) {
        var node = table.nodes.get(name);
        return node == null || node.partner == null ? Instant.MIN : node.partner.lastExchange();
    }

    // --- heard

    @Override
    public boolean hears(ReplicaId replica) {
        var peer = table.replicas.get(replica);
        return replica.equals(self) || peer != null && peer.isHeard();
    }

    @Override
    public SortedSet<ReplicaId> heard() {
        if (heardVersion != table.version()) {
            var latest = new TreeMap<String, PeerReplica>();
            for (var peer : table.replicas.values()) {
                if (peer.isHeard()) {
                    latest.merge(
                            peer.replica().name(),
                            peer,
                            (one, next) ->
                                    next.lastContact().isBefore(one.lastContact()) ? one : next);
                }
            }
            var replicas = new TreeSet<ReplicaId>();
            latest.values().forEach(peer -> replicas.add(peer.replica()));
            heard = Collections.unmodifiableSortedSet(replicas);
            // Of two replicas with one name, the other may be the latest in a moment.
            heardVersion = latest.size() == table.heard() ? table.version() : -1;
        }
        return heard;
    }

    @Override
    public SortedSet<ReplicaId> heardMembers() {
        return present().members();
    }

    @Override
    public SortedSet<ReplicaId> heardHubs() {
        return present().hubs();
    }

    @Override
    public SortedSet<ReplicaId> connectedHubs() {
        var hubs = new TreeSet<>(heardHubs());
        hubs.removeIf(hub -> !hub.equals(self) && !isConnected(hub));
        return hubs;
    }

    private Present present() {
        var of = members.get();
        if (present == null || present.of() != of || present.version() != table.version()) {
            present = new Present(of, table.version(), heardOf(of.remaining()), heardOf(of.hubs()));
        }
        return present;
    }

    private SortedSet<ReplicaId> heardOf(SortedSet<ReplicaId> replicas) {
        var some = new TreeSet<>(replicas);
        some.removeIf(each -> !hears(each));
        return Collections.unmodifiableSortedSet(some);
    }

    @Override
    public SortedSet<ReplicaId> heardBy(ReplicaId replica) {
        var peer = table.replicas.get(replica);
        return peer == null ? Collections.emptySortedSet() : peer.hears();
    }

    @Override
    public Optional<Duration> heardAgo(ReplicaId replica) {
        return replica.equals(self)
                ? Optional.of(Duration.ZERO)
                : heardPeer(replica).map(peer -> Duration.between(peer.lastContact(), table.now()));
    }

    private Optional<PeerReplica> heardPeer(ReplicaId replica) {
        return Optional.ofNullable(table.replicas.get(replica)).filter(PeerReplica::isHeard);
    }

    @Override
    public boolean hearsMajority() {
        return 2 * heardHubs().size() > members.get().hubs().size();
    }

    @Override
    public boolean hearsAll() {
        var membership = members.get();
        return membership.leaving().isEmpty() && heardMembers().size() == membership.joins().size();
    }

    @Override
    public boolean isCutOff() {
        return isEdge
                ? heard().isEmpty()
                : members.get().hubs().size() > 1 && heard().stream().allMatch(this::isEdge);
    }

    @Override
    public boolean isAlive(ReplicaId replica) {
        return heardPeer(replica).isPresent() || table.hearsay(replica, members.get()) != null;
    }

    @Override
    public Optional<String> signOfLife(ReplicaId replica) {
        return signOfLife(replica, Instant.MIN, Instant.MIN);
    }

    /// A hub goes on reporting a dead replica for some seconds, or until it hears the successor. So
    /// hearsay counts only after all hubs have reported the joiner.
    @Override
    public Optional<String> signOfLifeBeside(ReplicaId member, ReplicaId joiner) {
        var peer = heardPeer(joiner);
        var since = peer.map(it -> it.heardSince).orElse(table.now());
        var witnesses = new TreeSet<>(heardHubs());
        witnesses.removeAll(List.of(self, member));
        var knownToAll =
                peer.map(it -> it.firstReports)
                        .filter(times -> times.keySet().containsAll(witnesses))
                        .flatMap(times ->
                                witnesses.stream().map(times::get).max(Instant::compareTo));
        return signOfLife(member, since, knownToAll.orElse(since));
    }

    private Optional<String> signOfLife(ReplicaId replica, Instant since, Instant toldSince) {
        return heardPeer(replica)
                .map(PeerReplica::lastContact)
                .filter(since::isBefore)
                .map(at -> "was heard here %s ago".formatted(ago(at)))
                .or(() ->
                        Optional.ofNullable(table.hearsay(replica, members.get()))
                                .filter(told -> told.at().isAfter(toldSince))
                                .map(told ->
                                        "was heard by %s, as it said %s ago"
                                                .formatted(told.by(), ago(told.at()))));
    }

    private String ago(Instant then) {
        return "%.1f s".formatted(Duration.between(then, table.now()).toMillis() / 1_000.0);
    }

    @Override
    public Duration listensFor() {
        var whole = table.length(Silence.ABSENT);
        return began == null ? whole : Duration.between(table.now(), began.plus(whole));
    }

    @Override
    public boolean hasListened() {
        return began != null && table.isOver(began, Silence.ABSENT);
    }

    @Override
    public boolean isListening() {
        return hasListened() && table.isOver(awake, Silence.ABSENT);
    }

    // --- whose turn it is

    @Override
    public boolean isLowestHub() {
        return !isEdge(self) && members.get().hubs().headSet(self).stream().noneMatch(this::hears);
    }

    @Override
    public int turn() {
        var turn = isEdge && !heardHubs().isEmpty() ? members.get().hubs().size() : 0;
        for (var member : countedMembers()) {
            if (member.compareTo(self) < 0 && heardMembers().contains(member)) {
                turn++;
            }
        }
        return turn;
    }

    // --- reached

    @Override
    public boolean reaches(ReplicaId replica) {
        var peer = table.replicas.get(replica);
        return peer != null && peer.isReached();
    }

    @Override
    public boolean hasReported(ReplicaId replica, Silence limit) {
        var peer = table.replicas.get(replica);
        return peer != null && table.hasReported(peer, limit);
    }

    @Override
    public List<ReplicaId> reporting() {
        return members.get().remaining().stream()
                .filter(member -> hasReported(member, Silence.LATE))
                .toList();
    }

    @Override
    public Optional<ReplicaId> uplink() {
        return isEdge
                ? members.get().hubs().stream().filter(this::reaches).findFirst()
                : Optional.empty();
    }

    @Override
    public Optional<Duration> visitedAgo(ReplicaId member) {
        return Optional.ofNullable(table.replicas.get(member))
                .map(peer -> peer.visitedAt)
                .map(at -> Duration.between(at, table.now()));
    }

    // --- greetings

    private Optional<Greeted> greetingOf(String name) {
        return Optional.ofNullable(table.nodes.get(name)).map(node -> node.greeting);
    }

    private Optional<Greeted> greetingOf(ReplicaId replica) {
        return greetingOf(replica.name()).filter(it -> it.from().equals(replica));
    }

    @Override
    public List<Greeted> greetingsOfHubs() {
        return table.nodes.values().stream()
                .flatMap(node -> Stream.ofNullable(node.greeting))
                .filter(greeting -> !greeting.hello().role().isEdge())
                .toList();
    }

    @Override
    public Optional<VectorClock> greetedWith(ReplicaId replica) {
        return greetingOf(replica).map(it -> it.hello().clock());
    }

    @Override
    public Optional<ReplicaId> replicaOf(String name) {
        return greetingOf(name).map(Greeted::from);
    }

    @Override
    public Optional<Role> roleOf(String name) {
        return greetingOf(name).map(it -> it.hello().role());
    }

    @Override
    public boolean greets(ReplicaId replica) {
        return greetingOf(replica).isPresent();
    }

    @Override
    public boolean hasSuccessor(ReplicaId replica) {
        return greetingOf(replica.name()).isPresent() && !greets(replica);
    }

    @Override
    public boolean isComplete(ReplicaId replica) {
        return greetingOf(replica).filter(it -> it.hello().phase() == Phase.COMPLETE).isPresent();
    }

    @Override
    public boolean isCompleteHub(ReplicaId replica) {
        return isComplete(replica) && roleOf(replica.name()).filter(Role::isEdge).isEmpty();
    }

    @Override
    public boolean isJoining(ReplicaId replica) {
        return greets(replica) && !isComplete(replica);
    }

    @Override
    public boolean hearsUnknownHub() {
        var membership = members.get();
        return greetingsOfHubs().stream()
                .filter(it -> it.cluster() == membership.cluster())
                .filter(it -> it.hello().phase() == Phase.COMPLETE)
                .map(Greeted::from)
                .anyMatch(hub -> !membership.contains(hub) && !membership.isForgotten(hub));
    }

    @Override
    public boolean mayBeEdge(ReplicaId replica) {
        return members.get().contains(replica)
                ? isEdge(replica)
                : isEdgeNamed(replica.name())
                        || roleOf(replica.name()).map(Role::isEdge).orElse(true);
    }

    @Override
    public boolean isForgottenAlone(String name) {
        var node = table.nodes.get(name);
        return node != null && node.forgottenAt != null && !node.isElsewhere;
    }

    @Override
    public int forgottenElsewhere() {
        return names(node -> node.forgottenAt != null && node.isElsewhere).size();
    }
}
