package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.client.ExitCode;
import io.minidote.local.FreePorts;
import io.minidote.local.NodePlace;
import io.minidote.programs.Cases;
import io.minidote.programs.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Backup, restore, import and export with three shards, and the import of a Redis Cluster.
@Tag("slow")
class ShardedMovingTest extends ImportFixture {

    /// Hash tags in the slots 3300, 7365, 8604 and 15495. The second shard has the two in the
    /// middle; each primary has two neighbours.
    private static final List<String> TAGS = List.of("{b}", "{c}", "{d1}", "{a}");

    private static final String LIBRARY =
            "FUNCTION LOAD \"#!lua name=NAME\\nredis.register_function('NAME', function() return 1 end)\"";

    private ShardsInTest database;
    private final List<Peer> shards = new ArrayList<>();

    @BeforeAll
    void startShards(@TempDir Path home) throws IOException {
        database = ShardsInTest.serving(home, 3, 1, Map.of("limit.value", "256 KiB"));
        for (var i = 0; i < 3; i++) {
            shards.add(Peer.at(database.port(i, 0)));
        }
    }

    @BeforeEach
    void emptyShards() throws IOException {
        for (var shard : shards) {
            shard.run("CONFIG SET maxmemory 0; MINIDOTE.INGEST END; FLUSHALL; FUNCTION FLUSH");
        }
    }

    @AfterAll
    void stopShards() throws IOException {
        shards.forEach(Peer::close);
        database.close();
    }

    private Peer middle() {
        return shards.get(1);
    }

    private static Map<String, Object> contents(List<Peer> servers) throws IOException {
        var all = new TreeMap<String, Object>();
        for (var server : servers) {
            all.putAll(server.contents());
        }
        return all;
    }

    private static Said at(Peer server, Object... words) {
        return Said.by(
                Stream.concat(Stream.of(words), Stream.of("--at", server.port()))
                        .map(String::valueOf)
                        .toArray(String[]::new));
    }

    /// Returns when the importer has read all snapshots.
    private CompletableFuture<Said> followAtShards(Peer source, String... options) {
        var follower = startFollowing(middle().port(), source, options);
        Peer.until(() ->
                follower.isDone()
                        || middle().run("MINIDOTE.INGEST STATE")
                                .many()
                                .getFirst()
                                .text()
                                .matches("[^;]+(;COMMANDS[^;]+)+;[-\\d]+"));
        return follower;
    }

    /// Two primaries, whose slots meet within those of the middle shard.
    private List<Peer> cluster(Program program) throws IOException {
        var bus = FreePorts.find(2);
        var primaries = new ArrayList<Peer>();
        for (var i = 0; i < 2; i++) {
            primaries.add(
                    source(
                            program,
                            "--cluster-enabled",
                            "yes",
                            "--cluster-config-file",
                            i + ".conf",
                            "--cluster-port",
                            "" + bus.get(i)));
            primaries
                    .get(i)
                    .run(
                            "CLUSTER SET-CONFIG-EPOCH %d; CLUSTER ADDSLOTSRANGE %d %d"
                                    .formatted(i + 1, 8192 * i, 8192 * i + 8191));
        }
        primaries
                .getFirst()
                .run(
                        "CLUSTER MEET 127.0.0.1 %d %d"
                                .formatted(primaries.getLast().port(), bus.getLast()));
        for (var primary : primaries) {
            Peer.until(() -> primary.run("CLUSTER INFO").text().contains("cluster_state:ok"));
        }
        return primaries;
    }

    private static void write(List<Peer> servers, String commands) throws IOException {
        for (var i = 0; i < TAGS.size(); i++) {
            servers.get(i * servers.size() / TAGS.size())
                    .repeat(40, commands.replace("@", TAGS.get(i)));
        }
    }

    @Test
    void dataKeepsItsContentThroughShardsAndBack() throws IOException {
        var source = source(Program.VALKEY);
        fill(source, Program.VALKEY);
        var expected = source.contents();
        succeeds(middle().imports(source.url()));
        assertThat(contents(shards)).isEqualTo(expected);
        shards.getLast().run(LIBRARY.replace("NAME", "last") + "; ACL SETUSER ann on nopass +get");

        succeeds(at(middle(), "export", "--for", "valkey", folder.resolve("dump.rdb")));
        var loaded = source(Program.VALKEY);
        assertThat(loaded.contents()).isEqualTo(expected);
        loaded.run("FCALL one 0; FCALL last 0");

        var backup = folder.resolve("backup");
        assertThat(at(middle(), "backup", "--users", backup).err()).doesNotContain("differs");
        succeeds(at(node, "restore", "--users", backup));
        assertThat(node.contents()).isEqualTo(expected);

        succeeds(at(node, "backup", "--users", backup));
        shards.getFirst().run("FLUSHALL; SET {b}stale 1");
        succeeds(at(middle(), "restore", "--flush", "--users", backup));
        assertThat(contents(shards)).isEqualTo(expected);
        for (var shard : shards) {
            assertThat(shard.run("FCALL one 0; FCALL last 0; ACL USERS").texts()).contains("ann");
        }
    }

