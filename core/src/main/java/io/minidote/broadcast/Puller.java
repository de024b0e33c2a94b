package io.minidote.broadcast;

import io.minidote.base.Durations;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Requests the transactions that peers have reported, that are missing here, and that are not on
/// their way from their origin.
final class Puller {

    /// @param isAnswered whether the peer has answered without news, so that another is asked next
    private record Pulling(ReplicaId from, Instant until, boolean isAnswered) {}

    /// Transactions of one origin that a peer has and this replica lacks.
    private static final class Lack {
        /// Its beginning, or the latest arrival of any of them.
        Instant since;

        /// The latest arrival of any of them from the origin itself.
        Instant pushed = Instant.MIN;

        /// Number of requests, so that the peers that have them are asked in turn. Each origin has
        /// its own count: with a common one, several origins that are requested together could ask
        /// the same peers for ever.
        int attempts;

        Lack(Instant since, int attempts) {
            this.since = since;
            this.attempts = attempts;
        }
    }

    /// Maximum time for which large messages of a leader postpone a request, as a multiple of
    /// [Transit#patience]. They may have other content.
    private static final int MOST_WAITS = 30;

    private final ReplicaId self;
    private final Map<ReplicaId, PeerExchange> peers;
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

    /// The group of strong keys, and its leader. That sends the group's new transactions by itself.
    private Map<ReplicaId, ReplicaId> leaders = Collections.emptyMap();

    private boolean isOn;
    private Instant now = Instant.MIN;

    Puller(
            ReplicaId self,
            Map<ReplicaId, PeerExchange> peers,
            Transit transit,
            Predicate<ReplicaId> waits,
            AntiEntropy.Out out) {
        this.self = self;
        this.peers = peers;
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

    void led(ReplicaId group, Optional<ReplicaId> leader) {
        leaders =
                leader.map(it -> Collections.singletonMap(group, it))
                        .orElse(Collections.emptyMap());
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
            lack.pushed = from.equals(origin) ? now : lack.pushed;
        }
        var pull = pulling.get(origin);
        if (pull == null || !pull.from().equals(from)) {
            return;
        }
        if (end && fresh) {
            pulling.remove(origin);
            if (from.equals(origin) || !isPushed(origin)) {
                pullFrom(from, origin, taken);
            }
        } else if (end) {
            refused(from, origin);
        } else if (fresh) {
            expect(from, origin);
        }
    }

    /// A peer has answered a pull without anything new.
    void refused(ReplicaId from, ReplicaId origin) {
        pulling.computeIfPresent(
                origin,
                (_, pull) ->
                        pull.from().equals(from) ? new Pulling(from, pull.until(), true) : pull);
    }

    /// Everything that a peer sent before its probe has arrived or is lost. It is told what is
    /// still missing.
    void probed(ReplicaId from, VectorClock taken) {
        if (!isOn) {
            return;
        }
        if (has(from, from, taken) && !waits.test(from)) {
            request(from, from, taken);
        }
        pulling.forEach((origin, pull) -> {
            if (pull.from().equals(from)
                    && !pull.isAnswered()
                    && !origin.equals(from)
                    && has(from, origin, taken)) {
                request(from, origin, taken);
            }
        });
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
                && !pull.from().equals(origin)
                && !isPushed(origin)
                && transit.isArriving(pull.from().name())) {
            pullFrom(pull.from(), origin, taken);
        }
    }

    private void pullLacking(VectorClock taken) {
        var lacking = taken.lacking(known());
        lacks.keySet().removeIf(origin -> lacking.get(origin) == 0);
        for (var origin : lacking.replicas()) {
            var lack = lacks.computeIfAbsent(origin, _ -> new Lack(now, begun++));
            if (origin.equals(self) || pulling.containsKey(origin) || comesByItself(origin, lack)) {
                continue;
            }
            var having =
                    peers.values().stream()
                            .filter(peer -> has(peer.id, origin, taken))
                            .filter(peer -> !mayBeConnecting(origin, peer))
                            .toList();
            if (!having.isEmpty()) {
                var peer = having.get(Math.floorMod(lack.attempts++, having.size()));
                pullFrom(peer.id, origin, taken);
            }
        }
    }

    void pullElsewhere(ReplicaId origin, VectorClock taken) {
        var pull = pulling.get(origin);
        if (isOn && (pull == null || pull.from().equals(origin))) {
            peers.values().stream()
                    .filter(peer -> !peer.id.equals(origin) && has(peer.id, origin, taken))
                    .max(Comparator.comparing(peer -> peer.reported.orElse(Instant.MIN)))
                    .ifPresent(peer -> pullFrom(peer.id, origin, taken));
        }
    }

    private VectorClock known() {
        if (known.isEmpty()) {
            known =
                    Optional.of(
                            peers.values().stream()
                                    .flatMap(peer -> peer.clock.stream())
                                    .reduce(VectorClock.EMPTY, VectorClock::join));
        }
        return known.get();
    }

    /// Whether the origin is connected, and its data are arriving. Transactions that wait here fill
    /// its window: it continues when they are delivered.
    private boolean comesByItself(ReplicaId origin, Lack lack) {
        var peer = peers.get(leaders.getOrDefault(origin, origin));
        if (peer == null || !peer.connected) {
            return false;
        }
        if (!peer.id.equals(origin)) {
            return comesFromLeader(peer, lack);
        }
        if (waits.test(origin)) {
            lack.since = now;
        }
        return isRecent(origin, lack.since) || transit.isArriving(origin.name());
    }

    /// A leader does not repeat the transactions that a member has missed during an outage.
    private boolean comesFromLeader(PeerExchange leader, Lack lack) {
        var name = leader.id.name();
        return !isRecent(leader.id, leader.connectedAt)
                && (isRecent(leader.id, lack.since)
                        || transit.isArrivingInPieces(name)
                                && now.isBefore(
                                        lack.since.plus(
                                                Durations.times(
                                                        transit.patience(name), MOST_WAITS))));
    }

    private boolean isPushed(ReplicaId origin) {
        var lack = lacks.get(origin);
        return lack != null && isRecent(origin, lack.pushed);
    }

    /// After an outage, connections return one by one. The origin's is probably next if a peer that
    /// has just returned hears it.
    private boolean mayBeConnecting(ReplicaId origin, PeerExchange peer) {
        return !peer.id.equals(origin)
                && peer.hears.contains(origin)
                && isRecent(peer.id, peer.connectedAt);
    }

    private boolean isRecent(ReplicaId peer, Instant then) {
        return now.isBefore(then.plus(transit.patience(peer.name())));
    }

    /// Whether a peer is connected, and has events of `origin` that are missing here.
    private boolean has(ReplicaId from, ReplicaId origin, VectorClock taken) {
        var peer = peers.get(from);
        return peer != null && peer.connected && peer.has(origin) > taken.get(origin);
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
