package io.minidote.http;

import io.minidote.doors.redis.RedisDoor;
import io.minidote.doors.redis.statistics.DoorStatistics;
import io.minidote.doors.users.Users;
import io.minidote.node.Node;
import io.minidote.node.PortWarnings;
import io.minidote.node.Setting;
import io.minidote.search.redis.SearchCommands;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/// A node without a Redis door, as in a program that embeds it.
record EmbeddedBackend(Node replica, Users users, DoorSecurity security) implements HttpBackend {

    /// Opens a port with the users of the cluster, and with the password and the certificate of the
    /// node's settings.
    static HttpDoor open(HttpDoorOptions options, Node node) throws IOException {
        var configuration =
                node.configuration()
                        .with(Setting.HTTP_HOST, options.host())
                        .with(Setting.HTTP_PORT, Optional.of(options.port()));
        PortWarnings.checkClients(configuration, false, true);
        var security = DoorSecurity.of(configuration);
        var backend = new EmbeddedBackend(node, RedisDoor.users(SearchCommands.of(node)), security);
        backend.users.password(security.password());
        security.guardPeers(node, backend.users);
        security.renew(backend.users);
        try {
            return HttpDoor.open(options.withTls(security.tls().or(options::tls)), backend);
        } catch (IOException | RuntimeException failed) {
            backend.release();
            throw failed;
        }
    }

    @Override
    public Optional<Node> node() {
        return Optional.of(replica);
    }

    @Override
    public Optional<DoorStatistics> redis() {
        return Optional.empty();
    }

    @Override
    public Map<String, Instant> certificateEnds() {
        return security.certificateEnds();
    }

    @Override
    public void release() {
        security.close();
        users.close();
    }
}
