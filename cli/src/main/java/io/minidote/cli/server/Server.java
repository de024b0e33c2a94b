package io.minidote.cli.server;

import io.minidote.client.CommandFailed;
import io.minidote.client.ExitCode;
import io.minidote.client.ShardLogin;
import io.minidote.clock.ReplicaId;
import io.minidote.doors.redis.RedisDoor;
import io.minidote.doors.sockets.Transport;
import io.minidote.http.DoorSecurity;
import io.minidote.http.HttpBackend;
import io.minidote.http.HttpDoor;
import io.minidote.http.HttpDoorOptions;
import io.minidote.link.UnusableTls;
import io.minidote.node.Configuration;
import io.minidote.node.Node;
import io.minidote.node.PortWarnings;
import io.minidote.node.Setting;
import io.minidote.node.WrongConfiguration;
import io.minidote.node.report.Build;
import io.minidote.ports.RedisPort;
import io.minidote.ports.ServerAdministration;
import io.minidote.ports.ServerBackend;
import io.minidote.search.service.SearchService;
import io.minidote.storage.CorruptFile;
import io.minidote.storage.FileDisk;
import io.minidote.storage.OtherFormat;
import io.minidote.storage.UnusableDirectory;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.FileSystemException;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.slf4j.LoggerFactory;

/// A node and its doors.
public final class Server implements AutoCloseable {

    private final DoorSecurity security;
    private final RedisDoor door;
    private final Http http;
    private final Node node;
    private final Optional<String> unjoinable;

    private Server(
            Node node,
            RedisDoor door,
            Http http,
            Optional<String> unjoinable,
            DoorSecurity security) {
        this.security = security;
        this.door = door;
        this.http = http;
        this.node = node;
        this.unjoinable = unjoinable;
    }

    /// @param whyNot the reason why there is no HTTP door
    private record Http(Optional<HttpDoor> door, String whyNot) implements AutoCloseable {
        @Override
        public void close() {
            door.ifPresent(HttpDoor::close);
        }
    }

    /// Opens the doors, and then lets the node read its data. Early clients receive LOADING.
    ///
    /// @throws CommandFailed with the exit code for the reason
    public static Server open(Configuration wanted) {
        checkTransport();
        var heap = wanted.memoryPlan().base();
        var disk = FileDisk.size(wanted.get(Setting.DATA_DIR)).orElse(Long.MAX_VALUE);
        var configuration = wanted.within(heap).onDisk(disk).withClientLimits(heap);
        configuration
                .memoryWarning()
                .ifPresent(text -> LoggerFactory.getLogger(Server.class).warn(text));
        var security = security(configuration);
        var login = ShardLogin.of(configuration);
        var node = new Node();
        node.expectShardReports();
        node.indexRebuilds().measureBy(_ -> OptionalDouble.of(0)); // until the search has started
        var administration = new ServerAdministration(configuration, node);
        var door = door(configuration, node, administration, security);
        node.reportCertificates(security::certificateEnds);
        var http = new Http(Optional.empty(), "");
        try {
            http = http(configuration, new ServerBackend(node, door, security), security);
            http.door().ifPresent(open -> administration.hasConsoleAt(open.address().getPort()));
            var unjoinable = start(node, configuration);
            startSearch(node, door, login);
            var server = new Server(node, door, http, unjoinable, security);
            security.renew(door.users());
            RedisPort.advertised(configuration, door.address()).ifPresent(node.readiness()::offer);
            node.shard()
                    .ifPresent(shard -> {
                        var links = ShardLinks.open(shard, login, door);
                        var _ = node.ended().whenComplete((_, _) -> links.close());
                    });
            if (configuration.get(Setting.RESET_USERS)) {
                new UserReset(node, door.users()).begin();
            }
            administration.stopsWith(server::close);
            return server;
        } catch (RuntimeException failed) {
            http.close();
            door.close();
            node.close();
            throw failed;
        }
    }

