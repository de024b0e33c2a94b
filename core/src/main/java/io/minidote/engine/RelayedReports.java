package io.minidote.engine;

import io.minidote.base.Capability;
import io.minidote.broadcast.AntiEntropy.PeerState;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Stability;
import io.minidote.clock.ReplicaId;
import io.minidote.engine.context.ReplicaContext;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/// Fetches the reports of members that this replica reaches only through others, so that events
/// become stable. A relayed report counts like a late one. It proves no link.
final class RelayedReports {
    /// The number of greetings without a report after which peers are asked.
    private static final int SILENT_AFTER = 2;

    private final ReplicaContext context;
    private int rounds;

    RelayedReports(ReplicaContext context) {
        this.context = context;
    }

    /// Asks the next of the peers that hear any silent member. That peer asks its own peers in the
    /// same way, so a report passes any number of members.
    void ask() {
        if (!Capability.ROUTES.isIn(context.state.level())
                || !context.removalDecision.hasListened()) {
            return;
        }
        var exchange = context.antiEntropy();
        var within = context.time.greetings(SILENT_AFTER);
        var members = context.membership().remaining();
        var silent = new TreeSet<>(members);
        silent.removeIf(member -> member.equals(context.self) || exchange.reaches(member, within));
        var relays =
                members.stream()
                        .filter(it ->
                                !silent.contains(it)
                                        && !Collections.disjoint(exchange.heardBy(it), silent))
                        .toList();
        if (!relays.isEmpty()) {
            context.send(
                    relays.get(Math.floorMod(rounds++, relays.size())).name(),
                    new PeerMessage.AskToRelay(silent));
        }
    }

    /// The peers for a status. Their clocks include the relayed reports.
    List<PeerState> peers() {
        return context.antiEntropy().peers().stream().map(this::withRelayed).toList();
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
            if (!member.equals(context.self) && context.membership().remains(member)) {
                reports.put(member, context.stability.reportOf(member));
            }
        }
        context.send(from.name(), new PeerMessage.Relayed(reports));
    }

    void received(ReplicaId from, PeerMessage.Relayed relayed) {
        var membership = context.membership();
        relayed.reports()
                .forEach((member, report) -> {
                    if (membership.remains(from)
                            && membership.remains(member)
                            && !member.equals(context.self)
                            && report.clock().covers(report.floor())
                            && membership.cutOff(report.clock()).isEmpty()
                            && !context.isCutOff(report.clock())) {
                        context.stability.report(member, report, context.delivered());
                    }
                });
    }
}
