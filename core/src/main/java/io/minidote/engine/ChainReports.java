package io.minidote.engine;

import io.minidote.broadcast.Chain;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.replica.Faults;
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

    private final ReplicaContext context;

    /// By peer and origin, the first counter at which the hashes were found to differ.
    private final Map<ReplicaId, Map<ReplicaId, Long>> forks = new TreeMap<>();

    private VectorClock reported = VectorClock.EMPTY;
    private long rounds;

    ChainReports(ReplicaContext context) {
        this.context = context;
    }

    /// Sends the new marks, once their frames are on disk: after a crash, lost dots are used again.
    void send() {
        var chains =
                reported.equals(context.delivered())
                        ? new TreeMap<ReplicaId, Chain>()
                        : context.outbox.chains.after(reported);
        reported = context.delivered();
        if (rounds++ % WHOLE_EVERY == 0) {
            context.outbox.chains.ends().forEach(chains::putIfAbsent);
        }
        if (chains.isEmpty()) {
            return;
        }
        var report = new PeerMessage.Chains(chains);
        for (var member : receivers()) {
            if (isCompared(member) && !member.name().equals(context.self.name())) {
                context.holdSend(member.name(), report);
            }
        }
    }

    /// Equal hashes along any path show that all members agree. So of the members with sites, only
    /// the partners and two changing neighbours get the marks, and those with a known fork. No
    /// marks cross the uplink of an edge.
    private SortedSet<ReplicaId> receivers() {
        var topology = context.antiEntropy().routes().topology();
        var receivers = new TreeSet<>(context.peers.heard());
        receivers.removeIf(it ->
                topology.contains(it) && forks.getOrDefault(it, Collections.emptyMap()).isEmpty());
        receivers.removeIf(context.peers::isUplink);
        receivers.addAll(topology.partners(context.peers::reaches));
        var near = new ArrayList<>(topology.neighbours());
        near.removeIf(it -> !context.peers.reaches(it));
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
                        context.outbox
                                .chains
                                .compare(origin, chain)
                                .ifPresent(result -> {
                                    if (!result.isEqual()) {
                                        found.merge(origin, result.counter(), Math::min);
                                    } else if (result.counter() >= found.getOrDefault(origin, 0L)) {
                                        found.remove(origin);
                                    }
                                }));
    }

    /// The copy of a disk starts over by itself, so the [IdentityCheck] comes first.
    private boolean isCompared(ReplicaId peer) {
        return context.membership().remains(peer)
                && !context.life.hasEnded()
                && !context.compares(peer);
    }

    boolean differs(ReplicaId peer) {
        return !forks.getOrDefault(peer, Collections.emptyMap()).isEmpty();
    }

    List<Faults.Fork> forks() {
        forks.keySet().removeIf(peer -> !context.membership().remains(peer));
        var all = new ArrayList<Faults.Fork>();
        forks.forEach((peer, found) ->
                found.forEach((origin, counter) ->
                        all.add(new Faults.Fork(new Dot(origin, counter), peer))));
        return all;
    }
}
