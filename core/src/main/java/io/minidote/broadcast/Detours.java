package io.minidote.broadcast;

import io.minidote.base.Durations;
import io.minidote.clock.ReplicaId;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Remembers the origins whose latest new transactions came from a _relay_: another peer than the
/// source that [SiteRoutes] has chosen. Only the status reads this.
///
/// For example, the link between `a` and `c` is cut. The source of `a` at `c` is still `a`, but the
/// [Puller] fetches its transactions from `b`.
final class Detours {

    /// The greetings for which a detour counts without a further transaction.
    private static final int LASTS = 3;

    private record Detour(ReplicaId relay, Instant used) {}

    private final Map<ReplicaId, PeerExchange> peers;
    private final SiteRoutes routes;

    private final Duration lifetime;

    /// By origin.
    private final Map<ReplicaId, Detour> detours = new TreeMap<>();

    Detours(Map<ReplicaId, PeerExchange> peers, SiteRoutes routes, ExchangeLimits limits) {
        this.peers = peers;
        this.routes = routes;
        lifetime = Durations.times(limits.helloEvery(), LASTS);
    }

    /// New transactions of an origin have arrived from a peer.
    void arrived(ReplicaId from, ReplicaId origin, Instant now) {
        if (from.equals(routes.source(origin))) {
            detours.remove(origin);
        } else {
            detours.put(origin, new Detour(from, now));
        }
    }

    void remove(ReplicaId origin) {
        detours.remove(origin);
    }

    /// The reachable relay of each origin that has one.
    SortedMap<ReplicaId, ReplicaId> relays(Instant now) {
        var relays = new TreeMap<ReplicaId, ReplicaId>();
        detours.forEach((origin, detour) -> {
            var isRecent = now.isBefore(detour.used().plus(lifetime));
            if (routes.reaches(detour.relay()) && (isRecent || isNeeded(origin, detour.relay()))) {
                relays.put(origin, detour.relay());
            }
        });
        return relays;
    }

    /// Whether the next transactions of an idle origin can take the same detour, and must take one.
    private boolean isNeeded(ReplicaId origin, ReplicaId relay) {
        var peer = peers.get(relay);
        return peer != null
                && peer.contact.hears().contains(routes.sender(origin))
                && routes.workingSource(origin).isEmpty();
    }
}