    @Test
    void eachShardIsCheckedForItsPartBeforeAnyIsFlushed() throws IOException {
        write(List.of(node), "SET @# " + "x".repeat(50_000));
        var backup = folder.resolve("backup");
        var rdb = folder.resolve("dump.rdb");
        succeeds(at(node, "backup", backup));
        succeeds(at(node, "export", rdb));
        shards.getFirst().run("SET {b}own 1; CONFIG SET maxmemory 4mb");
        shards.getLast().run("CONFIG SET maxmemory 1mb");

        for (var said :
                List.of(
                        at(middle(), "restore", "--flush", backup),
                        middle().imports("--flush", rdb))) {
            fails(
                    said,
                    ExitCode.FAILED,
                    "nothing was deleted",
                    "shard at 127.0.0.1:" + shards.getLast().port());
        }
        succeeds(at(middle(), "restore", "--flush", "--one-shard", backup));
        assertThat(contents(shards)).hasSize(81).containsKey("0/{b}own");
    }

    @Test
    void aRestoreReplacesTheDataOfFullShards() throws IOException {
        fillShards("saved");
        var expected = contents(shards);
        var backup = folder.resolve("backup");
        succeeds(at(middle(), "backup", backup));
        fillShards("later");

        succeeds(at(middle(), "restore", "--flush", backup));

        assertThat(contents(shards)).isEqualTo(expected);
    }

    /// Replaces the data by a list and strings, until each shard refuses.
    private void fillShards(String name) throws IOException {
        for (var i = 0; i < shards.size(); i++) {
            var shard = shards.get(i);
            var key = List.of("{b}", "{c}", "{a}").get(i) + name;
            var value = "x".repeat(20_000);
            shard.run("FLUSHALL; CONFIG SET maxmemory 2mb");
            shard.repeat(30, "RPUSH %s #%s".formatted(key, value));
            for (var n = 0; !shard.connection().call("SET", key + n, value).failsWith("OOM"); n++) {
                assertThat(n).isLessThan(200);
            }
        }
    }

    @Test
    void oneShardIsNeverTakenForAll() throws IOException {
        var file = folder.resolve("file");
        middle().run("SET {c} 1; ACL SETUSER saver on >secret ~* +minidote.export");
        fails(
                at(
                        middle(),
                        "backup",
                        file,
                        "--user",
                        "saver",
                        "--password-file",
                        Files.writeString(folder.resolve("password"), "secret")),
                ExitCode.FAILED,
                "NOPERM",
                "cluster");
        fails(at(middle(), "export", "--switch", node.url()), ExitCode.FAILED, "--one-shard");
        shards.removeLast().close();
        database.stop(2, 0);
        try {
            for (var command : List.of("backup", "export")) {
                fails(
                        at(middle(), command, file),
                        ExitCode.UNREACHABLE,
                        ":" + database.port(2, 0),
                        "every shard");
            }
            assertThat(file).doesNotExist();
            assertThat(at(middle(), "export", "--one-shard", file).out())
                    .contains("exported 1 keys");
        } finally {
            database.start(2, 0, Map.of());
            database.awaitServing();
            shards.add(Peer.at(database.port(2, 0)));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"follow", "file", "scan"})
    void shardsResumeFromDifferentPositions(String way) throws IOException {
        var source = source(Program.VALKEY, "--appendonly", "yes");
        var follower = way.equals("follow") ? followAtShards(source) : null;
        shards.getLast().run("CONFIG SET maxmemory 1mb");
        source.repeat(
                700,
                "MULTI; INCR {b}count; SET {a}# ~; RPUSH {c}queue #; EXEC"
                        .replace("~", "x".repeat(2_000)));
        source.run(
                "MSET {a} 1 {b} 2 {c} 3; DEL {a} {b}; RENAME {c} {c}2; SWAPDB 0 1; CONFIG SET appendonly no");
        var words =
                way.equals("file")
                        ? new Object[] {folder.resolve("appendonlydir")}
                        : new Object[] {"--scan", source.url()};
        fails(follower == null ? middle().imports(words) : follower.join(), ExitCode.FAILED, "OOM");
        shards.getLast().run("CONFIG SET maxmemory 0");
        var expected = source.contents();
        if (follower == null) {
            succeeds(middle().imports(words));
        } else {
            follower = followAtShards(source);
            succeeds(middle().imports("--switch", source.url(), "--max-pause", "20s"));
            succeeds(follower.join());
        }
        assertThat(contents(shards)).isEqualTo(expected);
    }

