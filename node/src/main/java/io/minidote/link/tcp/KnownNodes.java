package io.minidote.link.tcp;

import io.minidote.broadcast.Role;
import io.minidote.link.Link;
import io.minidote.link.LinkOptions;
import io.minidote.link.PeerAddress;
import io.minidote.link.PeerRelation;
import io.minidote.link.Place;
import io.minidote.link.Standing;
import io.minidote.link.Unreachable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// All nodes a link knows, by name: the configured ones, for good, and learnt ones, up to
/// `limit.peers` together.
///
/// A learnt node that is no member is forgotten when it has been silent for `forgetAfter`, or
/// sooner to make room. Only nodes that are heard are reported to others, so an unreachable address
/// disappears everywhere once each node has forgotten it.
///
/// A name belongs to a process while that process is heard. So a node that has lost its machine
/// blocks its name for three seconds.
final class KnownNodes {

    /// A node that this one hears.
    record Heard(PeerAddress address, Role role) {}

    private final LocalPeer self;
    private final Link.Receiver receiver;
    private final Consumer<Peer> begin;
    private final Consumer<Peer> end;
    private final Map<String, Peer> byName = new ConcurrentSkipListMap<>();

    /// The addresses of all nodes that we hear, by name. Another list only if another node is heard
    /// or has moved: each peer is told then, and compares nothing but the list's identity.
    private volatile List<Heard> heard = List.of();

    /// Whether a hub has refused this edge as banned since its last uplink.
    volatile boolean isBannedByHub;

    private volatile boolean isExpelled;

    /// @param begin starts to talk to a new peer, or follows a change of its role
    /// @param end ends that
    KnownNodes(LocalPeer self, Link.Receiver receiver, Consumer<Peer> begin, Consumer<Peer> end) {
        this.self = self;
        this.receiver = receiver;
        this.begin = begin;
        this.end = end;
        var options = self.options();
        for (var address : options.peers()) {
            byName.put(address.name(), Peer.configured(address, options, receiver));
        }
        for (var address : options.learnt()) {
            if (!address.name().equals(self.name())) {
                var known = byName.get(address.name());
                if (known != null) {
                    known.hint(address);
                } else if (byName.size() < options.maxPeers()) {
                    byName.put(address.name(), Peer.learnt(address, options, receiver));
                }
            }
        }
    }

    Collection<Peer> all() {
        return byName.values();
    }

