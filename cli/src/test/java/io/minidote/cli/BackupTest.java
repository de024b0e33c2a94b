package io.minidote.cli;

import static io.minidote.cli.ShardsInTest.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.awaitility.Awaitility.await;

import io.minidote.cli.server.Server;
import io.minidote.client.ExitCode;
import io.minidote.client.InfoFields;
import io.minidote.client.RespConnection;
import io.minidote.local.FreePorts;
import io.minidote.migration.backup.BackupContents;
import io.minidote.migration.backup.BackupFile;
import io.minidote.migration.load.Progress;
import io.minidote.node.Setting;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A backup of one cluster, restored there and in another one.
@Tag("slow")
class BackupTest {

    private static final Duration PATIENCE = Duration.ofSeconds(20);

    /// More than a small disk takes.
    private static final int LARGE_KEYS = 250;

    /// The bucket of three times as many keys lies outside the heap.
    private static final int MANY_KEYS = 500;

    /// An object of each kind that needs something of its own, and how it is read.
    private static final List<List<String>> WRITES =
            List.of(
                    List.of("SET", "text", "hello"),
                    List.of("SET", "temporary", "x", "PXAT", "4102444800000"),
                    List.of("HSET", "hash", "field", "value"),
                    List.of("RPUSH", "list", "a", "b", "c"),
                    List.of("ZADD", "scores", "1.5", "ann"),
                    List.of("MINIDOTE.UPDATE", "shop", "counter_pn", "visits", "increment", "7"),
                    List.of("MINIDOTE.UPDATE", "shop", "counter_b", "stock", "increment", "5"),
                    List.of("MINIDOTE.UPDATE", "shop", "set_2p", "revoked", "add", "t1", "t2"),
                    List.of("MINIDOTE.UPDATE", "shop", "set_go", "seen", "add", "n1"));

    private static final List<List<String>> READS =
            List.of(
                    List.of("GET", "text"),
                    List.of("PEXPIRETIME", "temporary"),
                    List.of("HGETALL", "hash"),
                    List.of("LRANGE", "list", "0", "-1"),
                    List.of("ZRANGE", "scores", "0", "-1", "WITHSCORES"),
                    List.of("MINIDOTE.READ", "shop", "counter_pn", "visits"),
                    List.of("MINIDOTE.READ", "shop", "counter_b", "stock"),
                    List.of("MINIDOTE.READ", "shop", "set_2p", "revoked"),
                    List.of("MINIDOTE.READ", "shop", "set_go", "seen"));

    @TempDir private Path folder;

    private Server a;
    private Server b;
    private RespConnection atA;
    private RespConnection atB;

    @BeforeEach
    void start() throws IOException {
        a = open("a");
        b = open("b");
        atA = connect(a);
        atB = connect(b);
        for (var write : WRITES) {
            assertThat(atA.call(write).failsWith("")).as("%s", write).isFalse();
        }
    }

    @AfterEach
    void stop() {
        atA.close();
        atB.close();
        a.close();
        b.close();
    }

    private Server open(String name) throws IOException {
        return open(name, Map.of());
    }

    private Server open(String name, Map<Setting<?>, String> more) throws IOException {
        var settings = new HashMap<String, String>();
        settings.put(Setting.NODE_NAME.key(), name);
        settings.put(Setting.DATA_DIR.key(), folder.resolve(name).toString());
        settings.put(Setting.REDIS_PORT.key(), "0");
        settings.put(Setting.PEER_PORT.key(), FreePorts.find(1).getFirst().toString());
        more.forEach((setting, value) -> settings.put(setting.key(), value));
        return Server.open(NodeInTest.configuration(folder, settings));
    }

    private static RespConnection connect(Server server) throws IOException {
        var connection = RespConnection.open("127.0.0.1", server.redis().getPort(), PATIENCE);
        await().atMost(Duration.ofMinutes(1))
                .until(() -> !connection.call("GET", "k").failsWith("LOADING"));
        return connection;
    }

    private static Said run(Server server, String... words) {
        var args = new ArrayList<>(List.of(words));
        args.addAll(1, List.of("--at", Integer.toString(server.redis().getPort())));
        return Said.by(args.toArray(String[]::new));
    }

    private static List<Object> read(RespConnection connection) throws IOException {
        var found = new ArrayList<>();
        for (var read : READS) {
            found.add(connection.call(read));
        }
        return found;
    }

