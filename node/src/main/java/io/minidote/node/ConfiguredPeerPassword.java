package io.minidote.node;

import static io.minidote.runtime.NodeLog.LOG;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;

/// The password that peers without TLS prove: `peer.password`, or else that of the clients.
final class ConfiguredPeerPassword implements Supplier<String> {

    private final Path file;
    private volatile String latest;

    private ConfiguredPeerPassword(Path file) throws IOException {
        this.file = file;
        latest = PasswordLine.read(file);
    }

    /// Empty if the node has no password, no peers, or TLS between them.
    ///
    /// @throws WrongConfiguration if the file is unusable
    static Optional<Supplier<String>> of(Configuration configuration) {
        if (!configuration.linked()
                || configuration.get(Setting.PEER_TLS_CERTIFICATE).isPresent()) {
            return Optional.empty();
        }
        return of(configuration, Setting.PEER_PASSWORD, Setting.PEER_PASSWORD_FILE)
                .or(() -> of(configuration, Setting.REDIS_PASSWORD, Setting.REDIS_PASSWORD_FILE));
    }

    private static Optional<Supplier<String>> of(
            Configuration configuration, Setting<String> inline, Setting<Optional<Path>> inFile) {
        var file = configuration.get(inFile);
        if (file.isEmpty()) {
            var password = configuration.get(inline);
            return password.isEmpty() ? Optional.empty() : Optional.of(() -> password);
        }
        try {
            return Optional.of(new ConfiguredPeerPassword(file.get()));
        } catch (IOException unreadable) {
            throw new WrongConfiguration(
                    "%s is '%s': %s".formatted(inFile, file.get(), unreadable.getMessage()));
        }
    }

    /// Reads the file again. While it is unusable, the latest password stays valid.
    @Override
    public String get() {
        try {
            latest = PasswordLine.read(file);
        } catch (IOException unreadable) {
            LOG.debug("the password for peers stays unchanged: {}", unreadable.getMessage());
        }
        return latest;
    }
}
