package io.minidote.node.metrics;

import io.minidote.broadcast.AntiEntropy.PeerState;
import io.minidote.broadcast.Findings;
import io.minidote.eviction.EvictionPolicy;
import io.minidote.link.LinkStatus;
import io.minidote.membership.Member;
import io.minidote.membership.Member.Standing;
import io.minidote.node.Node;
import io.minidote.node.NodeStatistics;
import io.minidote.node.report.SitesReport;
import io.minidote.node.report.Unready;
import io.minidote.replica.CopyStatus;
import io.minidote.replica.Faults;
import io.minidote.replica.GroupStatus;
import io.minidote.replica.ReplicaAccess;
import io.minidote.replica.Status;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/// Metrics of the node, and of other members as this node knows them.
public final class NodeMetrics {

    private static final String MEMBER = "member";

    /// Operators often give the label `site` to the scraped node itself.
    private static final String PEER_SITE = "peer_site";

    private final ReplicaAccess access;
    private final Optional<Node> started;
    private final Map<String, Long> doorBytes;
    private final String version;

    /// @param started the node, once it has read its data
    /// @param doorBytes the memory of the doors, by its kind
    /// @param version of the program
    public NodeMetrics(
            ReplicaAccess access,
            Optional<Node> started,
            Map<String, Long> doorBytes,
            String version) {
        this.access = access;
        this.started = started;
        this.doorBytes = doorBytes;
        this.version = version;
    }

    public void report(MetricSink metrics) {
        var unready =
                started.map(node -> node.readiness().reasons())
                        .orElseGet(() -> Unready.of(access.serving()));
        metrics.gauge(
                "minidote_ready",
                "1 while the node is ready for clients, else 0.",
                unready.isEmpty());
        var reasons = new TreeMap<String, Integer>();
        for (var kind : Unready.Kind.values()) {
            reasons.put(kind.label(), 0);
        }
        unready.forEach(reason -> reasons.put(reason.kind().label(), 1));
        metrics.gauge(
                "minidote_not_ready",
                "1 for each reason why the node is not ready, else 0.",
                "reason",
                reasons);
        metrics.counter(
                "minidote_failover_waits_expired",
                "Waits that ended at their limit, so that a client may have read older data: barrier, catch-up or drain.",
                "wait",
                access.failover().expired());
        var shards = new TreeMap<String, Number>();
        started.flatMap(node -> node.shard())
                .ifPresent(own ->
                        own.map()
                                .others()
                                .forEach(other ->
                                        shards.put(other.name(), own.isUp(other) ? 1 : 0)));
        metrics.gauge(
                "minidote_shard_up",
                "1 while another shard answers at its address in shard.map and serves, else 0.",
                "shard",
                shards);
        started.flatMap(node -> node.statistics())
                .ifPresent(node -> {
                    identity(node, metrics);
                    updates(node, metrics);
                    members(node, metrics);
                    EdgeMetrics.report(node, metrics);
                    NearMetrics.report(node, metrics);
                    copies(node.replica().copies(), metrics);
                    strong(node.replica(), metrics);
                    links(node, metrics);
                    lines(node, metrics);
                    sites(node.sites(), metrics);
                    disk(node, metrics);
                    memory(node, metrics);
                    transfers(node, metrics);
                    comparison(node, metrics);
                    troubles(node, metrics);
                    faults(node.replica().faults(), metrics);
                });
    }

    private void identity(NodeStatistics node, MetricSink metrics) {
        metrics.info(
                "minidote",
                "The replica, its cluster and the version of the program.",
                Map.of(
                        "replica", node.replica().self().toString(),
                        "cluster", "%016x".formatted(node.replica().cluster()),
                        "version", version));
        metrics.gauge(
                "minidote_uptime_seconds", "Time since the start of the node.", seconds(node.up()));
    }

