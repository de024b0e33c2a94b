package io.minidote.cli;

import static io.minidote.cli.ShardsInTest.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.client.RespConnection;
import io.minidote.local.LocalCluster;
import io.minidote.local.NodePlace;
import io.minidote.local.NodeProcess;
import io.minidote.local.Surroundings;
import io.minidote.programs.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.RedisClusterClient;

/// Three shards behind HAProxy, with the configuration of `deploy/haproxy`, while clients write.
@Tag("slow")
class ShardFailoverTest {

    private static final int MEMORY_MAX = 4 << 20;

    /// One of each shard.
    private static final List<String> TAGS = List.of("{b}", "{c}", "{a}");

    @TempDir Path folder;
    private ShardsInTest shards;
    private Balancer proxy;

    @BeforeEach
    void startProxy() throws IOException {
        Program.HAPROXY.require();
        shards =
                new ShardsInTest(
                        folder, 3, 2, Map.of("test.faults", "true", "memory.max", "" + MEMORY_MAX));
        var text = Balancer.shipped();
        for (var shard = 0; shard < 3; shard++) {
            text = text.replace(":" + (7001 + shard), ":" + proxyPort(shard));
            for (var site = 0; site < 2; site++) {
                text =
                        text.replace(
                                ShardsInTest.name(shard, site) + ".example:6379 port 8080",
                                "127.0.0.1:%d port %d"
                                        .formatted(
                                                shards.port(shard, site),
                                                shards.httpPort(shard, site)));
            }
        }
        proxy = Balancer.start(folder, text);
    }

    @AfterEach
    void stop() throws IOException {
        if (proxy != null) {
            proxy.close();
            shards.close();
        }
    }

    private int proxyPort(int shard) {
        return shards.port(shard, 2);
    }

    private Map<String, String> behindProxy(int shard, int site) {
        return new TreeMap<>(
                Map.of(
                        "http.port",
                        "" + shards.httpPort(shard, site),
                        "shard.map",
                        shards.map(this::proxyPort)));
    }

    private void awaitProxy(int shard, int site) {
        eventually(() -> {
            try (var client =
                    RespConnection.open(NodePlace.HOST, proxyPort(shard), ShardsInTest.PATIENCE)) {
                assertThat(client.call("INFO", "cluster").text())
                        .contains(
                                "shard_node:" + ShardsInTest.name(shard, site), "shard_serving:1");
            }
        });
    }

    /// Starts s1-a as a process, so that it can be killed.
    private NodeProcess startProcess() throws IOException {
        var place =
                LocalCluster.place(folder, "s1-a", shards.port(0, 0), shards.peerPort(0, 0))
                        .withHttp(shards.httpPort(0, 0));
        return NodeProcess.start(
                place,
                Surroundings.USUAL,
                6,
                List.of(
                        "--nodes",
                        shards.settings(0, 0).get("nodes"),
                        "--shard-name",
                        "s1",
                        "--shard-map",
                        shards.map(this::proxyPort),
                        "--memory-max",
                        "" + MEMORY_MAX,
                        NodeProcess.NOT_NEAR));
    }

    @Test
    void twoSitesHoldMoreThanANodeThroughACutAndAKill() throws Exception {
        var process = startProcess();
        try {
            for (var shard = 0; shard < 3; shard++) {
                shards.start(shard, 1, behindProxy(shard, 1));
                if (shard > 0) {
                    shards.start(shard, 0, behindProxy(shard, 0));
                }
            }
            shards.awaitServing();
            IntStream.range(0, 3).forEach(shard -> awaitProxy(shard, 0));
            try (var cluster = ShardsInTest.client(proxyPort(0))) {
                var value = "x".repeat(MEMORY_MAX / 120);
                var keys = IntStream.range(0, 303).mapToObj(i -> TAGS.get(i % 3) + i).toList();
                assertThat(keys.size() * value.length()).isGreaterThan(MEMORY_MAX * 5 / 2);
                keys.forEach(key -> cluster.set(key, value));

                var here = new Writes("a", through(cluster));
                var there =
                        new Writes(
                                "b",
                                (shard, element) ->
                                        shards.call(shard, 1, "SADD", TAGS.get(shard), element)
                                                .number());
                try (here;
                        there) {
                    for (var shard = 0; shard < 3; shard++) {
                        assertThat(
                                        shards.call(
                                                        shard,
                                                        1,
                                                        "MINIDOTE.ADMIN",
                                                        "cut",
                                                        ShardsInTest.name(shard, 0))
                                                .text())
                                .startsWith("cut off");
                    }
                    here.awaitMore();
                    process.kill();
                    here.awaitMore();
                    there.awaitMore();
                    process = startProcess();
                    for (var shard = 0; shard < 3; shard++) {
                        shards.call(shard, 1, "MINIDOTE.ADMIN", "heal", "all", "--timeout", "1ms");
                    }
                    awaitProxy(0, 0);
                    here.awaitMore();
                }
                for (var i = 0; i < 6; i++) {
                    awaitAll(i / 2, i % 2, here, there);
                }
                IntStream.range(0, 3).forEach(this::awaitEqualDigests);
                assertThat(keys).allMatch(key -> value.equals(cluster.get(key)));
            }
        } finally {
            process.kill();
        }
    }

