package io.minidote.doors.redis.control;

import io.minidote.doors.redis.client.DoorContext;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.connection.BlockingRequests;
import io.minidote.doors.redis.connection.Connection;
import io.minidote.doors.redis.connection.ConnectionGroup;
import io.minidote.doors.redis.connection.ConnectionStep;
import io.minidote.doors.redis.data.Hints;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.Glob;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The commands about the server: how it is, how it is set, and what it is to do.
public final class ServerCommands {

    private static final Logger LOG = LoggerFactory.getLogger(ServerCommands.class);

    private static final ConnectionGroup SERVER = new ConnectionGroup("server");
    private static final ConnectionGroup GENERIC =
            new ConnectionGroup("generic", Fact.categories("connection"));
    private static final ConnectionGroup CONFIG = new ConnectionGroup(SERVER, Trait.SECRET);

    private static final String NOT_KEPT =
            "CONFIG SET lasts until the server stops; put permanent settings into minidote.toml or flags";

    public static final List<Command> COMMANDS =
            List.of(
                    SERVER.talk(
                            "info [section …]",
                            "Returns the state of the server.",
                            ServerCommands::info,
                            Fact.categories("dangerous", "slow"),
                            Trait.OF_NODE),
                    CONFIG.container("config", "Manages settings."),
                    CONFIG.talk(
                            "config|get pattern …",
                            Manner.ADMINISTERS,
                            "Returns settings.",
                            ServerCommands::get,
                            Trait.FOR_PROVISIONAL_LOGINS,
                            Trait.OF_NODE),
                    CONFIG.talk(
                            "config|set parameter value [parameter value …]",
                            Manner.ADMINISTERS,
                            "Changes one of these until the server stops: %s."
                                    .formatted(String.join(", ", Tunable.names())),
                            ServerCommands::set,
                            Trait.FOR_KNOWN_USERS,
                            Trait.OF_CLIENTS,
                            Trait.PREPARES_WRITES),
                    CONFIG.talk(
                            "config|resetstat",
                            Manner.ADMINISTERS,
                            "Resets the statistics.",
                            (connection, _) -> {
                                connection.door().counters().reset();
                                connection.door().commandStats().reset();
                                return Answer.OK;
                            },
                            Trait.OF_NODE),
                    CONFIG.talk(
                            "config|rewrite",
                            Manner.ADMINISTERS,
                            "Refused: " + NOT_KEPT + ".",
                            (_, _) -> Errors.notThere("config|rewrite", NOT_KEPT)),
                    CONFIG.help("config"),
                    SERVER.talk(
                            "time",
                            "Returns the time: seconds since 1970, and microseconds.",
                            (connection, _) -> time(connection.door().replica().now()),
                            new Fact.InScript(
                                    (context, _) -> time(Instant.ofEpochMilli(context.now())))),
                    SERVER.talk(
                            "lastsave",
                            "Returns the time of the newest snapshot, or of the start if there is "
                                    + "none since.",
                            (connection, _) -> Answer.number(lastSave(connection.door())),
                            Fact.categories("admin"),
                            Trait.OF_NODE),
                    SERVER.flow(
                            "bgsave [SCHEDULE]",
                            Manner.SAVES,
                            "Writes a snapshot. Acknowledged writes are on disk without it.",
                            saving("Background saving started"),
                            Trait.OF_NODE),
                    SERVER.flow(
                            "save",
                            Manner.SAVES,
                            "Writes a snapshot, and answers when it is on disk; other clients are served meanwhile.",
                            ConnectionStep.waiting((waits, _) -> waits.saveAndWait()).withData(),
                            Trait.OF_NODE),
                    SERVER.flow(
                            "bgrewriteaof",
                            Manner.SAVES,
                            "The same as BGSAVE: the snapshot replaces the older part of the log.",
                            saving("Background append only file rewriting started"),
                            Trait.OF_NODE),
                    SERVER.flow(
                            "shutdown [NOSAVE|SAVE] [NOW] [FORCE]",
                            Manner.ADMINISTERS,
                            "Stops the server, like SIGTERM: it finishes requests and writes a "
                                    + "snapshot.",
                            ConnectionStep.waiting(BlockingRequests::shutDown),
                            Trait.FOR_STORED_USERS,
                            Trait.OF_NODE),
                    SERVER.talk(
                            "role",
                            "Returns master and the number of this replica's updates; slave if it "
                                    + "refuses writes and another member takes them.",
                            (connection, _) -> ReplicationRole.answer(connection.door()),
                            Fact.categories("admin"),
                            Trait.OF_NODE),
                    SERVER.talk(
                            "monitor",
                            Manner.ADMINISTERS,
                            "Sends all commands of this replica's clients to this connection, until "
                                    + "RESET.",
                            (connection, _) -> {
                                connection.parts().monitor();
                                return Answer.OK;
                            },
                            Fact.OtherKeys.ALL,
                            Trait.FOR_PROVISIONAL_LOGINS,
                            Trait.OF_CLIENTS),
                    SERVER.talk(
                            "lolwut [VERSION version]",
                            Manner.READS_AT_ONCE,
                            "Returns the version.",
                            ServerCommands::version,
                            Trait.OF_NODE),
                    GENERIC.flow(
                            "wait numreplicas milliseconds",
                            Manner.AWAITS,
                            "Waits until other members have the writes of this connection on disk, "
                                    + "and returns their number; 0 ms: no time limit.",
                            ConnectionStep.waiting(BlockingRequests::copies)
                                    .withData()
                                    .queued((connection, request) ->
                                            connection.blockingRequests().counted(request)),
                            Trait.COUNTS_COPIES),
                    GENERIC.flow(
                            "waitaof numlocal numreplicas milliseconds",
                            Manner.AWAITS,
                            "Like WAIT. The reply begins with 1 if this replica has the writes on disk, as with log.sync = always.",
                            ConnectionStep.waiting(BlockingRequests::copiesOnDisk).withData()));