    private static void updates(NodeStatistics node, MetricSink metrics) {
        metrics.durations(
                "minidote_update_duration_seconds",
                "Time from the request of an update to its answer, with the sync of the log.",
                node.updates());
        metrics.durations(
                "minidote_log_sync_duration_seconds",
                "Duration of syncs of the operation log.",
                node.syncs());
        metrics.counter(
                "minidote_refusals",
                "Requests that were refused because a limit was reached, by the limit.",
                "limit",
                node.refusals());
        metrics.gauge(
                "minidote_requests_queued", "Requests that wait to be applied.", node.queued());
        metrics.gauge(
                "minidote_requests_waiting",
                "Requests that wait for updates that their clients have seen at another node.",
                node.replica().waitingRequests());
        metrics.gauge(
                "minidote_transactions_open",
                "Interactive transactions that are open.",
                node.replica().openTransactions());
        metrics.gauge("minidote_watches", "Watches and feeds.", node.replica().watches());
        metrics.counter(
                "minidote_lost_writes",
                "Writes of this node that lost against concurrent ones.",
                node.replica().lost().count());
    }

    private static void comparison(NodeStatistics node, MetricSink metrics) {
        var comparison = node.replica().comparison();
        var latest = comparison.latest();
        metrics.gauge(
                "minidote_comparison_timestamp_seconds",
                "End of the latest comparison of the members' data; 0 before the first.",
                latest.map(findings -> findings.time().millis() / 1_000).orElse(0L));
        metrics.gauge(
                "minidote_comparison_keys",
                "Keys that the latest comparison has compared.",
                latest.map(Findings::keys).orElse(0L));
        metrics.gauge(
                "minidote_comparison_skipped_keys",
                "Keys that changed too often to be compared.",
                latest.map(Findings::skipped).orElse(0L));
        metrics.gauge(
                "minidote_comparison_differing_keys",
                "Keys that differ between members; about 100 are named at most.",
                comparison.differing());
        metrics.gauge(
                "minidote_contradicted",
                "1 while the majority contradicts the data of this node, else 0.",
                comparison.contradicted().contains(node.replica().self()));
        metrics.counter(
                "minidote_comparison_sent_bytes",
                "Messages that this node has sent for comparisons.",
                comparison.sentBytes());
    }

    private static void copies(CopyStatus copies, MetricSink metrics) {
        metrics.gauge(
                "minidote_copies_reachable",
                "1 while enough nodes are reachable for write.copies and write.sites, else 0.",
                copies.shortage().isEmpty());
        metrics.gauge(
                "minidote_copies_waiting",
                "Replies that wait for copies at other nodes; a batch counts once.",
                copies.waiting());
        metrics.counter(
                "minidote_copies_refused",
                "Writes refused because too few nodes were reachable.",
                copies.refused());
        metrics.counter(
                "minidote_copies_timeouts",
                "Replies whose copies were missing after write.timeout.",
                copies.unknown());
    }

    private static void strong(Status replica, MetricSink metrics) {
        var strong = replica.strong();
        var group = strong.group();
        metrics.gauge(
                "minidote_strong_patterns", "Patterns of strong keys.", strong.rules().size());
        metrics.gauge(
                "minidote_strong_patterns_waiting",
                "Patterns of strong keys that are not in force yet.",
                strong.rules().stream().filter(rule -> !rule.isInForce()).count());
        metrics.gauge(
                "minidote_strong_quorum",
                "1 while this node knows a leader, reaches a majority of the voters, and advises no restart, else 0.",
                strong.hasQuorum());
        metrics.gauge(
                "minidote_strong_leader",
                "1 while this node leads the voters, else 0.",
                group.flatMap(GroupStatus::leader).filter(replica.self()::equals).isPresent());
        metrics.gauge(
                "minidote_strong_term",
                "The Raft term, which grows with each election.",
                group.map(GroupStatus::term).orElse(0L));
        metrics.gauge(
                "minidote_strong_voters",
                "Members that vote on strong writes.",
                group.map(it -> it.effectiveVoters().size()).orElse(0));
        metrics.gauge(
                "minidote_strong_voters_reachable",
                "Voters that this node reaches.",
                strong.reachable());
        metrics.counter(
                "minidote_strong_requests",
                "Strong requests of this node, by result: done, refused or unknown.",
                "result",
                new TreeMap<>(
                        Map.of(
                                "done",
                                strong.done(),
                                "refused",
                                strong.refused(),
                                "unknown",
                                strong.unknown())));
    }

