package io.minidote.server.reports;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.membership.RunHistory;
import io.minidote.replica.Settings;
import io.minidote.server.data.Contents;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.integrity.FalseHistories;
import io.minidote.server.knowledge.Known;
import io.minidote.server.life.LifeState;
import io.minidote.server.members.Admissions;
import io.minidote.server.peers.Presence;
import io.minidote.server.time.Times;
import java.util.Optional;

/// The whole greeting of this replica, for a peer that has confirmed no earlier one: its phase, its
/// clocks, and the runs that it knows of that peer.
final class Introductions {

    private final ReplicaId self;
    private final Settings settings;
    private final LifeState life;
    private final Presence peers;
    private final Times time;
    private final Known knowledge;
    private final Contents data;
    private final ReplicaOutput output;
    private final Admissions admissions;
    private final FalseHistories histories;
    private final OwnClocks clocks;
    private final SiteReports sites;

    Introductions(
            ReplicaId self,
            Settings settings,
            LifeState life,
            Presence peers,
            Times time,
            Known knowledge,
            Contents data,
            ReplicaOutput output,
            Admissions admissions,
            FalseHistories histories,
            OwnClocks clocks,
            SiteReports sites) {
        this.self = self;
        this.settings = settings;
        this.life = life;
        this.peers = peers;
        this.time = time;
        this.knowledge = knowledge;
        this.data = data;
        this.output = output;
        this.admissions = admissions;
        this.histories = histories;
        this.clocks = clocks;
        this.sites = sites;
    }

    void introduce(String peer) {
        sites.tellSites(peer);
        output.send(
                peer,
                new PeerMessage.Hello(
                        life.phase(),
                        admissions.configured(),
                        clocks.abridged(data.published().clock(), peer),
                        addressee(peer),
                        settings.role()));
        if (data.membership().members().stream().anyMatch(member -> member.name().equals(peer))) {
            output.send(peer, time.message());
            tellRuns(peer);
        } else if (isUnknownMember(peer)) {
            output.send(peer, time.message());
        }
        histories.greet(peer);
    }

    /// Whether a leaving member may have admitted a peer without the knowledge of this replica.
    /// This replica then needs its state, which a peer with an unconfirmed clock gives only after
    /// it has compared the times.
    private boolean isUnknownMember(String peer) {
        var membership = data.membership();
        return !membership.leaving().isEmpty()
                && peers.replicaOf(peer)
                        .filter(it -> !membership.contains(it) && !membership.isForgotten(it))
                        .filter(peers::isComplete)
                        .isPresent();
    }

    private Optional<ReplicaId> addressee(String peer) {
        return data.cluster() == 0
                ? Optional.of(peers.replicaOf(peer).orElse(self))
                : Optional.empty();
    }

    /// Tells a member how many of its events this replica has, and its latest runs. An empty list
    /// counts too: the member withholds its updates until it has compared.
    private void tellRuns(String peer) {
        var view = data.published();
        view.membership().members().stream()
                .filter(member -> member.name().equals(peer))
                .forEach(member -> {
                    var runs = view.read(RunHistory.key(member)).value();
                    var count = view.clock().get(member);
                    output.send(
                            peer,
                            new PeerMessage.RunsKnown(
                                    member, count, runs, reportedBefore(member, count)));
                });
    }

    /// The number of events that a member had before its own event after the first `count`, or 0.
    /// Stable events count too, because this replica may not have kept the member's reports.
    private long reportedBefore(ReplicaId member, long count) {
        if (!data.membership().remains(member)) {
            return 0;
        }
        var reported = knowledge.reportOf(member).clock().join(knowledge.stable());
        return reported.get(member) > count ? 0 : reported.total() - reported.get(member) + count;
    }
}
