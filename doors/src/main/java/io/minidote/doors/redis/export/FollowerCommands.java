package io.minidote.doors.redis.export;

import io.minidote.doors.redis.client.DoorContext;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.CommandGroup;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.connection.Connection;
import io.minidote.doors.redis.connection.ConnectionGroup;
import io.minidote.doors.redis.connection.ConnectionStep;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.types.RdbOutput.Dialect;
import io.minidote.doors.users.User;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/// The commands with which Redis and `minidote export` fetch the data.
public final class FollowerCommands {

    /// Each follower keeps a view, and so the data that was replaced since.
    private static final int MOST = 4;

    private static final ConnectionGroup SERVER = new ConnectionGroup("server");
    private static final ConnectionGroup MINIDOTE = new ConnectionGroup(CommandGroup.MINIDOTE);

    public static final List<Command> COMMANDS =
            List.of(
                    SERVER.flow(
                            "psync id offset [FAILOVER]",
                            Manner.SAVES,
                            "Sends all data and then all changes to a Redis that follows this node. It always "
                                    + "begins anew, and refuses FAILOVER.",
                            ConnectionStep.alone(FollowerCommands::synchronize).withData(),
                            Trait.OF_TOOLS),
                    SERVER.flow(
                            "sync",
                            Manner.SAVES,
                            "The older form of PSYNC, which `redis-cli --rdb` uses.",
                            ConnectionStep.alone(FollowerCommands::synchronize).withData(),
                            Trait.OF_TOOLS),
                    SERVER.talk(
                            "replconf [option value …]",
                            Manner.MANAGES_USERS,
                            "Takes the options and acknowledgements of a follower.",
                            FollowerCommands::configure),
                    MINIDOTE.flow(
                            "minidote.rdb ANY|REDIS|VALKEY [library …]",
                            Manner.SAVES,
                            "Sends an RDB file for `minidote export`, and closes the connection. The replies are "
                                    + "`data` with bytes, `omitted` with bucket, key and part, and `end` "
                                    + "with the number of keys and the names of all libraries. The named libraries are left out.",
                            ConnectionStep.alone(FollowerCommands::export).withData(),
                            Trait.OF_TOOLS),
                    MINIDOTE.flow(
                            "minidote.offset id [OMITTED]",
                            Manner.SAVES,
                            "Returns the offset at which the follower with this `master_replid` has "
                                    + "everything that this node has now. With OMITTED, returns up to 100 keys with content that it can't hold.",
                            ConnectionStep.of(FollowerCommands::offset).withData(),
                            Trait.OF_TOOLS));

    private FollowerCommands() {}

    /// Adds the followers to the section `replication` of INFO.
    public static void describe(DoorContext door, BiConsumer<String, String> lines) {
        var all = Follower.all(door);
        lines.accept("connected_followers", Integer.toString(all.size()));
        for (var i = 0; i < all.size(); i++) {
            lines.accept("follower" + i, all.get(i).describe());
        }
    }

    static boolean mayReadAll(Connection connection) {
        return connection.login().now().filter(User::mayReadAllKeys).isPresent();
    }

    private static Answer synchronize(Connection connection, Request request) {
        if (request.size() > 3) {
            return Answer.error("a node takes over from Redis by minidote import, not by FAILOVER");
        }
        var follower = Follower.of(connection);
        var isPsync = request.size() > 1;
        follower.version.noteHistory(isPsync && !request.isKeyword(1, "?"));
        return begin(connection, () -> follower.follow(isPsync));
    }

    private static Answer export(Connection connection, Request request) {
        var follower = Follower.of(connection);
        for (var dialect : Dialect.values()) {
            if (!dialect.isForFollower() && dialect.name().equals(request.keyword(1))) {
                return begin(connection, () -> follower.export(dialect, request.from(2)));
            }
        }
        return Errors.SYNTAX;
    }

    private static synchronized Answer begin(Connection connection, Follower.Work work) {
        var follower = Follower.of(connection);
        if (!follower.hasBegun()) {
            if (!mayReadAll(connection)) {
                return new Answer.Failure(
                        "NOPERM a copy of all data needs the right to read all keys");
            }
            if (Follower.all(connection.door()).size() >= MOST) {
                return new Answer.Failure(
                        "BUSY %d clients are following or exporting, which is the maximum"
                                .formatted(MOST));
            }
            follower.begin(work);
        }
        return new Answer.Silence();
    }

    private static Answer configure(Connection connection, Request request) {
        if (request.size() % 2 == 0) {
            return Errors.SYNTAX;
        }
        var follower = Follower.of(connection);
        for (var i = 1; i < request.size(); i += 2) {
            var value = request.keyword(i + 1);
            var number = request.word(i + 1).integer().orElse(0);
            switch (request.keyword(i)) {
                case "ACK" -> {
                    follower.acknowledge(number);
                    return new Answer.Silence();
                }
                case "LISTENING-PORT" -> follower.port = number;
                case "CAPA" -> {
                    if (value.equals("EOF")) {
                        follower.takesEndMark = true;
                    } else if (value.equals("RDB-CHANNEL-REPL")) {
                        follower.version.noteRecent();
                    }
                }
                case "RDB-ONLY" -> follower.wantsFileOnly = number == 1;
                case "RDB-FILTER-ONLY" -> follower.wantsFunctionsOnly = true;
                case "VERSION" -> follower.version.noteRecent();
                case "IP-ADDRESS", "RDB-NO-COMPRESS", "RDB-NO-CHECKSUM" -> {}
                default -> {
                    return Answer.error(
                            "Unrecognized REPLCONF option: " + Errors.shortened(request.word(i)));
                }
            }
        }
        return Answer.OK;
    }

    private static void offset(Connection connection, Request request) {
        var reply = connection.blockingRequests().barrier();
        var lists = request.size() > 2;
        if (lists && (request.size() > 3 || !request.isKeyword(2, "OMITTED"))) {
            reply.accept(Errors.SYNTAX);
            return;
        }
        if (lists && !mayReadAll(connection)) {
            reply.accept(new Answer.Failure("NOPERM OMITTED needs the right to read all keys"));
            return;
        }
        for (var follower : Follower.all(connection.door())) {
            if (follower.id.equals(request.word(1).text())) {
                CompletableFuture<Answer> answer =
                        lists
                                ? follower.omissions().thenApply(Answer::bulks)
                                : follower.offset().thenApply(Answer::number);
                var _ =
                        answer.exceptionally(_ ->
                                        Answer.error("the follower has left, or takes no data"))
                                .thenAccept(reply);
                return;
            }
        }
        reply.accept(Answer.error("no follower of this node has this id"));
    }

    /// Closes all followers and exports of RDB files.
    public static void endAll(DoorContext door, String why) {
        Follower.all(door).forEach(follower -> follower.giveUp(why));
    }
}
