package io.minidote.migration.load;

import io.minidote.budget.HeapFull;
import io.minidote.client.Reply;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// The refusals of a node that lacks memory for a while, as during a snapshot of a huge key. The
/// request has not run, so it can be repeated.
public final class Overload {

    /// The longest wait for one request.
    public static final Duration PATIENCE = Duration.ofMinutes(1);

    /// Each refusal for heap costs the node a collection.
    public static final Duration PAUSE = Duration.ofMillis(500);

    /// Sends a request again, and returns its reply.
    public interface Repetition<E extends Exception> {
        Reply run() throws E;
    }

    private Overload() {}

    public static boolean marks(String error) {
        return error.startsWith("BUSY ")
                || error.startsWith("ERR ") && error.contains(HeapFull.WHY);
    }

    public static boolean marks(Reply reply) {
        return reply instanceof Reply.Failure(var error) && marks(error);
    }

    /// The message about a wait.
    public static String note(String error) {
        return "waiting for the node: " + error;
    }

    /// Returns the first other reply to a request, or its last refusal within `patience`.
    public static <E extends Exception> Reply outlast(
            Reply first, Duration patience, Consumer<String> note, Repetition<E> again) throws E {
        if (!(first instanceof Reply.Failure(var error) && marks(error))) {
            return first;
        }
        note.accept(note(error));
        var end = System.nanoTime() + patience.minus(PAUSE).toNanos();
        var reply = first;
        while (marks(reply)
                && System.nanoTime() - end < 0
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(PAUSE.toNanos());
            reply = again.run();
        }
        return reply;
    }
}
