package io.minidote.client;

import io.minidote.link.tls.Tls;
import io.minidote.node.Configuration;
import io.minidote.node.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/// Connects a node to the Redis port of another shard. Each connection reads the files again, so
/// renewed ones count.
public record ShardLogin(Configuration configuration) {

    /// The time after which a silent shard counts as down.
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private static final String DEFAULT_USER = "default";

    /// @throws CommandFailed if a file in the settings is unusable
    public static ShardLogin of(Configuration configuration) {
        var login = new ShardLogin(configuration);
        if (configuration.shards().isPresent()) {
            try {
                var _ = login.tls(login.authority());
                var _ = login.password();
            } catch (IOException unusable) {
                throw CommandFailed.usage(unusable);
            }
        }
        return login;
    }

    public RespConnection connect(String host, int port) throws IOException {
        var authority = authority();
        var tls = tls(authority);
        // The node's own chain may contain a public authority, which also signs for strangers.
        var checksName =
                tls.isPresent()
                        && authority.isEmpty()
                        && Tls.isChain(
                                configuration.get(Setting.REDIS_TLS_CERTIFICATE).orElseThrow());
        return RespConnection.open(host, port, PATIENCE, tls, checksName);
    }

    /// Falls back to the user `default`, because a new shard has no other. A failure shows in the
    /// reply to the next request.
    public void logIn(RespConnection connection) throws IOException {
        var usual = new ConfiguredNode(configuration).password();
        var own = password().or(() -> usual);
        if (own.isEmpty()) {
            return;
        }
        var reply = connection.call("AUTH", configuration.get(Setting.SHARD_USER), own.get());
        if (reply.failsWith("ERR this port speaks TLS")) {
            throw new IOException("it speaks TLS; set redis.tls.* at all shards");
        }
        if (reply instanceof Reply.Failure
                && usual.isPresent()
                && configuration.isSet(Setting.SHARD_USER)) {
            var _ = connection.call("AUTH", DEFAULT_USER, usual.get());
        }
    }

    private Optional<String> password() {
        return configuration
                .get(Setting.SHARD_PASSWORD_FILE)
                .map(file -> PasswordFile.demand("shard.password-file", file));
    }

    /// The private authority of the Redis ports: the configured one, or else that of the peers if
    /// it has signed the certificate of this node's port.
    private Optional<Path> authority() throws IOException {
        var named = configuration.get(Setting.SHARD_TLS_CA);
        var certificate = configuration.get(Setting.REDIS_TLS_CERTIFICATE);
        var peers = configuration.get(Setting.PEER_TLS_CA);
        return named.isEmpty()
                        && certificate.isPresent()
                        && peers.isPresent()
                        && Tls.isSignedForPeers(certificate.get(), peers.get())
                ? peers
                : named;
    }

    /// Expects TLS at the other shards if this node's own port has it.
    private Optional<SSLContext> tls(Optional<Path> authority) throws IOException {
        var certificate = configuration.get(Setting.REDIS_TLS_CERTIFICATE);
        var trusted = authority.or(() -> certificate);
        return trusted.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        Tls.toNodes(
                                "shard.tls.",
                                trusted,
                                certificate.filter(
                                        _ -> configuration.get(Setting.REDIS_TLS_CA).isPresent()),
                                configuration.get(Setting.REDIS_TLS_KEY)));
    }
}
