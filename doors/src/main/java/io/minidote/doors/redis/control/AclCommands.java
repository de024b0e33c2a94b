package io.minidote.doors.redis.control;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.access.Login;
import io.minidote.doors.redis.access.RequestAccess;
import io.minidote.doors.redis.client.DoorContext;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.Permissions;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.connection.Connection;
import io.minidote.doors.redis.connection.ConnectionGroup;
import io.minidote.doors.redis.connection.ConnectionStep;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.users.DenialLog;
import io.minidote.doors.users.User;
import io.minidote.doors.users.Users;
import io.minidote.replica.Writing;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.SequencedMap;
import java.util.function.Function;

/// ACL: the users and their rights.
public final class AclCommands {

    private static final ConnectionGroup SERVER = new ConnectionGroup("server", Trait.SECRET);

    private static final int BITS = 256;
    private static final int MOST_BITS = 4096;
    private static final int LOGGED = 10;

    private static final Answer WRONG_BITS =
            Answer.error(
                    "ACL GENPASS argument must be the number of bits for the output password, a"
                            + " positive number up to "
                            + MOST_BITS);

    public static final List<Command> COMMANDS =
            List.of(
                    SERVER.container("acl", "Manages users and their rights."),
                    SERVER.help("acl"),
                    SERVER.flow(
                            "acl|setuser username [rule …]",
                            Manner.MANAGES_USERS,
                            "Creates or changes a user at all replicas.",
                            "concurrent changes: the user may do only what both allow",
                            ConnectionStep.of((connection, request) ->
                                            connection.authentication().setUser(request))
                                    .withData()
                                    .writing()),
                    SERVER.write(
                            "acl|deluser username [username …]",
                            Manner.MANAGES_USERS,
                            Keys.NONE,
                            "Deletes users at all replicas; their clients have to log in again.",
                            "a deletion wins over concurrent changes",
                            AclCommands::delete),
                    reading(
                            "acl|getuser username",
                            "Returns the rules of a user.",
                            AclCommands::get),
                    reading("acl|list", "Lists users with their rules.", listing(User::line)),
                    reading("acl|users", "Lists the names of users.", listing(User::name)),
                    SERVER.talk(
                            "acl|whoami",
                            Manner.TELLS,
                            "Returns the user of this connection.",
                            (connection, _) -> new Answer.Bulk(connection.login().name())),
                    SERVER.talk(
                            "acl|cat [category]",
                            Manner.TELLS,
                            "Lists categories of commands, or the commands of one.",
                            AclCommands::categories),
                    SERVER.talk(
                            "acl|genpass [bits]",
                            Manner.TELLS,
                            "Generates a password.",
                            AclCommands::generate),
                    reading(
                            "acl|dryrun username command [argument …]",
                            "Tells whether a user may run a command.",
                            AclCommands::dryRun),
                    SERVER.talk(
                            "acl|log [count|RESET]",
                            Manner.MANAGES_USERS,
                            "Lists what users were denied lately at this replica, and failed logins.",
                            AclCommands::log,
                            Trait.OF_CLIENTS),
                    SERVER.talk(
                            "acl|save",
                            Manner.MANAGES_USERS,
                            "Returns OK: users are stored when they change.",
                            (_, _) -> Answer.OK),
                    SERVER.talk(
                            "acl|load",
                            Manner.MANAGES_USERS,
                            "Returns OK: users are stored with the data.",
                            (_, _) -> Answer.OK));

    private AclCommands() {}

    private static Answer delete(Writing writing, Request request) {
        var names = request.from(2);
        if (names.contains(Users.DEFAULT)) {
            return Answer.error("The 'default' user cannot be removed");
        }
        request.login().ifPresent(Permissions::changesUsers);
        return Answer.number(
                names.stream()
                        .filter(name -> DoorContext.of(request).users().delete(writing, name))
                        .count());
    }

    private static Answer get(ReadContext context, Request request) {
        var found = DoorContext.of(request).users().find(context, request.word(2));
        if (found.isEmpty()) {
            return Answer.NIL;
        }
        var user = found.get();
        var told = new LinkedHashMap<String, Answer>();
        told.put("flags", Answer.bulks(user.flags()));
        told.put("passwords", Answer.bulks(user.hashes()));
        told.putAll(rights(user.root()));
        told.put("selectors", Answer.list(user.selectors(), each -> Answer.pairs(rights(each))));
        return Answer.pairs(told);
    }

