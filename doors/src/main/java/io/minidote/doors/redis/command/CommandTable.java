package io.minidote.doors.redis.command;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.users.KnownCommands;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The commands of a door, and the search for the one that a request asks for.
public final class CommandTable {

    /// The release of Redis whose commands, answers and errors these are. Clients decide by it what
    /// they ask for, and how they read scores.
    public static final String REDIS_VERSION = "7.4.0";

    private final List<Command> all;
    private final Map<String, List<Command>> subcommands;
    private final List<Fact.OfModule> modules;

    /// A hash table of indexes into [#all], with -1 in free places. Its length is a power of two.
    private final int[] byName;

    /// The name of each command. Comparing bytes is faster than comparing a string with bytes.
    private final byte[][] names;

    /// Whether a command has subcommands or is one.
    private final boolean[] isNested;

    public CommandTable(List<Command> all) {
        all.forEach(CommandTable::requireFacts);
        this.all = List.copyOf(all);
        subcommands =
                all.stream()
                        .filter(Command::isSubcommand)
                        .collect(
                                Collectors.groupingBy(each ->
                                        each.name().substring(0, each.name().indexOf('|'))));
        modules =
                all.stream()
                        .flatMap(each -> Stream.ofNullable(each.fact(Fact.OfModule.class)))
                        .distinct()
                        .toList();
        byName = index(all);
        names = all.stream().map(each -> Bytes.of(each.name()).toArray()).toArray(byte[][]::new);
        isNested = new boolean[all.size()];
        for (var i = 0; i < isNested.length; i++) {
            isNested[i] =
                    all.get(i).isSubcommand()
                            || all.get(i).action() instanceof Command.Action.Contain;
        }
    }

    private static void requireFacts(Command row) {
        var isRead = row.reading().isPresent();
        var isSlow = !row.flags().contains("fast");
        String lacking = null;
        if (row.has(Trait.OF_TYPE) && (isRead || row.changing().isPresent()) && !row.hasKeys()) {
            lacking = "the positions of its keys, such as Keys.ONE";
        } else if (row.hasKeys() && !isRead && row.keys().access() == null) {
            lacking = "the access to its keys, such as Keys.ONE.as(KeyAccess.UPDATED)";
        } else if (row.has(Trait.OF_TYPE)
                && isRead
                && isSlow
                && row.fact(Fact.Work.class) == null) {
            lacking = "an estimate of its work, such as Fact.Work.SHORT";
        } else if (row.waits() && row.fact(Fact.Waiting.class) == null) {
            lacking = "the limit of its wait, a Fact.Waiting";
        }
        if (lacking != null) {
            throw new IllegalArgumentException("the row of " + row.spoken() + " lacks " + lacking);
        }
    }

    /// The commands as the rights of users name them.
    public KnownCommands known() {
        return new KnownCommands(
                all.stream()
                        .filter(Command::isThere)
                        .collect(Collectors.toMap(Command::name, Command::categories)));
    }

    /// The modules of the commands, as MODULE LIST and HELLO show them.
    public Answer modules() {
        return Answer.list(modules, CommandTable::describe);
    }

    /// The same as lines of INFO.
    public String moduleLines() {

        return modules.stream()
                .map(module ->
                        "module:name=%s,ver=%s,api=1,filters=0,usedby=[],using=[],options=[]\r\n"
                                .formatted(module.name(), module.version()))
                .collect(Collectors.joining());
    }

    private static Answer describe(Fact.OfModule module) {
        var fields = new LinkedHashMap<String, Answer>();
        fields.put("name", Answer.bulk(module.name()));
        fields.put("ver", Answer.number(module.version()));
        fields.put("path", Answer.bulk(""));
        fields.put("args", Answer.NOTHING);
        return Answer.pairs(fields);
    }

    public List<Command> all() {
        return all;
    }

    /// The commands that are there, without those that are in another.
    public Stream<Command> there() {
        return all.stream().filter(Command::isThere).filter(each -> !each.isSubcommand());
    }

    /// The commands that are in this one, by its name.
    public List<Command> subcommands(String container) {
        return subcommands.getOrDefault(container, List.of());
    }

    /// The command that a request asks for.
    public Optional<Command> asked(Request request) {
        return asked(request.from(0).toArray(Bytes[]::new));
    }

    /// The command that the words of a request ask for: of one that contains others the one that
    /// its second word names, or the container itself where that names none.
    public Optional<Command> asked(Bytes[] words) {
        return at(indexOf(words));
    }

    /// The index of that command in [#all], or -1.
    public int indexOf(Bytes[] words) {
        var index = indexOf(words[0]);
        return index >= 0 && isNested[index] ? indexInside(index, words) : index;
    }

    private int indexInside(int outer, Bytes[] words) {
        var command = all.get(outer);
        if (command.isSubcommand()) {
            return -1;
        }
        var inner =
                words.length > 1
                        ? indexOf(Bytes.of(command.name() + "|" + Request.upper(words[1])))
                        : -1;
        return inner < 0 ? outer : inner;
    }

    private Optional<Command> at(int index) {
        return index < 0 ? Optional.empty() : Optional.of(all.get(index));
    }

    /// The command of this name, in letters of any size; a subcommand's is `client|list`.
    public Optional<Command> named(Bytes name) {
        return at(indexOf(name));
    }

    private int indexOf(Bytes name) {
        var mask = byName.length - 1;
        var at = hash(name) & mask;
        while (byName[at] >= 0 && !same(names[byName[at]], name)) {
            at = at + 1 & mask;
        }
        return byName[at];
    }

    private static int[] index(List<Command> all) {
        var index = new int[Integer.highestOneBit(all.size()) * 8];
        Arrays.fill(index, -1);
        for (var i = 0; i < all.size(); i++) {
            var at = hash(Bytes.of(all.get(i).name())) & index.length - 1;
            while (index[at] >= 0) {
                at = at + 1 & index.length - 1;
            }
            index[at] = i;
        }
        return index;
    }

    private static int hash(Bytes name) {
        var hash = 0;
        for (var i = 0; i < name.length(); i++) {
            hash = hash * 31 + lower(name.at(i));
        }
        return hash ^ hash >>> 16;
    }

    private static boolean same(byte[] lower, Bytes name) {
        if (lower.length != name.length()) {
            return false;
        }
        for (var i = 0; i < name.length(); i++) {
            if (lower[i] != lower(name.at(i))) {
                return false;
            }
        }
        return true;
    }

    private static int lower(byte letter) {
        return letter >= 'A' && letter <= 'Z' ? letter + ('a' - 'A') : letter;
    }
}
