package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.local.NodePlace;
import io.minidote.programs.Cases;
import io.minidote.programs.Child;
import io.minidote.programs.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.csc.CacheConfig;
import redis.clients.jedis.search.FTCreateParams;
import redis.clients.jedis.search.Query;
import redis.clients.jedis.search.aggr.AggregationBuilder;
import redis.clients.jedis.search.aggr.Reducers;
import redis.clients.jedis.search.schemafields.NumericField;
import redis.clients.jedis.search.schemafields.TagField;
import redis.clients.jedis.search.schemafields.TextField;

/// Applications of others, from Debian and Maven, at two replicas: `src/test/applications` has a
/// script for each, which says what is done and fails where it does not come out.
@Tag("slow")
class ApplicationsTest {

    private static final Path SOURCES = Path.of("src/test/applications").toAbsolutePath();

    @TempDir private static Path folder;

    private static ShardsInTest cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = ShardsInTest.cluster(folder, 2);
    }

    @AfterAll
    static void stop() throws IOException {
        if (cluster != null) {
            cluster.close();
        }
    }

    static List<Arguments> applicationsRunUnchanged() {
        return Cases.first(
                5,
                Arguments.of("celery", Program.CELERY),
                Arguments.of("rq", Program.RQ),
                Arguments.of("sidekiq", Program.SIDEKIQ),
                Arguments.of("php", Program.PHP),
                Arguments.of("limits", Program.LIMITS),
                Arguments.of("redisson", Program.MAVEN),
                Arguments.of("spring-ai", Program.MAVEN));
    }

    @ParameterizedTest
    @MethodSource
    void applicationsRunUnchanged(String name, Program program, @TempDir Path own)
            throws Exception {
        program.require();
        removeKeys();
        Child.of("sh", SOURCES.resolve(name + ".sh").toString())
                .and(Integer.toString(cluster.port(0, 0)))
                .and(Integer.toString(cluster.port(0, 1)))
                .with(
                        Map.of(
                                "JAVA",
                                Path.of(System.getProperty("java.home"), "bin", "java").toString()))
                .in(own)
                .expect(0);
    }

    @Test
    void redisVlAndRedisPySearchAtTheOtherReplica() throws Exception {
        Child.of(Program.REDIS_VL.server(), SOURCES.resolve("search.py").toString())
                .and(Integer.toString(cluster.port(0, 0)))
                .and(Integer.toString(cluster.port(0, 1)))
                .expect(0);
    }

    @ParameterizedTest
    @EnumSource(RedisProtocol.class)
    void jedisSearchesAtTheOtherReplica(RedisProtocol protocol) throws IOException {
        removeKeys();
        try (var writer = client(0, protocol);
                var reader = client(1, protocol)) {
            writer.ftCreate(
                    "goods",
                    FTCreateParams.createParams().prefix("good:"),
                    TextField.of("title"),
                    TagField.of("shelf"),
                    NumericField.of("price").sortable());
            writer.hset(
                    "good:1", Map.of("title", "running shoes", "shelf", "sport", "price", "80"));
            writer.hset(
                    "good:2", Map.of("title", "a shirt for runs", "shelf", "sport", "price", "20"));
            writer.hset("good:3", Map.of("title", "a spade", "shelf", "garden", "price", "30"));
            await().atMost(Duration.ofMinutes(1)).until(() -> reader.exists("good:3"));

            var found =
                    reader.ftSearch(
                            "goods",
                            new Query("$word").addParam("word", "run").setSortBy("price", true));
            assertThat(found.getDocuments())
                    .extracting(each -> each.getString("price"))
                    .containsExactly("20", "80");
            var sums =
                    reader.ftAggregate(
                            "goods",
                            new AggregationBuilder()
                                    .groupBy("@shelf", Reducers.sum("@price").as("sum"))
                                    .sortByAsc("@sum"));
            assertThat(sums.getRows())
                    .extracting(row -> row.getLong("sum"))
                    .containsExactly(30L, 100L);
            assertThat(reader.ftInfo("goods")).containsEntry("index_name", "goods");
            assertThat(reader.ftTagVals("goods", "shelf"))
                    .containsExactlyInAnyOrder("sport", "garden");
        }
    }

    private static RedisClient client(int node, RedisProtocol protocol) {
        return RedisClient.builder()
                .hostAndPort(NodePlace.HOST, cluster.port(0, node))
                .clientConfig(
                        DefaultJedisClientConfig.builder()
                                .protocol(protocol)
                                .timeoutMillis(60_000)
                                .build())
                .build();
    }

    /// Applications choose equal names for their locks, and some leave theirs behind.
    private static void removeKeys() throws IOException {
        // A flush removes only the keys that its node has.
        var clock = cluster.call(0, 1, "MINIDOTE.CLOCK", "NODE").text();
        cluster.call(0, 0, "MINIDOTE.AFTER", clock, "60000").orFail();
        try (var one = client(0, RedisProtocol.RESP3);
                var other = client(1, RedisProtocol.RESP3)) {
            one.flushAll();
            await().atMost(Duration.ofMinutes(1)).until(() -> other.dbSize() == 0);
        }
    }

    /// A client with a local cache keeps what it reads, and hears of changes at the other replica.
    @Test
    void theLocalCacheOfJedisHearsOfChanges() {
        var config =
                DefaultJedisClientConfig.builder()
                        .protocol(RedisProtocol.RESP3)
                        .timeoutMillis(60_000)
                        .build();
        try (var writer = client(0, RedisProtocol.RESP3);
                var reader =
                        RedisClient.builder()
                                .hostAndPort(NodePlace.HOST, cluster.port(0, 1))
                                .clientConfig(config)
                                .cacheConfig(CacheConfig.builder().build())
                                .build()) {
            for (var price : List.of("10", "12")) {
                writer.set("price", price);
                await().atMost(Duration.ofMinutes(1))
                        .until(() -> price.equals(reader.get("price")));
            }
            var before = reader.getCache().getStats().getHitCount();
            assertThat(reader.get("price")).isEqualTo("12");
            assertThat(reader.getCache().getStats().getHitCount()).isEqualTo(before + 1);
        }
    }
}
