package io.minidote.doors.redis.control;

import com.sun.management.OperatingSystemMXBean;
import io.minidote.doors.redis.client.Connected;
import io.minidote.doors.redis.client.DoorContext;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.CommandTable;
import io.minidote.doors.redis.command.Databases;
import io.minidote.doors.redis.export.FollowerCommands;
import io.minidote.doors.redis.pubsub.Subscriptions.Where;
import io.minidote.doors.redis.statistics.ProcessUsage;
import io.minidote.doors.sockets.Transport;
import io.minidote.replica.ReplicaAccess;
import java.lang.management.ManagementFactory;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;

/// The sections of INFO.
final class ServerInfo {

    private static final List<String> SECTIONS =
            List.of(
                    "server",
                    "clients",
                    "memory",
                    "persistence",
                    "stats",
                    "replication",
                    "cpu",
                    "modules",
                    "commandstats",
                    "errorstats",
                    "latencystats",
                    "cluster",
                    "minidote",
                    "keyspace");

    /// Changes with each start, as tools that compare counts expect.
    private static final String RUN_ID = hex(20);

    /// Fields that tools read, of what Minidote does not have or do: they are what they are in a
    /// Redis that does not use it.
    private static final Map<String, String> UNUSED =
            Map.of(
                    "clients",
                    "cluster_connections:0 tracking_clients:0",
                    "memory",
                    "mem_not_counted_for_evict:0 mem_replication_backlog:0 mem_clients_slaves:0"
                            + " mem_aof_buffer:0 active_defrag_running:0 lazyfree_pending_objects:0"
                            + " lazyfreed_objects:0",
                    "persistence",
                    "async_loading:0 rdb_last_bgsave_status:ok rdb_last_bgsave_time_sec:-1"
                            + " rdb_current_bgsave_time_sec:-1 rdb_last_cow_size:0 aof_enabled:1"
                            + " aof_rewrite_in_progress:0 aof_rewrite_scheduled:0"
                            + " aof_last_rewrite_time_sec:-1 aof_current_rewrite_time_sec:-1"
                            + " aof_last_bgrewrite_status:ok aof_last_cow_size:0"
                            + " module_fork_in_progress:0 module_fork_last_cow_size:0",
                    "stats",
                    "sync_partial_ok:0 sync_partial_err:0 expired_time_cap_reached_count:0"
                            + " evicted_keys:0 evicted_clients:0 total_eviction_exceeded_time:0"
                            + " current_eviction_exceeded_time:0 latest_fork_usec:0 total_forks:0"
                            + " migrate_cached_sockets:0 slave_expires_tracked_keys:0"
                            + " active_defrag_hits:0 active_defrag_misses:0 active_defrag_key_hits:0"
                            + " active_defrag_key_misses:0 tracking_total_keys:0"
                            + " tracking_total_items:0 tracking_total_prefixes:0"
                            + " unexpected_error_replies:0 dump_payload_sanitizations:0",
                    "replication",
                    "master_failover_state:no-failover second_repl_offset:-1 repl_backlog_active:0"
                            + " repl_backlog_size:0 repl_backlog_first_byte_offset:0"
                            + " repl_backlog_histlen:0",
                    "cpu",
                    "used_cpu_sys_children:0.000000 used_cpu_user_children:0.000000");

