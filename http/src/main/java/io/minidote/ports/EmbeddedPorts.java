package io.minidote.ports;

import io.minidote.doors.redis.RedisDoor;
import io.minidote.doors.sockets.NettyVersion;
import io.minidote.http.DoorSecurity;
import io.minidote.http.HttpDoor;
import io.minidote.http.HttpDoorOptions;
import io.minidote.node.Configuration;
import io.minidote.node.Node;
import io.minidote.node.PortWarnings;
import io.minidote.node.Setting;
import io.minidote.node.report.Build;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;

/// The ports of a node inside a program. Unlike a server, it opens only a port whose number is set.
public final class EmbeddedPorts implements AutoCloseable {

    private final Node node;
    private final DoorSecurity security;
    private final RedisDoor redis;
    private final Optional<HttpDoor> http;

    private EmbeddedPorts(Node node) throws IOException {
        this.node = node;
        var configuration =
                node.configuration().withClientLimits(node.configuration().memoryPlan().base());
        PortWarnings.checkClients(
                configuration, configuration.isSet(Setting.REDIS_PORT), opensHttp(configuration));
        security = DoorSecurity.of(configuration);
        var port =
                new RedisPort(
                        configuration,
                        node,
                        new ServerAdministration(configuration, node),
                        security);
        try {
            redis = configuration.isSet(Setting.REDIS_PORT) ? port.open() : port.openForHttp();
        } catch (IOException failed) {
            throw notListening(configuration, Setting.REDIS_HOST, Setting.REDIS_PORT, failed);
        }
        try {
            var _ = RedisPort.startSearch(node, redis);
            http =
                    opensHttp(configuration)
                            ? Optional.of(openHttp(configuration))
                            : Optional.empty();
        } catch (IOException | RuntimeException failed) {
            redis.close();
            throw failed;
        }
        security.renew(redis.users());
        node.reportCertificates(security::certificateEnds);
        redis().flatMap(address -> RedisPort.advertised(configuration, address))
                .ifPresent(node.readiness()::offer);
    }

    /// @throws IOException if a port is in use
    /// @throws io.minidote.node.WrongConfiguration if `unprotected-ports` refuses a port
    public static EmbeddedPorts open(Node node) throws IOException {
        NettyVersion.demand();
        return new EmbeddedPorts(node);
    }

    private static boolean opensHttp(Configuration configuration) {
        return configuration.isSet(Setting.HTTP_PORT)
                && configuration.get(Setting.HTTP_PORT).isPresent();
    }

    private HttpDoor openHttp(Configuration configuration) throws IOException {
        try {
            return HttpDoor.open(
                    HttpDoorOptions.of(configuration, Build.current().version())
                            .withTls(security.tls()),
                    new ServerBackend(node, redis, security));
        } catch (IOException failed) {
            throw notListening(configuration, Setting.HTTP_HOST, Setting.HTTP_PORT, failed);
        }
    }

    private static IOException notListening(
            Configuration configuration, Setting<?> host, Setting<?> port, IOException cause) {
        return new IOException(
                "cannot listen at %s:%s (%s and %s): %s"
                        .formatted(
                                configuration.text(host),
                                configuration.text(port),
                                host,
                                port,
                                cause.getMessage()),
                cause);
    }

    public Optional<InetSocketAddress> redis() {
        return node.configuration().isSet(Setting.REDIS_PORT)
                ? Optional.of(redis.address())
                : Optional.empty();
    }

    public Optional<InetSocketAddress> http() {
        return http.map(HttpDoor::address);
    }

    /// Closes the ports once the other members have the writes of their clients. Close the node
    /// afterwards.
    @Override
    public void close() {
        node.drain();
        http.ifPresent(HttpDoor::close);
        security.close();
        redis.close();
    }
}