    @Test
    void aShardMovesByJoinAndLeave() throws Exception {
        for (var shard = 0; shard < 3; shard++) {
            var alone = behindProxy(shard, 1);
            alone.put("nodes", "");
            shards.start(shard, 1, alone);
        }
        shards.awaitServing();
        try (var cluster = ShardsInTest.client(proxyPort(0))) {
            var writes = new Writes("a", through(cluster));
            try (writes) {
                writes.awaitMore();
                var joining = behindProxy(1, 0);
                joining.putAll(Map.of("nodes", "", "join", "127.0.0.1:" + shards.peerPort(1, 1)));
                shards.start(1, 0, joining);
                awaitProxy(1, 0);
                assertThat(Said.by("leave", "--at", "" + shards.port(1, 1)).out())
                        .contains("has left");
                shards.stop(1, 1);
                writes.awaitMore();
            }
            awaitAll(1, 0, writes);
        }
    }

    private void awaitAll(int shard, int site, Writes... writes) {
        var acknowledged = Stream.of(writes).flatMap(Writes::acknowledged).sorted().toList();
        eventually(() ->
                assertThat(shards.call(shard, site, "SORT_RO", TAGS.get(shard), "ALPHA").texts())
                        .isEqualTo(acknowledged));
    }

    private void awaitEqualDigests(int shard) {
        eventually(() -> assertThat(digest(shard, 0)).isEqualTo(digest(shard, 1)));
    }

    /// Names the stable clock: that of a view stays behind while no data changes.
    private String digest(int shard, int site) throws IOException {
        var clock = shards.call(shard, site, "MINIDOTE.ADMIN", "digest").text().split("\\s", -1)[1];
        return shards.call(shard, site, "MINIDOTE.ADMIN", "digest", clock).text();
    }

    private interface Add {
        void to(int shard, String element) throws IOException;
    }

    private static Add through(RedisClusterClient cluster) {
        return (shard, element) -> cluster.sadd(TAGS.get(shard), element);
    }

    /// Adds new elements to a set in each shard until it is closed. Any error fails the test.
    private static final class Writes implements AutoCloseable {
        private final String site;
        private final AtomicInteger rounds = new AtomicInteger();
        private final ScheduledExecutorService thread =
                Executors.newSingleThreadScheduledExecutor();
        private final Future<?> running;

        Writes(String site, Add add) {
            this.site = site;
            running = thread.scheduleWithFixedDelay(() -> round(add), 0, 30, TimeUnit.MILLISECONDS);
        }

        private void round(Add add) {
            try {
                for (var shard = 0; shard < 3; shard++) {
                    add.to(shard, site + rounds.get());
                }
                rounds.incrementAndGet();
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }

        void awaitMore() {
            var wanted = rounds.get() + 5;
            await().atMost(ShardsInTest.PATIENCE)
                    .until(() -> running.isDone() || rounds.get() >= wanted);
        }

        Stream<String> acknowledged() {
            return IntStream.range(0, rounds.get()).mapToObj(round -> site + round);
        }

        @Override
        public void close() {
            thread.close();
            if (running.state() == Future.State.FAILED) {
                throw new AssertionError("a write failed", running.exceptionNow());
            }
        }
    }
}
