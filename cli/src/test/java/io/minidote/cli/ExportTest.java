package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.local.FreePorts;
import io.minidote.node.Setting;
import io.minidote.programs.Child;
import io.minidote.programs.Program;
import io.minidote.programs.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// `minidote export`, with two nodes and real servers.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
@Tag("slow")
class ExportTest {

    private static final String LATER = "4102444800000";

    private NodeInTest a;
    private NodeInTest b;

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        var port = FreePorts.find(1).getFirst().toString();
        a = NodeInTest.serving(folder.resolve("a"), Map.of("node.name", "a", "peer.port", port));
        b =
                NodeInTest.serving(
                        folder.resolve("b"),
                        Map.of("node.name", "b", Setting.JOIN.key(), "127.0.0.1:" + port));
        try (var node = a.connect()) {
            node.call("SET", "greeting", "hello", "PXAT", LATER);
            node.call("HSET", "session", "user", "ada", "token", "t");
            node.call("HPEXPIREAT", "session", LATER, "FIELDS", "1", "token");
            node.call("MINIDOTE.UPDATE", "0", "counter_pn", "stock", "increment", "3");
            node.call("MINIDOTE.UPDATE", "shop", "counter_pn", "visits", "increment", "3");
        }
    }

    @AfterAll
    void stop() {
        b.close();
        a.close();
    }

    private static RespConnection connect(RedisServer server) throws IOException {
        return RespConnection.open("127.0.0.1", server.address().getPort(), Duration.ofSeconds(30));
    }

    private Said export(String... arguments) {
        return Said.by(
                Stream.concat(
                                Stream.of("export", "--allow-skipped", "--at", "" + a.port()),
                                Stream.of(arguments))
                        .toArray(String[]::new));
    }

    @ParameterizedTest
    @CsvSource({
        "REDIS_SERVER, any",
        "REDIS_8, any",
        "VALKEY, any",
        "REDIS_8, redis",
        "VALKEY, valkey"
    })
    void theServerLoadsTheFileAndOmissionsAreListed(
            Program program, String dialect, @TempDir Path folder) throws IOException {
        var said = export("--for", dialect, folder.resolve("dump.rdb").toString());
        assertThat(said.exitCode()).as(said.err()).isZero();
        assertThat(said.out())
                .contains(
                        "0/stock: an object of the type counter_pn",
                        "shop/visits: a key of a bucket");
        try (var server = new RedisServer(program, folder);
                var redis = connect(server)) {
            assertThat(redis.call("PEXPIRETIME", "greeting").number()).hasToString(LATER);
            assertThat(redis.call("HMGET", "session", "user", "token").texts())
                    .containsExactly("ada", "t");
            if (dialect.equals("any")) {
                assertThat(said.out()).contains("0/session: the expiries of fields", "left out: 3");
            } else {
                assertThat(said.out()).contains("left out: 2");
                assertThat(
                                redis.call(
                                                "HPEXPIRETIME",
                                                "session",
                                                "FIELDS",
                                                "2",
                                                "user",
                                                "token")
                                        .many())
                        .extracting(Reply::number)
                        .containsExactly(-1L, Long.parseLong(LATER));
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"REDIS_SERVER", "REDIS_8", "VALKEY"})
    void theClientOfTheServerFetchesAFile(Program program, @TempDir Path folder) throws Exception {
        var client =
                Child.of(program.server().replaceFirst("-server$", "-cli"), "-p", "" + a.port());
        assertThat(client.and("--rdb", "dump.rdb").in(folder).expect(0)).contains("with success");
        try (var server = new RedisServer(program, folder);
                var redis = connect(server)) {
            assertThat(redis.call("GET", "greeting").text()).isEqualTo("hello");
        }
    }

    @Test
    void theSwitchKeepsEachAnsweredWriteOfBothNodes(@TempDir Path folder) throws Exception {
        try (var threads = Executors.newCachedThreadPool();
                var server = new RedisServer(Program.VALKEY, folder);
                var redis = connect(server);
                var atA = a.connect();
                var atB = b.connect();
                var worker = b.connect()) {
            var address = "redis://127.0.0.1:" + server.address().getPort();
            assertThat(export("--switch", address).err())
                    .contains("these members: b", "nothing was changed");
            assertThat(export("--switch", address, "--also", "" + b.port()).err())
                    .contains("does not follow yet");
            var byA = threads.submit(() -> writeUntilRefused(atA));
            var byB = threads.submit(() -> writeUntilRefused(atB));
            worker.send("BLPOP", "idle", "0");
            worker.flush();
            redis.call("REPLICAOF", "127.0.0.1", "" + a.port());
            await().pollInterval(Duration.ofMillis(10))
                    .atMost(Duration.ofSeconds(60))
                    .until(() ->
                            redis.call("LLEN", "queue") instanceof Reply.Number(var length)
                                    && length > 100);

            var said = export("--switch", address, "--also", "" + b.port());

            assertThat(said.out()).as(said.err()).contains("is the primary now");

            var answered = byA.get() + byB.get();
            assertThat(redis.call("INCR", "counter").number()).isEqualTo(answered + 1);
            assertThat(redis.call("LRANGE", "queue", "0", "-1"))
                    .isEqualTo(atA.call("LRANGE", "queue", "0", "-1"));
            assertThat(worker.receive().failsWith("READONLY")).isTrue();
            assertThat(atA.call("SET", "k", "v").failsWith("READONLY")).isTrue();
            atA.call("MINIDOTE.WRITES", "ON");
            atB.call("MINIDOTE.WRITES", "ON");
            assertThat(atA.call("SET", "k", "v").text()).isEqualTo("OK");
        }
    }

    @Test
    void theNodesTakeWritesAgainIfTheFollowerRefusesToTakeOver(@TempDir Path folder)
            throws IOException {
        try (var server = new RedisServer(Program.REDIS_8, folder);
                var redis = connect(server);
                var atB = b.connect()) {
            redis.call("ACL", "SETUSER", "u", "on", ">secret", "+info");
            redis.call("REPLICAOF", "127.0.0.1", "" + a.port());
            await().atMost(Duration.ofSeconds(60))
                    .until(() ->
                            redis.call("INFO", "replication").text().contains("link_status:up"));
            var said =
                    export(
                            "--switch",
                            "redis://u@127.0.0.1:" + server.address().getPort(),
                            "--also",
                            "" + b.port(),
                            "--switch-password-file",
                            Files.writeString(folder.resolve("password"), "secret").toString());
            assertThat(said.err()).contains("NOPERM", "the nodes take writes again");
            assertThat(atB.call("SET", "k", "v").text()).isEqualTo("OK");
        }
    }

    /// @return the number of answered increments
    private static long writeUntilRefused(RespConnection node) throws IOException {
        var count = 0L;
        while (node.call("INCR", "counter") instanceof Reply.Number) {
            node.call("RPUSH", "queue", "job " + count++);
        }
        return count;
    }
}
