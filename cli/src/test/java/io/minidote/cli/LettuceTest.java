package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lettuce.core.KeyValue;
import io.lettuce.core.LettuceFutures;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScanArgs;
import io.lettuce.core.ScanIterator;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What applications do with Lettuce, which speaks RESP3 and asks without waiting, at two replicas.
@Tag("slow")
class LettuceTest {

    private static final Duration SOON = Duration.ofSeconds(20);

    @TempDir private static Path folder;

    private static final RedisClient client = RedisClient.create();

    private static ShardsInTest cluster;
    private static StatefulRedisConnection<String, String> here;
    private static StatefulRedisConnection<String, String> there;

    @BeforeAll
    static void start() throws Exception {
        cluster = ShardsInTest.cluster(folder, 2);
        here = client.connect(address(0).build());
        there = client.connect(address(1).build());
    }

    @AfterAll
    static void stop() throws IOException {
        client.shutdown();
        cluster.close();
    }

    private static RedisURI.Builder address(int node) {
        return RedisURI.builder()
                .withHost("127.0.0.1")
                .withPort(cluster.port(0, node))
                .withTimeout(SOON);
    }

    /// What is published at a channel from now on, as the other replica has it.
    private static BlockingQueue<String> heard(
            StatefulRedisPubSubConnection<String, String> connection, String channel) {
        var heard = new LinkedBlockingQueue<String>();
        connection.addListener(
                new RedisPubSubAdapter<>() {
                    @Override
                    public void message(String from, String message) {
                        heard.add(message);
                    }
                });
        connection.sync().subscribe(channel);
        return heard;
    }

    @Test
    void aClientSetsNameDatabaseAndLibrary() {
        var named =
                address(0)
                        .withDatabase(3)
                        .withClientName("shop")
                        .withAuthentication("default", "nobody asks for one")
                        .build();
        try (var connection = client.connect(named)) {
            assertThat(connection.sync().clientInfo())
                    .contains(" name=shop ", " db=3 ", " resp=3 ", " lib-name=Lettuce ");
        }
    }

    @Test
    void whatIsSentTogetherIsAnsweredInItsOrder() {
        try (var connection = client.connect(address(0).build())) {
            connection.setAutoFlushCommands(false);
            var answers =
                    IntStream.range(0, 1_000)
                            .mapToObj(_ -> connection.async().incr("piped"))
                            .toArray(RedisFuture<?>[]::new);
            connection.flushCommands();
            assertThat(LettuceFutures.awaitAll(SOON, answers)).isTrue();
            for (var i = 0; i < answers.length; i++) {
                assertThat(answers[i].toCompletableFuture().join()).isEqualTo(i + 1L);
            }
        }
    }

    @Test
    void aTransactionStopsWhereAWatchedKeyHasChanged() {
        try (var buyer = client.connect(address(0).build())) {
            var commands = buyer.sync();
            commands.watch("stock");
            here.sync().decr("stock");
            assertThat(buy(commands)).isFalse();
            commands.watch("stock");
            assertThat(buy(commands)).isTrue();
            assertThat(commands.get("stock")).isEqualTo("7");
        }
    }

    private static boolean buy(RedisCommands<String, String> commands) {
        commands.multi();
        commands.set("stock", "7");
        return !commands.exec().wasDiscarded();
    }

    @Test
    void whatIsPublishedIsHeardAtTheOtherReplica() throws InterruptedException {
        try (var connection = client.connectPubSub(address(1).build())) {
            var heard = heard(connection, "news");
            here.sync().publish("news", "it works");
            assertThat(heard.poll(SOON.toSeconds(), TimeUnit.SECONDS)).isEqualTo("it works");
            // In RESP3 subscribers may send other commands as well.
            connection.sync().set("heard", "it works");
            assertThat(connection.sync().get("heard")).isEqualTo("it works");
        }
    }

    @Test
    void aBlockedPopReceivesAnElementPushedAtTheOtherReplica() throws Exception {
        try (var waiting = client.connect(address(1).build())) {
            var element = waiting.async().blpop(SOON.toSeconds(), "none", "letters");
            here.sync().rpush("letters", "hello");
            assertThat(element.get()).isEqualTo(KeyValue.just("letters", "hello"));
        }
    }

    @Test
    void aScanFindsEverything() {
        var pairs = new TreeMap<String, String>();
        IntStream.range(0, 500).forEach(i -> pairs.put("scanned:" + i, Integer.toString(i)));
        var names = pairs.keySet();
        var commands = here.sync();
        commands.mset(pairs);
        commands.hset("scan:hash", pairs);
        commands.sadd("scan:set", names.toArray(String[]::new));
        var few = ScanArgs.Builder.matches("scanned:*").limit(50);
        assertThat(all(ScanIterator.scan(commands, few))).containsExactlyElementsOf(names);
        assertThat(all(ScanIterator.sscan(commands, "scan:set"))).containsExactlyElementsOf(names);
        var fields = new TreeMap<String, String>();
        ScanIterator.hscan(commands, "scan:hash")
                .forEachRemaining(field -> fields.put(field.getKey(), field.getValue()));
        assertThat(fields).isEqualTo(pairs);
    }

    private static TreeSet<String> all(ScanIterator<String> scan) {
        var found = new ArrayList<String>();
        scan.forEachRemaining(found::add);
        assertThat(found).doesNotHaveDuplicates();
        return new TreeSet<>(found);
    }

    @Test
    void aClientComesBackByItselfAfterARestart() throws Exception {
        try (var hearing = client.connectPubSub(address(1).build())) {
            var heard = heard(hearing, "afterwards");
            there.sync().set("kept", "yes");
            cluster.stop(0, 1);
            cluster.start(0, 1, Map.of());
            cluster.awaitServing();
            assertThat(there.sync().get("kept")).isEqualTo("yes");
            await().atMost(SOON)
                    .until(() -> {
                        here.sync().publish("afterwards", "here again");
                        return "here again".equals(heard.poll(100, TimeUnit.MILLISECONDS));
                    });
        }
    }
}
