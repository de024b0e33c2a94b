package io.minidote.doors.redis.control;

import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Databases;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.connection.ConnectionGroup;
import io.minidote.doors.redis.connection.ConnectionStep;
import java.util.List;

/// The commands that empty databases, a part at a time.
public final class FlushCommands {

    private static final ConnectionGroup SERVER = new ConnectionGroup("server");

    private static final String IN_PARTS =
            "removes what this replica has seen, in parts; concurrent updates survive, and updates"
                    + " made meanwhile may";

    private static final ConnectionStep FLUSH =
            ConnectionStep.of((connection, request) ->
                            connection.updates().flushDatabases(request, connection.thread()))
                    .withData()
                    .writing()
                    .changing(Databases::empty);

    public static final List<Command> COMMANDS =
            List.of(
                    SERVER.flow(
                            "flushdb [ASYNC|SYNC]",
                            Manner.TAKES,
                            "Deletes all keys of the database, and answers when they are gone.",
                            IN_PARTS,
                            FLUSH,
                            Trait.FOR_EVERY_SHARD,
                            Fact.categories("dangerous", "keyspace")),
                    SERVER.flow(
                            "flushall [ASYNC|SYNC]",
                            Manner.TAKES,
                            "Deletes all keys of all databases, and answers when they are gone.",
                            IN_PARTS,
                            FLUSH,
                            Trait.ALL_DATABASES,
                            Trait.FOR_EVERY_SHARD,
                            Fact.categories("dangerous", "keyspace")));

    private FlushCommands() {}
}
