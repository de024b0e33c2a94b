package io.minidote.doors.redis.control;

import static io.minidote.doors.redis.connection.ConnectionGroup.CONNECTION;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.CommandGroup;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.connection.BlockingRequests;
import io.minidote.doors.redis.connection.ClientTransaction;
import io.minidote.doors.redis.connection.Connection;
import io.minidote.doors.redis.connection.ConnectionGroup;
import io.minidote.doors.redis.connection.ConnectionStep;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.users.Access;
import io.minidote.doors.users.Access.KeyUse;
import io.minidote.doors.users.AdminAccess;
import io.minidote.doors.users.LoginBarrier;
import io.minidote.shard.Slots;
import java.util.ArrayList;
import java.util.List;

/// The commands about the order of requests itself, which only their `Connection` can carry out.
public final class ControlCommands {

    private static final ConnectionGroup TRANSACTIONS =
            new ConnectionGroup("transactions", Fact.categories("transaction"));
    private static final ConnectionGroup MINIDOTE = new ConnectionGroup(CommandGroup.MINIDOTE);

    public static final List<Command> COMMANDS =
            List.of(
                    TRANSACTIONS.flow(
                            "multi",
                            Manner.ORDERS,
                            "Begins an atomic transaction.",
                            ConnectionStep.replying(
                                            (connection, _) -> connection.transaction().begin())
                                    .anywhere(),
                            Trait.KEEPS_CACHING),
                    TRANSACTIONS.flow(
                            "exec",
                            Manner.EXECUTES,
                            "Runs all commands since MULTI as one transaction. A command that fails "
                                    + "returns its error, the others run.",
                            ConnectionStep.ending(ClientTransaction::execute)
                                    .anywhere()
                                    .writing(connection -> connection.transaction().changes()),
                            Trait.RUNS_TRANSACTION),
                    TRANSACTIONS.flow(
                            "discard",
                            Manner.ORDERS,
                            "Discards the commands since MULTI, and the watched keys.",
                            ConnectionStep.replying(
                                            (connection, _) -> connection.transaction().discard())
                                    .anywhere(),
                            Trait.DISCARDS_TRANSACTION),
                    TRANSACTIONS.flow(
                            "watch key …",
                            Manner.ORDERS,
                            Keys.ALL.as(KeyAccess.LOOKED_AT),
                            "Makes the next EXEC return nil and do nothing if a key has changed by "
                                    + "then.",
                            "changes that are visible at this replica count, local or remote; "
                                    + "concurrent ones elsewhere do not",
                            ConnectionStep.inTransaction(ClientTransaction::watch)
                                    .anywhere()
                                    .withData(),
                            Trait.PREPARES_WRITES),
                    TRANSACTIONS.talk(
                            "unwatch",
                            Manner.ORDERS,
                            "Forgets all watched keys.",
                            (connection, _) -> {
                                connection.transaction().unwatch();
                                return Answer.OK;
                            }),
                    CONNECTION.flow(
                            "hello [2|3 [AUTH username password] [SETNAME name]]",
                            Manner.GREETS,
                            "Chooses the protocol, and can log in and name the connection.",
                            ConnectionStep.of((connection, request) ->
                                            connection.authentication().hello(request))
                                    .queued((connection, request) ->
                                            connection
                                                    .authentication()
                                                    .helloInTransaction(request)),
                            Trait.SECRET),
                    CONNECTION.flow(
                            "reset",
                            Manner.GREETS,
                            "Resets the connection: queued commands, watched keys and options.",
                            ConnectionStep.replying(ControlCommands::reset).anywhere(),
                            Trait.FOR_SUBSCRIBERS),
                    CONNECTION.flow(
                            "quit [argument …]",
                            Manner.GREETS,
                            "Closes the connection.",
                            ConnectionStep.of(
                                            (connection, _) -> {
                                                connection.replyQueue().reply(Answer.OK);
                                                connection.endAfterThis();
                                            })
                                    .anywhere(),
                            Trait.FOR_SUBSCRIBERS),
                    MINIDOTE.flow(
                            "minidote.clock [NODE|LAST]",
                            Manner.READS_AT_ONCE,
                            "Returns the clock of everything this connection has seen and done, for "
                                    + "use at another replica. NODE includes all other connections to this node. "
                                    + "LAST names only the latest update of this node, and is always short.",
                            clock((connection, request) -> connection.session().clock(request))),
                    MINIDOTE.flow(
                            "minidote.after clock|NOW [timeout-ms]",
                            Manner.READS,
                            "Waits until this replica has everything that a clock covers; later "
                                    + "requests of this connection wait too. The default timeout is "
                                    + "session.timeout (5 s). NOW waits for the newest writes of strong keys.",
                            ConnectionStep.waiting(BlockingRequests::after).withData()),
                    MINIDOTE.flow(
                            "minidote.begin [clock [timeout-ms]]",
                            Manner.READS,
                            "Begins an interactive transaction: until MINIDOTE.COMMIT all data "
                                    + "commands are answered at once, from one view and the transaction's own "
                                    + "changes. The view covers the clock, if one is given.",
                            ConnectionStep.inTransaction(ClientTransaction::open).withData(),
                            Trait.PREPARES_WRITES),
                    MINIDOTE.flow(
                            "minidote.commit [UNCHANGED]",
                            Manner.ADDS,
                            "Commits the interactive transaction; with UNCHANGED only if everything "
                                    + "it has read is still the same.",
                            "later changes by others are concurrent and merge as each command says; "
                                    + "UNCHANGED checks this replica only",
                            ConnectionStep.ending(ClientTransaction::commit).writing()),
                    MINIDOTE.flow(
                            "minidote.abort",
                            Manner.READS_AT_ONCE,
                            "Discards the interactive transaction.",
                            ConnectionStep.replying((connection, _) ->
                                    connection.transaction().leave()
                                            ? Answer.OK
                                            : Errors.NOT_BEGUN)),
                    MINIDOTE.flow(
                            "minidote.once request-id command [argument …]",
                            Manner.ADDS,
                            "Runs a writing command, EXEC or MINIDOTE.COMMIT once per request id. A "
                                    + "repetition gets the first answer, at every replica that has the first "
                                    + "attempt.",
                            "a replica that lacks the first attempt runs the command again, so an INCR counts"
                                    + " twice; SADD of the request id to a set counts once",
                            ConnectionStep.of((connection, request) ->
                                            connection.dispatcher().once(request))
                                    .anywhere()
                                    .withData()
                                    .writing()),
                    MINIDOTE.flow(
                            "minidote.watch [FROM clock] KEY|PREFIX|BUCKET bucket [key …]",
                            Manner.SUBSCRIBES,
                            "Sends an event for each transaction that changes a key, a key with a "
                                    + "prefix, or anything in a bucket.",
                            ConnectionStep.of((connection, request) ->
                                            connection.objectWatch().begin(request))
                                    .withData(),
                            new Fact.OtherKeys(ControlCommands::watched),
                            new Fact.Slot(ControlCommands::slotOfWatched)),
                    MINIDOTE.flow(
                            "minidote.unwatch",
                            Manner.SUBSCRIBES,
                            "Ends the events of MINIDOTE.WATCH.",
                            ConnectionStep.alone((connection, _) -> {
                                connection.outgoing().writeMessages();
                                connection.objectWatch().end();
                                return Answer.OK;
                            }),
                            Trait.FOR_SUBSCRIBERS),
                    MINIDOTE.flow(
                            "minidote.at clock|time [command [argument …]]",
                            Manner.LOOKS_INSIDE,
                            "Runs a reading command on an earlier state, as far back as "
                                    + "log.history.* reaches: that of a clock, or of a time such as "
                                    + "2026-01-31T08:30:00Z, also in seconds or milliseconds since 1970. "
                                    + "Without a command it returns the clock of that moment.",
                            ConnectionStep.waiting(BlockingRequests::at).withData(),
                            Trait.WRAPS_READ,
                            Fact.categories("admin")),
                    MINIDOTE.flow(
                            "minidote.admin word …",
                            Manner.ADMINISTERS,
                            "Administration, such as status --json, members, lost, leave, forget NAME.",
                            ConnectionStep.waiting(BlockingRequests::administer),
                            new Fact.OtherKeys(words ->
                                    words.size() > 1
                                            ? AdminAccess.keys(words.get(1).text())
                                            : List.of()),
                            Trait.FOR_PROVISIONAL_LOGINS.when((_, request) ->
                                    request.size() > 1
                                            && LoginBarrier.allowsProvisionally(
                                                    request.word(1).text())),
                            Trait.OF_TOOLS,
                            Trait.OF_NODE));

