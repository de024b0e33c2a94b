package io.minidote.cli;

import io.minidote.link.tls.Tls;
import io.minidote.local.Reply;
import io.minidote.local.RespConnection;
import io.minidote.node.Configuration;
import io.minidote.node.Setting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/// Connects a node to the Redis port of another shard. Each connection reads the files again, so
/// renewed ones count.
record ShardLogin(Configuration configuration) {

    /// The time after which a silent shard counts as down.
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private static final String DEFAULT_USER = "default";

    /// @throws CommandFailed if a file in the settings is unusable
    static ShardLogin of(Configuration configuration) {
        var login = new ShardLogin(configuration);
        if (configuration.shards().isPresent()) {
            try {
                var _ = login.tls();
                var _ = login.password();
            } catch (IOException unusable) {
                throw new CommandFailed(
                        ExitCode.USAGE, String.valueOf(unusable.getMessage()), unusable);
            }
        }
        return login;
    }

    RespConnection connect(String host, int port) throws IOException {
        var tls = tls();
        return tls.isPresent()
                ? RespConnection.open(host, port, PATIENCE, tls.get(), checksName())
                : RespConnection.open(host, port, PATIENCE);
    }

    /// Falls back to the user `default`, because a new shard has no other. A failure shows in the
    /// reply to the next request.
    void logIn(RespConnection connection) throws IOException {
        var usual = new ConfiguredNode(configuration).password();
        var own = password().or(() -> usual);
        if (own.isPresent()
                && connection.call("AUTH", configuration.get(Setting.SHARD_USER), own.get())
                        instanceof Reply.Failure
                && usual.isPresent()
                && configuration.isSet(Setting.SHARD_USER)) {
            var _ = connection.call("AUTH", DEFAULT_USER, usual.get());
        }
    }

    private Optional<String> password() throws IOException {
        var file = configuration.get(Setting.SHARD_PASSWORD_FILE);
        if (file.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(DoorSecurity.firstLine(file.get()));
        } catch (IOException unreadable) {
            throw new IOException(
                    "shard.password-file is '%s': %s"
                            .formatted(file.get(), unreadable.getMessage()),
                    unreadable);
        }
    }

    /// Expects TLS at the other shards if this node's own port has it.
    private Optional<SSLContext> tls() throws IOException {
        var certificate = configuration.get(Setting.REDIS_TLS_CERTIFICATE);
        var trusted = configuration.get(Setting.SHARD_TLS_CA).or(() -> certificate);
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

    /// The node's own chain may contain a public authority, which also signs for strangers.
    private boolean checksName() throws IOException {
        if (configuration.get(Setting.SHARD_TLS_CA).isPresent()) {
            return false;
        }
        var chain =
                Files.readString(
                        configuration.get(Setting.REDIS_TLS_CERTIFICATE).orElseThrow(),
                        StandardCharsets.ISO_8859_1);
        return chain.indexOf("BEGIN CERTIFICATE") != chain.lastIndexOf("BEGIN CERTIFICATE");
    }
}
