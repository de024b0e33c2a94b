package io.minidote.node.report;

import io.minidote.broadcast.PeerMessage.Capacity;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.link.LinkStatus;
import io.minidote.membership.Member;
import io.minidote.memory.MemoryGuard;
import io.minidote.reissue.ReissueProgress;
import io.minidote.replica.ReplicaAccess.Serving;
import io.minidote.replica.Status;
import io.minidote.runtime.LagTracker;
import io.minidote.runtime.Readable;
import io.minidote.state.Move;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.SortedSet;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/// The status of a node, as JSON for programs and in INFO. [StatusText] makes a page of it for
/// people.
///
/// Each group of values is one method here, one object in JSON and one line or table for people.
/// `docs/status.md` explains each value.
///
/// @param unready the reasons why the node is not ready
/// @param peakMemory peak memory of the data since the start, in bytes
/// @param process the memory of the process, if it is a server
/// @param lags the lag of each peer, by its replica
/// @param log the path of the log
/// @param appendedBytes bytes appended to the log since the start
/// @param disk the sizes of the files
/// @param queued number of requests that wait for the loop
/// @param inbox bytes of peers' messages that wait for the loop
/// @param dropped number of messages for which there was no room
/// @param malformed number of malformed messages
/// @param uplink present at an edge
/// @param cuts the peers that were cut off for a test
/// @param capacities the size of the data that each peer can hold, by the peer's name
/// @param aside the progress with the updates of earlier, forgotten replicas of this node
/// @param unprotected a sentence for each port that all programs on other machines can use
public record StatusReport(
        Status replica,
        Serving serving,
        List<Unready> unready,
        boolean refusesRedisWrites,
        Move move,
        List<ShardStatus> shards,
        StrongReport strong,
        Duration up,
        long peakMemory,
        Optional<MemoryGuard.Report> process,
        Map<ReplicaId, LagTracker.Lag> lags,
        String log,
        long appendedBytes,
        Disk disk,
        boolean diskFull,
        int queued,
        long inbox,
        long dropped,
        long malformed,
        FaultsReport faults,
        CertificateReport certificates,
        Optional<LinkStatus> link,
        SitesReport sites,
        NearReport near,
        Optional<UplinkReport> uplink,
        SortedSet<String> cuts,
        Map<String, Capacity> capacities,
        List<ReissueProgress> aside,
        Optional<String> searchAdvice,
        List<String> unprotected) {

    /// @param log bytes of the log's files
    /// @param oldest age of the oldest of them
    /// @param heldBack bytes of those that are kept only for a member that lacks them
    /// @param prunedUnshared number of pruned own updates that no other member has confirmed
    /// @param snapshots bytes of the snapshots
    /// @param largestSnapshot bytes of the largest snapshot for which the disk has room
    /// @param savedAt time of the newest snapshot, if one was written since the start
    /// @param unsavedTransactions number of transactions since the newest snapshot
    /// @param isSaving whether another one is in progress
    public record Disk(
            long log,
            Duration oldest,
            long heldBack,
            long prunedUnshared,
            long snapshots,
            OptionalLong largestSnapshot,
            Optional<Instant> savedAt,
            long unsavedTransactions,
            boolean isSaving) {}

    /// The replicas and nodes of the cluster.
    MembersReport cluster() {
        return new MembersReport(replica, EdgesReport.of(replica), lags, link, cuts, capacities);
    }

    // --- the groups of values

    private SequencedMap<String, Object> identity() {
        var values = new LinkedHashMap<String, Object>();
        values.put("replica", replica.self().toString());
        values.put(
                "cluster", replica.cluster() == 0 ? "none" : "%016x".formatted(replica.cluster()));
        values.put("node_role", uplink.isPresent() ? "edge" : "hub");
        uplink.ifPresent(it -> values.putAll(it.values()));
        values.put("phase", Readable.word(replica.phase()));
        switch (serving) {
            case Serving.Yes() -> values.put("serving", true);
            case Serving.NotYet(var progress) -> {
                values.put("serving", false);
                values.put("progress", progress);
            }
        }
        Unready.text(unready).ifPresent(why -> values.put("not_ready", why));
        values.put("redis_writes_refused", refusesRedisWrites);
        move.obstacle().ifPresent(why -> values.put("move", why));
        move.state().ifPresent(state -> values.put("move_state", state));
        values.put("up_seconds", up.toSeconds());
        values.put("time", replica.time().toString());
        replica.clocks().trouble().ifPresent(trouble -> values.put("clock_trouble", trouble));
        return values;
    }

    private SequencedMap<String, Object> clocks() {
        var values = new LinkedHashMap<String, Object>();
        values.put("clock", counters(shown(replica.persisted())));
        values.put("stable", counters(shown(replica.stable())));
        values.put("unstable_updates", replica.stable().eventsLacking(replica.persisted()));
        values.put(
                "stability_waits_for",
                waitedFor().stream().map(member -> member.replica().toString()).toList());
        return values;
    }

    private VectorClock shown(VectorClock clock) {
        return replica.membership().abridged(clock);
    }

    private static SequencedMap<String, Object> counters(VectorClock clock) {
        var counters = new LinkedHashMap<String, Object>();
        clock.forEach((origin, counter) -> counters.put(origin.toString(), counter));
        return counters;
    }

    private SequencedMap<String, Object> logged() {
        var values = new LinkedHashMap<String, Object>();
        values.put("path", log);
        values.put("transactions", replica.appended());
        values.put("appended_bytes", appendedBytes);
        values.put("disk_bytes", disk.log());
        values.put("oldest_seconds", disk.oldest().toSeconds());
        values.put("held_back_bytes", disk.heldBack());
        blocking().ifPresent(member -> values.put("held_back_by", member.replica().toString()));
        values.put("pruned_unshared", disk.prunedUnshared());
        values.put("disk_full", diskFull);
        return values;
    }

    /// The members that stability waits for, the furthest behind first. An edge can't tell: it has
    /// the stable clock of its uplink, and no reports of distant members.
    List<Member> waitedFor() {
        return replica.members().stream()
                .filter(_ -> uplink.isEmpty())
                .filter(member -> member.behind() > 0)
                .sorted(Comparator.comparingLong(Member::behind).reversed())
                .toList();
    }

    /// The member that keeps the log from being pruned.
    public Optional<Member> blocking() {
        return disk.heldBack() == 0 ? Optional.empty() : waitedFor().stream().findFirst();
    }

    private SequencedMap<String, Object> snapshot() {
        var values = new LinkedHashMap<String, Object>();
        values.put("disk_bytes", disk.snapshots());
        disk.largestSnapshot().ifPresent(bytes -> values.put("max_bytes", bytes));
        disk.savedAt()
                .ifPresent(at ->
                        values.put("seconds_ago", Duration.between(at, Instant.now()).toSeconds()));
        return values;
    }

    /// The memory of the data and its limits, in bytes.
    private SequencedMap<String, Object> memory() {
        var memory = replica.memory();
        var values = new LinkedHashMap<String, Object>();
        values.put("used", memory.used());
        values.put("max", memory.max());
        values.put("reserve", memory.reserve());
        values.put("updates_refused", memory.refusedUpdates());
        values.put("frames_dropped", memory.droppedFrames());
        values.put("holds_back_peers", memory.holdsBackPeers());
        values.put("policy", memory.policy().toString());
        values.put("keys_evicted", memory.evictedKeys());
        values.put("keys_evicted_by_peers", memory.peers().keys());
        values.put("other_policies", memory.peers().otherPolicies());
        process.ifPresent(measured -> ProcessReport.putValues(measured, values));
        return values;
    }

    private SequencedMap<String, Object> requests() {
        var values = new LinkedHashMap<String, Object>();
        values.put("queued", queued);
        values.put("waiting", replica.waitingRequests());
        values.put("open_transactions", replica.openTransactions());
        values.put("remembered", replica.remembered());
        values.put("watches", replica.watches());
        return values;
    }

    private SequencedMap<String, Object> incoming() {
        var values = new LinkedHashMap<String, Object>();
        values.put("waiting_transactions", replica.waitingTransactions());
        values.put("waiting_bytes", replica.waitingBytes());
        values.put("inbox_bytes", inbox);
        return values;
    }

    /// The transfers of whole states in progress, and their number since the start.
    private SequencedMap<String, Object> states() {
        var states = replica.states();
        var values = new LinkedHashMap<String, Object>();
        states.fetching()
                .ifPresent(from -> {
                    values.put("fetching_from", from.peer().toString());
                    values.put("fetching_percent", from.percent());
                    values.put("fetching", transfer(from));
                });
        var giving = new LinkedHashMap<String, Object>();
        states.giving().forEach(to -> giving.put(to.peer().toString(), to.percent()));
        values.put("giving_percent", giving);
        values.put("fetched", states.fetched());
        values.put("given", states.given());
        values.put("fetched_bytes", states.bytesFetched());
        values.put("given_bytes", states.bytesGiven());
        var details = new LinkedHashMap<String, Object>();
        states.giving().forEach(to -> details.put(to.peer().toString(), transfer(to)));
        values.put("giving", details);
        values.put("failed", states.failures());
        states.failure().ifPresent(why -> values.put("last_failure", why));

        return values;
    }

    private static SequencedMap<String, Object> transfer(Status.Transfer transfer) {
        var values = new LinkedHashMap<String, Object>();
        values.put("stage", transfer.stage().toString());
        values.put("bytes", transfer.bytes());
        values.put("total_bytes", transfer.total());
        values.put("bytes_per_second", transfer.rate());
        transfer.left().ifPresent(time -> values.put("left_ms", time.toMillis()));
        return values;
    }

    /// Events that should not happen, counted since the start.
    SequencedMap<String, Object> trouble() {
        var values = new LinkedHashMap<String, Object>();
        values.put("messages_dropped", dropped);
        values.put("messages_malformed", malformed);
        values.put("frames_dropped", replica.droppedFrames());
        values.put("frames_malformed", replica.malformedFrames());
        values.put("times_not_followed", replica.notFollowed());
        values.put("strangers", link.map(LinkStatus::strangers).orElse(0L));
        return values;
    }

    /// The places that refuse this node, or that it refuses, with the reasons.
    private List<SequencedMap<String, Object>> refusals() {
        var refusals = new ArrayList<SequencedMap<String, Object>>();
        link.ifPresent(here ->
                here.refusals()
                        .forEach((place, why) -> {
                            var refusal = new LinkedHashMap<String, Object>();
                            refusal.put("at", place);
                            refusal.put("why", why);
                            refusals.add(refusal);
                        }));
        return refusals;
    }

    private List<SequencedMap<String, Object>> setAside() {
        var all = new ArrayList<SequencedMap<String, Object>>();
        for (var each : aside) {
            var values = new LinkedHashMap<String, Object>();
            values.put("of", each.of().toString());
            values.put("done_again", each.reissued());
            values.put("put_aside", each.putAside());
            values.put("pruned", each.pruned());
            values.put("finished", each.finished());
            all.add(values);
        }
        return all;
    }

    public ComparisonReport comparison() {
        return new ComparisonReport(replica);
    }

    public LostReport lost() {
        return new LostReport(replica.lost());
    }

    // --- for programs

    /// Everything by name: texts, numbers, booleans, and maps and lists of those.
    SequencedMap<String, Object> values() {
        var values = identity();
        values.put("version", Build.current().version());
        values.put("commit", Build.current().commit());
        values.put("members", cluster().members());
        values.put("retired_replicas", replica.membership().retired().size());
        values.putAll(sites.values());
        values.put("near", near.values());
        values.put("upgrade", new UpgradeReport(replica).values());
        values.put("copies", new CopiesReport(replica.copies()).values());
        values.put("strong", strong.values());
        values.putAll(clocks());
        values.put("log", logged());
        values.put("snapshot", snapshot());
        values.put("memory", memory());
        values.put("requests", requests());
        values.put("incoming", incoming());
        values.put("states", states());
        values.put("comparison", comparison().values());
        values.put("lost_writes", replica.lost().count());
        values.put("set_aside", setAside());
        values.put("not_ready_reasons", unready.stream().map(it -> it.kind().label()).toList());
        values.put("trouble", trouble());
        values.put("faults", faults.values());
        values.put("certificates", certificates.values());
        values.put("refusals", refusals());
        values.put("unreachable", link.map(LinkObstacles::values).orElse(List.of()));
        values.put("unprotected", unprotected);
        searchAdvice.ifPresent(advice -> values.put("search_advice", advice));
        if (!shards.isEmpty()) {
            values.put("shards", shards.stream().map(ShardStatus::values).toList());
        }
        return values;
    }

    public String json() {
        return ReportJson.write(values());
    }

    /// For a user that may not read all keys.
    public String jsonWithoutKeys() {
        var values = values();
        values.put("comparison", comparison().values(false));
        return ReportJson.write(values);
    }

    public String membersJson() {
        var values = new LinkedHashMap<String, Object>();
        values.put("cluster", identity().get("cluster"));
        values.put("members", cluster().members());
        values.put("retired_replicas", replica.membership().retired().size());
        return ReportJson.write(values);
    }

    /// A section of INFO: one line for each value, those of a group with its name before theirs.
    public SequencedMap<String, String> section(String name) {
        var lines = new LinkedHashMap<String, String>();
        switch (name) {
            case "memory" -> {
                var memory = replica.memory();
                lines.put("used_memory", Long.toString(memory.used()));
                lines.put("used_memory_human", Readable.bytes(memory.used()));
                lines.put("used_memory_peak", Long.toString(peakMemory));
                lines.put("used_memory_dataset", Long.toString(memory.used()));
                lines.put("used_memory_dataset_perc", "100.00%");
                var queued = linkBytes(LinkStatus.Peer::queuedBytes);
                lines.put("mem_cluster_links", queued);
                lines.put("mem_total_replication_buffers", queued);
                lines.put("maxmemory", Long.toString(memory.max()));
                put(lines, "memory_", memory());
            }
            case "persistence" -> {
                lines.put("rdb_changes_since_last_save", Long.toString(disk.unsavedTransactions()));
                lines.put("rdb_bgsave_in_progress", disk.isSaving() ? "1" : "0");
                lines.put("aof_current_size", Long.toString(disk.log()));
                lines.put("aof_last_write_status", diskFull ? "err" : "ok");
                put(lines, "log_", logged());
                put(lines, "snapshot_", snapshot());
                disk.savedAt()
                        .ifPresent(at ->
                                lines.put(
                                        "rdb_last_save_time", Long.toString(at.getEpochSecond())));
            }
            case "replication" -> {
                lines.put("connected_slaves", "0");
                lines.put("master_replid", "%040x".formatted(replica.cluster()));
                lines.put("master_repl_offset", Long.toString(replica.persisted().total()));
                put(lines, "", identity());
                lines.put("clock", shown(replica.persisted()).toString());
                lines.put("stable", shown(replica.stable()).toString());
                lines.put("unstable_updates", String.valueOf(clocks().get("unstable_updates")));
                lines.put(
                        "stability_waits_for",
                        names(waitedFor().stream().map(Member::replica).toList()));
                var members = cluster().members();
                lines.put("members", Integer.toString(members.size()));
                for (var i = 0; i < members.size(); i++) {
                    lines.put("member" + i, line(members.get(i)));
                }
            }
            case "stats" -> {
                lines.put("expired_keys", Long.toString(replica.expiredKeys()));
                lines.put("sync_full", Long.toString(replica.states().given()));
                lines.put("total_net_repl_input_bytes", linkBytes(LinkStatus.Peer::receivedBytes));
                lines.put("total_net_repl_output_bytes", linkBytes(LinkStatus.Peer::sentBytes));
            }
            case "minidote" -> {
                put(lines, "near_", near.info());
                put(lines, "requests_", requests());
                put(lines, "incoming_", incoming());
                put(lines, "states_", states());
                put(lines, "comparison_", comparison().numbers());
                lines.put("lost_writes", Long.toString(replica.lost().count()));
                put(lines, "", trouble());
            }
            default -> {}
        }
        return lines;
    }

    private String linkBytes(ToLongFunction<LinkStatus.Peer> bytes) {
        return Long.toString(
                link.stream()
                        .flatMap(here -> here.peers().values().stream())
                        .mapToLong(bytes)
                        .sum());
    }

    private static void put(
            SequencedMap<String, String> lines, String group, SequencedMap<String, Object> values) {
        values.forEach((name, value) -> lines.put(group + name, String.valueOf(value)));
    }

    private static String line(SequencedMap<String, Object> values) {
        var words = new ArrayList<String>();
        values.forEach((name, value) -> words.add(name + "=" + value));
        return String.join(",", words);
    }

    static String names(Collection<ReplicaId> replicas) {
        return replicas.stream().map(ReplicaId::toString).collect(Collectors.joining(", "));
    }
}
