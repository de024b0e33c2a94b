package io.minidote.migration.load;

import io.minidote.client.CommandFailed;
import io.minidote.client.ExitCode;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.client.Target;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.UUID;

/// What a server demands of its clients. Data is not copied to a server that demands less.
///
/// @param level what it allows a client that is connected, and has not logged in
public record Protection(Level level, boolean needsCertificate) {

    /// From the weakest to the strongest.
    public enum Level {
        OPEN("can read all keys"),
        LIMITED("can read only some keys"),
        LOGIN("can read nothing");

        private final String effect;

        Level(String effect) {
            this.effect = effect;
        }
    }

    public static final String ALLOW_OPEN = "--allow-open";

    public static final Protection NONE = new Protection(Level.OPEN, false);

    /// Ends the login of a connection, and tries a read.
    public static Protection of(RespConnection server) throws IOException {
        var needsCertificate = server.hasShownCertificate() && !admitsOthers(server);
        var _ = server.call("RESET");
        var reply = server.call("GET", UUID.randomUUID().toString());
        return new Protection(
                reply.failsWith("NOAUTH")
                        ? Level.LOGIN
                        : reply.failsWith("NOPERM") ? Level.LIMITED : Level.OPEN,
                needsCertificate);
    }

    /// Redis may ask for a certificate without needing it, or have a second port without TLS.
    private static boolean admitsOthers(RespConnection server) throws IOException {
        var demand = setting(server, "tls-auth-clients");
        return !demand.isEmpty() && !(demand.equals("yes") && setting(server, "port").equals("0"));
    }

    /// Empty if the server lacks or hides it.
    private static String setting(RespConnection server, String name) throws IOException {
        var reply = server.call("CONFIG", "GET", name);
        return reply instanceof Reply.Failure || reply.texts().isEmpty()
                ? ""
                : reply.texts().getLast();
    }

    /// The same on a new connection.
    public static Protection of(Target target) {
        try (var connection = target.connect()) {
            return of(connection);
        } catch (IOException lost) {
            throw CommandFailed.lost(lost, "nothing was changed");
        }
    }

    /// The demands of both.
    public Protection and(Protection other) {
        return new Protection(
                Collections.max(List.of(level, other.level)),
                needsCertificate || other.needsCertificate);
    }

    /// A login may replace a certificate. A certificate replaces no login, because it gives all of
    /// its holders the same rights.
    public boolean isWeakerThan(Protection other) {
        return level.compareTo(other.level) < 0 || other.needsCertificate && admitsStrangers();
    }

    /// Whether a client with neither a login nor a certificate can read keys.
    public boolean admitsStrangers() {
        return level != Level.LOGIN && !needsCertificate;
    }

    /// @param name of the server that has this protection
    /// @param remedy protects that server
    /// @throws CommandFailed if this protection is weaker than that of the data's source
    public void require(Protection source, String name, String remedy) {
        if (isWeakerThan(source)) {
            var atSource =
                    level.compareTo(source.level) < 0
                            ? "a client without a login %s at the source of the data, but"
                                    .formatted(source.level.effect)
                            : "a client needs a certificate at the source of the data, but anyone";
            throw new CommandFailed(
                    ExitCode.FAILED,
                    "nothing was changed: %s %s at %s. %s, or accept that with %s"
                            .formatted(atSource, level.effect, name, remedy, ALLOW_OPEN));
        }
    }
}