    private static void startSearch(Node node, RedisDoor door, ShardLogin login) {
        var search = RedisPort.startSearch(node, door);
        node.reportSearch(() -> VectorInstructions.advice(search));
        var shards = new ShardSearches(login);
        search.reachShardsBy(shards);
        var _ = node.ended().whenComplete((_, _) -> shards.close());
    }

    private static DoorSecurity security(Configuration configuration) {
        try {
            PortWarnings.checkClients(configuration, true, true);
            return DoorSecurity.of(configuration);
        } catch (WrongConfiguration wrong) {
            throw CommandFailed.usage(wrong);
        }
    }

    private static void checkTransport() {
        try {
            Transport.fallback().ifPresent(LoggerFactory.getLogger(Server.class)::warn);
        } catch (IllegalArgumentException wrong) {
            throw CommandFailed.usage(wrong);
        }
    }

    /// Opens the HTTP door. A port in use is an error only if it is configured explicitly.
    private static Http http(
            Configuration configuration, HttpBackend backend, DoorSecurity security) {
        if (configuration.get(Setting.HTTP_PORT).isEmpty()) {
            return new Http(Optional.empty(), "http.port is off");
        }
        try {
            var options =
                    HttpDoorOptions.of(configuration, Build.current().version())
                            .withTls(security.tls());
            return new Http(Optional.of(HttpDoor.open(options, backend)), "");
        } catch (IOException failed) {
            if (configuration.isSet(Setting.HTTP_PORT) || configuration.isSet(Setting.HTTP_HOST)) {
                throw cannotListen(
                        "HTTP", configuration, Setting.HTTP_HOST, Setting.HTTP_PORT, failed);
            }
            return new Http(
                    Optional.empty(),
                    trouble(configuration, Setting.HTTP_HOST, Setting.HTTP_PORT, failed));
        }
    }

    private static RedisDoor door(
            Configuration configuration,
            Node node,
            ServerAdministration administration,
            DoorSecurity security) {
        try {
            return new RedisPort(configuration, node, administration, security).open();
        } catch (IOException failed) {
            throw cannotListen(
                    "Redis clients", configuration, Setting.REDIS_HOST, Setting.REDIS_PORT, failed);
        }
    }

    /// Starts the node, and listens for peers even if it has none yet, so that other nodes can join
    /// it. If the default port for that is in use, a node without other members starts without it.
    ///
    /// @return the reason why no other node can join this one; empty if nodes can
    private static Optional<String> start(Node node, Configuration configuration) {
        try {
            read(node, configuration.joinable());
            return Optional.empty();
        } catch (CommandFailed failed) {
            if (configuration.linked()
                    || node.needsPeers()
                    || failed.exitCode() != ExitCode.PORT_IN_USE) {
                throw failed;
            }
            read(node, configuration);
            return Optional.of(String.valueOf(failed.getMessage()));
        }
    }

    private static void read(Node node, Configuration configuration) {
        try {
            node.start(configuration);
        } catch (CorruptFile | OtherFormat | UnusableDirectory refused) {
            throw new CommandFailed(ExitCode.DATA_REFUSED, message(refused), refused);
        } catch (WrongConfiguration wrong) {
            throw CommandFailed.usage(wrong);
        } catch (UnusableTls wrong) {
            throw new CommandFailed(ExitCode.USAGE, message(wrong), wrong);
        } catch (FileSystemException unusable) {
            throw new CommandFailed(
                    ExitCode.DATA_REFUSED,
                    "data.dir %s cannot be made or used: %s"
                            .formatted(configuration.text(Setting.DATA_DIR), message(unusable)),
                    unusable);
        } catch (IOException failed) {
            if (failed.getCause() instanceof SocketException
                    || failed.getCause() instanceof UnknownHostException
                    || failed.getCause() instanceof UnresolvedAddressException) {
                throw cannotListen(
                        "peers", configuration, Setting.PEER_HOST, Setting.PEER_PORT, failed);
            }
            throw new CommandFailed(
                    ExitCode.NODE_STOPPED, "the node cannot start: " + message(failed), failed);
        }
    }

