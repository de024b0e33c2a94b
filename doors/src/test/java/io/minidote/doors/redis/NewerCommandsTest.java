package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.programs.Program;
import io.minidote.programs.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The behaviour of the commands since Redis 7.2 that [DifferentialTest] can't see.
@Tag("slow")
class NewerCommandsTest extends OneDoor {

    private final Replicas replicas = Replicas.running("a");
    private RedisDoor door;
    private RespClient client;

    @BeforeEach
    void connect() throws IOException {
        door = open(replicas.node("a"));
        client = client(door);
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        door.close();
    }

    @Test
    void aBlockedConsumerClaimsAnEntryWhenItBecomesIdleOrIsReleased() throws IOException {
        client.ask("XADD", "s", "1", "f", "v");
        client.ask("XGROUP", "CREATE", "s", "g", "0");
        client.ask("XREADGROUP", "GROUP", "g", "lost", "STREAMS", "s", ">");
        try (var worker = client(door)) {
            var read = "XREADGROUP GROUP g c BLOCK 0 CLAIM 600000 STREAMS s >".split(" ");
            worker.say(read);
            awaitClients(client, 2, 1);
            client.ask("SET", "behind", "the read");
            replicas.pass(Duration.ofSeconds(601));
            assertThat(worker.answer()).matches(".*1-0.*], :6\\d{5}, :1]+");
            worker.say(read);
            awaitClients(client, 2, 1);
            client.ask("XNACK", "s", "g", "FAIL", "IDS", "1", "1");
            assertThat(worker.answer()).endsWith(":2]]]]");
        }
    }

    @Test
    void tokensOfProducersThatHaveLeftAreDropped() throws IOException {
        var weights = new ArrayList<Long>();
        for (var i = 100; i < 300; i++) {
            client.ask("XADD", "s", "IDMP", "producer" + i, "t", "MAXLEN", "1", "*", "f", "v");
            replicas.pass(Duration.ofSeconds(10));
            weights.add(Long.parseLong(client.ask("MEMORY", "USAGE", "s").substring(1)));
        }
        assertThat(weights.getLast()).isLessThan(2 * weights.get(15));
    }

    @Test
    void repeatedTokensOfOldEntriesChangeNothing() throws IOException {
        for (var i = 1; i <= 300; i++) {
            client.ask("XADD", "s", i + "-0", "f", "v");
        }
        for (var round = 0; round < 2; round++) {
            var before = clock(client);
            for (var i = 1; i <= 20; i++) {
                assertThat(client.ask("XIDMPRECORD", "s", "p", "t" + i, i + "-0")).isEqualTo("+OK");
            }
            assertThat(clock(client).equals(before)).isEqualTo(round == 1);
        }
        assertThat(client.ask("XINFO", "STREAM", "s"))
                .contains("\"iids-tracked\", :0, \"iids-added\", :20,");

        var weights = new ArrayList<Long>();
        for (var i = 21; i <= 300; i++) {
            client.ask("XIDMPRECORD", "s", "producer" + i, "t", i + "-0");
            weights.add(Long.parseLong(client.ask("MEMORY", "USAGE", "s").substring(1)));
        }
        assertThat(weights.getLast()).isLessThan(3 * weights.get(80) / 2);
    }

    @Test
    void tokensComeWithAPayloadOfRedis(@TempDir Path folder) throws IOException {
        try (var server = new RedisServer(Program.REDIS_8, folder);
                var redis = new RespClient(server.address())) {
            redis.ask("XADD", "s", "*", "f", "v");
            redis.ask("XCFGSET", "s", "IDMP-DURATION", "5000");
            var id = redis.ask("XADD", "s", "IDMP", "p", "t", "*", "f", "v");
            assertThat(
                            redis.ask(
                                    "MIGRATE",
                                    "127.0.0.1",
                                    "" + door.address().getPort(),
                                    "s",
                                    "0",
                                    "20000"))
                    .isEqualTo("+OK");
            replicas.pass(Duration.ofSeconds(1000));
            assertThat(client.ask("XADD", "s", "IDMP", "p", "t", "*", "f", "v")).isEqualTo(id);
            assertThat(client.ask("XADD", "s", "IDMP", "p", "t", "4102444800000", "f", "v"))
                    .as("the form that Redis sends to replicas")
                    .isEqualTo("\"4102444800000-0\"");
        }
    }

    @Test
    void denialsHaveIdsAndTimes() throws IOException {
        client.ask("ACL", "SETUSER", "u", "on", "nopass", "+acl");
        client.ask("AUTH", "u", "any");
        for (var command : List.of("GET", "DEL", "GET")) {
            client.ask(command, "k");
        }
        assertThat(client.ask("ACL", "LOG"))
                .matches(
                        ".*count., :2.*entry-id., :0, .timestamp-created., :\\d{13},"
                                + " .timestamp-last-updated., :\\d{13}.*entry-id., :1.*");
    }

    @Test
    void theIdOfTheShardNeedsClusterMode() throws IOException {
        assertThat(client.ask("CLUSTER", "MYSHARDID")).endsWith("cluster support disabled");
        try (var cluster = open(OPTIONS.with(it -> it.cluster = true), replicas.node("a"));
                var other = client(cluster)) {
            assertThat(other.ask("CLUSTER", "MYSHARDID")).matches(".[0-9a-f]{40}.");
        }
    }
}
