package io.minidote.near.host;

import io.minidote.near.NearMessage;
import io.minidote.near.NearRole;
import io.minidote.near.Tunnel;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The tunnels of a node, and those of other members that pass through it. For any thread.
final class Tunnels {

    private final String self;
    private final BiPredicate<String, NearMessage> link;
    private final Predicate<String> isConnected;
    private final LongFunction<Optional<Function<Tunnel, Tunnel.Listener>>> acceptor;
    private final Map<Long, OpenTunnel> open = new ConcurrentHashMap<>();

    /// Each node begins at a random number, so the ids of all members differ.
    private final AtomicLong ids = new AtomicLong(ThreadLocalRandom.current().nextLong());

    /// @param link sends a message to a peer, and returns whether that was taken
    /// @param acceptor makes the ends of tunnels that are meant for a run; empty if they are
    ///   refused
    Tunnels(
            String self,
            BiPredicate<String, NearMessage> link,
            Predicate<String> isConnected,
            LongFunction<Optional<Function<Tunnel, Tunnel.Listener>>> acceptor) {
        this.self = self;
        this.link = link;
        this.isConnected = isConnected;
        this.acceptor = acceptor;
    }

    <L extends Tunnel.Listener> L open(NearRole.Route route, Function<Tunnel, L> listener) {
        var tunnel = make(ids.incrementAndGet(), route.member(), route.via());
        tunnel.openAt(route.run());
        var end = listener.apply(tunnel);
        tunnel.listen(end);
        open.put(tunnel.id, tunnel);
        if (!isConnected.test(route.via())) {
            tunnel.fail();
        }
        return end;
    }

    private OpenTunnel make(long id, String member, String via) {
        return new OpenTunnel(
                id, member, via, message -> send(member, via, message), () -> open.remove(id));
    }

    private boolean send(String member, String via, NearMessage.OfTunnel message) {
        return link.test(
                via,
                member.equals(via) ? message : new NearMessage.Forwarded(self, member, message));
    }

    void received(String from, String via, NearMessage.OfTunnel message) {
        var tunnel = open.get(message.tunnel());
        if (tunnel != null && !tunnel.member.equals(from)) {
            return;
        }
        switch (message) {
            case NearMessage.Open request when tunnel == null -> accept(from, via, request);
            case NearMessage.Piece piece when tunnel != null -> tunnel.received(piece);
            case NearMessage.Piece piece -> refuse(from, via, piece);
            case NearMessage.Close _ when tunnel != null -> tunnel.closedByMember();
            case NearMessage.Open _, NearMessage.Close _ -> {}
        }
    }

    private void accept(String from, String via, NearMessage.Open request) {
        var door = acceptor.apply(request.run());
        if (door.isEmpty()) {
            refuse(from, via, request);
            return;
        }
        var tunnel = make(request.tunnel(), from, via);
        tunnel.listen(door.get().apply(tunnel));
        open.put(tunnel.id, tunnel);
    }

    private void refuse(String from, String via, NearMessage.OfTunnel message) {
        var _ = send(from, via, new NearMessage.Close(message.tunnel()));
    }

    /// Takes a message for this node, or passes it on. If that fails, it answers for the addressee.
    void received(String peer, NearMessage.Forwarded forwarded) {
        var message = forwarded.message();
        if (forwarded.to().equals(self)) {
            received(forwarded.from(), peer, message);
        } else if (!(isConnected.test(forwarded.to()) && link.test(forwarded.to(), forwarded))
                && !(message instanceof NearMessage.Close)) {
            var _ =
                    link.test(
                            peer,
                            new NearMessage.Forwarded(
                                    forwarded.to(),
                                    forwarded.from(),
                                    new NearMessage.Close(message.tunnel())));
        }
    }

    /// The tunnels that use the link to a peer.
    Stream<OpenTunnel> over(String peer) {
        return all().filter(tunnel -> tunnel.via.equals(peer));
    }

    /// The same, and those that reach it through a third member.
    Stream<OpenTunnel> toOrOver(String peer) {
        return all().filter(tunnel -> tunnel.member.equals(peer) || tunnel.via.equals(peer));
    }

    /// The tunnels that pass through a third member.
    Stream<OpenTunnel> forwarded() {
        return all().filter(tunnel -> !tunnel.via.equals(tunnel.member));
    }

    Stream<OpenTunnel> all() {
        return open.values().stream();
    }

    int size() {
        return open.size();
    }
}
