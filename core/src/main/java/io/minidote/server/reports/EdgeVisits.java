package io.minidote.server.reports;

import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.EdgeStatus;
import io.minidote.server.data.Contents;
import io.minidote.server.data.OwnWrites;
import io.minidote.server.exchange.Exchange;
import io.minidote.server.knowledge.Known;
import io.minidote.server.peers.Presence;
import io.minidote.server.time.Times;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.TreeMap;

/// The contacts between hubs and edges, for the status.
final class EdgeVisits {

    private final ReplicaId self;
    private final Presence peers;
    private final Times time;
    private final Known knowledge;
    private final Contents data;
    private final Exchange exchange;
    private final OwnWrites ownWrites;

    EdgeVisits(
            ReplicaId self,
            Presence peers,
            Times time,
            Known knowledge,
            Contents data,
            Exchange exchange,
            OwnWrites ownWrites) {
        this.self = self;
        this.peers = peers;
        this.time = time;
        this.knowledge = knowledge;
        this.data = data;
        this.exchange = exchange;
        this.ownWrites = ownWrites;
    }

    void tick() {
        if (ownWrites.unconfirmedRemarks() > 0) {
            ownWrites.confirmed(confirmed());
        }
    }

    EdgeStatus status() {
        if (peers.isEdge()) {
            return ofEdge();
        }
        if (!peers.servesEdges()) {
            return EdgeStatus.NONE;
        }
        var visits = new TreeMap<ReplicaId, EdgeStatus.Visit>();
        for (var edge : data.membership().edges().keySet()) {
            var uplink = peers.reaches(edge) ? self : exchange.routes().edges().carrier(edge);
            visits.put(edge, new EdgeStatus.Visit(Optional.ofNullable(uplink), contactAgo(edge)));
        }
        return new EdgeStatus(Optional.empty(), Optional.empty(), visits);
    }

    /// The number of own events that a hub has.
    private long confirmed() {
        var shared = knowledge.stable().get(self);
        for (var hub : data.membership().hubs()) {
            shared = Math.max(shared, knowledge.reported(hub).get(self));
            shared = Math.max(shared, knowledge.reportOf(hub).clock().get(self));
        }
        return shared;
    }

    long unsentUpdates() {
        if (!peers.isEdge()) {
            return 0;
        }
        var confirmed = confirmed();
        ownWrites.confirmed(confirmed);
        return Math.max(0, data.delivered().get(self) - confirmed - ownWrites.unconfirmedRemarks());
    }

    private EdgeStatus ofEdge() {
        return new EdgeStatus(
                peers.uplink(),
                data.membership().hubs().stream()
                        .flatMap(hub -> contactAgo(hub).stream())
                        .min(Comparator.naturalOrder()),
                new TreeMap<>());
    }

    /// The time since the latest contact with a member, or else since its latest known report.
    Optional<Duration> contactAgo(ReplicaId member) {
        return peers.visitedAgo(member).or(() -> reportedAgo(member));
    }

    private Optional<Duration> reportedAgo(ReplicaId member) {
        return Optional.of(knowledge.reportOf(member).time())
                .filter(at -> !at.equals(HybridTime.ZERO))
                .map(at -> Duration.between(at.instant(), time.ofDay()))
                .filter(age -> !age.isNegative());
    }
}