    @Test
    void aShardWithWritesThatAFailoverHasLostStopsTheImport() throws IOException {
        var primary = source(Program.REDIS_8, "--repl-ping-replica-period", "3600");
        var replica = source(Program.REDIS_8, "--replicaof", NodePlace.HOST, "" + primary.port());
        var follower = followAtShards(primary);
        primary.run("INCR {b}; WAIT 2 0");
        replica.run("REPLICAOF NO ONE");
        for (var i = 1; i <= 5; i++) {
            alter(shards.getLast(), 0, "SET {a}" + i + " " + "x".repeat(190_000));
        }
        shards.getLast().run("CONFIG SET maxmemory 960kb"); // an import may take an eighth more
        primary.run("MULTI; INCR {b}; SET {a} " + "x".repeat(200_000) + "; EXEC");
        fails(follower.join(), ExitCode.FAILED, "OOM");
        shards.getLast().run("CONFIG SET maxmemory 0");
        fails(
                middle().imports("--follow", replica.url()),
                ExitCode.FAILED,
                "a shard has writes that",
                "has lost");
    }

    @Test
    void commandsAcrossSlotsAreListed() throws IOException {
        source(Program.VALKEY, "--appendonly", "yes")
                .run(
                        "RPUSH {a} 1; SORT {a} BY {a}* STORE {a}own; SORT {a} BY w* STORE {a}far; RENAME {a} {b}; CONFIG SET appendonly no");
        for (var option : List.of("--dry-run", "--flush")) {
            fails(
                    middle().imports(option, folder.resolve("appendonlydir")),
                    ExitCode.FAILED,
                    "RENAME uses keys of several slots",
                    "SORT uses");
        }
        assertThat(contents(shards)).containsOnlyKeys("0/{a}", "0/{a}own");
    }

    @ParameterizedTest
    @MethodSource
    void aRedisClusterIsCopiedFollowedAndSwitched(Program program) throws IOException {
        var primaries = cluster(program);
        var seed = primaries.getLast();
        var commands = "MULTI; INCR @count; RPUSH @queue #; EXEC; SET @# x EX 1000";
        write(primaries, commands);
        assertThat(node.imports("--dry-run", seed.url()).out()).contains("168 keys");
        succeeds(node.imports("--scan", seed.url()));
        assertThat(node.contents()).isEqualTo(contents(primaries));
        seed.repeat(10, "SET {a}large# " + "x".repeat(200_000));
        shards.getLast().run("CONFIG SET maxmemory 1mb");
        fails(middle().imports(seed.url()), ExitCode.FAILED, "OOM");
        seed.repeat(10, "DEL {a}large#");
        shards.getLast().run("CONFIG SET maxmemory 0");
        succeeds(middle().imports(seed.url()));
        assertThat(contents(shards)).isEqualTo(contents(primaries));

        var follower = followAtShards(seed, "--flush");
        for (var primary : primaries) {
            primary.run(LIBRARY.replace("NAME", "both"));
        }
        write(primaries, commands);
        seed.run("FLUSHALL");
        fails(follower.join(), ExitCode.FAILED, "ran FLUSHALL");
        follower = followAtShards(primaries.getFirst(), "--mirror");
        write(primaries, commands);
        var expected = contents(primaries);
        alter(shards.getFirst(), 0, "SET {b}stray 1");
        var switched = switchOver(seed, middle());
        succeeds(switched);
        assertThat(switched.toString()).contains("'{b}stray'", "168 keys: 1 differed");
        assertThat(contents(shards)).isEqualTo(expected);
        succeeds(follower.join());
        for (var shard : shards) {
            shard.run("FCALL both 0");
        }
        primaries =
                List.of(
                        closing(Peer.at(primaries.getFirst().port())),
                        closing(Peer.at(seed.port())));
        for (var primary : primaries) {
            assertThat(primary.connection().call("FLUSHALL").failsWith("NOREPLICAS")).isTrue();
            primary.run("CONFIG SET min-replicas-to-write 0");
        }
        aMovingSlotStopsTheImport(primaries.getFirst(), primaries.getLast());
    }

