package io.minidote.node;

import static io.minidote.runtime.NodeLog.LOG;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds the [OpenPorts] of a configuration, and applies `unprotected-ports` to them.
public final class PortWarnings {

    private PortWarnings() {}

    /// Checks the ports for clients that are about to be opened.
    ///
    /// @throws WrongConfiguration if `unprotected-ports` refuses one
    public static void checkClients(
            Configuration configuration, boolean opensRedis, boolean opensHttp) {
        check(
                configuration,
                Stream.of(
                        redis(configuration).filter(_ -> opensRedis),
                        http(configuration).filter(_ -> opensHttp)));
    }

    /// The same for the port for peers.
    static void checkPeers(Configuration configuration) {
        check(configuration, Stream.of(peers(configuration)));
    }

    /// Whether the port for peers asks for nothing, and no operator has accepted that.
    static boolean admitsStrangersByDefault(Configuration configuration) {
        return !checksPeers(configuration)
                && configuration.get(Setting.UNPROTECTED_PORTS) == OpenPorts.Policy.REFUSE;
    }

    private static void check(Configuration configuration, Stream<Optional<String>> ports) {
        var open = ports.flatMap(Optional::stream).toList();
        switch (configuration.get(Setting.UNPROTECTED_PORTS)) {
            case ALLOW -> {}
            case WARN -> open.forEach(each -> LOG.warn("UNPROTECTED: {}", each));
            case REFUSE -> {
                if (!open.isEmpty()) {
                    throw new WrongConfiguration(
                            "%s. To leave it open on purpose, set unprotected-ports = \"allow\""
                                    .formatted(String.join(". ", open)));
                }
            }
        }
    }

    /// A sentence for each, with the settings that would protect it.
    public static List<String> of(Configuration configuration) {
        return Stream.of(redis(configuration), http(configuration), peers(configuration))
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<String> redis(Configuration configuration) {
        return reachable(configuration, Setting.REDIS_HOST)
                .filter(_ -> !checksClients(configuration))
                .map(
                        ("redis.host is %s, so other machines can reach the Redis port, and it has no"
                                        + " password: set redis.password-file = \"FILE\" (or redis.password),"
                                        + " and redis.tls.certificate and redis.tls.key for TLS")
                                ::formatted);
    }

    private static Optional<String> http(Configuration configuration) {
        return reachable(configuration, Setting.HTTP_HOST)
                .filter(_ -> configuration.get(Setting.HTTP_PORT).isPresent())
                .filter(_ -> !checksClients(configuration))
                .map(
                        ("http.host is %s, so other machines can reach the HTTP port, and it has no"
                                        + " password: set redis.password-file = \"FILE\" (or redis.password),"
                                        + " or http.port = \"off\"")
                                ::formatted);
    }

    private static Optional<String> peers(Configuration configuration) {
        return reachable(configuration, Setting.PEER_HOST)
                .filter(_ -> configuration.linked() && !configuration.onlyDialsOut())
                .filter(_ -> !checksPeers(configuration))
                .map(
                        ("peer.host is %s, so other machines can reach the port for peers, and any program there can"
                                        + " join and read all data: set peer.tls.certificate, peer.tls.key and"
                                        + " peer.tls.ca, or the same peer.password-file at all nodes")
                                ::formatted);
    }

    private static Optional<String> reachable(Configuration configuration, Setting<String> host) {
        return Optional.of(configuration.get(host)).filter(OpenPorts::isReachable);
    }

    private static boolean checksClients(Configuration configuration) {
        return configuration.get(Setting.REDIS_TLS_CA).isPresent()
                || has(configuration, Setting.REDIS_PASSWORD, Setting.REDIS_PASSWORD_FILE);
    }

    private static boolean checksPeers(Configuration configuration) {
        return configuration.get(Setting.PEER_TLS_CERTIFICATE).isPresent()
                || has(configuration, Setting.PEER_PASSWORD, Setting.PEER_PASSWORD_FILE)
                || has(configuration, Setting.REDIS_PASSWORD, Setting.REDIS_PASSWORD_FILE);
    }

    private static boolean has(
            Configuration configuration, Setting<String> password, Setting<Optional<Path>> file) {
        return !configuration.get(password).isEmpty() || configuration.get(file).isPresent();
    }
}
