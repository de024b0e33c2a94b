package io.minidote.broadcast;

import static java.util.Objects.requireNonNullElse;

import io.minidote.base.Durations;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Requests the transactions that peers have reported, that are missing here, and that are not on
/// their way from their source.
public final class Puller {

    /// @param isAnswered whether the peer has answered without news, so that another is asked next
    private record Pulling(ReplicaId from, Instant until, boolean isAnswered) {}

    /// Transactions of one origin that a peer has and this replica lacks.
    private static final class Lack {
        /// Its beginning, or the latest arrival of any of them.
        Instant since;

        /// The latest arrival of any of them from the source.
        Instant pushed = Instant.MIN;

        /// Number of requests, so that the peers that have them are asked in turn. Each origin has
        /// its own count: with a common one, several origins that are requested together could ask
        /// the same peers for ever.
        int attempts;

        /// Whether the latest request went to a neighbour.
        boolean askedNeighbour;

        /// The first counter of the one that was [dropped][#dropped] since the latest request, or
        /// 0.
        long dropped;

        Lack(Instant since, int attempts) {
            this.since = since;
            this.attempts = attempts;
        }
    }

    private final ReplicaId self;
    private final Map<ReplicaId, PeerExchange> peers;
    private final SiteRoutes routes;
    private final Transit transit;
    private final Predicate<ReplicaId> waits;
    private final AntiEntropy.Out out;

    /// Both by origin.
    private final Map<ReplicaId, Pulling> pulling = new TreeMap<>();

    private final Map<ReplicaId, Lack> lacks = new TreeMap<>();

    /// The events that the peers have together; empty after a peer was removed, until [#known()]
    /// computes them again.
    private Optional<VectorClock> known = Optional.empty();

    /// Number of lacks so far. Each begins with another peer.
    private int begun;

    private boolean isOn;
    private Instant now = Instant.MIN;

    Puller(
            ReplicaId self,
            Map<ReplicaId, PeerExchange> peers,
            SiteRoutes routes,
            Transit transit,
            Predicate<ReplicaId> waits,
            AntiEntropy.Out out) {
        this.self = self;
        this.peers = peers;
        this.routes = routes;
        this.transit = transit;
        this.waits = waits;
        this.out = out;
    }

    boolean isIdle() {
        return pulling.isEmpty() && lacks.isEmpty();
    }

    void reported(VectorClock clock) {
        known = known.map(together -> together.join(clock));
    }

    void removed() {
        known = Optional.empty();
    }

    /// Expects no more answers of a peer.
    void cancel(ReplicaId peer) {
        pulling.values().removeIf(pull -> pull.from().equals(peer));
    }

    void received(ReplicaId from, ReplicaId origin, boolean end, boolean fresh, VectorClock taken) {
        var lack = lacks.get(origin);
        if (fresh && lack != null) {
            lack.since = now;
            lack.pushed = feeds(from, origin) ? now : lack.pushed;
        }
        var pull = pulling.get(origin);
        if (pull == null || !pull.from().equals(from)) {
            return;
        }
        if (end && fresh) {
            pulling.remove(origin);
            if (feeds(from, origin) || !isPushed(origin)) {
                pullFrom(from, origin, taken);
            }
        } else if (end) {
            refused(from, origin);
        } else if (fresh) {
            expect(from, origin);
        }
    }

    /// A transaction has found no room to wait. If earlier ones wait, it is requested as soon as
    /// they are delivered. Otherwise the next copy would probably find no room either.
    public void dropped(Dot first) {
        if (waits.test(first.replica())) {
            lackOf(first.replica()).dropped = first.counter();
        }
    }

    private Lack lackOf(ReplicaId origin) {
        return lacks.computeIfAbsent(origin, _ -> new Lack(now, begun++));
    }

    /// A peer has answered a pull without anything new.
    public void refused(ReplicaId from, ReplicaId origin) {
        pulling.computeIfPresent(
                origin,
                (_, pull) ->
                        pull.from().equals(from) ? new Pulling(from, pull.until(), true) : pull);
    }

