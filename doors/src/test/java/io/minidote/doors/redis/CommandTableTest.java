package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.connection.ConnectionGroup;
import io.minidote.doors.redis.control.ConnectionCommands;
import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.programs.Program;
import io.minidote.programs.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommandTableTest {

    private static final Path PAGE = Path.of("../docs/redis-commands.md");
    private static final String BEGINS = "<!-- %s: this is what the command table says -->\n";
    private static final String ENDS = "<!-- /%s -->";

    /// The groups whose commands are Redis's.
    static final Set<String> REDIS_GROUPS =
            Set.of(
                    "string",
                    "bitmap",
                    "hash",
                    "set",
                    "sorted-set",
                    "list",
                    "hyperloglog",
                    "geo",
                    "stream",
                    "generic",
                    "transactions");

    /// Others that are.
    static final Set<String> ALSO_REDIS = Set.of("flushdb", "flushall", "dbsize");

    static boolean isOfRedis(Command command) {
        return REDIS_GROUPS.contains(command.group()) || ALSO_REDIS.contains(command.name());
    }

    /// Redis has another name for it.
    private static final String OF_VALKEY = "delifeq";

    /// The commands that only `minidote` and other nodes send.
    private static final Pattern OF_TOOLS =
            Pattern.compile("minidote\\.(export|import|clear|relay|rdb|offset|ingest).*");

    /// The commands of Redis that do something else here.
    private static final Set<String> DIFFERENT =
            Set.of(
                    "acl|load",
                    "acl|save",
                    "bgrewriteaof",
                    "bgsave",
                    "client|no-evict",
                    "config|set",
                    "debug|digest",
                    "debug|object",
                    "debug|sleep",
                    "object|encoding",
                    "psync",
                    "replicaof",
                    "role",
                    "save",
                    "shutdown",
                    "wait",
                    "waitaof");

    /// The page is written anew with `-Dminidote.rewrite`.
    @Test
    void thePageAboutTheRedisDoorListsEveryCommand() throws IOException {
        checkPart("commands", commands());
        checkPart("described", described());
        checkPart("not supported", notSupported());
        var page = Files.readString(PAGE);
        assertThat(Commands.ALL)
                .filteredOn(command -> !command.name().endsWith("|help"))
                .allSatisfy(command -> assertThat(page).contains("`" + command.spoken()));
    }

    private static void checkPart(String name, String tables) throws IOException {
        var page = Files.readString(PAGE);
        var begins = BEGINS.formatted(name);
        assertThat(page).contains(begins);
        var from = page.indexOf(begins) + begins.length();
        var to = page.indexOf(ENDS.formatted(name));
        if (Boolean.getBoolean("minidote.rewrite")) {
            Files.writeString(PAGE, page.substring(0, from) + tables + page.substring(to));
        } else {
            assertThat(page.substring(from, to)).isEqualTo(tables);
        }
    }

    /// One table for each group, with one row for each rule.
    private static String commands() {
        var groups = new LinkedHashMap<String, Map<String, List<String>>>();
        for (var command : Commands.ALL) {
            if (command.isThere() && !isDescribed(command) && !isImplied(command)) {
                groups.computeIfAbsent(command.group(), _ -> new LinkedHashMap<>())
                        .computeIfAbsent(command.concurrent(), _ -> new ArrayList<>())
                        .add("`%s`".formatted(command.spoken()));
            }
        }
        var tables = new StringBuilder();
        groups.forEach((group, rules) -> {
            tables.append("| %s | with concurrent writes |\n|---|---|\n".formatted(group));
            rules.forEach((rule, names) ->
                    tables.append("| %s | %s |\n".formatted(String.join(" ", names), rule)));
            tables.append('\n');
        });
        return tables.toString();
    }

    /// Whether the documentation of Redis does not tell what a command does.
    private static boolean isDescribed(Command command) {
        return switch (command.group()) {
            case "minidote" -> !OF_TOOLS.matcher(command.name()).matches();
            case "cluster", "sentinel" -> !command.isSubcommand();
            default ->
                    DIFFERENT.contains(command.name()) || command.summary().startsWith("Refused");
        };
    }

    /// Whether the subcommands on the page stand for this command.
    private static boolean isImplied(Command command) {
        return command.name().endsWith("|help") || contains(command.name());
    }

    private static String described() {
        return Commands.ALL.stream()
                .filter(command -> command.isThere() && isDescribed(command))
                .sorted(Comparator.comparing(Command::name))
                .map(CommandTableTest::line)
                .collect(Collectors.joining("", "| command | meaning |\n|---|---|\n", ""));
    }

    private static String notSupported() {
        var refused = new LinkedHashMap<String, List<String>>();
        for (var command : Commands.ALL) {
            if (!command.isThere()) {
                refused.computeIfAbsent(command.summary(), _ -> new ArrayList<>())
                        .add("`%s`".formatted(command.spoken()));
            }
        }
        var table = new StringBuilder("| not supported | why |\n|---|---|\n");
        refused.forEach((why, names) ->
                table.append("| %s | %s |\n".formatted(String.join(" ", names), why)));
        return table.toString();
    }

    private static String line(Command command) {
        var syntax = command.group().equals("minidote") ? command.line() : command.spoken();
        var rule =
                command.concurrent().isEmpty()
                        ? ""
                        : " With concurrent writes: " + command.concurrent() + ".";
        return "| `%s` | %s%s |\n".formatted(syntax.replace("|", "\\|"), command.summary(), rule);
    }

    @Test
    @Tag("slow")
    void theTableSaysOfCommandsWhatRedisSays(@TempDir Path folder) throws IOException {
        try (var redis = new RedisServer(Program.REDIS_8, folder);
                var client = new RespClient(redis.address())) {
            for (var command : Commands.ALL) {
                if (isOfRedis(command) && command.isThere() && !OF_VALKEY.equals(command.name())) {
                    var told = client.ask("COMMAND", "INFO", command.name());
                    // Scripts can't call WAIT here.
                    assertThat(told.replace("[+blocking]", "[+noscript]"))
                            .startsWith(info(command));
                }
            }
        }
    }

    /// Each command of Redis is there or refused by name; and so is what its containers contain,
    /// where ours do.
    @Test
    @Tag("slow")
    void noCommandOfRedisIsMissingByAccident(@TempDir Path folder) throws IOException {
        var ours = names(Commands.ALL.stream().map(Command::name).toList());
        try (var redis = new RedisServer(Program.REDIS_8, folder);
                var client = new RespClient(redis.address())) {
            var theirs =
                    names(List.of(parts(client.ask("COMMAND", "LIST").toLowerCase(Locale.ROOT))));
            assertThat(theirs).hasSizeGreaterThan(200).contains("get", "client|list");
            var missing = new TreeSet<>(theirs);
            missing.removeAll(ours);
            missing.removeIf(name -> isIn(name, container -> !contains(container)));
            assertThat(missing).isEmpty();
        }
    }

    /// Whether a name is that of a subcommand whose container is such a one.
    private static boolean isIn(String name, Predicate<String> container) {
        return name.contains("|") && container.test(name.substring(0, name.indexOf('|')));
    }

    private static boolean contains(String container) {
        return !Commands.TABLE.subcommands(container).isEmpty();
    }

    private static TreeSet<String> names(List<String> all) {
        return new TreeSet<>(all);
    }

    private static String[] parts(String answer) {
        return answer.replaceAll("[\\[\\]\"]", "").split(", ");
    }

    @Test
    @Tag("slow")
    void theTableSaysOfSubcommandsHowManyWordsTheyTakeAsRedisDoes(@TempDir Path folder)
            throws IOException {
        try (var redis = new RedisServer(Program.REDIS_8, folder);
                var client = new RespClient(redis.address())) {
            for (var command : Commands.ALL) {
                var told = client.ask("COMMAND", "INFO", command.name());
                if (command.isThere() && !told.equals("[nil]")) {
                    assertThat(told)
                            .startsWith(
                                    "[[\"%s\", :%d,".formatted(command.name(), command.arity()));
                }
            }
        }
    }

    /// Load balancers and clients go by that: a replica that answers them has all it needs.
    @Test
    @Tag("slow")
    void whatRedisRefusesWhileItLoadsIsRefusedHereToo(@TempDir Path folder) throws IOException {
        try (var redis = new RedisServer(Program.REDIS_8, folder);
                var client = new RespClient(redis.address())) {
            var answered = new TreeSet<String>();
            for (var command : Commands.ALL) {
                var told = client.ask("COMMAND", "INFO", command.name());
                if (command.isThere()
                        && !(command.action() instanceof Command.Action.Contain)
                        && !told.equals("[nil]")
                        && !told.split("]")[0].contains("+loading")
                        && !command.waitsForData()) {
                    answered.add(command.name());
                }
            }
            assertThat(answered).isEmpty();
        }
    }

    /// What proxies go by when they send a command where its keys may be read or written.
    @Test
    @Tag("slow")
    void whatBecomesOfKeysIsToldAsRedisDoes(@TempDir Path folder) throws IOException {
        var replicas = Replicas.running("a");
        try (var redis = new RedisServer(Program.REDIS_8, folder);
                var door =
                        RedisDoor.open(
                                RedisDoorOptions.at(0),
                                replicas.node("a"),
                                Admin.none(),
                                NodeInfo.none());
                var there = new RespClient(redis.address());
                var here = new RespClient(door.address())) {
            for (var command : Commands.ALL) {
                var name = command.name();
                if (command.hasKeys()
                        && !OF_VALKEY.equals(name)
                        && command.fact(Fact.OfModule.class) == null // this Redis has no modules
                        && !name.startsWith("debug")
                        && !name.startsWith("minidote")) {
                    var request = new ArrayList<>(List.of("COMMAND", "GETKEYSANDFLAGS"));
                    request.addAll(List.of(name.split("\\|")));
                    var words = Math.max(Math.abs(command.arity()), command.arity() < 0 ? 3 : 0);
                    while (request.size() - 2 < words) {
                        request.add("1");
                    }
                    var asked = request.toArray(String[]::new);
                    assertThat(here.ask(asked)).as("%s", request).isEqualTo(there.ask(asked));
                }
            }
            for (var line :
                    List.of(
                            "SET k v GET",
                            "SET get get",
                            "BITFIELD k GET u1 0",
                            "BITFIELD k SET u1 0 1",
                            "ZUNIONSTORE d 2 a b",
                            "MSET a 1 b 2")) {
                var words = ("COMMAND GETKEYSANDFLAGS " + line).split(" ");
                assertThat(here.ask(words)).as(line).isEqualTo(there.ask(words));
            }
        }
    }

    private static String info(Command command) {
        var keys = command.keys();
        return "[[\"%s\", :%d, %s, :%d, :%d, :%d"
                .formatted(
                        command.name(),
                        command.arity(),
                        flags(command),
                        keys.first(),
                        keys.last(),
                        keys.step());
    }

    private static List<String> flags(Command command) {
        return command.flags().stream().map(flag -> "+" + flag).toList();
    }

    @Test
    void aUsageSaysHowManyWordsThereAre() {
        assertThat(
                        Stream.of(
                                "ping [message]",
                                "get key",
                                "set key value [NX|XX] [GET]",
                                "del key …"))
                .extracting(usage ->
                        new ConnectionGroup("any")
                                .talk(usage, "", ConnectionCommands::ping)
                                .arity())
                .containsExactly(-1, 2, -3, -2);
        assertThat(
                        new ConnectionGroup("any")
                                .talk("mset key value [key value …]", "", ConnectionCommands::ping)
                                .arity())
                .isEqualTo(-3);
        assertThat(
                        new ConnectionGroup("any")
                                .talk("client ID|INFO|… [word …]", "", ConnectionCommands::ping)
                                .arity())
                .isEqualTo(-2);
    }
}
