package io.minidote.migration.importing;

import io.minidote.client.CommandFailed;
import io.minidote.client.ExitCode;
import io.minidote.client.RespConnection;
import io.minidote.client.Target;
import io.minidote.migration.load.Progress;
import io.minidote.migration.move.Access;
import io.minidote.migration.move.DatabaseMove;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLException;
import picocli.CommandLine.ParseResult;

/// A source that is a Minidote database: hands the logins and options to a [DatabaseMove].
record MinidoteSource(SourceServer server, Target target, ParseResult typed, Progress progress) {

    private record Old(SourceServer server) implements Access {
        @Override
        public RespConnection connect() throws IOException {
            try {
                return server.connect();
            } catch (ImportFailed refused) {
                throw new CommandFailed(
                        ExitCode.FAILED,
                        "%s:%d refused the user or the password".formatted(host(), port()),
                        refused);
            } catch (SSLException failed) {
                throw new IOException(SourceServer.whyUnreachable(failed), failed);
            }
        }

        @Override
        public Access at(String host, int port) {
            return new Old(server.at(host, port));
        }

        @Override
        public String host() {
            return server.host();
        }

        @Override
        public int port() {
            return server.port();
        }
    }

    private record New(Target target) implements Access {
        @Override
        public RespConnection connect() {
            return target.connect();
        }

        @Override
        public Access at(String host, int port) {
            return new New(target.atShard(host, port));
        }

        @Override
        public String host() {
            return address().host();
        }

        @Override
        public int port() {
            return address().port();
        }

        private Target.Address address() {
            return target.addresses(Map.of(), false).getFirst();
        }
    }

    static boolean isAt(SourceServer server) {
        try (var connection = server.connect()) {
            return !server.info(connection).text("minidote_version").isEmpty();
        } catch (IOException lost) {
            throw server.unreachable(lost);
        }
    }

    /// Ends a move to or from this database, without a source.
    static void abandonAt(Target target, boolean force, Progress progress) {
        DatabaseMove.abandon(new New(target), force)
                .ifPresent(result -> progress.say("%s", result));
    }

    private DatabaseMove move() {
        return new DatabaseMove(
                new Old(server),
                new New(target),
                new Remedy(server, typed)::command,
                text -> progress.note("%s", text));
    }

    void follow(boolean flush) throws InterruptedException {
        progress.say("%s", move().follow(flush));
    }

    void abandon(boolean force) {
        progress.say("%s", move().abandon(force));
    }

    /// @param publish a shell command, or empty
    void switchOver(Duration timeout, Duration pause, String publish, boolean force) {
        var isPublished = new AtomicBoolean(true);
        var options =
                new DatabaseMove.Options(
                        timeout, pause, () -> isPublished.set(run(publish)), force);
        progress.say("%s", move().switchOver(options));
        if (!isPublished.get()) {
            throw new CommandFailed(
                    ExitCode.FAILED, "the switch is done, but the command of --publish failed");
        }
    }

    private static boolean run(String command) {
        try {
            return Switchover.publish(command);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
