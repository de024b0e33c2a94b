package io.minidote.ports;

import io.minidote.link.PeerAddress;
import io.minidote.link.Place;
import io.minidote.node.Configuration;
import io.minidote.node.Setting;
import java.util.Optional;

/// The address of a node's console for other machines, as far as its settings tell.
final class ConsoleAddress {

    private ConsoleAddress() {}

    static Optional<String> of(Configuration configuration, int port) {
        var scheme =
                configuration.get(Setting.REDIS_TLS_CERTIFICATE).isPresent() ? "https" : "http";
        var listening = configuration.get(Setting.HTTP_HOST).replaceAll("[\\[\\]]", "");
        return Optional.of(listening)
                .filter(host -> !host.matches("[0.:*]+"))
                .or(() -> configuration.get(Setting.HTTP_NAMES).stream().findFirst())
                .or(() -> hostForPeers(configuration))
                .map(host -> host.contains(":") ? "[" + host + "]" : host)
                .map(host -> "%s://%s:%d".formatted(scheme, host, port));
    }

    static Optional<String> hostForPeers(Configuration configuration) {
        return configuration
                .get(Setting.PEER_ADVERTISE)
                .map(Place::host)
                .or(() ->
                        configuration.get(Setting.NODES).stream()
                                .filter(node ->
                                        node.name().equals(configuration.get(Setting.NODE_NAME)))
                                .map(PeerAddress::host)
                                .findFirst());
    }
}
