package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.client.ExitCode;
import io.minidote.link.Certificates;
import io.minidote.local.FreePorts;
import io.minidote.programs.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `minidote import` of files and of one moment of a server.
@Tag("slow")
class ImportTest extends ImportFixture {

    private Path save(Peer source) throws IOException {
        source.run("SAVE");
        return folder.resolve("dump.rdb");
    }

    @ParameterizedTest
    @EnumSource(names = {"REDIS_SERVER", "REDIS_8", "VALKEY"})
    void everyWayBringsAllData(Program program) throws IOException {
        var source =
                source(
                        program,
                        "--aof-timestamp-enabled",
                        "yes",
                        "--appendfsync",
                        "always",
                        "--maxmemory-policy",
                        "allkeys-lfu");
        fill(source, program);
        source.run("CONFIG SET appendonly yes");
        Peer.until(
                () -> source.run("INFO persistence").text().contains("aof_rewrite_in_progress:0"));
        change(source, program);
        source.run("ACL SETUSER managed on >secret ~* +@all -@admin");
        var expected = source.contents();
        var managed = source.url().replace("//", "//managed:secret@");
        for (var from :
                List.of(save(source), folder.resolve("appendonlydir"), source.url(), managed)) {
            node.run("SET stale 1");
            var said = node.imports("--flush", from);
            succeeds(said);
            assertThat(said.err().contains("can't follow")).isEqualTo(from.equals(managed));
            assertThat(node.contents()).as("%s", from).containsExactlyEntriesOf(expected);
            assertThat(node.run("FCALL one 0").number()).isOne();
        }
    }

    @Test
    void keysWithoutACounterpartAreListed() throws IOException {
        var source = source(Program.REDIS_8, "--databases", "20");
        source.repeat(900, "RPUSH list " + "x".repeat(100));
        source.run("RPUSH list " + "x".repeat(300_000));
        source.run(
                "SET kept 1; ARINSERT array a 1 2.5 a-longer-string; VADD vectors VALUES 2 1 1 e; SETRANGE long 300000 x; SELECT 17; SET far 1; SET \"\\xc3\\xa4\" 1; SET \"\\x00\\x1b\" 1");
        String[] listed = {
            "'array' in database 0: Minidote lacks the type array",
            "'vectors' in database 0: Minidote lacks the module type vectorset",
            "'long' in database 0: a value has 300,001 bytes; it needs limit.value = \"1 MiB\"",
            "'list' in database 0: a value has 300,000 bytes",
            "'ä' in database 17",
            "'0x001b' in database 17",
            "'far' in database 17: the node has 16 databases"
        };
        fails(node.imports("--dry-run", save(source)), ExitCode.FAILED, listed);
        assertThat(node.contents()).isEmpty();
        fails(node.imports(save(source)), ExitCode.FAILED, listed);
        assertThat(node.contents()).containsOnlyKeys("0/kept");
        fails(node.imports("--flush", "--scan", source.url()), ExitCode.FAILED, listed);
        assertThat(node.contents()).containsOnlyKeys("0/kept");
    }

    /// No server here has the module, so the node's own export is the file.
    @Test
    void documentsComeFromFilesAndCommands() throws IOException {
        var text = "{\"a\":[1.5,-9223372036854775808,\"" + "x".repeat(9_000) + "\"]}";
        node.connection().call("JSON.SET", "d", "$", text);
        node.run("PEXPIREAT d 4102444800000");
        var file = folder.resolve("documents.rdb");
        succeeds(Said.by("export", "--at", "" + node.port(), file.toString()));
        assertThat(Files.readString(file, StandardCharsets.ISO_8859_1)).contains(text);
        append(
                file,
                "JSON.SET e . {\"n\":1}",
                "JSON.DEL e $.n",
                "JSON.SET e $ {\"n\":2,\"l\":[]} NX",
                "JSON.NUMINCRBY e $.n 0.5",
                "JSON.ARRAPPEND e .l 1 2",
                "JSON.MSET e $.x true f $ null");
        succeeds(node.imports("--flush", file));
        assertThat(node.run("JSON.GET d").text()).isEqualTo(text);
        assertThat(node.run("PEXPIRETIME d").number()).isEqualTo(4_102_444_800_000L);
        assertThat(node.run("JSON.MGET e f .").texts())
                .containsExactly("{\"n\":2.5,\"l\":[1,2],\"x\":true}", "null");
    }

