package io.minidote.engine;

import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.replica.EdgeStatus;

import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.TreeMap;

/// The contacts between hubs and edges, for the status.
final class EdgeVisits {

    private final ReplicaContext context;

    EdgeVisits(ReplicaContext context) {
        this.context = context;
    }

    EdgeStatus status() {
        if (context.peers.isEdge()) {
            return ofEdge();
        }
        if (!context.peers.servesEdges()) {
            return EdgeStatus.NONE;
        }
        var visits = new TreeMap<ReplicaId, EdgeStatus.Visit>();
        for (var edge : context.membership().edges().keySet()) {
            var uplink =
                    context.peers.reaches(edge)
                            ? context.self
                            : context.antiEntropy().routes().edges().carrier(edge);
            visits.put(edge, new EdgeStatus.Visit(Optional.ofNullable(uplink), contactAgo(edge)));
        }
        return new EdgeStatus(Optional.empty(), Optional.empty(), 0, visits);
    }

    private EdgeStatus ofEdge() {
        var hubs = context.membership().hubs();
        var shared = context.stability.stable().get(context.self);
        for (var hub : hubs) {
            shared = Math.max(shared, context.antiEntropy().reported(hub).get(context.self));
            shared = Math.max(shared, context.stability.reportOf(hub).clock().get(context.self));
        }
        return new EdgeStatus(
                context.peers.uplink(),
                hubs.stream()
                        .flatMap(hub -> contactAgo(hub).stream())
                        .min(Comparator.naturalOrder()),
                Math.max(0, context.delivered().get(context.self) - shared),
                new TreeMap<>());
    }

    /// The time since the latest contact with a member, or else since its latest known report.
    Optional<Duration> contactAgo(ReplicaId member) {
        return context.peers.visitedAgo(member).or(() -> reportedAgo(member));
    }

    private Optional<Duration> reportedAgo(ReplicaId member) {
        return Optional.of(context.stability.reportOf(member).time())
                .filter(at -> !at.equals(HybridTime.ZERO))
                .map(at -> Duration.between(at.instant(), context.time.ofDay()))
                .filter(age -> !age.isNegative());
    }
}