    private static CommandFailed cannotListen(
            String callers,
            Configuration configuration,
            Setting<?> host,
            Setting<?> port,
            IOException failed) {
        var trouble = trouble(configuration, host, port, failed);
        return new CommandFailed(
                ExitCode.PORT_IN_USE,
                "cannot listen for %s at %s; %s and %s choose another place"
                        .formatted(callers, trouble, host.flag(), port.flag()),
                failed);
    }

    private static String trouble(
            Configuration configuration, Setting<?> host, Setting<?> port, IOException failed) {
        return "%s:%s: %s"
                .formatted(
                        configuration.text(host),
                        configuration.text(port),
                        whyNotListening(failed));
    }

    /// Translates an error of the system or the network library.
    private static String whyNotListening(IOException failed) {
        var cause = failed.getCause() == null ? failed : failed.getCause();
        var said = String.valueOf(cause.getMessage());
        if (cause instanceof UnknownHostException || cause instanceof UnresolvedAddressException) {
            return "there is no host of that name";
        }
        if (said.contains("in use")) {
            return "the port is in use";
        }
        if (said.contains("assign requested address")) {
            return "the address is not this machine's";
        }
        if (cause instanceof BindException) {
            return "the port is in use, or the address is not this machine's";
        }
        return cause.getClass().getSimpleName() + ": " + said;
    }

    /// The message of a file system exception is often only a path.
    private static String message(IOException failed) {
        return failed.getClass().getPackageName().startsWith("java.")
                ? failed.getClass().getSimpleName() + ": " + failed.getMessage()
                : String.valueOf(failed.getMessage());
    }

    /// The id of the replica; empty if the node has already stopped.
    Optional<ReplicaId> replica() {
        var replica = new CompletableFuture<Optional<ReplicaId>>();
        node.inspect(status -> replica.complete(Optional.of(status.self())));
        var _ = node.ended().whenComplete((_, _) -> replica.complete(Optional.empty()));
        return replica.join();
    }

    public Node node() {
        return node;
    }

    RedisDoor redisDoor() {
        return door;
    }

    public InetSocketAddress redis() {
        return door.address();
    }

    /// An address in its usual form. The system may return 0.0.0.0 as an IPv6 address.
    static String text(InetSocketAddress address) {
        var host = address.getAddress().getHostAddress();
        return "%s:%d"
                .formatted(
                        address.getAddress().isAnyLocalAddress()
                                ? "0.0.0.0"
                                : host.contains(":") ? "[" + host + "]" : host,
                        address.getPort());
    }

    /// The address for browsers and HTTP clients, or the reason why there is none.
    public String http() {
        return http.door()
                .map(open ->
                        "HTTP at %s://%s"
                                .formatted(
                                        security.tls().isPresent() ? "https" : "http",
                                        text(open.address())))
                .orElseGet(() -> "no HTTP (%s)".formatted(http.whyNot()));
    }

    /// The reason why no other node can join this one; empty if nodes can.
    Optional<String> unjoinable() {
        return unjoinable;
    }

    /// Waits until the node has stopped, by itself or by [#close].
    ///
    /// @throws CommandFailed if the node stopped because of a failure
    public void awaitEnd() {
        try {
            node.ended().join();
        } catch (CompletionException failed) {
            throw new CommandFailed(
                    ExitCode.NODE_STOPPED, "the node has stopped: " + failed.getCause(), failed);
        }
    }

    /// Completes the requests that have begun, and stops the node. The ports close after the drain:
    /// a client that left earlier would miss its writes.
    @Override
    public void close() {
        node.drain();
        http.close();
        security.close();
        door.close();
        SearchService.running(node).ifPresent(SearchService::close);
        node.close();
    }
}