    private static String hex(int length) {
        var bytes = new byte[length];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /// Shown only on request, or with all sections.
    private static final Set<String> LONG = Set.of("commandstats", "latencystats");

    private ServerInfo() {}

    /// @param asked the sections wanted; all where it is empty
    static String of(DoorContext door, List<String> asked) {
        var whole = asked.contains("all") || asked.contains("everything");
        var usual = asked.isEmpty() || asked.contains("default");
        var text = new StringBuilder();
        for (var name : SECTIONS) {
            if (whole || usual && !LONG.contains(name) || asked.contains(name)) {
                if (!text.isEmpty()) {
                    text.append("\r\n");
                }
                text.append("# ")
                        .append(Character.toUpperCase(name.charAt(0)))
                        .append(name.substring(1))
                        .append("\r\n");
                if (name.equals("modules")) {
                    text.append(door.commands().moduleLines()); // they share one field name
                }
                var lines = own(name, door);
                lines.putAll(door.nodeInfo().section(name));
                lines.computeIfPresent(
                        "maxmemory",
                        (_, most) -> door.eviction().limit(Long.parseLong(most.toString())));
                for (var field : UNUSED.getOrDefault(name, "").split(" ")) {
                    var colon = field.indexOf(':');
                    if (colon > 0) {
                        lines.putIfAbsent(field.substring(0, colon), field.substring(colon + 1));
                    }
                }
                lines.forEach((field, value) ->
                        text.append(field).append(':').append(value).append("\r\n"));
            }
        }
        return text.toString();
    }

    private static SequencedMap<String, Object> own(String section, DoorContext door) {
        var lines = new LinkedHashMap<String, Object>();
        var counters = door.counters();
        switch (section) {
            case "server" -> {
                var up = Duration.between(door.opened(), Instant.now());
                lines.put("redis_version", CommandTable.REDIS_VERSION);
                lines.put("redis_mode", door.options().cluster() ? "cluster" : "standalone");
                lines.put("minidote_version", door.options().version());
                lines.put("minidote_commit", door.options().commit());
                lines.put(
                        "os", System.getProperty("os.name") + " " + System.getProperty("os.arch"));
                lines.put("arch_bits", "64");
                lines.put("java_version", Runtime.version());
                lines.put("multiplexing_api", Transport.best().toString().toLowerCase(Locale.ROOT));
                lines.put("process_id", ProcessHandle.current().pid());
                lines.put("run_id", RUN_ID);
                lines.put("io_threads_active", door.options().threads() > 1 ? "1" : "0");
                lines.put("server_time_usec", 1_000 * System.currentTimeMillis());
                lines.put("tcp_port", door.address().getPort());
                lines.put("uptime_in_seconds", up.toSeconds());
                lines.put("uptime_in_days", up.toDays());
            }
            case "clients" -> {
                lines.put("connected_clients", counters.clients);
                lines.put("blocked_clients", counters.waiting);
                lines.put("maxclients", door.options().limits().clients());
                lines.put(
                        "watching_clients",
                        count(door, connection -> connection.clientInfo().watching > 0));
                lines.put("tracking_clients", door.invalidations().clients());
                lines.put(
                        "clients_in_transaction",
                        count(door, connection -> connection.clientInfo().queued >= 0));
            }
            case "memory" -> {
                lines.put("used_memory", "0"); // until the node knows its data
                lines.put("used_memory_rss", ProcessUsage.now().memory());
                lines.put("java_heap_used", usedMemory());
                lines.put("number_of_cached_scripts", door.scripts().size());
                lines.put("total_system_memory", systemMemory());
                lines.put("mem_clients_normal", door.output().bytes());
                lines.put("maxmemory_policy", door.eviction().policy());
            }
            case "persistence" -> {
                lines.put(
                        "loading",
                        door.replica().serving() instanceof ReplicaAccess.Serving.Yes ? "0" : "1");
                lines.put("rdb_last_save_time", door.opened().getEpochSecond());
            }
            case "stats" -> {
                lines.put("total_connections_received", counters.accepted);
                lines.put("total_commands_processed", counters.commands);
                lines.put("total_net_input_bytes", counters.bytesIn);
                lines.put("total_net_output_bytes", counters.bytesOut);
                lines.put("instantaneous_ops_per_sec", Math.round(door.rates().commands()));
                lines.put("instantaneous_input_kbps", decimal(2, door.rates().received()));
                lines.put("instantaneous_output_kbps", decimal(2, door.rates().sent()));
                lines.put("keyspace_hits", door.commandStats().hits());
                lines.put("keyspace_misses", door.commandStats().misses());
                lines.put("rejected_connections", counters.rejected);
                lines.put("protocol_errors", counters.malformed);
                lines.put("foreign_protocol_disconnections", counters.foreign);
                lines.put("client_output_buffer_limit_disconnections", counters.answersTooLong);
                lines.put("output_limit_disconnections", counters.closedForOutput);
                lines.put("input_limit_disconnections", counters.closedForInput);
                lines.put("pubsub_channels", door.subscriptions().channels(Where.HERE).size());
                lines.put("pubsub_patterns", door.subscriptions().patterns(Where.HERE));
                lines.put("evicted_keys", door.eviction().evicted());
                lines.put("tracking_total_keys", door.invalidations().keys());
                lines.put("tracking_total_items", door.invalidations().items());
                lines.put("tracking_total_prefixes", door.invalidations().prefixes());
                lines.put(
                        "total_error_replies",
                        door.commandStats().errors().values().stream()
                                .mapToLong(LongAdder::sum)
                                .sum());
            }
            case "cpu" -> {
                var usage = ProcessUsage.now();
                lines.put("used_cpu", decimal(6, usage.user() + usage.system()));
                lines.put("used_cpu_sys", decimal(6, usage.system()));
                lines.put("used_cpu_user", decimal(6, usage.user()));
            }
            case "commandstats" ->
                    door.commands().all().forEach(command -> putCalls(lines, command, door));
            case "errorstats" ->
                    new TreeMap<>(door.commandStats().errors())
                            .forEach((word, count) ->
                                    lines.put("errorstat_" + word, "count=" + count));
            case "latencystats" ->
                    door.commands().all().forEach(command -> putLatency(lines, command, door));
            case "cluster" -> lines.put("cluster_enabled", door.options().cluster() ? "1" : "0");
            case "replication" -> {
                ReplicationRole.describe(door, lines::put);
                FollowerCommands.describe(door, lines::put);
            }
            case "keyspace" -> {
                var view = door.replica().view();
                for (var i = 0; i < door.options().databases(); i++) {
                    var count = view.objects().count(Databases.bucket(i));
                    if (count.keys() > 0) {
                        lines.put(
                                "db" + i,
                                "keys=%d,expires=%d,avg_ttl=%d"
                                        .formatted(
                                                count.keys(),
                                                count.expiring(),
                                                count.averageLife(view.time().millis())));
                    }
                }
            }
            default -> {}
        }
        return lines;
    }

    private static String decimal(int places, double number) {
        return String.format(Locale.ROOT, "%." + places + "f", number);
    }

    /// The memory of the objects in the Java heap, in bytes, garbage included.
    static long usedMemory() {
        var runtime = Runtime.getRuntime();
        return runtime.totalMemory() - runtime.freeMemory();
    }

    /// The memory of the machine, or of the container, in bytes.
    private static long systemMemory() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class)
                .getTotalMemorySize();
    }

    private static long count(DoorContext door, Predicate<Connected> which) {
        return door.connections().stream().filter(which).count();
    }

    private static void putCalls(
            SequencedMap<String, Object> lines, Command command, DoorContext door) {
        var calls = door.commandStats().of(command);
        var count = calls.calls();
        if (count > 0 || calls.rejected() > 0) {
            lines.put(
                    "cmdstat_" + command.name(),
                    "calls=%d,usec=%d,usec_per_call=%s,rejected_calls=%d,failed_calls=%d"
                            .formatted(
                                    count,
                                    calls.micros(),
                                    decimal(2, count == 0 ? 0.0 : calls.micros() / (double) count),
                                    calls.rejected(),
                                    calls.failed()));
        }
    }

    private static void putLatency(
            SequencedMap<String, Object> lines, Command command, DoorContext door) {
        var calls = door.commandStats().of(command);
        if (calls.calls() > 0) {
            lines.put(
                    "latency_percentiles_usec_" + command.name(),
                    "p50=%d.000,p99=%d.000,p99.9=%d.000"
                            .formatted(
                                    calls.microsOf(0.5),
                                    calls.microsOf(0.99),
                                    calls.microsOf(0.999)));
        }
    }
}
