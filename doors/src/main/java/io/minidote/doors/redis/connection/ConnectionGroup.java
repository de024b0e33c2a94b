package io.minidote.doors.redis.connection;

import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Action;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.CommandGroup;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;

/// Makes the rows of one group of the command table, including commands about the connection and
/// the server.
public final class ConnectionGroup extends CommandGroup {

    public static final ConnectionGroup CONNECTION =
            new ConnectionGroup("connection", Fact.categories("connection"));

    /// The action of a command that uses only its connection.
    @FunctionalInterface
    public interface Talking {
        Answer answer(Connection connection, Request request);
    }

    public ConnectionGroup(String name, Fact... shared) {
        super(name, shared);
    }

    public ConnectionGroup(CommandGroup whole, Fact... more) {
        super(whole, more);
    }

    /// A command that uses only its connection.
    public Command talk(String usage, String summary, Talking talking, Fact... facts) {
        return talk(usage, Manner.TALKS, summary, talking, facts);
    }

    public Command talk(
            String usage, Manner manner, String summary, Talking talking, Fact... facts) {
        return row(usage, manner, Keys.NONE, summary, "", new Action.Talk(command(talking)), facts);
    }

    /// A command with subcommands that can also be used without one.
    public Command container(String name, String summary, Talking alone) {
        return row(
                name + " [subcommand [argument …]]",
                Manner.TALKS,
                Keys.NONE,
                summary,
                "",
                new Action.Contain(command(alone)));
    }

    /// Converts the action to the form of the table, where every caller is a connection.
    public static Command.Talking command(Talking talking) {
        return (caller, request) -> talking.answer((Connection) caller, request);
    }
}
