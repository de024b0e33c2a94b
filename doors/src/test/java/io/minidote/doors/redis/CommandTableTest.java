package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.doors.redis.command.Command;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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

    /// The page is written anew with `-Dminidote.rewrite`.
    @Test
    void thePageAboutTheRedisDoorListsEveryCommand() throws IOException {
        checkPart("commands", commands());
        checkPart("not supported", notSupported());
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

    private static String commands() {
        var groups = new LinkedHashMap<String, StringBuilder>();
        for (var command : Commands.ALL) {
            if (command.isThere()) {
                groups.computeIfAbsent(command.group(), CommandTableTest::head)
                        .append(line(command));
            }
        }
        return groups.values().stream().map(table -> table + "\n").collect(Collectors.joining());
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

    private static StringBuilder head(String group) {
        return new StringBuilder(
                "| %s | | when others write at the same time |\n|---|---|---|\n".formatted(group));
    }

    private static String line(Command command) {
        return "| `%s` | %s | %s |\n"
                .formatted(
                        command.line().replace("|", "\\|"),
                        command.summary(),
                        command.concurrent());
    }

    @Test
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
