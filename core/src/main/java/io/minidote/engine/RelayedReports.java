package io.minidote.engine;

import io.minidote.broadcast.AntiEntropy.PeerState;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Stability;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.engine.uplink.QuietLinks;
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
/// [io.minidote.engine.uplink.ForwardedReports].
final class RelayedReports {
    /// The number of greetings without a report after which peers are asked.
    private static final int SILENT_AFTER = 2;

    /// The greetings between two questions to a peer about members that no peer hears.
    private static final int ASK_AGAIN_AFTER = 10;

    private final ReplicaContext context;
    private final QuietLinks quiet;

    /// The time of the latest answer about such members, for each peer that is reached since then.
    private final Map<ReplicaId, Instant> answered = new TreeMap<>();

    /// The members that no peer heard at the latest question.
    private SortedSet<ReplicaId> unheard = new TreeSet<>();

    private int rounds;

    RelayedReports(ReplicaContext context, QuietLinks quiet) {
        this.quiet = quiet;
        this.context = context;
    }

    /// The other remaining members whose own reports arrive.
    static List<ReplicaId> reached(ReplicaContext context) {
        var reached = context.antiEntropy().reached(context.time.greetings(SILENT_AFTER));
        reached.removeIf(peer -> !context.membership().remains(peer));
        return reached;
    }

    /// Asks the next of the peers that hear any silent member. That peer asks its own peers in the
    /// same way, so a report passes any number of members.
    void ask() {
        if (context.membership().members().isEmpty() || context.settings.isEdge()) {
            return;
        }
        var exchange = context.antiEntropy();
        var silent = new TreeSet<>(context.membership().hubs());
        var within = context.time.greetings(SILENT_AFTER);
        var reached = silent.stream().filter(hub -> exchange.reaches(hub, within)).toList();
        silent.remove(context.self);
        reached.forEach(silent::remove);
        rounds++;
        if (context.removalDecision.hasListened()) {
            askNext(
                    reached.stream()
                            .filter(peer -> !Collections.disjoint(exchange.heardBy(peer), silent))
                            .toList(),
                    silent);
        }
        askForUnheard(reached, new TreeSet<>(silent));
    }

    /// The reports of members that no peer hears change rarely. So each peer is asked when it
    /// arrives, when these members change, and otherwise seldom.
    private void askForUnheard(List<ReplicaId> reached, SortedSet<ReplicaId> members) {
        if (context.removalDecision.hasListened()) {
            reached.forEach(peer -> members.removeAll(context.antiEntropy().heardBy(peer)));
        }
        members.addAll(context.membership().leaving().keySet());
        members.removeIf(context.membership()::isEdge);
        if (!members.equals(unheard)) {
            unheard = members;
            answered.clear();
        }
        var recently = context.time.steady().minus(context.time.greetings(ASK_AGAIN_AFTER));
        answered.entrySet()
                .removeIf(at -> !reached.contains(at.getKey()) || at.getValue().isBefore(recently));
        if (!members.isEmpty()) {
            askNext(reached.stream().filter(peer -> !answered.containsKey(peer)).toList(), members);
        }
    }

    private void askNext(List<ReplicaId> peers, SortedSet<ReplicaId> members) {
        if (!peers.isEmpty()) {
            context.send(
                    peers.get(Math.floorMod(rounds, peers.size())).name(),
                    new PeerMessage.AskToRelay(members));
        }
    }

    /// The peers for a status, at a hub also the edges that it does not serve. Their clocks include
    /// the relayed reports.
    List<PeerState> peers() {
        var peers = new ArrayList<>(context.antiEntropy().peers());
        var membership = context.membership();
        if (membership.hasEdges() && !context.settings.isEdge()) {
            var others = new TreeSet<>(membership.edges().keySet());
            peers.forEach(peer -> others.remove(peer.replica()));
            for (var edge : others) {
                if (membership.remains(edge)) {
                    var ago = quiet.contactAgo(edge);
                    peers.add(new PeerState(edge, false, VectorClock.EMPTY, 0, 0, ago));
                }
            }
            peers.sort(Comparator.comparing(PeerState::replica));
        }
        return peers.stream().map(this::withRelayed).toList();
    }

    private PeerState withRelayed(PeerState peer) {
        return new PeerState(
                peer.replica(),
                peer.connected(),
                peer.clock().join(context.stability.reportOf(peer.replica()).clock()),
                peer.unacknowledged(),
                peer.unsent(),
                peer.reportedAgo());
    }

    void answer(ReplicaId from, PeerMessage.AskToRelay ask) {
        var reports = new TreeMap<ReplicaId, Stability.Report>();
        for (var member : ask.members()) {
            if (!member.equals(context.self) && context.membership().contains(member)) {
                reports.put(member, context.stability.reportOf(member));
            }
        }
        context.send(from.name(), new PeerMessage.Relayed(reports));
    }

    void received(ReplicaId from, PeerMessage.Relayed relayed) {
        var membership = context.membership();
        if (membership.remains(from)
                && !Collections.disjoint(relayed.reports().keySet(), unheard)) {
            answered.put(from, context.time.steady());
        }
        count(from, relayed.reports());
    }

    /// Counts the reports that a peer has passed on.
    void count(ReplicaId from, Map<ReplicaId, Stability.Report> reports) {
        var membership = context.membership();
        reports.forEach((member, report) -> {
            if (membership.remains(from)
                    && membership.contains(member)
                    && !member.equals(context.self)
                    && report.clock().covers(report.floor())
                    && membership.cutOff(report.clock()).isEmpty()
                    && !context.isCutOff(report.clock())) {
                context.stability.report(member, report, context.delivered());
            }
        });
    }
}