    @Test
    void anotherClusterGetsTheDataOfABackup() throws IOException {
        var file = folder.resolve("all.backup");
        assertThat(run(a, "backup", file.toString()).out()).startsWith("saved 9 keys in " + file);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        var saved = read(atA);

        atB.call("SET", "text", "other");
        atB.call("SET", "own", "stays");
        assertThat(run(b, "restore", file.toString()).out()).isEqualTo("restored 9 keys\n");
        assertThat(read(atB)).isEqualTo(saved);
        assertThat(atB.call("GET", "own").text()).isEqualTo("stays");

        assertThat(run(b, "restore", "--flush", file.toString()).exitCode()).isZero();
        assertThat(read(atB)).isEqualTo(saved);
        assertThat(atB.call("EXISTS", "own").number()).isZero();
    }

    @Test
    void theSameClusterReturnsToABackupAndToAnEarlierMoment() throws IOException {
        var file = folder.resolve("all.backup");
        assertThat(run(a, "backup", file.toString()).exitCode()).isZero();
        var saved = read(atA);
        var moment = atA.call("MINIDOTE.CLOCK").text();

        for (var restore : List.of(List.of(file.toString()), List.of("--moment", moment))) {
            atA.call("DEL", "text", "list");
            atA.call("HSET", "hash", "field", "changed");
            atA.call("MINIDOTE.UPDATE", "shop", "set_2p", "revoked", "remove", "t1");
            var words = new ArrayList<>(List.of("restore"));
            words.addAll(restore);
            var said = run(a, words.toArray(String[]::new));
            assertThat(said.exitCode()).as("%s", said).isZero();
            assertThat(read(atA)).as("%s", restore).isEqualTo(saved);
        }
    }

