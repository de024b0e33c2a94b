package io.minidote.client;

import io.minidote.node.Configuration;
import io.minidote.node.Setting;
import io.minidote.node.WrongConfiguration;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import javax.net.ssl.SSLContext;

/// The node that `minidote serve` would run with the settings found here. Commands on the same
/// machine reach it without options.
///
/// @param configuration from the file in the current folder or that of the installed service, and
///   from the environment
public record ConfiguredNode(Configuration configuration) {

    /// The option that names the file of the settings.
    public static final String OPTION = "--config";

    private static final Path SERVICE = Path.of("/etc/minidote", Configuration.FILE);
    private static final String LOOPBACK = "127.0.0.1";

    /// Returns nothing if the settings cannot be read, because they belong to another program or
    /// user.
    public static Optional<ConfiguredNode> find(Map<String, String> environment) {
        try {
            return Optional.of(load(environment, Files::isReadable));
        } catch (IOException | WrongConfiguration unreadable) {
            return Optional.empty();
        }
    }

    /// Whether a file or the environment describes a node, even with errors. A password alone is a
    /// login.
    static boolean hasSettings(Map<String, String> environment) {
        return Files.exists(Path.of(Configuration.FILE))
                || !Files.notExists(serviceFile(environment))
                || find(environment).isEmpty()
                || Setting.ALL.stream()
                        .filter(each -> each != Setting.REDIS_PASSWORD)
                        .filter(each -> each != Setting.REDIS_PASSWORD_FILE)
                        .anyMatch(each -> environment.containsKey(each.variable()));
    }

    /// @throws CommandFailed if the settings cannot be read
    static ConfiguredNode demand(Map<String, String> environment) {
        try {
            return load(environment, file -> !Files.notExists(file));
        } catch (IOException | WrongConfiguration unreadable) {
            throw new CommandFailed(
                    ExitCode.USAGE,
                    "the configured node is unknown, so name a node with --at: "
                            + unreadable.getMessage(),
                    unreadable);
        }
    }

    /// The node of `serve --config`.
    ///
    /// @throws CommandFailed if the settings cannot be read
    static ConfiguredNode named(Path file, Map<String, String> environment) {
        try {
            return load(Optional.of(file), environment);
        } catch (IOException | WrongConfiguration unreadable) {
            throw CommandFailed.usage(unreadable);
        }
    }

    /// The file that counts if the current folder has none.
    private static Path serviceFile(Map<String, String> environment) {
        var named = environment.getOrDefault(Configuration.DEFAULT_FILE, "");
        return named.isEmpty() ? SERVICE : Path.of(named);
    }

    /// @param counts whether to use the file of the installed service
    private static ConfiguredNode load(Map<String, String> environment, Predicate<Path> counts)
            throws IOException {
        return load(
                Optional.of(serviceFile(environment))
                        .filter(_ -> !Files.exists(Path.of(Configuration.FILE)))
                        .filter(counts),
                environment);
    }

    private static ConfiguredNode load(Optional<Path> file, Map<String, String> environment)
            throws IOException {
        // The node may have a larger heap than this command.
        var usual = Configuration.defaults();
        var memory =
                Map.of(
                        Setting.MEMORY_MAX.key(), usual.text(Setting.MEMORY_MAX),
                        Setting.MEMORY_RESERVE.key(), usual.text(Setting.MEMORY_RESERVE));
        return new ConfiguredNode(Configuration.load(Path.of(""), file, environment, memory));
    }

    /// Loopback if the node listens there; otherwise its first address.
    public String host() {
        var hosts = configuration.get(Setting.REDIS_HOST).strip().split("[ ,]+");
        return Arrays.stream(hosts)
                .map(host -> host.startsWith("-") ? host.substring(1) : host)
                .filter(Predicate.not(ConfiguredNode::isLoopback))
                .filter(_ -> Arrays.stream(hosts).noneMatch(ConfiguredNode::isLoopback))
                .findFirst()
                .orElse(LOOPBACK);
    }

    private static boolean isLoopback(String host) {
        return host.matches("\\*|0\\.0\\.0\\.0|127\\.0\\.0\\.1|localhost");
    }

    int port() {
        return configuration.get(Setting.REDIS_PORT);
    }

    /// Whether an address leads to this node, under any name of this machine.
    boolean listensAt(String host, int port) {
        if (port != port()) {
            return false;
        }
        if (host.equals(host())) {
            return true;
        }
        var named = new InetSocketAddress(host, port).getAddress();
        return named != null
                && Arrays.stream(configuration.get(Setting.REDIS_HOST).strip().split("[ ,]+"))
                        .map(own -> own.replaceFirst("^-", ""))
                        .anyMatch(own ->
                                own.matches("[0.:*]+")
                                        ? isOfThisMachine(named)
                                        : named.equals(
                                                new InetSocketAddress(own, port).getAddress()));
    }

    private static boolean isOfThisMachine(InetAddress address) {
        try {
            return address.isLoopbackAddress()
                    || NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException unknown) {
            return false;
        }
    }

    Optional<Path> certificate() {
        return configuration.get(Setting.REDIS_TLS_CERTIFICATE);
    }

    boolean hasTls() {
        return certificate().isPresent();
    }

    boolean wantsClientCertificate() {
        return hasTls() && configuration.get(Setting.REDIS_TLS_CA).isPresent();
    }

    /// Trusts only the certificate of this node. Presents it too if clients need one.
    Optional<SSLContext> tls() {
        var isAsked = wantsClientCertificate();
        var key = configuration.get(Setting.REDIS_TLS_KEY).filter(_ -> isAsked).orElse(null);
        return certificate()
                .map(own -> NodeAccess.tls("redis.tls.", own, isAsked ? own : null, key));
    }

    /// @throws CommandFailed if its file is unusable
    public Optional<String> password() {
        return configuration
                .get(Setting.REDIS_PASSWORD_FILE)
                .map(file -> PasswordFile.demand("redis.password-file", file))
                .or(() -> Optional.of(configuration.get(Setting.REDIS_PASSWORD)))
                .filter(each -> !each.isEmpty());
    }
}
