package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.minidote.client.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.commands.ProtocolCommand;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.util.SafeEncoder;
import tools.jackson.databind.json.JsonMapper;

/// Three nodes, and Jedis before them.
@Tag("slow")
class ClusterTest {

    private static final Duration SOON = Duration.ofSeconds(20);

    @TempDir private static Path folder;

    private static ShardsInTest cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = ShardsInTest.cluster(folder, 3);
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    @Test
    void clockCarriedToAnotherReplicaBringsTheWrite() {
        try (var here = jedis(0);
                var there = jedis(1)) {
            here.set("carried", "from here");
            var clock = text(here.sendCommand(command("MINIDOTE.CLOCK")));
            assertThat(text(there.sendCommand(command("MINIDOTE.AFTER"), clock, "20000")))
                    .isEqualTo("OK");
            assertThat(there.get("carried")).isEqualTo("from here");
        }
    }

    @Test
    void pipelineIsAnsweredInOrder() {
        try (var jedis = jedis(1)) {
            var pipeline = jedis.pipelined();
            var answers = IntStream.range(0, 1_000).mapToObj(_ -> pipeline.incr("piped")).toList();
            pipeline.sync();
            for (var i = 0; i < answers.size(); i++) {
                assertThat(answers.get(i).get()).isEqualTo(i + 1L);
            }
        }
    }

    @Test
    void multiHappensAtOnceEverywhere() {
        try (var here = jedis(0);
                var there = jedis(2)) {
            var transaction = here.multi();
            transaction.set("multi:text", "both");
            transaction.sadd("multi:set", "or", "none");
            assertThat(transaction.exec()).containsExactly("OK", 2L);
            await().atMost(SOON).until(() -> "both".equals(there.get("multi:text")));
            assertThat(there.smembers("multi:set")).containsExactlyInAnyOrder("or", "none");
        }
    }

    @Test
    void resp3Works() {
        var config = DefaultJedisClientConfig.builder().resp3().timeoutMillis(20_000).build();
        var address = new HostAndPort("127.0.0.1", cluster.port(0, 2));
        try (var jedis = new Jedis(address, config)) {
            jedis.sadd("resp3", "a", "b");
            assertThat(jedis.smembers("resp3")).containsExactlyInAnyOrder("a", "b");
            assertThat(jedis.configGet("redis.port"))
                    .isEqualTo(Map.of("redis.port", Integer.toString(address.getPort())));
        }
    }

    @Test
    void wrongTypeIsAnErrorAndNothingElse() {
        try (var jedis = jedis(0)) {
            jedis.sadd("a set", "member");
            assertThatThrownBy(() -> jedis.incr("a set"))
                    .isInstanceOf(JedisDataException.class)
                    .hasMessageStartingWith("WRONGTYPE");
            assertThat(jedis.ping()).isEqualTo("PONG");
        }
    }

    @Test
    void statusShowsTheIdOfTheNode() {
        var port = Integer.toString(cluster.port(0, 1));
        var said = Said.by("status", "--at", port);
        assertThat(said.exitCode()).isEqualTo(0);
        assertThat(said.out())
                .startsWith("s1-b#")
                .contains(" serves; cluster ", "\ns1-a#", "\ns1-c#");
        var json = JsonMapper.shared().readTree(Said.by("status", "--json", "--at", port).out());
        assertThat(json.get("replica").stringValue()).startsWith("s1-b#");
        var members = Said.by("members", "--at", port);
        assertThat(members.exitCode()).isEqualTo(0);
        assertThat(members.out().lines()).hasSize(4);
        assertThat(said.out()).contains("\nreplica ");
        var list = JsonMapper.shared().readTree(Said.by("members", "--json", "--at", port).out());
        assertThat(list.get("members")).hasSize(3);
        var wrong = Said.by("admin", "dance", "--at", port);
        assertThat(wrong.exitCode()).isEqualTo(ExitCode.FAILED.number());
        assertThat(wrong.err()).contains("'dance'", "members");
    }

    private static Jedis jedis(int node) {
        return new Jedis("127.0.0.1", cluster.port(0, node), 20_000);
    }

    private static ProtocolCommand command(String name) {
        return () -> SafeEncoder.encode(name);
    }

    private static String text(Object answer) {
        return SafeEncoder.encode((byte[]) answer);
    }
}