    private static void members(NodeStatistics node, MetricSink metrics) {
        var replica = node.replica();
        var shown = replica.persisted();
        metrics.gauge(
                "minidote_members",
                "Members of the cluster.",
                replica.members().stream()
                        .filter(member -> member.standing() == Standing.MEMBER)
                        .count());
        metrics.gauge(
                "minidote_member_lag_seconds",
                "For how long a member has lacked an update that is visible here.",
                MEMBER,
                ofPeers(
                        node,
                        peer -> seconds(node.lags().getOrDefault(peer.replica(), Duration.ZERO))));
        metrics.gauge(
                "minidote_member_lag_updates",
                "Updates that are visible here and that a member lacks.",
                MEMBER,
                ofPeers(node, peer -> peer.clock().eventsLacking(shown)));
        metrics.gauge(
                "minidote_member_ahead_updates",
                "Updates that a member has and that are not visible here.",
                MEMBER,
                ofPeers(node, peer -> shown.eventsLacking(peer.clock())));
        var unconfirmed = new TreeMap<String, Number>();
        var heard = new TreeMap<String, Number>();
        for (var member : replica.members()) {
            if (member.standing() != Standing.RETIRED && !isSelf(node, member)) {
                unconfirmed.put(member.replica().name(), member.behind());
                member.heardAgo()
                        .ifPresent(ago -> heard.put(member.replica().name(), seconds(ago)));
            }
        }
        if (node.uplink().isPresent()) {
            unconfirmed.keySet().removeIf(node::isExcused); // an edge gets no reports of them
        }
        metrics.gauge(
                "minidote_member_unconfirmed_updates",
                "Updates that a member has not confirmed; their metadata stays in memory until then.",
                MEMBER,
                unconfirmed);
        metrics.gauge(
                "minidote_member_heard_seconds",
                "Time since the last message of a member.",
                MEMBER,
                heard);
        metrics.gauge(
                "minidote_unstable_updates",
                "Updates that are not yet confirmed by all members.",
                replica.stable().eventsLacking(shown));
        var ahead = new TreeMap<String, Number>();
        replica.clocks().ahead().forEach((of, by) -> ahead.put(of.name(), seconds(by)));
        metrics.gauge(
                "minidote_member_clock_ahead_seconds",
                "By how much the clock of a member is ahead of the others; negative if it is behind.",
                MEMBER,
                ahead);
    }

    private static boolean isSelf(NodeStatistics node, Member member) {
        return member.replica().equals(node.replica().self());
    }

    /// If several replicas have the same name, the last one counts.
    private static Map<String, Double> ofPeers(
            NodeStatistics node, ToDoubleFunction<PeerState> value) {
        var values = new TreeMap<String, Double>();
        node.replica()
                .peers()
                .forEach(peer -> values.put(peer.replica().name(), value.applyAsDouble(peer)));
        values.keySet().removeIf(node::isExcused);
        return values;
    }

    private static void links(NodeStatistics node, MetricSink metrics) {
        var up = ofLinks(node, link -> link.connected() ? 1 : 0);
        metrics.gauge(
                "minidote_link_up",
                "1 while the link to a member works in both directions, else 0. A link of an edge has no 0.",
                MEMBER,
                up);
        metrics.gauge(
                "minidote_link_queued_bytes",
                "Bytes that wait to be sent to a member.",
                MEMBER,
                ofLinks(node, LinkStatus.Peer::queuedBytes));
        metrics.counter(
                "minidote_link_sent_bytes",
                "Bytes sent to a member.",
                MEMBER,
                ofLinks(node, LinkStatus.Peer::sentBytes));
        metrics.counter(
                "minidote_link_received_bytes",
                "Bytes received from a member.",
                MEMBER,
                ofLinks(node, LinkStatus.Peer::receivedBytes));
        metrics.counter(
                "minidote_link_dropped_messages",
                "Messages to a member that did not fit into its queue or were lost with a connection;"
                        + " their content is sent again.",
                MEMBER,
                ofLinks(node, LinkStatus.Peer::dropped));
    }

