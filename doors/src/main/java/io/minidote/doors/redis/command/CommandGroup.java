package io.minidote.doors.redis.command;

import io.minidote.doors.redis.command.Command.Action;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.protocol.Answer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Stream;

/// Makes the rows of one group of the command table. A row begins with its usage: the name and the
/// arguments of the command.
public class CommandGroup {

    public static final CommandGroup STRING = ofType("string", "string");
    public static final CommandGroup BITMAP = ofType("bitmap", "bitmap");
    public static final CommandGroup HYPERLOGLOG = ofType("hyperloglog", "hyperloglog");
    public static final CommandGroup HASH = ofType("hash", "hash", Trait.OF_COLLECTION);
    public static final CommandGroup SET = ofType("set", "set", Trait.OF_COLLECTION);
    public static final CommandGroup GEO = ofType("geo", "geo", Trait.OF_COLLECTION);
    public static final CommandGroup SORTED_SET =
            ofType("sorted-set", "sortedset", Trait.OF_COLLECTION);
    public static final CommandGroup LIST =
            ofType("list", "list", Trait.OF_COLLECTION, Trait.BRIEF);
    public static final CommandGroup STREAM =
            ofType("stream", "stream", Trait.OF_COLLECTION, Trait.BRIEF);
    public static final CommandGroup GENERIC =
            new CommandGroup("generic", Fact.categories("keyspace"));
    public static final CommandGroup SERVER = new CommandGroup("server");
    public static final CommandGroup MINIDOTE = new CommandGroup("minidote", Trait.NAMES_BUCKETS);

    private static final String MORE = "…";

    private final String name;
    private final List<Fact> shared;

    /// @param name Redis's word for the group
    /// @param shared the facts of all its rows
    public CommandGroup(String name, Fact... shared) {
        this.name = name;
        this.shared = List.of(shared);
    }

    /// Some rows of a group, which share more facts.
    public CommandGroup(CommandGroup whole, Fact... more) {
        name = whole.name;
        shared = Stream.concat(whole.shared.stream(), Stream.of(more)).toList();
    }

    private static CommandGroup ofType(String name, String category, Fact... more) {
        return new CommandGroup(
                new CommandGroup(name, Fact.categories(category), Trait.OF_TYPE), more);
    }

    /// A command that reads data.
    public Command read(
            String usage,
            Manner manner,
            Keys keys,
            String summary,
            Command.Reading reading,
            Fact... facts) {
        return row(usage, manner, keys, summary, "", new Action.Read(reading), facts);
    }

    /// A command that reads all keys.
    public Command readAll(
            String usage, Manner manner, String summary, Command.Reading reading, Fact... facts) {
        return row(usage, manner, Keys.NONE, summary, "", new Action.ReadAll(reading), facts);
    }

    /// A command that changes data.
    ///
    /// @param concurrent the result if other replicas write at the same time
    public Command write(
            String usage,
            Manner manner,
            Keys keys,
            String summary,
            String concurrent,
            Command.Changing changing,
            Fact... facts) {
        return row(usage, manner, keys, summary, concurrent, new Action.Write(changing), facts);
    }

    /// A command that changes the order of requests, such as WAIT.
    public Command flow(
            String usage, Manner manner, String summary, Command.Step step, Fact... facts) {
        return flow(usage, manner, summary, "", step, facts);
    }

    /// The same for one that changes data.
    ///
    /// @param concurrent the result if other replicas write at the same time
    public Command flow(
            String usage,
            Manner manner,
            String summary,
            String concurrent,
            Command.Step step,
            Fact... facts) {
        return row(usage, manner, Keys.NONE, summary, concurrent, new Action.Flow(step), facts);
    }

    /// The same for one with keys.
    public Command flow(
            String usage,
            Manner manner,
            Keys keys,
            String summary,
            String concurrent,
            Command.Step step,
            Fact... facts) {
        return row(usage, manner, keys, summary, concurrent, new Action.Flow(step), facts);
    }

    /// A command that consists of its subcommands. It has none of the group's facts.
    public Command container(String name, String summary, Fact... facts) {
        return new CommandGroup(this.name)
                .row(
                        name + " subcommand [argument …]",
                        Manner.CONTAINS,
                        Keys.NONE,
                        summary,
                        "",
                        new Action.Contain((_, _) -> Errors.wrongArity(name)),
                        facts);
    }

    /// The HELP of a container, which lists its subcommands.
    public Command help(String container) {
        return row(
                container + "|help",
                Manner.HELPS,
                Keys.NONE,
                "Lists the subcommands.",
                "",
                new Action.Talk((_, request) ->
                        Answer.bulks(
                                request.door().commands().subcommands(container).stream()
                                        .map(each -> each.line() + ": " + each.summary())
                                        .toList())));
    }

    /// Commands of Redis that Minidote does not have.
    ///
    /// @param why the reason, as the end of a sentence
    public List<Command> refuse(String why, String... names) {
        return Stream.of(names)
                .map(name ->
                        row(
                                name + " [argument …]",
                                Manner.TALKS,
                                Keys.NONE,
                                why,
                                "",
                                new Action.Refuse(Errors.notThere(name, why))))
                .toList();
    }

    /// Any row.
    public Command row(
            String usage,
            Manner manner,
            Keys keys,
            String summary,
            String concurrent,
            Action action,
            Fact... facts) {
        var traits = EnumSet.noneOf(Trait.class);
        var others = new ArrayList<Fact>();
        for (var fact : new CommandGroup(this, facts).shared) {
            var _ = fact instanceof Trait trait ? traits.add(trait) : others.add(fact);
        }
        var end = usage.indexOf(' ');
        return new Command(
                name,
                end < 0 ? usage : usage.substring(0, end),
                end < 0 ? "" : usage.substring(end + 1),
                arity(usage),
                manner,
                keys,
                summary,
                concurrent,
                action,
                List.copyOf(others),
                traits);
    }

    /// Counts the words of the usage. Those in brackets are optional, and `…` repeats the last
    /// ones.
    private static int arity(String usage) {
        var words = usage.split(" ")[0].contains("|") ? 1 : 0; // a subcommand's name is two
        var depth = 0;
        for (var word : usage.split(" ")) {
            if (depth == 0 && !word.startsWith("[") && !word.equals(MORE)) {
                words++;
            }
            for (var i = 0; i < word.length(); i++) {
                depth += word.charAt(i) == '[' ? 1 : word.charAt(i) == ']' ? -1 : 0;
            }
        }
        return usage.contains("[") || usage.contains(MORE) ? -words : words;
    }
}