    public static final Command EXPORT =
            MINIDOTE.talk(
                    "minidote.export BEGIN|NEXT|END|GRANTS|LIMITS|PATTERNS|PROGRESS [PARTS|KEYS]",
                    Command.Manner.SAVES,
                    "Returns all data of one moment, for `minidote backup`. BEGIN answers the clock of"
                            + " that moment and the number of keys. Each NEXT answers entries:"
                            + " bucket, key, time of expiry in milliseconds (0: none) and"
                            + " data, for MINIDOTE.IMPORT; nothing at the end. After BEGIN PARTS a large"
                            + " key has several entries. BEGIN KEYS lists the present keys as SCAN does, and its data only has the rights of a counter_b."
                            + " LIMITS answers the largest argument and part of an import, whether all members are"
                            + " upgraded, whether the user has every right, and the number of kinds of items that MINIDOTE.INGEST takes."
                            + " PATTERNS answers the bucket and text of each pattern of strong keys."
                            + " PROGRESS estimates the memory of the exported data and of all data, in bytes.",
                    (connection, request) -> connection.exports().answer(request),
                    Trait.EXPORTS,
                    new Fact.OtherKeys(ControlCommands::exported),
                    Fact.categories("read"),
                    Trait.OF_TOOLS);

    private ControlCommands() {}