    /// Everything that a peer sent before its probe has arrived or is lost. It is told what is
    /// still missing.
    ///
    /// @param taken the events taken in here, delivered or waiting
    public void probed(ReplicaId from, VectorClock taken) {
        if (!isOn) {
            return;
        }
        for (var origin : routes.routingFor(from).wanted()) {
            if ((has(from, origin, taken)
                            || routes.isForwarded(origin) && lacks.containsKey(origin))
                    && !waits.test(origin)) {
                request(from, origin, taken);
            }
        }
        for (var origin : lacks.keySet()) {
            if (from.equals(routes.edges().carrier(origin))
                    && !origin.equals(from)
                    && has(from, origin, taken)
                    && !waits.test(origin)) {
                request(from, origin, taken);
            }
        }
        pulling.forEach((origin, pull) -> {
            if (pull.from().equals(from)
                    && !pull.isAnswered()
                    && !feeds(from, origin)
                    && has(from, origin, taken)) {
                request(from, origin, taken);
            }
        });
    }

    /// The entries of a clock for the origins that a peer pushes, or may push next.
    public VectorClock pushedBy(ReplicaId peer, VectorClock clock) {
        var pushed = VectorClock.EMPTY;
        for (var origin : clock.replicas()) {
            if (origin.equals(peer) || feeds(peer, origin)) {
                pushed = pushed.with(origin, clock.get(origin));
            }
        }
        return pushed;
    }

    void tick(Instant now, VectorClock taken, boolean isOn) {
        this.now = now;
        this.isOn = isOn;
        if (!pulling.isEmpty()) {
            List.copyOf(pulling.keySet()).forEach(origin -> endIfLate(origin, taken));
        }
        if (isOn) {
            pullLacking(taken);
        }
    }

    /// A late answer may be queued behind other data of the peer. Then the same peer is asked
    /// again, which knows whether the answer is still on its way.
    private void endIfLate(ReplicaId origin, VectorClock taken) {
        var pull = pulling.get(origin);
        if (pull == null || now.isBefore(pull.until())) {
            return;
        }
        pulling.remove(origin);
        if (isOn
                && !pull.isAnswered()
                && !feeds(pull.from(), origin)
                && !isPushed(origin)
                && transit.isArriving(pull.from().name())) {
            pullFrom(pull.from(), origin, taken);
        }
    }

    private void pullLacking(VectorClock taken) {
        var lacking = taken.lacking(known());
        lacks.keySet().removeIf(origin -> lacking.get(origin) == 0);
        for (var origin : lacking.replicas()) {
            var lack = lackOf(origin);
            var isDue = lack.dropped == taken.get(origin) + 1 && !waits.test(origin);
            if (origin.equals(self)
                    || !isDue && (pulling.containsKey(origin) || comesByItself(origin, lack))) {
                continue;
            }
            lack.dropped = 0;
            var having =
                    peers.values().stream()
                            .filter(peer -> has(peer.id, origin, taken))
                            .filter(peer -> !mayBeConnecting(origin, peer))
                            .toList();
            if (!having.isEmpty()) {
                pullFrom(next(having, lack).id, origin, taken);
            }
        }
    }

    /// Every other request goes to a neighbour, if one has the transactions.
    private PeerExchange next(List<PeerExchange> having, Lack lack) {
        var near = having.stream().filter(it -> routes.topology().isNeighbour(it.id)).toList();
        lack.askedNeighbour = !lack.askedNeighbour && !near.isEmpty();
        return lack.askedNeighbour
                ? near.get(Math.floorMod(lack.attempts, near.size()))
                : having.get(Math.floorMod(lack.attempts++, having.size()));
    }

    private boolean feeds(ReplicaId peer, ReplicaId origin) {
        return routes.feeds(peer, origin);
    }

    /// Requests the missing transactions of `origin` from another peer at once.
    public void pullElsewhere(ReplicaId origin, VectorClock taken) {
        var pull = pulling.get(origin);
        if (isOn && (pull == null || feeds(pull.from(), origin))) {
            peers.values().stream()
                    .filter(peer -> !feeds(peer.id, origin) && has(peer.id, origin, taken))
                    .max(
                            Comparator.comparing(peer ->
                                    requireNonNullElse(peer.contact.reportedAt(), Instant.MIN)))
                    .ifPresent(peer -> pullFrom(peer.id, origin, taken));
        }
    }