    static List<Program> aRedisClusterIsCopiedFollowedAndSwitched() {
        return Cases.first(1, Program.VALKEY, Program.REDIS_8);
    }

    @ParameterizedTest
    @MethodSource
    void anAtomicMigrationOfSlotsStopsTheImport(Program program) throws IOException {
        var primaries = cluster(program);
        write(primaries, "SET @# x");
        var follower = followAtShards(primaries.getFirst());
        if (program == Program.VALKEY) {
            primaries
                    .getFirst()
                    .run(
                            "CLUSTER MIGRATESLOTS SLOTSRANGE 3000 4000 NODE "
                                    + primaries.getLast().run("CLUSTER MYID").text());
        } else {
            primaries.getLast().run("CLUSTER MIGRATION IMPORT 3000 4000");
        }
        fails(follower.join(), ExitCode.FAILED, "slots are moving", "--flush");
    }

    static List<Program> anAtomicMigrationOfSlotsStopsTheImport() {
        return Cases.first(1, Program.REDIS_8, Program.VALKEY);
    }

    @Test
    void announcedNamesThatDoNotResolveGiveWayToAddresses() throws IOException {
        var primaries = cluster(Program.REDIS_SERVER);
        write(primaries, "SET @# x");
        // No name server is asked for a name with an empty label.
        primaries.getLast().run("CONFIG SET cluster-announce-hostname redis..example");
        Peer.until(() -> primaries.getFirst().run("CLUSTER NODES").text().contains("example"));
        for (var endpoint : List.of("ip", "hostname", "unknown-endpoint")) {
            primaries.getFirst().run("CONFIG SET cluster-preferred-endpoint-type " + endpoint);
            succeeds(node.imports("--flush", primaries.getFirst().url()));
            assertThat(node.contents()).hasSize(160);
        }
    }

    @Test
    void aFollowedCommandAcrossSlotsBringsItsKeys() throws IOException {
        var source = source(Program.REDIS_8);
        var _ = followAtShards(source);
        source.run(
                "MSETEX 2 {a}x 1 {b}x 2 NX EX 1000; SADD {a}set 1 2; SMOVE {a}set {b}set 1; RPUSH {a} 1 2 3; RENAME {a} {b}; LMOVE {b} {c} LEFT LEFT; RPUSH {c} 4; SUNIONSTORE {c}all {a}set {b}set");
        var expected = source.contents();
        succeeds(switchOver(source, middle(), "--sample", 0));
        assertThat(contents(shards)).isEqualTo(expected);
    }

    @Test
    void aPipeCarriesTheDataOfAllShards() throws Exception {
        var pipe = folder.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
        write(List.of(node), "SET @# x");
        var expected = node.contents();
        for (var ends : List.of(List.of(node, middle()), List.of(middle(), node))) {
            var export =
                    CompletableFuture.supplyAsync(
                            () -> at(ends.getFirst(), "export", pipe),
                            Thread.ofPlatform().daemon()::start);
            succeeds(ends.getLast().imports("--flush", pipe));
            succeeds(export.join());
        }
        assertThat(contents(shards)).isEqualTo(expected).isEqualTo(node.contents());
    }

    @Test
    void commandsThatSetKeysOfSeveralSlotsAreDivided() throws IOException {
        succeeds(
                middle().imports(
                                commands(
                                        "MSETEX 2 {a} 1 {b} 2 NX PXAT 4102444800000",
                                        "SADD {a}set 1",
                                        "SMOVE {a}set {c}set 1")));
        assertThat(contents(shards)).containsOnlyKeys("0/{a}", "0/{b}", "0/{c}set");
        assertThat(shards.getFirst().run("PEXPIRETIME {b}").number()).isEqualTo(4102444800000L);
    }

    private void aMovingSlotStopsTheImport(Peer from, Peer to) throws IOException {
        var follower = followAtShards(from, "--flush");
        to.run("CLUSTER SETSLOT 3300 IMPORTING " + from.run("CLUSTER MYID").text());
        from.run("MIGRATE 127.0.0.1 %d {b}count 0 20000".formatted(to.port()));
        for (var said :
                List.of(
                        follower.join(),
                        middle().imports("--switch", from.url()),
                        node.imports("--flush", from.url()))) {
            fails(said, ExitCode.FAILED, "slots are moving");
        }
    }
}
