package io.minidote.doors.redis.connection;

import io.minidote.clock.VectorClock;
import io.minidote.doors.redis.client.DoorContext;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.CommandGroup;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.move.MoveStep;
import io.minidote.replica.ClientCallback;
import io.minidote.replica.Response;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// MINIDOTE.WRITES: ends the writes of a node's clients, so that another server can take over.
public final class WriteSwitch {

    public static final Command COMMAND =
            new ConnectionGroup(CommandGroup.MINIDOTE)
                    .flow(
                            "minidote.writes ON|OFF",
                            Command.Manner.SAVES,
                            "After OFF, this node refuses writes until ON, also after a restart. Redis clients get `READONLY`. "
                                    + "OFF takes effect behind all accepted writes.",
                            ConnectionStep.of(WriteSwitch::set).withData(),
                            Trait.OF_TOOLS,
                            Trait.OF_NODE);

    /// Accepted writes that take longer are refused like later ones.
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private WriteSwitch() {}

    private static void set(Connection connection, Request request) {
        var isOff = request.keyword(1).equals("OFF");
        if (!isOff && !request.keyword(1).equals("ON")) {
            connection.replyQueue().reply(Errors.SYNTAX);
            return;
        }
        var reply = connection.blockingRequests().barrier();
        var answer =
                isOff
                        ? connection.door().acceptedWrites().holding(() -> endWrites(connection))
                        : store(connection, false).thenApply(Errors::of);
        var _ = answer.thenAccept(reply);
    }

    private static CompletableFuture<Answer> endWrites(Connection connection) {
        var door = connection.door();
        return door.acceptedWrites()
                .settle()
                .completeOnTimeout(null, PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
                .thenCompose(_ -> store(connection, true))
                .thenCompose(response ->
                        response instanceof Response.Updated
                                ? endWaits(door)
                                : CompletableFuture.completedFuture(Errors.of(response)));
    }

    /// HTTP and Java are not held, so the group of strong keys may have got further writes.
    private static CompletableFuture<Answer> endWaits(DoorContext door) {
        door.connections().forEach(each -> each.thread().execute(each::endBlockedWrite));
        // Sentinel clients that ask after the OK get a writable member.
        var found = door.nodeInfo().findWritableMember();
        // Relayed clients write at the primary until they are back.
        var recalled =
                door.allConnections().stream()
                        .map(each -> ((Connection) each).moves().recall(PATIENCE))
                        .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(
                        found, CompletableFuture.allOf(recalled), door.acceptedWrites().settle())
                .thenApply(_ -> Answer.OK);
    }

    private static CompletableFuture<Response> store(Connection connection, boolean isOff) {
        var response = new CompletableFuture<Response>();
        var replica = connection.door().replica();
        connection
                .thread()
                .execute(() -> {
                    replica.update(
                            VectorClock.EMPTY,
                            Instant.now().plus(PATIENCE),
                            MoveStep.readOnly(isOff),
                            new ClientCallback(connection.channel(), response::complete));
                    replica.flush();
                });
        return response;
    }
}