    private static void append(Path file, String... commands) throws IOException {
        var text = new StringBuilder();
        for (var command : commands) {
            var words = command.split(" ", -1);
            text.append("*%d\r\n".formatted(words.length));
            for (var word : words) {
                text.append("$%d\r\n%s\r\n".formatted(word.length(), word));
            }
        }
        Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    @Test
    void documentsInAFileOfValkeyHaveItsResultsOrAreNamed() throws IOException {
        var file = Files.copy(save(source(Program.VALKEY)), folder.resolve("valkey.aof"));
        append(
                file,
                "JSON.SET k $ [true,\"s\",1.5,1.5,2,9223372036854775807,[1,2,3],[1,2,3],1]",
                "JSON.CLEAR k $[0]",
                "json.clear k [1]",
                "JSON.CLEAR k $[2]",
                "JSON.NUMINCRBY k $[3] 1.5",
                "JSON.NUMMULTBY k $[4] 1.5",
                "JSON.NUMINCRBY k $[5] 1",
                "JSON.ARRTRIM k $[6] -2 1",
                "JSON.ARRTRIM k $[7] 0 -1",
                "JSON.NUMINCRBY k $[-1] 1");
        succeeds(node.imports("--flush", file));
        assertThat(node.run("JSON.GET k").text())
                .isEqualTo("[false,\"\",0.0,3,3,9.223372036854776e18,[1,2],[],2]");

        append(
                file,
                "JSON.MSET wild $ [{\"a\":1},{}] unequal $ [{}]",
                "JSON.SET wild $[*].a 2",
                "JSON.DEL unequal $[?(@.a!=1)]");
        fails(
                node.imports("--flush", file),
                ExitCode.FAILED,
                "'wild' in database 0: it may differ",
                "'unequal' in database 0: it may differ");

        var nameless = folder.resolve("nameless.aof");
        append(nameless, "JSON.SET k $ [true,1]", "JSON.NUMINCRBY k $[1] 1", "JSON.CLEAR k $[1]");
        succeeds(node.imports("--flush", nameless));
        append(nameless, "JSON.CLEAR k $[0]");
        fails(
                node.imports("--flush", nameless),
                ExitCode.FAILED,
                "JSON.CLEAR 'k' in database 0",
                "does not name its server",
                "--json-dialect redis or valkey");
        succeeds(node.imports("--flush", "--json-dialect", "Valkey", nameless));
        assertThat(node.run("JSON.GET k").text()).isEqualTo("[false,0]");
        append(nameless, "JSON.NUMINCRBY k $[*] 1");
        succeeds(node.imports("--flush", "--json-dialect", "redis", nameless));
        assertThat(node.run("JSON.GET k").text()).isEqualTo("[true,1]");
    }

    /// Redis 5 has the format of 6.2, and Valkey 7 and 8 have that of Redis 7.2.
    @ParameterizedTest
    @ValueSource(strings = {"6.2", "7.2", "7.4"})
    void filesAndPayloadsOfOlderServersAreRead(String version) throws IOException {
        var samples = Path.of("src/test/resources/io/minidote/cli/older");
        var source = source(Program.REDIS_8);
        source.run(
                Files.readAllLines(samples.resolve("commands.txt")).stream()
                        .takeWhile(line -> !line.startsWith("# From") || version.equals("7.4"))
                        .filter(line -> !line.startsWith("#"))
                        .collect(Collectors.joining(";")));
        succeeds(node.imports(samples.resolve("redis-" + version + ".rdb")));
        assertThat(node.contents()).isEqualTo(source.contents());
        node.run("FLUSHALL");
        for (var line : Files.readAllLines(samples.resolve("redis-" + version + ".txt"))) {
            var words = line.split(" ", 2);
            node.connection()
                    .call(
                            "RESTORE",
                            words[0],
                            "0",
                            new String(
                                    Base64.getDecoder().decode(words[1]),
                                    StandardCharsets.ISO_8859_1));
        }
        source.run("PERSIST number");
        assertThat(node.contents()).isEqualTo(source.contents());
    }

    @Test
    void detailsWithoutACounterpartAreNamedOnce() throws IOException {
        var source = source(Program.VALKEY);
        source.repeat(2, "XADD s# 1-1 a b; XADD s# 2-1 a b; XGROUP CREATE s# g 0");
        assertThat(node.imports(save(source)).err()).doesNotContain("left out");
        source.repeat(
                2,
                "XDEL s# 1-1; XGROUP CREATECONSUMER s# g ann; CONFIG SET maxmemory-policy allkeys-lru");
        for (var way :
                List.of(
                        List.of("--dry-run", save(source)),
                        List.of("--flush", source.url()),
                        List.of("--flush", "--scan", source.url()))) {
            var said = node.imports(way.toArray());
            succeeds(said);
            assertThat(said.err())
                    .containsOnlyOnce("greatest deleted IDs")
                    .containsOnlyOnce("idle times of the consumers")
                    .containsOnlyOnce("idle times of keys");
        }
    }

    @Test
    void aScanOmitsNothingOfABusySource() throws IOException {
        var source = source(Program.VALKEY);
        source.run("SET kept 1");
        try (var network = new Forwarder(source.port())) {
            var url = "redis://127.0.0.1:" + network.port();
            for (var command : List.of("FUNCTION", "FT._LIST")) {
                network.refusal =
                        request -> request.contains(command) ? "BUSY a script runs" : null;
                fails(
                        node.imports("--flush", "--scan", url),
                        ExitCode.UNREACHABLE,
                        "a script runs");
            }
            network.refusal = _ -> null;
            succeeds(node.imports("--scan", url));
            assertThat(node.contents()).containsOnlyKeys("0/kept");
        }
    }

    @Test
    void theNamedLimitAdmitsTheLongestValue() throws IOException {
        var source = source(Program.VALKEY);
        source.run("SETRANGE long 2097151 x");
        var aof = commands("SET long " + "x".repeat(2 << 20));
        var raised =
                closing(
                        Peer.at(
                                closing(
                                                NodeInTest.serving(
                                                        folder.resolve("raised"),
                                                        Map.of("limit.value", "2 MiB")))
                                        .port()));
        for (var file : List.of(save(source), aof)) {
            fails(node.imports("--dry-run", file), ExitCode.FAILED, "limit.value = \"2 MiB\"");
            succeeds(raised.imports("--flush", file));
            assertThat(raised.run("STRLEN long").number()).isEqualTo(2 << 20);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "hi, no RDB file",
        "README, no RDB file",
        "'# a title', neither a snapshot nor a command"
    })
    void aShortTextIsForeign(String text, String cause) throws IOException {
        fails(
                node.imports("--flush", Files.writeString(folder.resolve("text"), text + "\n")),
                ExitCode.DATA_REFUSED,
                cause);
    }

    @Test
    void strongKeysStopTheImportWithTheRemedy() throws IOException {
        var strong =
                closing(
                        Peer.at(
                                closing(NodeInTest.serving(folder.resolve("strong"), Map.of()))
                                        .port()));
        succeeds(Said.by("strong", "add", "lock:*", "--at", "" + strong.port()));
        fails(
                strong.imports(commands("SET plain 1", "SET lock:1 1")),
                ExitCode.FAILED,
                "add their rule after the import");
    }

    @Test
    void badFilesChangeNothing() throws IOException {
        var source = source(Program.VALKEY);
        source.run("SET first 1; SET key value");
        var whole = Files.readString(save(source), StandardCharsets.ISO_8859_1);
        node.run("SET key mine");
        var before = node.contents();
        var files =
                Map.of(
                        whole.substring(0, whole.length() - 5),
                        "cut off",
                        "",
                        "cut off",
                        whole.replace("value", "vALue"),
                        "checksum is wrong",
                        whole.replace("\5value", "\200\177\377\377\377"),
                        "2147483647 reaches beyond the end",
                        whole.replace("\0\3key", "\77\3key"),
                        "type 63 is unknown (key 'key' of database 0)",
                        whole.replace("VALKEY080", "VALKEY081"),
                        "version 81 is newer",
                        "SQLite format 3",
                        "no RDB file",
                        whole + "rest",
                        "neither a snapshot nor a command",
                        "*1\r\n$5\r\nMULTI\r\n",
                        "cut off",
                        "*2\r\n$3\r\nDEL\r\n$2000000000\r\n",
                        "beyond the end");
        for (var each : files.entrySet()) {
            var file =
                    Files.writeString(
                            folder.resolve("bad"), each.getKey(), StandardCharsets.ISO_8859_1);
            fails(
                    node.imports("--flush", file),
                    ExitCode.DATA_REFUSED,
                    file + ": at byte ",
                    each.getValue());
        }
        fails(node.imports("--flush", folder), ExitCode.DATA_REFUSED, "0 files *.manifest");
        Files.writeString(
                folder.resolve("a.manifest"),
                "file dump.rdb seq 1 type b\nfile lost seq 1 type i\n");
        fails(node.imports("--flush", folder), ExitCode.FAILED, "lost is not there");
        assertThat(node.contents()).isEqualTo(before);
    }

    @Test
    void existingKeysAreReplacedOnlyOnRequest() throws IOException {
        var source = source(Program.VALKEY);
        source.run("RPUSH both theirs");
        node.run("SET both mine EX 100; SET own 1");
        var before = node.contents();
        for (var from : List.of(save(source), source.url())) {
            fails(node.imports(from), ExitCode.FAILED, "already has 2 keys");
        }
        fails(
                node.imports("--replace", commands("FLUSHALL")),
                ExitCode.FAILED,
                "can't import commands");
        fails(node.imports("--flush", node.url()), ExitCode.FAILED, "is a Minidote node");
        assertThat(node.contents()).isEqualTo(before);
        succeeds(node.imports("--replace", source.url()));
        before.putAll(source.contents());
        assertThat(node.contents()).isEqualTo(before);
    }

    @Test
    void oldCommandsSeeTheKeysOfTheirTime() throws IOException {
        var said =
                node.imports(
                        commands(
                                "SET flushed 7 PXAT 1000",
                                "FLUSHALL",
                                "INCR flushed",
                                "HSET session a 1 b 2",
                                "HPEXPIREAT session 1000 FIELDS 2 a b",
                                "PEXPIREAT session 1000",
                                "SET limit 1 PXAT 1000",
                                "COPY flushed copy",
                                "INCR limit",
                                "PERSIST session",
                                "HPERSIST session FIELDS 1 a",
                                "ACL SETUSER intruder on nopass",
                                "AUTH secret",
                                "LPUSH copy x"));
        fails(
                said,
                ExitCode.FAILED,
                "skipped ACL",
                "skipped AUTH:",
                "LPUSH 'copy' in database 0: WRONGTYPE");
        assertThat(node.run("HGETALL session").texts()).containsExactly("a", "1");
        assertThat(node.run("GET flushed").text()).isEqualTo("1");
        assertThat(node.contents()).containsOnlyKeys("0/session", "0/flushed", "0/copy");
    }

    @Test
    void aFullNodeEvictsNothingAndTheImportResumes() throws IOException {
        var source = source(Program.VALKEY);
        source.repeat(300, "RPUSH list #~; SET key# ~".replace("~", "x".repeat(5_000)));
        var file = save(source);
        var estimate =
                Long.parseLong(
                        Said.by("import", "--dry-run", file.toString())
                                .out()
                                .replaceAll("(?s).*about | bytes.*|,", ""));
        assertThat(estimate).isBetween(3_000_000L, 4_000_000L);
        var small =
                closing(
                        Peer.at(
                                closing(
                                                NodeInTest.serving(
                                                        folder.resolve("small"),
                                                        Map.of(
                                                                "memory.max",
                                                                "5 MiB",
                                                                "maxmemory-policy",
                                                                "allkeys-lru")))
                                        .port()));
        var expected = source.contents();
        for (var way :
                List.of(
                        List.of("--replace", file),
                        List.of("--replace", "--scan", source.url()),
                        List.of("--replace", source.url()))) {
            small.run("FLUSHALL; SET ballast " + "x".repeat(3_500_000));
            fails(small.imports(way.toArray()), ExitCode.FAILED, "OOM", "in database 0 on");
            fails(small.imports(commands("DEL ballast")), ExitCode.FAILED, "unfinished import");
            assertThat(small.run("DEL ballast").number()).isOne();
            var resumed = small.imports(way.toArray());
            succeeds(resumed);
            assertThat(resumed.err()).containsAnyOf("resuming", "was interrupted");
            assertThat(small.contents()).isEqualTo(expected);
        }
        source.run("SETRANGE more 3000000 x");
        fails(small.imports("--flush", save(source)), ExitCode.FAILED, "nothing was deleted");
        assertThat(small.contents()).isEqualTo(expected);
        small.run("CONFIG SET maxmemory-policy noeviction; CONFIG SET maxmemory 2mb");
        succeeds(small.imports("--flush", commands("SET only 1")));
        assertThat(small.contents()).containsOnlyKeys("0/only");
    }

    @Test
    void tlsChecksTheNameAndNoMessageHasThePassword() throws Exception {
        var files =
                Certificates.in(folder, "authority")
                        .issue("source", "EC", List.of("-ext", "san=dns:localhost"));
        var port = FreePorts.find(1).getFirst();
        var source =
                source(
                        Program.REDIS_SERVER,
                        "--tls-port",
                        "" + port,
                        "--tls-cert-file",
                        "" + files.certificate(),
                        "--tls-key-file",
                        "" + files.key(),
                        "--tls-auth-clients",
                        "no");
        source.run("SET key 1; CONFIG SET requirepass hunter2@/");
        var authority = "--source-tls-ca=" + files.ca();
        var refused =
                Map.of(
                        "unknown authority", List.of("rediss://:hunter2%40%2F@localhost:" + port),
                        "subject alternative",
                                List.of("rediss://:hunter2%40%2F@127.0.0.1:" + port, authority),
                        "wants a password", List.of(source.url()),
                        "refused the user or the password",
                                List.of(source.url().replace("//", "//hunter2@"), "--debug"),
                        "is not redis://", List.of("redis://:hunter2@localhost:port", "--debug"),
                        "Unmatched",
                                List.of("file", "redis://:hunter2@localhost:" + port, "--debug"));
        refused.forEach((cause, words) ->
                assertThat(node.imports(words.toArray()).toString())
                        .contains(cause)
                        .doesNotContain("hunter2"));
        succeeds(
                node.imports(
                        "rediss://:hunter2%40%2F@localhost:" + port, authority, "--allow-open"));
        var password = Files.writeString(folder.resolve("password"), "hunter2@/\n");
        succeeds(
                node.imports(
                        "rediss://default@127.0.0.1:" + port,
                        authority,
                        "--flush",
                        "--allow-open",
                        "--source-tls-any-name",
                        "--source-password-file",
                        password));
        assertThat(node.contents()).containsOnlyKeys("0/key");
    }

    @Test
    void theNodeRefusesOtherPositionsDamagedItemsAndRestrictedUsers() throws IOException {
        var other = closing(Peer.at(node.port())).connection();
        assertThat(
                        other.call("MINIDOTE.INGEST", "APPLY", "", "next", "-1", "junk")
                                .failsWith("ERR the items"))
                .isTrue();
        assertThat(
                        other.call("MINIDOTE.INGEST", "APPLY", "next", "last", "-1", "")
                                .failsWith("POSITION"))
                .isTrue();
        node.run("ACL SETUSER limited on nopass ~own:* +@all");
        other.call("AUTH", "limited", "any");
        assertThat(other.call("MINIDOTE.INGEST", "CLEAR", "", "0", "0").failsWith("NOPERM"))
                .isTrue();
    }
}