    private ServerCommands() {}

    private static Answer info(Connection connection, Request request) {
        return new Answer.Text(
                ServerInfo.of(
                        connection.door(),
                        request.from(1).stream()
                                .map(section -> section.text().toLowerCase(Locale.ROOT))
                                .toList()));
    }

    private static Answer get(Connection connection, Request request) {
        var found = new TreeMap<String, Answer>();
        var settings = ShownSettings.of(connection.door());
        for (var pattern : request.from(2)) {
            if (pattern.length() > Glob.LONGEST) {
                return Errors.PATTERN_TOO_LONG;
            }
            var glob = new Glob(pattern.text());
            settings.forEach((name, value) -> {
                if (glob.matches(name)) {
                    found.put(name, Answer.bulk(value));
                }
            });
        }
        return Answer.pairs(found);
    }

    /// Either all are changed or none.
    private static Answer set(Connection connection, Request request) {
        if (request.size() % 2 != 0) {
            return Errors.SYNTAX;
        }
        Map<Tunable, String> changes = new LinkedHashMap<>();
        Map<String, String> hints = new LinkedHashMap<>();
        for (var i = 2; i < request.size(); i += 2) {
            var name = Errors.shortened(request.word(i).text().toLowerCase(Locale.ROOT));
            var tunable = Tunable.named(name);
            if (Hints.has(name)) {
                var wrong = Hints.wrong(name, request.word(i + 1).text());
                if (wrong.isPresent()) {
                    return notSet(name, wrong.get());
                }
                hints.put(name, request.word(i + 1).text());
                continue;
            }
            if (tunable.isEmpty()) {
                var inForce = ShownSettings.of(connection.door()).get(name);
                if (request.word(i + 1).text().equalsIgnoreCase(inForce)) {
                    continue;
                }
                return inForce != null
                        ? notSet(name, "can't set immutable config")
                        : Answer.error(
                                "Unknown option or number of arguments for CONFIG SET - '%s'"
                                        .formatted(name));
            }
            var value = request.word(i + 1).text();
            var wrong = tunable.get().wrong().apply(connection.door(), value);
            if (wrong.isPresent()) {
                return notSet(name, wrong.get());
            }
            if (changes.put(tunable.get(), value) != null) {
                return notSet(name, "duplicate parameter");
            }
        }
        changes.forEach((tunable, value) -> tunable.set().accept(connection.door(), value));
        hints.forEach(connection.door().hints()::set);
        var all = new TreeMap<>(hints);
        changes.forEach((tunable, value) -> all.put(tunable.name(), value));
        connection.door().groupNotices().spread(all);
        return Answer.OK;
    }

    /// Takes a value that a client has set at the primary.
    public static void adopt(DoorContext door, String name, String value) {
        door.groupNotices().keep(Map.of(name, value));
        if (Hints.has(name)) {
            door.hints().set(name, value);
        }
        Tunable.named(name)
                .ifPresent(tunable ->
                        tunable.wrong()
                                .apply(door, value)
                                .ifPresentOrElse(
                                        why ->
                                                LOG.warn(
                                                        "CONFIG SET {} of the primary does not apply here: {}",
                                                        name,
                                                        why),
                                        () -> tunable.set().accept(door, value)));
    }

    private static Answer notSet(String name, String why) {
        return Answer.error(
                "CONFIG SET failed (possibly related to argument '%s') - %s".formatted(name, why));
    }

    private static Answer time(Instant now) {
        return Answer.bulks(
                List.of(
                        Long.toString(now.getEpochSecond()),
                        Integer.toString(now.getNano() / 1_000)));
    }

    private static long lastSave(DoorContext door) {
        var saved = door.nodeInfo().section("persistence").get("rdb_last_save_time");
        return saved == null ? door.opened().getEpochSecond() : Long.parseLong(saved);
    }

    private static ConnectionStep saving(String reply) {
        var begun = new Answer.Status(reply);
        return ConnectionStep.waiting((waits, request) -> waits.save(request, begun)).withData();
    }

    private static Answer version(Connection connection, Request request) {
        return new Answer.Text("Minidote " + connection.door().options().version() + "\n");
    }
}
