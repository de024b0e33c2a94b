package io.minidote.doors.redis.control;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.CommandGroup;
import io.minidote.doors.redis.command.CommandTable;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.connection.Connection;
import io.minidote.doors.redis.connection.ConnectionGroup;
import io.minidote.doors.redis.data.AnyTypeCommands;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.Glob;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The commands about commands: what the table says.
public final class CommandInfo {

    private static final ConnectionGroup SERVER =
            new ConnectionGroup("server", Fact.categories("connection", "slow"));

    private static final Answer NO_SUCH_COMMAND = Answer.error("Invalid command specified");

    public static final List<Command> COMMANDS =
            List.of(
                    SERVER.container(
                            "command", "Describes all commands.", (_, request) -> all(request)),
                    SERVER.talk(
                            "command|count",
                            "Returns the number of commands.",
                            (_, request) ->
                                    Answer.number(request.door().commands().there().count())),
                    SERVER.talk(
                            "command|list [FILTERBY MODULE|ACLCAT|PATTERN word]",
                            "Returns the names of commands.",
                            CommandInfo::list),
                    SERVER.talk(
                            "command|info [name …]",
                            "Describes the syntax and flags of commands.",
                            CommandInfo::infos),
                    SERVER.talk(
                            "command|docs [name …]",
                            "Returns the documentation of commands.",
                            CommandInfo::docs),
                    SERVER.talk(
                            "command|getkeys command [argument …]",
                            "Returns the keys of a request.",
                            (_, request) -> keys(request, false)),
                    SERVER.talk(
                            "command|getkeysandflags command [argument …]",
                            "Returns the keys of a request and their use.",
                            (_, request) -> keys(request, true)),
                    SERVER.help("command"),
                    new ConnectionGroup(CommandGroup.MINIDOTE)
                            .talk(
                                    "minidote.help [types]",
                                    "Lists all commands, or all data types with their operations.",
                                    CommandInfo::help));

    private CommandInfo() {}

    private static Answer info(CommandTable table, Command command) {
        return command.info(table.subcommands(command.name()));
    }

    private static Answer all(Request request) {
        var table = request.door().commands();
        return new Answer.Many(table.there().map(command -> info(table, command)).toList());
    }

    private static Stream<Command> withSubcommands(CommandTable table) {
        return table.there()
                .flatMap(command ->
                        Stream.concat(
                                Stream.of(command), table.subcommands(command.name()).stream()));
    }

    private static Answer list(Connection connection, Request request) {
        Predicate<Command> wanted = _ -> true;
        if (request.size() > 2) {
            if (request.size() != 5 || !request.keyword(2).equals("FILTERBY")) {
                return Errors.SYNTAX;
            }
            var word = request.word(4).text();
            switch (request.keyword(3)) {
                case "MODULE" ->
                        wanted =
                                command ->
                                        Stream.ofNullable(command.fact(Fact.OfModule.class))
                                                .anyMatch(module ->
                                                        module.name().equalsIgnoreCase(word));
                case "ACLCAT" ->
                        wanted =
                                command ->
                                        command.categories()
                                                .contains(word.toLowerCase(Locale.ROOT));
                case "PATTERN" -> {
                    if (word.length() > Glob.LONGEST) {
                        return Errors.PATTERN_TOO_LONG;
                    }
                    var glob = new Glob(word);
                    wanted = command -> glob.matches(command.name());
                }
                default -> {
                    return Errors.SYNTAX;
                }
            }
        }
        return Answer.bulks(
                withSubcommands(request.door().commands())
                        .filter(wanted)
                        .map(Command::name)
                        .toList());
    }

    private static Optional<Command> find(CommandTable table, Bytes name) {
        return table.named(name).filter(Command::isThere);
    }

    private static Answer infos(Connection connection, Request request) {
        var table = request.door().commands();
        return request.size() == 2
                ? all(request)
                : new Answer.Each<>(
                        request.from(2),
                        name ->
                                find(table, name)
                                        .map(command -> info(table, command))
                                        .orElse(Answer.NIL));
    }

    private static Answer docs(Connection connection, Request request) {
        var table = request.door().commands();
        var docs = new LinkedHashMap<String, Answer>();
        var asked =
                request.size() == 2
                        ? table.there()
                        : request.from(2).stream()
                                .distinct()
                                .flatMap(name -> find(table, name).stream());
        asked.forEach(command ->
                docs.put(command.name(), command.docs(table.subcommands(command.name()))));
        return Answer.pairs(docs);
    }

    private static Answer keys(Request request, boolean withFlags) {
        var words = request.from(2);
        var found = request.door().commands().asked(request.behind(2)).filter(Command::isThere);
        // A container with another word behind it is a subcommand that does not exist.
        if (found.isEmpty()
                || found.get().action() instanceof Command.Action.Contain && words.size() > 1) {
            return NO_SUCH_COMMAND;
        }
        var command = found.get();
        if (!command.hasKeys()) {
            return Answer.error("The command has no key arguments");
        }
        if (!command.takes(words.size())) {
            return Answer.error("Invalid number of arguments specified for command");
        }
        var keys = command.keys().in(words);
        if (keys.isEmpty()) {
            return command.flags().contains("no_mandatory_keys")
                    ? Answer.NOTHING
                    : Answer.error("Invalid arguments specified for command");
        }
        var all = new ArrayList<Answer>();
        for (var key : Answer.bytes(keys.get())) {
            var flags = command.keys().accessTo(words, all.size()).flags();
            all.add(withFlags ? Answer.many(key, Answer.statuses(flags)) : key);
        }
        return new Answer.Many(all);
    }

    private static Answer help(Connection connection, Request request) {
        if (request.size() == 2 && request.keyword(1).equals("TYPES")) {
            return Answer.bulks(AnyTypeCommands.help());
        }
        if (request.size() > 1) {
            return Answer.error("MINIDOTE.HELP takes nothing or TYPES");
        }
        Function<Command, String> line = command -> command.line() + ": " + command.summary();
        return Answer.bulks(withSubcommands(request.door().commands()).map(line).toList());
    }
}
