package io.minidote.server.reports;

import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Stability;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.membership.Membership;
import io.minidote.replica.Settings;
import io.minidote.server.data.Contents;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.knowledge.Known;
import io.minidote.server.peers.Presence;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Shares the reports of the edges among the hubs. An edge reports only to its uplink, but
/// stability at each hub waits for it.
///
/// A hub numbers the changes of the reports that it has counted. With each round of greetings it
/// sends each other hub the changes that this one has not confirmed. So idle and absent edges cause
/// no message. A hub that has started asks for all reports.
///
/// The reports include the contacts, so that each hub can remove expired keys without the absent
/// edges.
final class ForwardedReports {

    private record Numbered(Stability.Report report, long number) {}

    private final Presence peers;
    private final Known knowledge;
    private final Contents data;
    private final ReplicaOutput output;
    private final Map<ReplicaId, Numbered> reports = new HashMap<>(); // iterated only to be sorted

    /// The members to which [#reports] were reduced last.
    private Membership known = Membership.NONE;

    /// The number of the latest change that each hub has confirmed.
    private final Map<ReplicaId, Long> confirmed = new TreeMap<>();

    /// The hubs that have sent all their reports since the start of this replica.
    private final Set<ReplicaId> complete = new TreeSet<>();

    /// A random first number keeps the confirmations for an earlier run apart.
    private final long first;

    private long latest;

    ForwardedReports(
            Settings settings,
            Presence peers,
            Known knowledge,
            Contents data,
            ReplicaOutput output) {
        this.peers = peers;
        this.knowledge = knowledge;
        this.data = data;
        this.output = output;
        first = 1 + (Long.hashCode(settings.freshCluster()) & 0xFFFF_FFFFL) * (1L << 28);
        latest = first;
    }

    /// Runs once for each round of greetings.
    void send() {
        var membership = data.membership();
        if (!peers.servesEdges()) {
            reports.clear();
            return;
        }
        if (known != membership) {
            known = membership;
            reports.keySet().retainAll(membership.edges().keySet());
        }
        membership.edges().keySet().forEach(this::number);
        var hubs = membership.hubs();
        confirmed.keySet().retainAll(hubs);
        complete.retainAll(hubs);
        hubs.stream().filter(peers::reaches).forEach(this::send);
    }

    private void number(ReplicaId edge) {
        var report = knowledge.wholeReportOf(edge);
        var before = reports.get(edge);
        if (!report.clock().isEmpty() && (before == null || !before.report().equals(report))) {
            reports.put(edge, new Numbered(report, ++latest));
        }
    }

    private void send(ReplicaId hub) {
        if (!complete.contains(hub)) {
            output.send(hub.name(), new PeerMessage.HasEdgeReports(0));
        }
        long since = confirmed.getOrDefault(hub, 0L);
        if (since != latest) {
            var changed = new TreeMap<ReplicaId, Stability.Report>();
            reports.forEach((edge, each) -> {
                if (each.number() > since) {
                    changed.put(edge, each.report());
                }
            });
            output.send(hub.name(), new PeerMessage.EdgeReports(since == 0, latest, changed));
        }
    }

    void received(ReplicaId from, PeerMessage.HasEdgeReports has) {
        if (data.membership().remains(from)) {
            confirmed.put(
                    from, has.number() >= first && has.number() <= latest ? has.number() : 0L);
        }
    }

    /// The reports to count. Contacts must be later than the known ones: two hubs would exchange
    /// different contacts of one time for ever.
    Map<ReplicaId, Stability.Report> news(PeerMessage.EdgeReports message) {
        var news = new TreeMap<>(message.reports());
        news.replaceAll((edge, report) -> {
            var known = timeOfContacts(knowledge.wholeReportOf(edge));
            return timeOfContacts(report).compareTo(known) > 0
                    ? report
                    : new Stability.Report(report.clock(), report.floor(), report.time());
        });
        return news;
    }

    private static HybridTime timeOfContacts(Stability.Report report) {
        return report.contacts().map(Stability.Contacts::time).orElse(HybridTime.ZERO);
    }

    /// Confirms reports that this replica has been given to count. Those of an edge whose join is
    /// not delivered yet have to come again.
    void received(ReplicaId from, PeerMessage.EdgeReports message) {
        var membership = data.membership();
        if (!membership.remains(from)
                || !message.reports().keySet().stream()
                        .allMatch(it -> membership.contains(it) || membership.isForgotten(it))) {
            return;
        }
        if (message.isWhole()) {
            complete.add(from);
        }
        var number = complete.contains(from) ? message.number() : 0;
        output.send(from.name(), new PeerMessage.HasEdgeReports(number));
    }
}
