package io.minidote.doors.redis.connection;

import io.minidote.clock.VectorClock;
import io.minidote.doors.redis.client.Connected;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.CommandGroup;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.move.MoveStep;
import io.minidote.replica.ClientCallback;
import io.minidote.replica.ReplicaAccess;
import io.minidote.replica.Response;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// MINIDOTE.WRITES: ends the writes of a node's clients, so that another server can take over.
public final class WriteSwitch {

    public static final Command COMMAND =
            new ConnectionGroup(CommandGroup.MINIDOTE)
                    .flow(
                            "minidote.writes ON|OFF",
                            Command.Manner.SAVES,
                            "After OFF, this node refuses writes until ON, also after a restart. Redis clients get `READONLY`. "
                                    + "OFF is answered when the writes that had begun are done.",
                            ConnectionStep.of(WriteSwitch::set).withData(),
                            Trait.OF_TOOLS);

    private static final Duration AGAIN = Duration.ofMillis(1);
    private static final int ATTEMPTS = 10_000;

    private WriteSwitch() {}

    private static void set(Connection connection, Request request) {
        var isOff = request.keyword(1).equals("OFF");
        if (!isOff && !request.keyword(1).equals("ON")) {
            connection.replyQueue().reply(Errors.SYNTAX);
            return;
        }
        var reply = connection.blockingRequests().barrier();
        var replica = connection.door().replica();
        replica.update(
                VectorClock.EMPTY,
                Instant.now().plus(AGAIN.multipliedBy(ATTEMPTS)),
                MoveStep.readOnly(isOff),
                new ClientCallback(
                        connection.channel(),
                        response -> {
                            if (isOff && response instanceof Response.Updated) {
                                connection.thread().execute(() -> awaitWrites(connection, reply));
                            } else {
                                reply.accept(Errors.of(response));
                            }
                        }));
        replica.flush();
    }

    /// The writer takes no further write, but the group of strong keys may still have some.
    private static void awaitWrites(Connection connection, Consumer<Answer> reply) {
        var others =
                connection.door().connections().stream()
                        .filter(each -> each != connection)
                        .map(each -> {
                            var done = new CompletableFuture<Answer>();
                            each.thread().execute(() -> awaitReplies(each, done, ATTEMPTS));
                            return done;
                        })
                        .toArray(CompletableFuture<?>[]::new);
        var _ =
                CompletableFuture.allOf(others)
                        .thenCompose(_ -> awaitGroup(connection.door().replica()))
                        .exceptionally(_ ->
                                Answer.error(
                                        "writes are refused, but some clients still have unanswered requests"))
                        .thenAccept(reply);
    }

    /// A blocked pop is ended, because a push at another node would let it write.
    private static void awaitReplies(
            Connected connection, CompletableFuture<Answer> done, int attempts) {
        if (connection.endWrites()) {
            done.complete(Answer.OK);
        } else if (attempts == 0) {
            done.cancel(false);
        } else {
            var _ =
                    connection
                            .channel()
                            .eventLoop()
                            .schedule(
                                    () -> awaitReplies(connection, done, attempts - 1),
                                    AGAIN.toNanos(),
                                    TimeUnit.NANOSECONDS);
        }
    }

    /// Follows the strong writes of HTTP and Java. Without a quorum none of them is acknowledged.
    private static CompletableFuture<Answer> awaitGroup(ReplicaAccess replica) {
        var done = new CompletableFuture<Answer>();
        replica.newest(_ -> done.complete(Answer.OK));
        return done;
    }
}
