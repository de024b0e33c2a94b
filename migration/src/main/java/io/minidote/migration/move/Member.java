package io.minidote.migration.move;

import io.minidote.client.CommandFailed;
import io.minidote.client.ExitCode;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.migration.load.Overload;
import io.minidote.migration.move.Stopped.Cause;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The connection to one member of a shard. It is opened when it is needed.
///
/// It repeats a request after an [Overload]. Requests that are under way together may therefore run
/// in any order.
final class Member implements AutoCloseable {

    static final String MOVE = "MINIDOTE.MOVE";

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Access access;
    private final String name;
    private @Nullable RespConnection connection;
    private Consumer<String> note = _ -> {};

    /// The requests that [#receive] has not answered, and the replies that were read ahead for
    /// them.
    private final Deque<List<String>> requests = new ArrayDeque<>();

    private final Deque<Reply> replies = new ArrayDeque<>();

    /// Ends the wait for replies, if it is earlier than [#PATIENCE].
    private @Nullable Deadline deadline;

    /// @param name its database and shard, for messages
    Member(Access access, String name) {
        this.access = access;
        this.name = name;
    }

    void reportTo(Consumer<String> receiver) {
        note = text -> receiver.accept(name + ": " + text);
    }

    void limit(@Nullable Deadline until) {
        deadline = until;
    }

    private RespConnection connection() throws IOException {
        if (connection == null) {
            try {
                connection = access.connect().inBytes();
            } catch (CommandFailed failed) {
                if (failed.exitCode() != ExitCode.UNREACHABLE) {
                    throw failed;
                }
                throw new IOException(failed.getMessage(), failed);
            }
        }
        return connection;
    }

    void send(List<String> words) throws Stopped {
        try {
            connection().send(words);
            connection().flush();
            requests.add(words);
        } catch (IOException failed) {
            throw lost(failed);
        }
    }

    Reply receive() throws Stopped {
        try {
            var request = requests.remove();
            var first =
                    replies.isEmpty()
                            ? connection().waiting(patience()).receive()
                            : replies.remove();
            var reply = Overload.outlast(first, patience(), note, () -> repeat(request));
            if (reply instanceof Reply.Failure(var error)) {
                throw refusal(error);
            }
            return reply;
        } catch (IOException failed) {
            throw lost(failed);
        }
    }

    private Duration patience() {
        return deadline == null ? PATIENCE : deadline.left().plusMillis(1);
    }

    /// It keeps the connection, because a new one may lead to another member.
    private Reply repeat(List<String> request) throws IOException {
        while (replies.size() < requests.size()) {
            replies.add(connection().waiting(patience()).receive());
        }
        return connection().waiting(patience()).call(request);
    }

    Reply call(String... words) throws Stopped {
        send(List.of(words));
        return receive();
    }

    private Stopped refusal(String error) {
        if (error.startsWith("ERR unknown command")) {
            return new Stopped(
                    Cause.EARLIER_RELEASE,
                    this + " knows no moves: it is no node of release 0.8 or later");
        }
        var cause =
                switch (error.split(" ", 2)[0]) {
                    case "STOPPED" -> Cause.LOST;
                    case "LOADING" -> Cause.LOADING;
                    case "NOTFILLING", "ENDED" -> Cause.OVERTAKEN;
                    case "POSITION" -> Cause.GAP;
                    default -> Overload.marks(error) ? Cause.LOST : Cause.REFUSED;
                };
        return new Stopped(cause, "%s answered: %s".formatted(this, error));
    }

    private Stopped lost(IOException failed) {
        return new Stopped(
                Cause.LOST,
                failed instanceof SocketTimeoutException && deadline != null
                        ? "%s has not answered within %s".formatted(this, deadline)
                        : "the connection to %s failed: %s".formatted(this, failed.getMessage()));
    }

    /// Drops the replies that are under way. The next request connects again.
    @Override
    public void close() {
        requests.clear();
        replies.clear();
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
