package io.minidote.migration.importing;

import io.minidote.client.CommandFailed;
import io.minidote.client.ExitCode;
import io.minidote.client.NodeAccess;
import io.minidote.client.PasswordFile;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options for logging in to a Redis or Valkey.
final class SourceAccess {

    private static final Pattern ADDRESS =
            Pattern.compile(
                    "(?:redis|valkey)(?<tls>s?)://(?:(?:(?<user>[^:]*):)?(?<secret>.*)@)?(?<host>[\\w.-]+|\\[[\\w:.%]+])(?::(?<port>\\d{1,5}))?(?:/0?)?",
                    Pattern.CASE_INSENSITIVE);

    @Option(
            names = "--source-password-file",
            paramLabel = "FILE",
            description =
                    "A file whose first line is the password. Other users of this machine can read a password in the address.")
    private @Nullable Path passwordFile;

    @Option(
            names = "--source-tls-ca",
            paramLabel = "FILE",
            description =
                    "The authority of the source's certificate, in PEM (default: those of the Java runtime).")
    private @Nullable Path ca;

    @Option(
            names = "--source-tls-any-name",
            description = "Accept a certificate that does not name the host.")
    private boolean anyName;

    @Option(
            names = "--source-tls-certificate",
            paramLabel = "FILE",
            description = "A certificate in PEM to show to the source.")
    private @Nullable Path certificate;

    @Option(
            names = "--source-tls-key",
            paramLabel = "FILE",
            description = "The private key of that certificate.")
    private @Nullable Path key;

    /// As in `redis-cli -u`, a single word before the `@` is the password. With a password file it
    /// is the user. No error quotes the address.
    SourceServer server(String address) {
        if (address.matches("(?is)[^:]*sentinel[^:]*:.*")) {
            throw new CommandFailed(
                    ExitCode.USAGE,
                    "the source must be a server, not a name at Sentinel: `redis-cli -h SENTINEL -p 26379 SENTINEL GET-MASTER-ADDR-BY-NAME NAME` prints the host and port for redis://HOST:PORT");
        }
        var parts = ADDRESS.matcher(address);
        var port =
                !parts.matches()
                        ? 0
                        : parts.group("port") == null
                                ? 6379
                                : Integer.parseInt(parts.group("port"));
        if (port < 1 || port > 65_535) {
            throw new CommandFailed(
                    ExitCode.USAGE,
                    "the address of the source is not redis://HOST[:PORT] or rediss://HOST[:PORT], with an optional USER:PASSWORD@ before the host; all databases are imported");
        }
        var user = decoded(parts.group("user"));
        var password = decoded(parts.group("secret"));
        if (passwordFile != null) {
            user = parts.group("user") == null ? password : user;
            password = PasswordFile.demand("--source-password-file", passwordFile);
        }
        var isSecured = !parts.group("tls").isEmpty() || ca != null || certificate != null;
        return new SourceServer(
                parts.group("host"),
                port,
                user,
                password,
                isSecured
                        ? Optional.of(NodeAccess.tls("--source-tls-", ca, certificate, key))
                        : Optional.empty(),
                !anyName);
    }

    private static String decoded(@Nullable String part) {
        return part == null
                ? ""
                : URLDecoder.decode(
                        part.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"),
                        StandardCharsets.UTF_8);
    }
}