    private static List<KeyUse> exported(List<Bytes> words) {
        return words.size() > 1 && List.of("BEGIN", "NEXT").contains(Request.upper(words.get(1)))
                ? Access.READS_ALL_KEYS
                : List.of();
    }

    /// The keys of MINIDOTE.WATCH. A prefix stands for all keys that begin like it, and a bucket
    /// for all there are.
    private static List<KeyUse> watched(List<Bytes> words) {
        var uses = new ArrayList<KeyUse>();
        var at = words.size() > 1 && Request.upper(words.get(1)).equals("FROM") ? 3 : 1;
        while (at + 1 < words.size()) {
            var kind = Request.upper(words.get(at));
            var isBucket = kind.equals("BUCKET");
            var key = isBucket || at + 2 >= words.size() ? Bytes.EMPTY : words.get(at + 2);
            uses.add(new KeyUse(key, true, false, !kind.equals("KEY")));
            at += isBucket ? 2 : 3;
        }
        return uses;
    }

    private static int slotOfWatched(List<Bytes> words) {
        return watched(words).stream()
                .filter(use -> !use.isPrefix())
                .mapToInt(use -> Slots.of(use.key()))
                .reduce(Slots.NONE, Slots::common);
    }

    private static Answer reset(Connection connection, Request request) {
        connection.parts().reset();
        return new Answer.Status("RESET");
    }

    private static ConnectionStep clock(ConnectionGroup.Talking tell) {
        return ConnectionStep.of((connection, request) ->
                        connection.replyQueue().replyInTurn(() -> tell.answer(connection, request)))
                .withData()
                .queued(tell);
    }
}