    /// Asks a peer out of its turn, because the others have pruned the missing transactions.
    public void pullNow(ReplicaId from, ReplicaId origin, VectorClock taken) {
        var pull = pulling.get(origin);
        if (isOn && (pull == null || !pull.from().equals(from))) {
            pullFrom(from, origin, taken);
        }
    }

    VectorClock known() {
        if (known.isEmpty()) {
            known =
                    Optional.of(
                            peers.values().stream()
                                    .flatMap(peer -> peer.clock.stream())
                                    .reduce(VectorClock.EMPTY, VectorClock::join));
        }
        return known.get();
    }

    /// Whether the source is connected, and its data are arriving. Transactions that wait here fill
    /// its window: it continues when they are delivered.
    private boolean comesByItself(ReplicaId origin, Lack lack) {
        var source = routes.source(origin);
        if (routes.isChanging(origin) && isWithin(lack, routes.sender(origin), 2)) {
            return true;
        }
        var peer = source == null ? null : peers.get(source);
        if (peer == null || !peer.contact.isConnected()) {
            return false;
        }
        if (!feeds(peer.id, origin)) {
            return comesFromLeader(peer, lack);
        }
        if (routes.waitsHere(origin)) {
            lack.since = now;
        }
        if (routes.isForwarded(origin)) { // the routes replace a lagging source first
            return isWithin(
                    lack, peer.id, routes.isDelayed(origin, peer.id) ? SiteRoutes.MOST_WAITS : 2);
        }
        return isRecent(peer.id, lack.since)
                || transit.isArriving(peer.id.name())
                        && (!peer.hasRoutes
                                || transit.isArrivingInPieces(peer.id.name())
                                || isWithin(lack, peer.id, SiteRoutes.MOST_WAITS));
    }

    private boolean isWithin(Lack lack, ReplicaId peer, int waits) {
        return now.isBefore(lack.since.plus(Durations.times(transit.patience(peer.name()), waits)));
    }

    /// A leader does not repeat the transactions that a member has missed during an outage. Its
    /// large messages may have other content.
    private boolean comesFromLeader(PeerExchange leader, Lack lack) {
        var name = leader.id.name();
        return !isRecent(leader.id, leader.contact.connectedAt())
                && (isRecent(leader.id, lack.since)
                        || transit.isArrivingInPieces(name)
                                && isWithin(lack, leader.id, SiteRoutes.MOST_WAITS));
    }

    private boolean isPushed(ReplicaId origin) {
        var lack = lacks.get(origin);
        return lack != null && isRecent(origin, lack.pushed);
    }

    /// After an outage, connections return one by one. The origin's is probably next if a peer that
    /// has just returned hears it.
    private boolean mayBeConnecting(ReplicaId origin, PeerExchange peer) {
        return !peer.id.equals(origin)
                && peer.contact.hears().contains(origin)
                && isRecent(peer.id, peer.contact.connectedAt());
    }

    private boolean isRecent(ReplicaId peer, Instant then) {
        return now.isBefore(then.plus(transit.patience(peer.name())));
    }

    /// Whether a peer is connected, and has events of `origin` that are missing here.
    private boolean has(ReplicaId from, ReplicaId origin, VectorClock taken) {
        var peer = peers.get(from);
        return peer != null
                && peer.contact.isConnected()
                && peer.has(origin) > taken.get(origin)
                && out.takes(from, origin);
    }

    private void pullFrom(ReplicaId from, ReplicaId origin, VectorClock taken) {
        if (has(from, origin, taken)) {
            expect(from, origin);
            request(from, origin, taken);
            transit.measure(from.name());
        }
    }

    private void expect(ReplicaId from, ReplicaId origin) {
        pulling.put(origin, new Pulling(from, now.plus(transit.patience(from.name())), false));
    }

    private void request(ReplicaId from, ReplicaId origin, VectorClock taken) {
        out.send(from.name(), new PeerMessage.Pull(origin, taken.get(origin) + 1));
    }
}
