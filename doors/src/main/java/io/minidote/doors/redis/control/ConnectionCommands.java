package io.minidote.doors.redis.control;

import static io.minidote.doors.redis.connection.ConnectionGroup.CONNECTION;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Databases;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.connection.Connection;
import io.minidote.doors.redis.connection.ConnectionStep;
import io.minidote.doors.redis.protocol.Answer;
import java.util.List;

/// The commands with which a connection begins.
public final class ConnectionCommands {

    public static final List<Command> COMMANDS =
            List.of(
                    CONNECTION.talk(
                            "ping [message]",
                            Manner.ANSWERS,
                            "Returns PONG or the message; LOADING until this replica serves clients.",
                            ConnectionCommands::ping,
                            new Fact.InScript((_, request) ->
                                    request.size() > 1
                                            ? new Answer.Bulk(request.word(1))
                                            : Answer.PONG),
                            Trait.FOR_SUBSCRIBERS),
                    CONNECTION.talk(
                            "echo message",
                            "Returns the message.",
                            ConnectionCommands::echo,
                            new Fact.InScript((_, request) -> new Answer.Bulk(request.word(1)))),
                    CONNECTION.flow(
                            "auth [username] password",
                            Manner.GREETS,
                            "Logs in; without a name as the user default.",
                            ConnectionStep.of((connection, request) ->
                                    connection.authentication().auth(request)),
                            Trait.SECRET),
                    CONNECTION.talk(
                            "select index",
                            "Chooses the database, and so the bucket of that name.",
                            ConnectionCommands::select,
                            Trait.CHOOSES_DATABASE));

    private ConnectionCommands() {}

    public static Answer ping(Connection connection, Request request) {
        return switch (request.size()) {
            case 1 -> connection.isSubscriber() ? heard(Bytes.EMPTY) : Answer.PONG;
            case 2 ->
                    connection.isSubscriber()
                            ? heard(request.word(1))
                            : new Answer.Bulk(request.word(1));
            default -> Errors.wrongArity("ping");
        };
    }

    /// PONG among messages.
    private static Answer heard(Bytes message) {
        return new Answer.Many(List.of(Answer.bulk("pong"), new Answer.Bulk(message)));
    }

    static Answer echo(Connection connection, Request request) {
        return new Answer.Bulk(request.word(1));
    }

    static Answer select(Connection connection, Request request) {
        var wrong = Databases.wrongIndex(request, request.word(1));
        if (wrong.isPresent()) {
            return wrong.get();
        }
        connection.clientInfo().database = (int) request.word(1).integer().getAsLong();
        return Answer.OK;
    }
}
