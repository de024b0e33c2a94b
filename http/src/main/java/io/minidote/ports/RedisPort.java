package io.minidote.ports;

import io.minidote.base.Durations;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.RedisDoor;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.doors.redis.options.ScriptOptions;
import io.minidote.doors.redis.protocol.Limits;
import io.minidote.http.DoorSecurity;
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
                        options().with(it -> it.threads = 1),
                        node,
                        administration,
                        administration,
                        SearchCommands.of(node)));
    }

    private RedisDoor tuned(RedisDoor door) {
        TUNED.forEach(setting -> door.set(setting.key(), configuration.text(setting)));
        security.guardPeers(node, door.users());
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
        return RedisDoorOptions.at(configuration.get(Setting.REDIS_PORT)).with(this::configure);
    }

    private void configure(RedisDoorOptions.Copy options) {
        options.host = configuration.get(Setting.REDIS_HOST);
        options.databases = configuration.get(Setting.DATABASES);
        options.sessionTimeout = configuration.get(Setting.SESSION_TIMEOUT);
        // The HTTP door gets the other half of the time for clients.
        options.shutdownTimeout =
                Durations.fraction(configuration.get(Setting.SHUTDOWN_TIMEOUT), 2);
        options.limits =
                new Limits(
                        configuration.get(Setting.LIMIT_CLIENTS),
                        configuration.get(Setting.LIMIT_ARGUMENTS),
                        Math.toIntExact(configuration.get(Setting.LIMIT_BULK)),
                        Math.toIntExact(configuration.get(Setting.LIMIT_INLINE)),
                        configuration.get(Setting.LIMIT_QUERY),
                        configuration.get(Setting.LIMIT_PIPELINE),
                        configuration.get(Setting.LIMIT_CLIENT_OUTPUT),
                        configuration.get(Setting.LIMIT_OUTPUT),
                        configuration.get(Setting.LIMIT_INPUT));
        options.deleteWins = configuration.get(Setting.REDIS_DELETE_WINS);
        options.memory = configuration.memory().max();
        options.cluster =
                configuration.get(Setting.CLUSTER_ENABLED) || configuration.shards().isPresent();
        options.scripts =
                new ScriptOptions(
                        configuration.get(Setting.SCRIPT_TIMEOUT),
                        configuration.get(Setting.LIMIT_SCRIPT_MEMORY));
        options.password = security.password();
        options.tls = security.tls();
        options.version = Build.current().version();
        options.commit = Build.current().commit();
    }
}
