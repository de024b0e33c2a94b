package io.minidote.doors.redis.control;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.access.RequestAccess;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.CommandGroup;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.connection.Connection;
import io.minidote.doors.redis.connection.ConnectionGroup;
import io.minidote.doors.redis.connection.ConnectionStep;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.users.Access.ChannelUse;
import io.minidote.transaction.Announcement;
import java.util.List;

/// MINIDOTE.RELAY, by which a node of another shard receives the messages of this one.
public final class Relay {

    public static final Command COMMAND =
            new ConnectionGroup(CommandGroup.MINIDOTE)
                    .flow(
                            "minidote.relay",
                            Command.Manner.SUBSCRIBES,
                            "For nodes of other shards: sends channel and text of each PUBLISH in this shard, until the connection closes.",
                            ConnectionStep.alone(Relay::begin),
                            new Fact.Channels(_ -> List.of(new ChannelUse(Bytes.of("*"), true))),
                            Trait.OF_TOOLS);

    private Relay() {}

    private static Answer begin(Connection connection, Request request) {
        var access = new RequestAccess(COMMAND, request);
        var subscriptions = connection.door().subscriptions();
        if (subscriptions.beginRelay(connection, message -> send(message, connection, access))) {
            var _ =
                    connection
                            .channel()
                            .closeFuture()
                            .addListener(_ -> subscriptions.endRelay(connection));
        }
        return Answer.OK;
    }

    /// Closes the connection if its user has lost the right since.
    private static void send(Announcement message, Connection connection, RequestAccess access) {
        if (connection.login().now().filter(user -> user.denies(access).isEmpty()).isEmpty()) {
            connection.close();
            return;
        }
        var push = new Answer.Push(Answer.bytes(List.of(message.channel(), message.text())));
        connection
                .outgoing()
                .hear(push, message.channel().weight() + message.text().weight(), () -> true);
    }
}