    private static SequencedMap<String, Answer> rights(User.Shown selector) {
        var told = new LinkedHashMap<String, Answer>();
        told.put("commands", Answer.bulk(selector.commands()));
        told.put("keys", new Answer.Bulk(selector.keys()));
        told.put("channels", new Answer.Bulk(selector.channels()));
        return told;
    }

    private static Answer categories(Connection connection, Request request) {
        var known = connection.door().users().commands();
        if (request.size() == 2) {
            return Answer.bulks(known.categories());
        }
        if (request.size() > 3) {
            return Errors.wrongSubcommand(request);
        }
        var name = request.word(2).text().toLowerCase(Locale.ROOT);
        return known.categories().contains(name)
                ? Answer.bulks(List.copyOf(known.in(name)))
                : Answer.error(
                        "Unknown category '%s'".formatted(Errors.shortened(request.word(2))));
    }

    /// In hexadecimal digits, four bits each.
    private static Answer generate(Connection connection, Request request) {
        if (request.size() > 3) {
            return Errors.wrongSubcommand(request);
        }
        var bits = request.size() == 2 ? BITS : request.word(2).integer().orElse(0);
        if (bits < 1 || bits > MOST_BITS) {
            return WRONG_BITS;
        }
        var bytes = new byte[(int) (bits + 7) / 8];
        new SecureRandom().nextBytes(bytes);
        return Answer.bulk(HexFormat.of().formatHex(bytes).substring(0, (int) (bits + 3) / 4));
    }

    private static Answer dryRun(ReadContext context, Request request) {
        var user = DoorContext.of(request).users().find(context, request.word(2));
        if (user.isEmpty()) {
            return Answer.error("User '%s' not found".formatted(Errors.shortened(request.word(2))));
        }
        var asked = request.behind(3);
        var command = request.door().commands().asked(asked).filter(Command::isThere);
        if (command.isEmpty() || isUnknownSubcommand(command.get(), asked)) {
            return Answer.error(
                    "Command '%s' not found".formatted(Errors.shortened(asked.word(0))));
        }
        if (!command.get().takes(asked.size())) {
            return Errors.wrongArity(command.get().name());
        }
        return user.get()
                .denies(new RequestAccess(command.get(), asked))
                .map(denied -> Answer.bulk(Login.dry(request.word(2), denied)))
                .orElse(Answer.OK);
    }

    /// A command with subcommands is itself only where it stands alone.
    private static boolean isUnknownSubcommand(Command command, Request asked) {
        return command.action() instanceof Command.Action.Contain && asked.size() > 1;
    }

    private static Answer log(Connection connection, Request request) {
        var log = connection.door().users().denials();
        if (request.size() > 3) {
            return Errors.wrongSubcommand(request);
        }
        if (request.size() == 3 && request.keyword(2).equals("RESET")) {
            log.clear();
            return Answer.OK;
        }
        var most = request.size() == 2 ? LOGGED : request.word(2).integer().orElse(-1);
        if (most < 0) {
            return Errors.NOT_AN_INTEGER;
        }
        var now = Instant.now();
        return Answer.list(log.newest(most), entry -> describe(entry, now));
    }

    private static Answer describe(DenialLog.Entry entry, Instant now) {
        var told = new LinkedHashMap<String, Answer>();
        told.put("count", Answer.number(entry.count()));
        told.put("reason", Answer.bulk(entry.reason()));
        told.put("context", Answer.bulk(entry.context()));
        told.put("object", Answer.bulk(entry.object()));
        told.put("username", Answer.bulk(entry.user()));
        told.put(
                "age-seconds",
                new Answer.Real(Duration.between(entry.at(), now).toMillis() / 1_000.0));
        told.put("client-info", Answer.bulk(entry.client()));
        told.put("entry-id", Answer.number(entry.id()));
        told.put("timestamp-created", Answer.number(entry.first().toEpochMilli()));
        told.put("timestamp-last-updated", Answer.number(entry.at().toEpochMilli()));
        return Answer.pairs(told);
    }

    private static Command.Reading listing(Function<User, Bytes> shown) {
        return (context, request) -> {
            var users = DoorContext.of(request).users().all(context).values();
            return Answer.list(users, shown.andThen(Answer.Bulk::new));
        };
    }

    private static Command reading(String usage, String summary, Command.Reading reading) {
        return SERVER.read(usage, Manner.MANAGES_USERS, Keys.NONE, summary, reading);
    }
}
