package io.minidote.node;

import static io.minidote.runtime.NodeLog.LOG;

import java.util.ArrayList;
import java.util.List;

/// Finds the [OpenPorts] of a configuration.
public final class PortWarnings {

    private PortWarnings() {}

    /// Applies `unprotected-ports`.
    ///
    /// @throws WrongConfiguration if that setting refuses a port
    public static void check(Configuration configuration) {
        var open = of(configuration);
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
        var open = new ArrayList<String>();
        var redis = configuration.get(Setting.REDIS_HOST);
        if (OpenPorts.isReachable(redis) && !hasPassword(configuration)) {
            open.add(
                    ("redis.host is %s, so other machines can reach the Redis port, and it has no"
                                    + " password: set redis.password-file = \"FILE\" (or redis.password),"
                                    + " and redis.tls.certificate and redis.tls.key for TLS")
                            .formatted(redis));
        }
        var http = configuration.get(Setting.HTTP_HOST);
        if (OpenPorts.isReachable(http)
                && configuration.get(Setting.HTTP_PORT).isPresent()
                && !hasPassword(configuration)) {
            open.add(
                    ("http.host is %s, so other machines can reach the HTTP port, and it has no"
                                    + " password: set redis.password-file = \"FILE\" (or redis.password),"
                                    + " or http.port = \"off\"")
                            .formatted(http));
        }
        var peers = configuration.get(Setting.PEER_HOST);
        if (configuration.linked()
                && !configuration.onlyDialsOut()
                && OpenPorts.isReachable(peers)
                && configuration.get(Setting.PEER_TLS_CERTIFICATE).isEmpty()) {
            open.add(
                    ("peer.host is %s, so other machines can reach the port for peers, and any program there can"
                                    + " join and read all data: set peer.tls.certificate,"
                                    + " peer.tls.key and peer.tls.ca")
                            .formatted(peers));
        }
        return open;
    }

    private static boolean hasPassword(Configuration configuration) {
        return !configuration.get(Setting.REDIS_PASSWORD).isEmpty()
                || configuration.get(Setting.REDIS_PASSWORD_FILE).isPresent();
    }
}