    private static void sites(SitesReport sites, MetricSink metrics) {
        var sent = new TreeMap<String, Long>();
        var received = new TreeMap<String, Long>();
        sites.traffic()
                .forEach((site, volume) -> {
                    sent.put(site, volume.sent());
                    received.put(site, volume.received());
                });
        metrics.counter(
                "minidote_site_sent_bytes",
                "Bytes sent to the members at a site, after compression.",
                PEER_SITE,
                sent);
        metrics.counter(
                "minidote_site_received_bytes",
                "Bytes received from the members at a site, before decompression.",
                PEER_SITE,
                received);
        var sources = new TreeMap<String, String>();
        sites.sources().forEach((origin, source) -> sources.put(origin.name(), source.name()));
        metrics.pairs(
                "minidote_origin_source",
                "1 for each origin and its source, the peer that sends its updates to this node.",
                "origin",
                "source",
                sources);
    }

    private static void lines(NodeStatistics node, MetricSink metrics) {
        var roundTrips =
                ofLinks(
                        node,
                        link ->
                                link.line()
                                        .roundTrip()
                                        .map(time -> time.toNanos() / 1e9)
                                        .orElse(Double.NaN));
        roundTrips.values().removeIf(seconds -> seconds.isNaN());
        metrics.gauge(
                "minidote_link_round_trip_seconds",
                "Round trip to a member, with the wait behind data in flight.",
                MEMBER,
                roundTrips);
        metrics.counter(
                "minidote_link_uncompressed_bytes",
                "Bytes sent to a member, including protocol overhead, before compression.",
                MEMBER,
                ofLinks(node, link -> link.line().plainBytes()));
        metrics.counter(
                "minidote_link_wire_bytes",
                "Bytes sent to a member, including protocol overhead, after compression.",
                MEMBER,
                ofLinks(node, link -> link.line().wireBytes()));
        metrics.gauge(
                "minidote_link_kept_bytes",
                "Bytes of begun messages to and from a member, which outlast a broken connection.",
                MEMBER,
                ofLinks(node, link -> link.line().keptBytes()));
        metrics.counter(
                "minidote_link_resumed_bytes",
                "Bytes of begun messages that were not sent to a member again after a broken connection.",
                MEMBER,
                ofLinks(node, link -> link.line().resumedBytes()));
        var bytes = new TreeMap<String, Number>();
        var times = new TreeMap<String, Number>();
        node.backlogs()
                .forEach((name, backlog) -> {
                    bytes.put(name, backlog.bytes());
                    backlog.catchUp().ifPresent(time -> times.put(name, seconds(time)));
                });
        metrics.gauge(
                "minidote_link_backlog_bytes",
                "Estimate of all data that is still to be sent to a member.",
                MEMBER,
                bytes);
        metrics.gauge(
                "minidote_link_catch_up_seconds",
                "Time that the backlog needs at the link's recent rate.",
                MEMBER,
                times);
    }

    private static Map<String, Double> ofLinks(
            NodeStatistics node, ToDoubleFunction<LinkStatus.Peer> value) {
        var values = new TreeMap<String, Double>();
        node.link()
                .ifPresent(link ->
                        link.peers()
                                .forEach((name, peer) ->
                                        values.put(name, value.applyAsDouble(peer))));
        values.keySet().removeIf(name -> node.hasDeparted(name) || node.isExcused(name));
        return values;
    }

    private static void disk(NodeStatistics node, MetricSink metrics) {
        var disk = node.disk();
        metrics.gauge("minidote_log_bytes", "Size of the operation log.", disk.logBytes());
        metrics.counter(
                "minidote_log_appended_bytes",
                "Bytes appended to the operation log.",
                disk.appendedBytes());
        metrics.gauge(
                "minidote_log_oldest_seconds",
                "Age of the oldest file of the operation log.",
                seconds(disk.oldestLog()));
        var heldBack = new TreeMap<String, Number>();
        node.blocking().ifPresent(member -> heldBack.put(member.name(), disk.heldBackBytes()));
        metrics.gauge(
                "minidote_log_held_back_bytes",
                "Size of the part of the log that cannot be pruned, by the member that lacks it.",
                MEMBER,
                heldBack);
        metrics.gauge("minidote_snapshot_bytes", "Size of the snapshots.", disk.snapshotBytes());
        metrics.gauge(
                "minidote_snapshot_timestamp_seconds",
                "Time of the newest snapshot, since 1970; 0 if none was written since the start.",
                disk.savedAt().map(Instant::getEpochSecond).orElse(0L));
        metrics.gauge(
                "minidote_disk_full",
                "1 while updates are refused because the disk is full, else 0.",
                disk.full());
    }

