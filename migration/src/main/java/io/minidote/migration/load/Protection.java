package io.minidote.migration.load;

import io.minidote.client.CommandFailed;
import io.minidote.client.ExitCode;
import io.minidote.client.RespConnection;
import io.minidote.client.Target;
import java.io.IOException;
import java.util.Comparator;
import java.util.UUID;
import java.util.function.BinaryOperator;

/// What a server allows a client without a login, from the weakest protection to the strongest.
/// Data is not copied to a server with a weaker one.
public enum Protection {
    OPEN("can read all keys"),
    LIMITED("can read only some keys"),
    LOGIN("can read nothing");

    public static final String ALLOW_OPEN = "--allow-open";

    public static final BinaryOperator<Protection> STRONGER =
            BinaryOperator.maxBy(Comparator.naturalOrder());

    private final String effect;

    Protection(String effect) {
        this.effect = effect;
    }

    /// Ends the login of a connection, and tries a read.
    public static Protection of(RespConnection server) throws IOException {
        var _ = server.call("RESET");
        var reply = server.call("GET", UUID.randomUUID().toString());
        return reply.failsWith("NOAUTH") ? LOGIN : reply.failsWith("NOPERM") ? LIMITED : OPEN;
    }

    /// The same on a new connection.
    public static Protection of(Target target) {
        try (var connection = target.connect()) {
            return of(connection);
        } catch (IOException lost) {
            throw CommandFailed.lost(lost, "nothing was changed");
        }
    }

    public boolean isWeakerThan(Protection other) {
        return compareTo(other) < 0;
    }

    /// @param name of the server that has this protection
    /// @param remedy protects that server
    /// @throws CommandFailed if this protection is weaker than that of the data's source
    public void require(Protection source, String name, String remedy) {
        if (isWeakerThan(source)) {
            throw new CommandFailed(
                    ExitCode.FAILED,
                    "nothing was changed: a client without a login %s at the source of the data, but %s at %s. %s, or accept that with %s"
                            .formatted(source.effect, effect, name, remedy, ALLOW_OPEN));
        }
    }
}
