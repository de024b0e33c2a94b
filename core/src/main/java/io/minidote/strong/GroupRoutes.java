package io.minidote.strong;

import io.minidote.base.Bytes;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Carries the messages of a group around broken links, through other members.
///
/// A replica that misses a member sends it a [Message.RouteCheck] through some of its peers. Each
/// check and each echo that arrives leaves a route back to its sender. So a route has worked
/// lately, and all its nodes relay.
///
/// An edge sends all its messages to its uplink, which passes them on to the leader. Each of them
/// leaves a route back to the edge, and no checks are sent for it.
///
/// So a cut link costs neither a vote nor an election. Transactions need no route, because
/// anti-entropy pulls them.
final class GroupRoutes {
    /// The maximum number of relays of one message. It ends loops while routes change.
    static final int MOST_RELAYS = 8;

    /// The maximum number of new peers that one round of checks tries.
    private static final int TRIED = 4;

    /// A route ends after this number of greetings without a check or echo.
    private static final int SILENT = 3;

    /// @param relays the number of nodes between this replica and the member
    private record Route(ReplicaId via, int relays, Instant heard) {}

    /// The checks for one missed member.
    private static final class Search {
        Instant next = Instant.MIN;
        int tried;
    }

    private final Host host;
    private final ReplicaId group;
    private final Map<ReplicaId, Route> routes = new TreeMap<>();

    private final Map<ReplicaId, Search> missed = new TreeMap<>();

    /// The routes to the edges that have sent a message within `strong.timeout`.
    private final Map<ReplicaId, Route> toEdges = new TreeMap<>();

    GroupRoutes(Host host, ReplicaId group) {
        this.host = host;
        this.group = group;
    }

    /// Whether a member is reachable, directly or through others.
    boolean reaches(ReplicaId member) {
        return host.reaches(member) || route(member) != null || toEdges.containsKey(member);
    }

    /// The first relay for each member that has a route.
    SortedMap<ReplicaId, ReplicaId> relays() {
        var relays = new TreeMap<ReplicaId, ReplicaId>();
        routes.keySet().stream()
                .filter(member -> route(member) != null)
                .forEach(member -> relays.put(member, next(member)));
        return relays;
    }

    private @Nullable Route route(ReplicaId member) {
        var route = routes.get(member);
        return route != null && isWithin(route, SILENT) && host.reaches(route.via()) ? route : null;
    }

    private boolean isWithin(Route route, int greetings) {
        return !host.hasLasted(route.heard(), greetings);
    }

    /// A route precedes the link: a member that sends checks does not hear this replica.
    ReplicaId next(ReplicaId member) {
        if (host.roles().isEdge()) {
            return host.uplink().orElse(member);
        }
        var route = toEdges.containsKey(member) ? toEdges.get(member) : route(member);
        return route == null ? member : route.via();
    }

    void send(ReplicaId to, Message message) {
        send(to, message, host::send);
    }

    /// Sends a message once everything delivered so far is on disk.
    void sendPersisted(ReplicaId to, Message message) {
        send(to, message, host::sendPersisted);
    }

    private void send(ReplicaId to, Message message, BiConsumer<ReplicaId, PeerMessage> link) {
        var next = next(to);
        link.accept(next, packed(next.equals(to) ? message : addressed(to, message)));
    }

    /// Notes the peer through which a message of an edge has come.
    void heardEdge(ReplicaId edge, ReplicaId via) {
        toEdges.put(edge, new Route(via, 0, host.now()));
    }

    /// Sends the message of an edge to the leader.
    void passOn(ReplicaId edge, ReplicaId leader, Message message) {
        host.send(next(leader), packed(new Message.Relayed(edge, leader, 1, message)));
    }

    /// Sends a message of the consensus library.
    void sendConsensus(ReplicaId to, Bytes message) {
        if (route(to) == null) {
            host.send(to, new PeerMessage.Consensus(message));
        } else {
            send(to, new Message.Consensus(message));
        }
    }

    private Message addressed(ReplicaId to, Message message) {
        return new Message.Relayed(host.self(), to, 0, message);
    }

    private PeerMessage packed(Message message) {
        return new PeerMessage.Strong(group, message.bytes());
    }

    /// Sends checks to the missed members.
    void step(Predicate<ReplicaId> isNeeded) {
        var members = host.state().membership().hubs();
        toEdges.values().removeIf(route -> host.now().isAfter(route.heard().plus(host.timeout)));
        routes.keySet().retainAll(members);
        missed.keySet().retainAll(members);
        for (var member : members) {
            if (host.reaches(member)) {
                if (missed.remove(member) != null) {
                    routes.remove(member);
                }
            } else if (isNeeded.test(member)) {
                var search = missed.computeIfAbsent(member, _ -> new Search());
                if (!host.now().isBefore(search.next)) {
                    check(member, search);
                }
            }
        }
    }

    private void check(ReplicaId member, Search search) {
        var peers = new ArrayList<>(host.state().membership().hubs());
        peers.removeIf(peer -> peer.equals(host.self()) || !host.reaches(peer));
        if (peers.isEmpty()) {
            return;
        }
        search.next = host.now().plus(host.settings().limits().helloEvery().dividedBy(2));
        var check = packed(addressed(member, new Message.RouteCheck(false)));
        if (peers.remove(next(member))) {
            host.send(next(member), check);
        }
        for (var i = 0; i < Math.min(TRIED, peers.size()); i++) {
            host.send(peers.get(Math.floorMod(search.tried++, peers.size())), check);
        }
    }

    /// Passes a message on, or answers a check.
    ///
    /// @return whether the message is for this replica
    boolean received(ReplicaId peer, Message.Relayed relayed) {
        var from = relayed.from();
        var to = relayed.to();
        var isOwn = to.equals(host.self());
        var membership = host.state().membership();
        if (from.equals(host.self()) || !membership.contains(from) || !membership.contains(to)) {
            return false;
        }
        if (host.roles().isEdge()) {
            return isOwn;
        }
        if (host.roles().isEdge(from)) {
            heardEdge(from, peer);
        }
        if (relayed.message() instanceof Message.RouteCheck(var isEcho)) {
            if (!peer.equals(from) && (isOwn && !isEcho || !host.reaches(from))) {
                learn(from, new Route(peer, relayed.relays(), host.now()));
            }
            if (isOwn && !isEcho) {
                host.send(peer, packed(addressed(from, new Message.RouteCheck(true))));
            }
        }
        if (!isOwn && reaches(to) && relayed.relays() < MOST_RELAYS) {
            host.send(
                    next(to).equals(peer) ? to : next(to),
                    packed(new Message.Relayed(from, to, relayed.relays() + 1, relayed.message())));
        }
        return isOwn;
    }

    /// A working route stays unless the new one is shorter, so that messages keep their order.
    private void learn(ReplicaId member, Route found) {
        var known = route(member);
        if (known == null
                || known.via().equals(found.via())
                || found.relays() < known.relays()
                || !isWithin(known, 1)) {
            routes.put(member, found);
        }
    }
}
