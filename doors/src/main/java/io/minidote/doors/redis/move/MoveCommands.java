package io.minidote.doors.redis.move;

import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.CommandGroup;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.connection.Connection;
import io.minidote.doors.redis.connection.ConnectionGroup;
import io.minidote.doors.redis.connection.ConnectionStep;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.users.User;

/// MINIDOTE.MOVE
public final class MoveCommands {

    public static final Command COMMAND =
            new ConnectionGroup(CommandGroup.MINIDOTE)
                    .flow(
                            "minidote.move request [argument …]",
                            Command.Manner.SAVES,
                            "The requests of `minidote import` for a source that is a Minidote database,"
                                    + " for users with all rights.",
                            ConnectionStep.of(MoveCommands::begin).withData(),
                            Trait.SECRET,
                            Trait.OF_TOOLS);

    private MoveCommands() {}

    /// The requests wait for the replica, so each has a thread.
    private static void begin(Connection connection, Request request) {
        if (connection.login().now().filter(User::mayEverything).isEmpty()) {
            connection
                    .replyQueue()
                    .reply(new Answer.Failure("NOPERM a move needs a user with all rights"));
            return;
        }
        if (connection.login().isInner()) { // a move carries the Spring starter's signing keys
            connection.replyQueue().reply(new Answer.Failure("NOPERM a move needs the Redis port"));
            return;
        }
        var mover = connection.door().part(Mover.class, Mover::new);
        var reply = connection.blockingRequests().barrier();
        Thread.ofVirtual().name("minidote-move").start(() -> reply.accept(mover.answer(request)));
    }
}
