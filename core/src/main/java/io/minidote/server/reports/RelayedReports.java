package io.minidote.server.reports;

import io.minidote.broadcast.AntiEntropy.PeerState;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Stability;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.server.data.Contents;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.exchange.Transfers;
import io.minidote.server.integrity.OwnHistory;
import io.minidote.server.knowledge.Knowledge;
import io.minidote.server.peers.Presence;
import io.minidote.server.peers.Silence;
import io.minidote.server.time.Times;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Fetches the reports of members that this replica does not reach, so that events become stable. A
/// relayed report counts like a late one. It proves no link.
///
/// A peer may hear such a member now, or have its report from an earlier visit. Leaving members are
/// included, because stability waits for them.
///
/// Only hubs ask, and only about hubs. The reports of edges come by
/// [io.minidote.server.reports.ForwardedReports].
final class RelayedReports {

    /// The greetings between two questions to a peer about members that no peer hears.
    private static final int ASK_AGAIN_AFTER = 10;

    private final ReplicaId self;
    private final Presence peers;
    private final Times time;
    private final Knowledge knowledge;
    private final Contents data;
    private final Transfers exchange;
    private final ReplicaOutput output;
    private final OwnHistory history;
    private final EdgeVisits visits;

    /// The time of the latest answer about such members, for each peer that is reached since then.
    private final Map<ReplicaId, Instant> answered = new TreeMap<>();

    /// The members that no peer heard at the latest question.
    private SortedSet<ReplicaId> unheard = new TreeSet<>();

    private int rounds;

    RelayedReports(
            ReplicaId self,
            Presence peers,
            Times time,
            Knowledge knowledge,
            Contents data,
            Transfers exchange,
            ReplicaOutput output,
            OwnHistory history,
            EdgeVisits visits) {
        this.history = history;
        this.visits = visits;
        this.self = self;
        this.peers = peers;
        this.time = time;
        this.knowledge = knowledge;
        this.data = data;
        this.exchange = exchange;
        this.output = output;
    }

    /// Asks the next of the peers that hear any silent member. That peer asks its own peers in the
    /// same way, so a report passes any number of members.
    void ask() {
        if (data.membership().members().isEmpty() || peers.isEdge()) {
            return;
        }

        var silent = new TreeSet<>(data.membership().hubs());

        var reached = silent.stream().filter(hub -> peers.hasReported(hub, Silence.LATE)).toList();
        silent.remove(self);
        reached.forEach(silent::remove);
        rounds++;
        if (peers.hasListened()) {
            askNext(
                    reached.stream()
                            .filter(peer -> !Collections.disjoint(peers.heardBy(peer), silent))
                            .toList(),
                    silent);
        }
        askForUnheard(reached, new TreeSet<>(silent));
    }

    /// The reports of members that no peer hears change rarely. So each peer is asked when it
    /// arrives, when these members change, and otherwise seldom.
    private void askForUnheard(List<ReplicaId> reached, SortedSet<ReplicaId> members) {
        if (peers.hasListened()) {
            reached.forEach(peer -> members.removeAll(peers.heardBy(peer)));
        }
        members.addAll(data.membership().leaving().keySet());
        members.removeIf(peers::isEdge);
        if (!members.equals(unheard)) {
            unheard = members;
            answered.clear();
        }
        var recently = time.steady().minus(time.greetings(ASK_AGAIN_AFTER));
        answered.entrySet()
                .removeIf(at -> !reached.contains(at.getKey()) || at.getValue().isBefore(recently));
        if (!members.isEmpty()) {
            askNext(reached.stream().filter(peer -> !answered.containsKey(peer)).toList(), members);
        }
    }

    private void askNext(List<ReplicaId> asked, SortedSet<ReplicaId> members) {
        if (!asked.isEmpty()) {
            output.send(
                    asked.get(Math.floorMod(rounds, asked.size())).name(),
                    new PeerMessage.AskToRelay(members));
        }
    }

    /// The peers for a status, at a hub also the edges that it does not serve. Their clocks include
    /// the relayed reports.
    List<PeerState> peers() {
        var states = new ArrayList<>(exchange.peers());
        var membership = data.membership();
        if (peers.servesEdges()) {
            var others = new TreeSet<>(membership.edges().keySet());
            states.forEach(peer -> others.remove(peer.replica()));
            for (var edge : others) {
                if (membership.remains(edge)) {
                    var ago = visits.contactAgo(edge);
                    states.add(new PeerState(edge, false, VectorClock.EMPTY, 0, 0, ago));
                }
            }
            states.sort(Comparator.comparing(PeerState::replica));
        }
        return states.stream().map(this::withRelayed).toList();
    }

    private PeerState withRelayed(PeerState peer) {
        return new PeerState(
                peer.replica(),
                peer.connected(),
                peer.clock().join(knowledge.reportOf(peer.replica()).clock()),
                peer.unacknowledged(),
                peer.unsent(),
                peer.reportedAgo());
    }

    void answer(ReplicaId from, PeerMessage.AskToRelay ask) {
        var reports = new TreeMap<ReplicaId, Stability.Report>();
        for (var member : ask.members()) {
            if (!member.equals(self) && data.membership().contains(member)) {
                reports.put(member, knowledge.reportOf(member));
            }
        }
        output.send(from.name(), new PeerMessage.Relayed(reports));
    }

    void received(ReplicaId from, PeerMessage.Relayed relayed) {
        var membership = data.membership();
        if (membership.remains(from)
                && !Collections.disjoint(relayed.reports().keySet(), unheard)) {
            answered.put(from, time.steady());
        }
        count(from, relayed.reports());
    }

    /// Counts the reports that a peer has passed on. A hub believes an edge with a scope only about
    /// its own site: a false report would let it drop metadata of foreign keys too early.
    void count(ReplicaId from, Map<ReplicaId, Stability.Report> reports) {
        var membership = data.membership();
        var isConfined = peers.serves(from) && !membership.scope(from).isAll();
        reports.forEach((member, report) -> {
            if (membership.remains(from)
                    && (!isConfined || membership.counts(from, member))
                    && membership.contains(member)
                    && !member.equals(self)
                    && history.believes(from, report.clock())
                    && report.clock().covers(report.floor())
                    && membership.cutOff(report.clock()).isEmpty()
                    && !data.isCutOff(report.clock())) {
                knowledge.report(member, report, data.delivered());
            }
        });
    }
}
