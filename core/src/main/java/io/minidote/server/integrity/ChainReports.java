package io.minidote.server.integrity;

import io.minidote.broadcast.Chain;
import io.minidote.broadcast.HashChains;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Faults;
import io.minidote.server.data.Contents;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.exchange.Transfers;
import io.minidote.server.life.LifeState;
import io.minidote.server.peers.Presence;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Exchanges the marks of the [io.minidote.broadcast.HashChains] with the members, and keeps the
/// differences.
final class ChainReports {

    /// One of this number of reports also has the origins that have not changed.
    private static final int WHOLE_EVERY = 5;

    private final ReplicaId self;
    private final LifeState life;
    private final Presence peers;
    private final Contents data;
    private final Transfers exchange;
    private final ReplicaOutput output;
    private final HashChains hashes;
    private final OwnHistory history;

    /// By peer and origin, the first counter at which the hashes were found to differ.
    private final Map<ReplicaId, Map<ReplicaId, Long>> forks = new TreeMap<>();

    private VectorClock reported = VectorClock.EMPTY;
    private long rounds;

    ChainReports(
            ReplicaId self,
            LifeState life,
            Presence peers,
            Contents data,
            Transfers exchange,
            ReplicaOutput output,
            HashChains hashes,
            OwnHistory history) {
        this.self = self;
        this.life = life;
        this.peers = peers;
        this.data = data;
        this.exchange = exchange;
        this.output = output;
        this.hashes = hashes;
        this.history = history;
    }

    /// Sends the new marks, once their frames are on disk: after a crash, lost dots are used again.
    void send() {
        var chains =
                reported.equals(data.delivered())
                        ? new TreeMap<ReplicaId, Chain>()
                        : hashes.after(reported);
        reported = data.delivered();
        if (rounds++ % WHOLE_EVERY == 0) {
            hashes.ends().forEach(chains::putIfAbsent);
        }
        if (chains.isEmpty()) {
            return;
        }
        var report = new PeerMessage.Chains(chains);
        for (var member : receivers()) {
            if (isCompared(member) && !member.name().equals(self.name())) {
                output.holdSend(member.name(), report);
            }
        }
    }

    /// Equal hashes along any path show that all members agree. So of the members with sites, only
    /// the partners and two changing neighbours get the marks, and those with a known fork. No
    /// marks cross the uplink of an edge.
    private SortedSet<ReplicaId> receivers() {
        var topology = exchange.topology();
        var receivers = new TreeSet<>(peers.heard());
        receivers.removeIf(it ->
                topology.contains(it) && forks.getOrDefault(it, Collections.emptyMap()).isEmpty());
        receivers.removeIf(peers::isUplink);
        receivers.addAll(topology.partners(peers::reaches));
        var near = new ArrayList<>(topology.neighbours());
        near.removeIf(it -> !peers.reaches(it));
        Collections.rotate(near, (int) (rounds / WHOLE_EVERY));
        near.stream().limit(2).forEach(receivers::add);
        return receivers;
    }

    void received(ReplicaId peer, PeerMessage.Chains report) {
        if (!isCompared(peer)) {
            return;
        }
        var found = forks.computeIfAbsent(peer, _ -> new TreeMap<>());
        report.chains()
                .forEach((origin, chain) ->
                        hashes.compare(origin, chain)
                                .ifPresent(result -> {
                                    if (!result.isEqual()) {
                                        found.merge(origin, result.counter(), Math::min);
                                    } else if (result.counter() >= found.getOrDefault(origin, 0L)) {
                                        found.remove(origin);
                                    }
                                }));
    }

    /// The copy of a disk starts over by itself, so the [IdentityCheck] comes first. Each scoped
    /// edge has other frames.
    private boolean isCompared(ReplicaId peer) {
        return data.membership().remains(peer)
                && data.scope().isAll()
                && !data.membership().isScoped(peer)
                && !life.hasEnded()
                && !history.compares(peer);
    }

    boolean differs(ReplicaId peer) {
        return !forks.getOrDefault(peer, Collections.emptyMap()).isEmpty();
    }

    List<Faults.Fork> forks() {
        forks.keySet().removeIf(peer -> !data.membership().remains(peer));
        var all = new ArrayList<Faults.Fork>();
        forks.forEach((peer, found) ->
                found.forEach((origin, counter) ->
                        all.add(new Faults.Fork(new Dot(origin, counter), peer))));
        return all;
    }
}
