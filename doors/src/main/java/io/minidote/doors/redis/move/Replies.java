package io.minidote.doors.redis.move;

import io.minidote.clock.VectorClock;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.move.MoveIntent;
import io.minidote.replica.Intent;
import io.minidote.replica.ReplicaAccess;
import io.minidote.replica.Response;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Asks a replica, and waits for its responses. For virtual threads.
record Replies(ReplicaAccess replica) {

    private static final Duration PATIENCE = Duration.ofSeconds(10);

    /// The pause before a request is repeated.
    static final Duration RETRY = Duration.ofMillis(10);

    /// Ends a request of the importer with an error.
    static final class Failed extends RuntimeException {
        private static final long serialVersionUID = 1;

        final transient Answer answer;

        Failed(Answer answer) {
            this.answer = answer;
        }

        Failed(String why) {
            this(Answer.error(why));
        }
    }

    static Instant deadline() {
        return Instant.now().plus(PATIENCE);
    }

    /// Queues an update. Call [ReplicaAccess#flush] after the last of several.
    CompletableFuture<Response> queue(Intent intent) throws InterruptedException {
        return ask(answer ->
                replica.update(VectorClock.EMPTY, deadline(), new MoveIntent(intent), answer));
    }

    /// Runs an update, and returns its result.
    Object update(Intent intent) throws InterruptedException {
        var response = queue(intent);
        replica.flush();
        return result(response.join());
    }

    /// Repeats a request while the queue is full.
    CompletableFuture<Response> ask(Consumer<Consumer<Response>> request)
            throws InterruptedException {
        var deadline = deadline();
        while (true) {
            var response = new CompletableFuture<Response>();
            request.accept(response::complete);
            if (!(response.getNow(null) instanceof Response.Busy busy && busy.isQueueFull())
                    || Instant.now().isAfter(deadline)) {
                return response;
            }
            replica.flush();
            Thread.sleep(RETRY);
        }
    }

    static Object result(Response response) {
        if (response instanceof Response.Updated(_, var result)) {
            return result;
        }
        throw new Failed(Errors.of(response));
    }
}