    @Test
    void aRestoreIntoAFullDiskStopsAndSucceedsOnceThereIsRoom() throws Exception {
        var random = new Random(1);
        var value = new byte[48 << 10];
        for (var i = 0; i < LARGE_KEYS; i++) {
            random.nextBytes(value);
            atA.call("SET", "large" + i, new String(value, StandardCharsets.ISO_8859_1));
        }
        var file = folder.resolve("large.backup");
        assertThat(run(a, "backup", file.toString()).exitCode()).isZero();

        try (var disk = SmallDisk.mount(folder.resolve("disk"), "12m");
                var full = open("full", onSmallDisk(disk));
                var client = connect(full)) {
            client.call("SET", "own", "stays");
            var stopped = run(full, "restore", file.toString());
            assertThat(stopped.exitCode()).isEqualTo(ExitCode.FAILED.number());
            assertThat(stopped.err()).contains("No space left on device", "restore it again");
            assertThat(client.call("GET", "own").text()).isEqualTo("stays");

            var refused = run(full, "restore", "--flush", file.toString());
            assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED.number());
            assertThat(refused.err()).contains("nothing was deleted", "on disk");
            assertThat(client.call("GET", "own").text()).isEqualTo("stays");

            disk.resize("128m");
            await().atMost(PATIENCE)
                    .until(() -> run(full, "restore", file.toString()).exitCode() == 0);
            assertThat(client.call("DBSIZE").number()).isEqualTo(atA.call("DBSIZE").number() + 1);
        }
    }

    /// The settings of a node whose disk has room for little more than its log.
    static Map<Setting<?>, String> onSmallDisk(SmallDisk disk) {
        return Map.of(
                Setting.DATA_DIR, disk.path().resolve("data").toString(),
                Setting.LIMIT_TRANSACTION, "256KiB",
                Setting.LIMIT_TAIL, "256KiB",
                Setting.LOG_SEGMENT_BYTES, "1MiB");
    }

    @Test
    void theMemoryForABackupIsKnownBefore() throws IOException {
        atA.send("MULTI");
        for (var i = 0; i < MANY_KEYS; i++) {
            atA.send("SET", "user:" + i, "value " + i);
            atA.send("SET", "session:" + i, "value " + i, "EX", "3600");
            atA.send("HSET", "customer:" + i, "name", "Ann", "city", "Kiel");
        }
        atA.flush();
        for (var i = 0; i < 3 * MANY_KEYS + 1; i++) {
            atA.receive();
        }
        assertThat(atA.call("EXEC").many()).hasSize(3 * MANY_KEYS);
        var file = folder.resolve("many.backup");
        assertThat(run(a, "backup", file.toString()).exitCode()).isZero();
        var unread = new PrintWriter(new StringWriter());
        var size = new BackupContents(file, true, new Progress(unread, unread)).size;

        // INFO shows a status that the node reads twice a second.
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() ->
                        assertThat(size.memory()).isCloseTo(usedMemory(), withinPercentage(5)));
    }

    private long usedMemory() throws IOException {
        return InfoFields.of(atA.call("INFO", "memory").text()).number("used_memory", 0);
    }

    @Test
    void nothingIsDeletedForABackupThatExceedsMemory() throws IOException {
        var value = "x".repeat(100_000);
        for (var i = 0; i < 25; i++) {
            atA.call("SET", "large" + i, value);
        }
        var file = folder.resolve("large.backup");
        assertThat(run(a, "backup", file.toString()).exitCode()).isZero();

        try (var small = open("small", Map.of(Setting.MEMORY_MAX, "2MB"));
                var client = connect(small)) {
            client.call("SET", "own", "stays");
            var refused = run(small, "restore", "--flush", file.toString());
            assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED.number());
            assertThat(refused.err())
                    .contains("nothing was deleted", "memory.max allows 2,097,152");
            assertThat(client.call("GET", "own").text()).isEqualTo("stays");
        }
    }

    @Test
    void usersAndPatternsFollowDataThatEndsInTheMargin() throws IOException {
        for (var i = 0; i < 22; i++) {
            atA.call("SET", "large" + i, "x".repeat(100_000)).orFail();
        }
        atA.call("ACL", "SETUSER", "saved", "on").orFail();
        atA.call("MINIDOTE.ADMIN", "strong", "add", "lock:*").orFail();
        var file = folder.resolve("full.backup").toString();
        assertThat(run(a, "backup", "--users", file).exitCode()).isZero();
        atB.call("CONFIG", "SET", "maxmemory", "2mb").orFail();

        atB.call("ACL", "SETUSER", "old").orFail();

        var restored = run(b, "restore", "--flush", "--users", file);

        assertThat(restored.exitCode()).as(restored.err()).isZero();
        assertThat(atB.call("SET", "more", "x")).matches(it -> it.failsWith("OOM"));
        assertThat(atB.call("ACL", "USERS").texts()).containsExactly("default", "saved");
        assertThat(atB.call("MINIDOTE.ADMIN", "strong", "list").text()).contains("lock:*");
    }

    @Test
    void anImportThatEndsInTheMarginCanBeSwitched() throws IOException {
        atA.call("MINIDOTE.INGEST", "APPLY", "", "next", "-1", "").orFail();
        atA.call("SET", "large", "x".repeat(2_100_000)).orFail();
        atA.call("CONFIG", "SET", "maxmemory", "2mb").orFail();
        assertThat(atA.call("SET", "more", "x")).matches(it -> it.failsWith("OOM"));

        for (var note : List.of("REQUEST", "REPORT", "FORMER")) {
            assertThat(atA.call("MINIDOTE.INGEST", "NOTE", note, "text").orFail().text())
                    .isEqualTo("text");
        }
        atA.call("MINIDOTE.INGEST", "TAKE").orFail();
        atA.call("MINIDOTE.INGEST", "END").orFail();
    }

    @Test
    void nothingIsDeletedForAUserThatMayNotImport() throws IOException {
        var file = folder.resolve("all.backup");
        assertThat(run(a, "backup", file.toString()).exitCode()).isZero();
        atB.call("SET", "own", "stays");
        assertThat(atB.call("ACL", "SETUSER", "default", "-minidote.import").failsWith(""))
                .isFalse();
        var refused = run(b, "restore", "--flush", file.toString());
        assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED.number());
        assertThat(refused.err()).contains("nothing was deleted", "NOPERM");
        assertThat(atB.call("GET", "own").text()).isEqualTo("stays");
    }

    @Test
    void aBackupOntoAFullDiskSaysSo() throws Exception {
        try (var disk = SmallDisk.mount(folder.resolve("disk"), "64k")) {
            var value = new byte[256 << 10];
            new Random(1).nextBytes(value);
            atA.call("SET", "large", new String(value, StandardCharsets.ISO_8859_1));
            var full = run(a, "backup", disk.path().resolve("all.backup").toString());
            assertThat(full.exitCode()).isEqualTo(ExitCode.FAILED.number());
            assertThat(full.err())
                    .isEqualTo(
                            "minidote: %s/all.backup.unfinished: No space left on device\n"
                                    .formatted(disk.path()));
            assertThat(disk.path()).isEmptyDirectory();
        }
    }

    @Test
    void aNodeThatEndsMeanwhileIsReported() throws Exception {
        var file = folder.resolve("all.backup").toString();
        assertThat(run(a, "backup", file).exitCode()).isZero();
        try (var port = new ServerSocket(0, 2, InetAddress.getLoopbackAddress())) {
            var ending = Thread.ofVirtual().start(() -> greetTwoClients(port));
            var at = Integer.toString(port.getLocalPort());
            var restored = Said.by("restore", "--at", at, file);
            assertThat(restored.exitCode()).isEqualTo(ExitCode.UNREACHABLE.number());
            assertThat(restored.err()).contains("lost the connection", "0 of 9 keys are restored");
            var saved = Said.by("backup", "--at", at, folder.resolve("other.backup").toString());
            assertThat(saved.err()).contains("lost the connection", "no backup was written");
            ending.join();
        }
    }

    /// Answers the first request of each and ends.
    private static void greetTwoClients(ServerSocket port) {
        for (var i = 0; i < 2; i++) {
            try (var client = port.accept()) {
                client.getInputStream().read(new byte[100]);
                client.getOutputStream().write("+PONG\r\n".getBytes(StandardCharsets.UTF_8));
                client.getInputStream().read(new byte[100]);
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
    }

    @Test
    void aDamagedBackupChangesNothing() throws IOException {
        var file = folder.resolve("all.backup");
        assertThat(run(a, "backup", file.toString()).exitCode()).isZero();
        var bytes = Files.readAllBytes(file);

        Files.write(file, Arrays.copyOf(bytes, bytes.length - 9));
        var cut = run(b, "restore", "--flush", file.toString());
        assertThat(cut.exitCode()).isEqualTo(ExitCode.DATA_REFUSED.number());
        assertThat(cut.err()).contains("is cut short");

        Files.writeString(file, "no backup");
        assertThat(run(b, "restore", file.toString()).err()).contains("is no backup");
        assertThat(atB.call("DBSIZE").number()).isZero();

        try (var backup = new BackupFile.Writer(file, "0 OPEN")) {
            backup.add(new BackupFile.Entry("0", "greeting", 0, "of a later release"));
            backup.complete();
        }
        atB.call("SET", "own", "stays");
        assertThat(run(b, "restore", "--flush", file.toString()).err())
                .contains("nothing was deleted", "'greeting' in 0", "of a later release");
        assertThat(atB.call("GET", "own").text()).isEqualTo("stays");

        assertThat(run(b, "restore", folder.toString()).err())
                .isEqualTo("minidote: " + folder + ": Is a directory\n");
        assertThat(run(b, "restore").err()).contains("either FILE or --moment");
        assertThat(run(a, "backup", folder.resolve("missing/x").toString()).err())
                .contains(folder.resolve("missing") + " is not there");
        assertThat(folder.resolve("all.backup.unfinished")).doesNotExist();
    }

    @Test
    void aShardThatEndsItsIdleBackupIsReadAtItsTurn() throws Exception {
        try (var shards = ShardsInTest.serving(folder.resolve("shards"), 2, 1, Map.of());
                var network = new Forwarder(shards.port(0, 0))) {
            shards.call(0, 0, "SET", "b", "1").orFail();
            shards.call(1, 0, "SET", "a", "1").orFail();
            var hasBegun = new CompletableFuture<Void>();
            var isClosed = new CompletableFuture<String>();
            network.refusal =
                    request ->
                            request.contains("NEXT") && hasBegun.complete(null)
                                    ? isClosed.join()
                                    : null;
            var file = folder.resolve("shards.backup").toString();
            var backup =
                    CompletableFuture.supplyAsync(
                            () -> Said.by("backup", "--at", "" + network.port(), file),
                            Thread::startVirtualThread);
            hasBegun.get(30, TimeUnit.SECONDS);
            shards.call(1, 0, "CLIENT", "KILL", "TYPE", "normal").orFail();
            eventually(() ->
                    assertThat(shards.call(1, 0, "CLIENT", "LIST").text())
                            .doesNotContain("minidote.export"));
            isClosed.complete(null);

            assertThat(backup.get().err()).contains("connecting again");
            assertThat(Said.by("restore", "--check", file).out()).contains("intact: 2 keys");
        }
    }
}
