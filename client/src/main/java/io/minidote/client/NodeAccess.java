package io.minidote.client;

import io.minidote.link.UnusableTls;
import io.minidote.link.tls.Tls;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The login options of all commands that connect to a node. There is no option for the password
/// itself, because other users of the machine can read command lines.
public final class NodeAccess {

    public static final String PASSWORD = "MINIDOTE_REDIS_PASSWORD";
    static final String PASSWORD_FILE = "MINIDOTE_REDIS_PASSWORD_FILE";

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description =
                    "The user to log in as (default: default). Its password is asked for, unless"
                            + " --password-file or "
                            + PASSWORD
                            + " in the environment has it.")
    private String user = "";

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description = "A file whose first line is the password.")
    private @Nullable Path passwordFile;

    @Option(names = "--tls", description = "Use TLS; rediss:// in --at does the same.")
    private boolean tls;

    @Option(
            names = "--tls-ca",
            paramLabel = "FILE",
            description =
                    "A file in PEM with the authority of the node's certificate, which may have any"
                            + " name (default: the authorities of the Java runtime, and the name is"
                            + " checked).")
    private @Nullable Path ca;

    @Option(
            names = "--tls-certificate",
            paramLabel = "FILE",
            description = "A file in PEM with a client certificate, if the node requires one.")
    private @Nullable Path certificate;

    @Option(
            names = "--tls-key",
            paramLabel = "FILE",
            description = "A file in PEM with the private key of that certificate.")
    private @Nullable Path key;

    /// The login of another server, with its own password. Its address names the user.
    ///
    /// @param isSecured whether it shares the files for TLS
    NodeAccess withPassword(Path file, boolean isSecured) {
        var other = new NodeAccess();
        other.passwordFile = file;
        if (isSecured) {
            other.ca = ca;
            other.certificate = certificate;
            other.key = key;
        }
        return other;
    }

    /// The same with a trusted certificate, if these options have a client certificate and no
    /// authority.
    NodeAccess trusting(Path trusted) {
        if (certificate == null || ca != null) {
            return this;
        }
        var other = new NodeAccess();
        other.ca = trusted;
        other.certificate = certificate;
        other.key = key;
        return other;
    }

    /// The same user and password for a server without TLS.
    NodeAccess withoutTls() {
        var other = new NodeAccess();
        other.user = user;
        other.passwordFile = passwordFile;
        return other;
    }

    Optional<String> user() {
        return Optional.of(user).filter(each -> !each.isEmpty());
    }

    /// The password from files and the environment.
    Optional<String> password(Map<String, String> environment) {
        var file =
                Optional.ofNullable(passwordFile)
                        .or(() ->
                                Optional.ofNullable(environment.get(PASSWORD_FILE)).map(Path::of));
        if (file.isEmpty() || passwordFile == null && environment.containsKey(PASSWORD)) {
            return Optional.ofNullable(environment.get(PASSWORD)).filter(each -> !each.isEmpty());
        }
        return Optional.of(PasswordFile.demand("the password file", file.get()));
    }

    /// Asks for the password at the terminal; empty if there is none.
    static Optional<String> ask(String user, String place) {
        var console = System.console();
        if (console == null || !console.isTerminal()) {
            return Optional.empty();
        }
        var typed = console.readPassword("Password of %s at %s: ", user, place);
        return Optional.ofNullable(typed).map(String::new);
    }

    /// Whether names in certificates are checked. Certificates of a private authority may have any
    /// name.
    boolean checksNames() {
        return ca == null;
    }

    /// @param asked whether the address requires TLS
    Optional<SSLContext> tls(boolean asked) {
        if (!asked && !tls && ca == null && certificate == null) {
            return Optional.empty();
        }
        return Optional.of(tls("--tls-", ca, certificate, key));
    }

    /// @param prefix of the options or settings that name the files
    /// @throws CommandFailed if a file is unusable
    public static SSLContext tls(
            String prefix, @Nullable Path ca, @Nullable Path certificate, @Nullable Path key) {
        try {
            return Tls.toNodes(
                    prefix,
                    Optional.ofNullable(ca),
                    Optional.ofNullable(certificate),
                    Optional.ofNullable(key));
        } catch (UnusableTls wrong) {
            throw CommandFailed.usage(wrong);
        }
    }
}