    private void memory(NodeStatistics node, MetricSink metrics) {
        var replica = node.replica();
        var bytes = new TreeMap<String, Number>();
        bytes.put("data", replica.memory().used());
        bytes.put("updates", node.unansweredBytes());
        bytes.put("incoming", replica.waitingBytes() + node.inboxBytes());
        bytes.put(
                "links",
                ofLinks(node, LinkStatus.Peer::queuedBytes).values().stream()
                        .mapToDouble(Double::doubleValue)
                        .sum());
        bytes.putAll(doorBytes);
        metrics.gauge(
                "minidote_memory_bytes",
                "Memory in use, by what takes it; the Java heap also holds garbage.",
                "kind",
                bytes);
        metrics.gauge(
                "minidote_memory_max_bytes",
                "Memory that the data may take (memory.max).",
                replica.memory().max());
        metrics.gauge(
                "minidote_memory_holds_back_peers",
                "1 while there is no memory for the updates of peers.",
                replica.memory().holdsBackPeers() ? 1 : 0);
        metrics.gauge(
                "minidote_memory_evicts",
                "1 if maxmemory-policy evicts keys when memory is full.",
                replica.memory().policy() == EvictionPolicy.NOEVICTION ? 0 : 1);
        metrics.counter(
                "minidote_evicted_keys",
                "Keys that this node has evicted.",
                replica.memory().evictedKeys());
        metrics.counter(
                "minidote_peer_evicted_keys",
                "Keys that other members have evicted, and so removed here too.",
                replica.memory().peers().keys());
        metrics.gauge(
                "minidote_differing_eviction_policies",
                "Members that are known to have another maxmemory-policy than this node.",
                replica.memory().peers().otherPolicies().size());
    }

    private static void transfers(NodeStatistics node, MetricSink metrics) {
        var states = node.replica().states();
        metrics.counter(
                "minidote_state_transfers",
                "State transfers to or from a member, for a node that is new or far behind.",
                "direction",
                new TreeMap<>(Map.of("in", states.fetched(), "out", states.given())));
        metrics.counter(
                "minidote_state_transfer_bytes",
                "Bytes of the state transfers to or from a member.",
                "direction",
                new TreeMap<>(Map.of("in", states.bytesFetched(), "out", states.bytesGiven())));
    }

    private static void faults(Faults faults, MetricSink metrics) {
        metrics.gauge(
                "minidote_held_origins",
                "Replicas whose updates wait behind one that can't be decoded or applied.",
                faults.held().size());
        metrics.gauge(
                "minidote_forked_origins",
                "Replicas from which this node and a peer have received conflicting histories.",
                faults.forks().stream().map(fork -> fork.upTo().replica()).distinct().count());
        metrics.gauge(
                "minidote_disputed_claims",
                "Members that told this node to drop its data in the last ten minutes, and were contradicted.",
                faults.disputes().size());
        metrics.gauge(
                "minidote_banned_nodes",
                "Names that are expelled, or listed in peer.banned.",
                faults.banned().size());
    }

    private static void troubles(NodeStatistics node, MetricSink metrics) {
        var replica = node.replica();
        var counts = new TreeMap<String, Number>();
        counts.put("message dropped", node.droppedMessages());
        counts.put("message malformed", node.malformedMessages());
        counts.put("transaction dropped", replica.droppedFrames());
        counts.put("transaction malformed", replica.malformedFrames());
        counts.put("time not followed", replica.notFollowed());
        counts.put("stranger refused", node.link().map(LinkStatus::strangers).orElse(0L));
        metrics.counter(
                "minidote_troubles",
                "Unexpected events, such as dropped or malformed messages, by their kind.",
                "kind",
                counts);
    }

    private static double seconds(Duration duration) {
        return duration.toMillis() / 1e3;
    }
}
