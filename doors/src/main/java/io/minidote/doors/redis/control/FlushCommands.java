package io.minidote.doors.redis.control;

import io.minidote.doors.redis.client.DoorContext;
import io.minidote.doors.redis.command.Attempt;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Databases;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.connection.ConnectionGroup;
import io.minidote.doors.redis.connection.ConnectionStep;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.Writing;
import java.util.List;

/// The commands that empty databases, a part at a time.
public final class FlushCommands {

    private static final ConnectionGroup SERVER = new ConnectionGroup("server");

    private static final String IN_PARTS =
            "removes what this replica has seen, in parts; concurrent updates survive, and updates during the flush may survive";

    private static final ConnectionStep FLUSH =
            ConnectionStep.of((connection, request) ->
                            connection.updates().flushDatabases(request, connection.thread()))
                    .withData()
                    .writing()
                    .changing(FlushCommands::inTransaction);

    public static final List<Command> COMMANDS =
            List.of(
                    SERVER.flow(
                            "flushdb [ASYNC|SYNC]",
                            Manner.TAKES,
                            "Deletes all keys of the database, and answers when they are gone.",
                            IN_PARTS,
                            FLUSH,
                            Trait.FOR_EVERY_SHARD,
                            Trait.ONLY_AT_HUBS,
                            Fact.categories("dangerous", "keyspace")),
                    SERVER.flow(
                            "flushall [ASYNC|SYNC]",
                            Manner.TAKES,
                            "Deletes all keys of all databases, and answers when they are gone.",
                            IN_PARTS,
                            FLUSH,
                            Trait.ALL_DATABASES,
                            Trait.FOR_EVERY_SHARD,
                            Trait.ONLY_AT_HUBS,
                            Fact.categories("dangerous", "keyspace")));

    private FlushCommands() {}

    private static Answer inTransaction(Writing writing, Request request) {
        var first = writing.next();
        var answer = Databases.empty(writing, request);
        // Interactive and strong transactions have no final dots yet.
        if (!writing.next().equals(first)
                && !Attempt.isInteractive(writing)
                && !writing.conditions().isStrong()) {
            DoorContext.of(request).invalidations().flushesAt(first);
        }
        return answer;
    }
}
