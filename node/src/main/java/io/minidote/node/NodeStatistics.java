package io.minidote.node;

import io.minidote.clock.ReplicaId;
import io.minidote.link.LinkStatus;
import io.minidote.node.report.Departure;
import io.minidote.node.report.NearReport;
import io.minidote.node.report.PeerBacklog;
import io.minidote.node.report.SitesReport;
import io.minidote.node.report.StatusReport;
import io.minidote.node.report.UplinkReport;
import io.minidote.replica.ReplicaAccess.Serving;
import io.minidote.replica.Status;
import io.minidote.runtime.LagTracker;
import io.minidote.runtime.LatencyHistogram;
import io.minidote.runtime.Loop;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Measurements of a running node, for monitoring. Counts are those since its start.
///
/// @param replica how the replica was a moment ago
/// @param lags for how long each peer has lacked something that is visible here
/// @param blocking the member whose missing confirmation keeps the log from being pruned
/// @param queued requests that wait for the writer thread
/// @param unansweredBytes memory that unanswered updates hold on to
/// @param inboxBytes peers' messages that wait for the writer thread
/// @param droppedMessages messages of peers that did not fit into the inbox
/// @param malformedMessages messages of peers that made no sense
/// @param uplink present at an edge
/// @param updates from the request of an update to its answer, which includes the sync of the log
/// @param syncs of the log
/// @param refusals of requests, by the limit that was reached
public record NodeStatistics(
        Status replica,
        Serving serving,
        Duration up,
        SortedMap<ReplicaId, Duration> lags,
        Disk disk,
        Optional<ReplicaId> blocking,
        int queued,
        long unansweredBytes,
        long inboxBytes,
        long droppedMessages,
        long malformedMessages,
        Optional<LinkStatus> link,
        SitesReport sites,
        NearReport near,
        Optional<UplinkReport> uplink,
        Latencies updates,
        Latencies syncs,
        SortedMap<String, Long> refusals) {

    /// @param appendedBytes written to the log
    /// @param logBytes size of the log's files
    /// @param oldestLog age of the oldest of them
    /// @param heldBackBytes size of those that are kept only for a member that lacks them
    /// @param snapshotBytes size of the snapshots
    /// @param savedAt time of the newest snapshot, if one was written
    /// @param full whether updates are refused for want of space
    public record Disk(
            long appendedBytes,
            long logBytes,
            Duration oldestLog,
            long heldBackBytes,
            long snapshotBytes,
            Optional<Instant> savedAt,
            boolean full) {}

    /// @param counts durations up to 1 µs, then those up to 2 µs, up to 4 µs and so on; the last
    ///   bucket has no end
    /// @param seconds their sum
    public record Latencies(List<Long> counts, double seconds) {
        public Latencies {
            counts = List.copyOf(counts);
        }

        /// Upper end of a bucket, in seconds.
        public static double upTo(int bucket) {
            return (1L << bucket) / 1e6;
        }
    }

    public NodeStatistics {
        lags = Collections.unmodifiableSortedMap(new TreeMap<>(lags));
        refusals = Collections.unmodifiableSortedMap(new TreeMap<>(refusals));
    }

    static NodeStatistics of(StatusReport report, Loop loop) {
        var disk = report.disk();
        var gateway = loop.gateway();
        return new NodeStatistics(
                report.replica(),
                report.serving(),
                report.up(),
                lags(report.lags()),
                new Disk(
                        report.appendedBytes(),
                        disk.log(),
                        disk.oldest(),
                        disk.heldBack(),
                        disk.snapshots(),
                        disk.savedAt(),
                        report.diskFull()),
                report.blocking().map(member -> member.replica()),
                report.queued(),
                gateway.unanswered().held(),
                report.inbox(),
                report.dropped(),
                report.malformed(),
                report.link(),
                report.sites(),
                report.near(),
                report.uplink(),
                latencies(gateway.updates()),
                latencies(loop.writer().syncs()),
                gateway.refusals().counts());
    }

    /// Whether a node has left, or was forgotten or expelled. `nodes` may still name it.
    public boolean hasDeparted(String name) {
        return Departure.of(replica, name).isPresent();
    }

    /// Whether a node is not connected, and need not be: it is an edge, or this node is one.
    public boolean isExcused(String name) {
        var isEdge = replica.membership().edges().keySet().stream().map(ReplicaId::name);
        return (uplink.isPresent() || isEdge.anyMatch(name::equals))
                && link.map(it -> it.peers().get(name)).filter(it -> it.connected()).isEmpty();
    }

    /// The backlog of each peer, by its name.
    public SortedMap<String, PeerBacklog> backlogs() {
        var backlogs = new TreeMap<String, PeerBacklog>();
        link.ifPresent(here ->
                here.peers()
                        .forEach((name, peer) ->
                                backlogs.put(name, PeerBacklog.of(replica, name, peer))));
        return backlogs;
    }

    private static Latencies latencies(LatencyHistogram histogram) {
        return new Latencies(histogram.counts(), histogram.seconds());
    }

    private static SortedMap<ReplicaId, Duration> lags(Map<ReplicaId, LagTracker.Lag> lags) {
        var durations = new TreeMap<ReplicaId, Duration>();
        lags.forEach((replica, lag) -> durations.put(replica, lag.time()));
        return durations;
    }
}
