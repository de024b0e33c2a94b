package io.minidote.migration.importing;

import io.minidote.client.ConnectionFailure;
import io.minidote.client.InfoFields;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.doors.redis.rdb.BadInput;
import io.minidote.migration.load.Protection;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/// The address of a running Redis or Valkey, and the way to log in.
///
/// @param user empty for the default user
/// @param password empty if there is none
record SourceServer(
        String host,
        int port,
        String user,
        String password,
        Optional<SSLContext> tls,
        boolean checksName) {

    /// A source pings its replicas every ten seconds.
    static final Duration PATIENCE = Duration.ofSeconds(60);

    /// Another server with the same login.
    SourceServer at(String otherHost, int otherPort) {
        return new SourceServer(otherHost, otherPort, user, password, tls, checksName);
    }

    RespConnection connect() throws IOException {
        var connection = RespConnection.open(host, port, PATIENCE, tls, checksName);
        try {
            // The error is not shown, because it may quote a part of the password.
            if (!(user.isEmpty() && password.isEmpty())
                    && connection.call(
                                    user.isEmpty()
                                            ? List.of("AUTH", password)
                                            : List.of("AUTH", user, password))
                            instanceof Reply.Failure) {
                throw new ImportFailed(this + " refused the user or the password");
            }
            return connection.inBytes();
        } catch (IOException | RuntimeException failed) {
            connection.close();
            throw failed;
        }
    }

    Protection protection() {
        try (var connection = RespConnection.open(host, port, PATIENCE, tls, checksName)) {
            return Protection.of(connection);
        } catch (IOException lost) {
            throw unreachable(lost);
        }
    }

    /// Sends a request that must succeed.
    Reply call(RespConnection connection, String... words) throws IOException {
        var reply = connection.call(words);
        if (reply instanceof Reply.Failure(var error)) {
            throw refusal(words[0], error);
        }
        return reply;
    }

    /// For a command that the source may lack or forbid.
    ///
    /// @throws IOException if its error is a passing one
    static Reply callOptional(RespConnection connection, String... words) throws IOException {
        var reply = connection.call(words);
        if (reply instanceof Reply.Failure(var error)) {
            requireLasting(error);
        }
        return reply;
    }

    private static void requireLasting(String error) throws IOException {
        if (error.matches("(LOADING|BUSY|NOMASTERLINK|MASTERDOWN) .*")) {
            throw new IOException(error);
        }
    }

    /// @throws IOException if the error is a passing one
    ImportFailed refusal(String command, String error) throws IOException {
        requireLasting(error);
        return new ImportFailed(
                error.startsWith("NOAUTH")
                        ? this + " wants a password: see --source-password-file"
                        : "%s refused %s: %s".formatted(this, command, error));
    }

    InfoFields info(RespConnection connection) throws IOException {
        return InfoFields.of(call(connection, "INFO").text());
    }

    ImportFailed unreachable(IOException cause) {
        return new ImportFailed(
                ImportFailed.Reason.UNREACHABLE,
                "the connection to %s failed: %s".formatted(this, whyUnreachable(cause)));
    }

    static String whyUnreachable(IOException cause) {
        return new ConnectionFailure(cause)
                .ofTls("--source-tls-ca", "--source-tls-certificate")
                .orElseGet(() -> why(cause));
    }

    /// The reason why the connection of a replica has ended. A source that overruns its buffer
    /// tells only its log.
    String whyEnded(IOException cause) {
        if (cause instanceof EOFException || cause instanceof SocketException) {
            try (var connection = connect()) {
                var info = info(connection);
                // Redis 7.0 has no such counter. A server that becomes a replica closes its own
                // replicas.
                if (info.number(
                                "client_output_buffer_limit_disconnections",
                                info.text("role").equals("master") ? 1 : 0)
                        > 0) {
                    return why(cause)
                            + ", perhaps because the source's output buffer for replicas overran; its log tells. `CONFIG SET client-output-buffer-limit \"replica 0 0 0\"` lifts that limit";
                }
            } catch (IOException | ImportFailed _) {
                // The source itself is gone.
            }
        }
        return why(cause);
    }

    /// The same as a failure.
    ImportFailed ended(IOException cause) {
        var why = whyEnded(cause);
        return why.equals(why(cause)) ? unreachable(cause) : unreachable(new IOException(why));
    }

    static String why(IOException cause) {
        return switch (cause) {
            case EOFException _ -> "it was closed";
            case UnknownHostException _ -> "the host is unknown";
            default -> String.valueOf(cause.getMessage());
        };
    }

    ImportFailed sent(BadInput wrong) {
        return new ImportFailed(
                ImportFailed.Reason.BAD_DATA,
                "%s sent bad data %s".formatted(this, wrong.getMessage()));
    }

    @Override
    public String toString() {
        return "the source " + host + ":" + port;
    }
}
