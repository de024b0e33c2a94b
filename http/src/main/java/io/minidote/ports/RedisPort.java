package io.minidote.ports;

import io.minidote.base.Durations;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.RedisDoor;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.doors.redis.options.ScriptOptions;
import io.minidote.doors.redis.protocol.Limits;
import io.minidote.memory.ProcessMemory;
import io.minidote.node.Configuration;
import io.minidote.node.Node;
import io.minidote.node.Setting;
import io.minidote.node.report.Build;
import io.minidote.search.redis.SearchCommands;
import io.minidote.search.service.SearchService;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/// The Redis door that a configuration describes.
public record RedisPort(
        Configuration configuration,
        Node node,
        ServerAdministration administration,
        DoorSecurity security) {

    /// The settings that CONFIG SET can change while the server runs.
    private static final List<Setting<?>> TUNED =
            List.of(
                    Setting.SEARCH_TIMEOUT,
                    Setting.NOTIFY_KEYSPACE_EVENTS,
                    Setting.SENTINEL_MASTERS,
                    Setting.SLOWLOG_LOG_SLOWER_THAN,
                    Setting.SLOWLOG_MAX_LEN,
                    Setting.LATENCY_MONITOR_THRESHOLD);

    static {
        Charges.use(ProcessMemory.BUDGET); // an embedded door must not force collections either
    }

    public RedisDoor open() throws IOException {
        return tuned(
                RedisDoor.open(
                        options(), node, administration, administration, SearchCommands.of(node)));
    }

    /// The same without a port. The HTTP door takes its users from it, and runs commands through
    /// it.
    RedisDoor openForHttp() throws IOException {
        return tuned(
                RedisDoor.withoutPort(
                        options().withThreads(1),
                        node,
                        administration,
                        administration,
                        SearchCommands.of(node)));
    }

    private RedisDoor tuned(RedisDoor door) {
        TUNED.forEach(setting -> door.set(setting.key(), configuration.text(setting)));
        return door;
    }

    /// Starts the search of a node that has read its data, and connects it to the door.
    public static SearchService startSearch(Node node, RedisDoor door) {
        var search = SearchService.of(node);
        door.throttle(search.indexes()::isOverloaded, search.indexes()::isOverloaded);
        search.takeTimeoutFrom(door::searchTimeout);
        return search;
    }

    /// The Redis port as the clients of other nodes can reach it.
    public static Optional<String> advertised(
            Configuration configuration, InetSocketAddress bound) {
        var advertised =
                ConsoleAddress.hostForPeers(configuration)
                        .orElse(configuration.get(Setting.PEER_HOST));
        var host = bound.getAddress().isAnyLocalAddress() ? advertised : bound.getHostString();
        return Optional.of(host + ":" + bound.getPort())
                .filter(_ -> !bound.getAddress().isLoopbackAddress() || host.equals(advertised));
    }

    private RedisDoorOptions options() {
        return RedisDoorOptions.at(configuration.get(Setting.REDIS_PORT))
                .withHost(configuration.get(Setting.REDIS_HOST))
                .withDatabases(configuration.get(Setting.DATABASES))
                .withTimeouts(
                        configuration.get(Setting.SESSION_TIMEOUT),
                        // The HTTP door gets the other half of the time for clients.
                        Durations.fraction(configuration.get(Setting.SHUTDOWN_TIMEOUT), 2))
                .withLimits(
                        new Limits(
                                configuration.get(Setting.LIMIT_CLIENTS),
                                configuration.get(Setting.LIMIT_ARGUMENTS),
                                Math.toIntExact(configuration.get(Setting.LIMIT_BULK)),
                                Math.toIntExact(configuration.get(Setting.LIMIT_INLINE)),
                                configuration.get(Setting.LIMIT_QUERY),
                                configuration.get(Setting.LIMIT_PIPELINE),
                                configuration.get(Setting.LIMIT_CLIENT_OUTPUT),
                                configuration.get(Setting.LIMIT_OUTPUT),
                                configuration.get(Setting.LIMIT_INPUT)))
                .withDeleteWins(configuration.get(Setting.REDIS_DELETE_WINS))
                .withMemory(configuration.memory().max())
                .withCluster(
                        configuration.get(Setting.CLUSTER_ENABLED)
                                || configuration.shards().isPresent())
                .withScripts(
                        new ScriptOptions(
                                configuration.get(Setting.SCRIPT_TIMEOUT),
                                configuration.get(Setting.LIMIT_SCRIPT_MEMORY)))
                .withPassword(security.password())
                .withTls(security.tls())
                .withBuild(Build.current().version(), Build.current().commit());
    }
}