    Optional<Peer> find(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    /// The peers that this node calls, and that call back.
    Stream<Peer> direct() {
        return byName.values().stream().filter(Peer::isDirect);
    }

    boolean anyConnected() {
        return direct().anyMatch(Peer::connected);
    }

    /// The peer of this name, which is not our own, known from now on if it was not; nothing if
    /// there is no room.
    Optional<Peer> learn(PeerAddress address, Role role) {
        var known = byName.get(address.name());
        if (known != null) {
            stated(known, role);
            known.hint(address);
            return Optional.of(known);
        }
        synchronized (this) {
            if (byName.size() >= self.options().maxPeers() && !makeRoom()) {
                return Optional.empty();
            }
            var fresh = Peer.learnt(address, self.options(), receiver);
            fresh.stated(role);
            var sooner = byName.putIfAbsent(address.name(), fresh);
            if (sooner == null) {
                begin.accept(fresh);
            }
            return Optional.of(sooner == null ? fresh : sooner);
        }
    }

    void stated(Peer peer, Role role) {
        if (peer.stated(role)) {
            begin.accept(peer);
        }
    }

    /// Makes a connection the one on which a peer is heard.
    ///
    /// @return its pair, between an edge and a hub
    /// @throws Inbound.Refused if another process is heard under that name
    Optional<ConnectionPair> opened(Peer peer, Inbound inbound, Introduction introduction) {
        var pair =
                self.options().relation(introduction.role()) == PeerRelation.UPLINK
                        ? Optional.of(new ConnectionPair(self, peer, introduction, inbound))
                        : Optional.<ConnectionPair>empty();
        peer.opened(inbound, introduction, pair);
        begin.accept(peer);
        return pair;
    }

    /// Takes the roles of the members, so that no edge is called by mistake.
    void takeRoles(Standing standing) {
        for (var peer : byName.values()) {
            if (peer.recorded(standing.role(peer.name))) {
                begin.accept(peer);
            }
        }
    }

    /// A node has given its name in a refusal. Only a known peer is sought there, and by a hello
    /// with its name: certificate, cluster and ban are checked as for any other address.
    void sighted(String name, Place place) {
        find(name).filter(peer -> !peer.connected()).ifPresent(peer -> peer.lead.set(place));
    }

    /// The address at which peers have reached this node since its start.
    Optional<PeerAddress> own() {
        return byName.values().stream()
                .filter(Peer::wasConnected)
                .flatMap(peer -> peer.reachability.own().stream())
                .findFirst();
    }

    /// As of the last [#watch].
    List<Unreachable> unreachable() {
        return byName.values().stream()
                .filter(peer -> !peer.connected())
                .flatMap(peer -> peer.reachability.findings().stream())
                .toList();
    }

    /// Forgets nodes that have been silent for too long.
    void forgetTheGone() {
        var nanos = self.options().pace().forgetAfter().toNanos();
        dispensable().stream().filter(peer -> peer.unheardNanos() > nanos).forEach(this::letGo);
    }

    private boolean makeRoom() {
        var nanos = self.options().pace().silence().toNanos();
        var longest =
                dispensable().stream()
                        .filter(peer -> peer.unheardNanos() > nanos)
                        .max(Comparator.comparingLong(Peer::unheardNanos));
        longest.ifPresent(this::letGo);
        return longest.isPresent();
    }

    /// While no members are known, every node may be needed to find the cluster again.
    private List<Peer> dispensable() {
        var members = self.standing().get().members();
        return members.isEmpty()
                ? List.of()
                : byName.values().stream()
                        .filter(peer -> !peer.isConfigured() && !members.contains(peer.name))
                        .filter(peer -> !peer.connected())
                        .toList();
    }

    private void letGo(Peer peer) {
        if (byName.remove(peer.name, peer)) {
            end.accept(peer);
        }
    }

    /// Silence makes no noise: to be called from time to time.
    void watch(Standing standing) {
        takeRoles(standing);
        var isRefused = isBannedByHub && !standing.members().isEmpty();
        var hasMember = false;
        for (var peer : byName.values()) {
            peer.ban(standing.banned().contains(peer.name));
            if (standing.members().contains(peer.name)) {
                isRefused |= peer.bansUs;
                hasMember |= peer.connected();
            }
            peer.watch(standing.members().isEmpty() || standing.members().contains(peer.name));
            peer.pair().ifPresent(pair -> pair.watch(standing));
        }
        isExpelled = isRefused && !hasMember;
        var now = listHeard();
        if (!now.equals(heard)) {
            heard = List.copyOf(now);
        }
    }

    /// The hubs and the edges with a site that are heard now.
    List<Heard> listHeard() {
        var now = new ArrayList<Heard>();
        for (var peer : byName.values()) {
            var role = peer.role();
            if (LinkOptions.listens(role)) {
                peer.heardAt().ifPresent(address -> now.add(new Heard(address, role)));
            }
        }
        return now;
    }

    /// The same as of the last [#watch].
    List<Heard> heard() {
        return heard;
    }

    /// See [Link#isExpelled]; as of the last [#watch].
    boolean isExpelled() {
        return isExpelled;
    }

    /// The learnt addresses that this node may call, by name.
    List<PeerAddress> learnt() {
        return byName.values().stream()
                .filter(peer -> peer.isDirect() || !peer.role().isEdge())
                .flatMap(peer -> peer.learnt().stream())
                .toList();
    }
}
