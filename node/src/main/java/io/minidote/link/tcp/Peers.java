package io.minidote.link.tcp;

import io.minidote.link.Link;
import io.minidote.link.PeerAddress;
import io.minidote.link.Place;
import io.minidote.link.Unreachable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/// All nodes a link knows, by name: the configured ones, for good, and learnt ones, up to
/// `limit.peers` together.
///
/// A learnt node that is no member is forgotten when it has been silent for `forgetAfter`, or
/// sooner to make room. Only nodes that are heard are reported to others, so an unreachable address
/// disappears everywhere once each node has forgotten it.
final class Peers {

    private final LocalPeer self;
    private final Link.Receiver receiver;
    private final Consumer<Peer> begin;
    private final Consumer<Peer> end;
    private final Map<String, Peer> byName = new ConcurrentSkipListMap<>();

    /// The addresses of all nodes that we hear, by name. Another list only if another node is heard
    /// or has moved: each peer is told then, and compares nothing but the list's identity.
    private volatile List<PeerAddress> heard = List.of();

    private volatile boolean isExpelled;

    /// @param begin starts to talk to a new peer
    /// @param end ends that
    Peers(LocalPeer self, Link.Receiver receiver, Consumer<Peer> begin, Consumer<Peer> end) {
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

    boolean anyConnected() {
        return byName.values().stream().anyMatch(Peer::connected);
    }

    /// The peer of this name, which is not our own, known from now on if it was not; nothing if
    /// there is no room.
    Optional<Peer> learn(PeerAddress address) {
        var known = byName.get(address.name());
        if (known != null) {
            known.hint(address);
            return Optional.of(known);
        }
        synchronized (this) {
            if (byName.size() >= self.options().maxPeers() && !makeRoom()) {
                return Optional.empty();
            }
            var fresh = Peer.learnt(address, self.options(), receiver);
            var sooner = byName.putIfAbsent(address.name(), fresh);
            if (sooner == null) {
                begin.accept(fresh);
            }
            return Optional.of(sooner == null ? fresh : sooner);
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
    void watch() {
        var now = new ArrayList<PeerAddress>();
        var standing = self.standing().get();
        var isRefused = false;
        var hasMember = false;
        for (var peer : byName.values()) {
            peer.ban(standing.banned().contains(peer.name));
            if (standing.members().contains(peer.name)) {
                isRefused |= peer.bansUs;
                hasMember |= peer.connected();
            }
            peer.watch(standing.members().isEmpty() || standing.members().contains(peer.name));
            peer.heardAt().ifPresent(now::add);
        }
        isExpelled = isRefused && !hasMember;
        if (!now.equals(heard)) {
            heard = List.copyOf(now);
        }
    }

    /// The addresses of all nodes that were heard at the last [#watch].
    List<PeerAddress> heard() {
        return heard;
    }

    /// See [Link#isExpelled]; as of the last [#watch].
    boolean isExpelled() {
        return isExpelled;
    }

    /// Everything that was learnt, by name.
    List<PeerAddress> learnt() {
        return byName.values().stream().flatMap(peer -> peer.learnt().stream()).toList();
    }
}
