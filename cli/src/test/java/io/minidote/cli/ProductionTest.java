package io.minidote.cli;

import static io.minidote.cli.ShardsInTest.PATIENCE;
import static io.minidote.cli.ShardsInTest.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.minidote.client.Reply;
import io.minidote.local.LocalCluster;
import io.minidote.local.NodePlace;
import io.minidote.local.NodeProcess;
import io.minidote.local.Surroundings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.params.SetParams;

/// The features together: two shards of three nodes behind HAProxy, with TLS, client certificates,
/// a user, strong keys and a cluster client. A node is killed, and a backup fills new shards.
@Timeout(600)
@Tag("slow")
class ProductionTest {

    private static final int SHARDS = 2;
    private static final int SITES = 3;
    private static final String CLIENT = "client";

    /// One of each shard.
    private static final List<String> TAGS = List.of("{b}", "{a}");

    @TempDir private Path folder;

    private Secrets secrets;
    private SSLContext tls;
    private ShardsInTest shards;
    private NodeProcess process;

    /// Rounds of the client that are acknowledged, and the last fencing number of each shard.
    private final AtomicInteger rounds = new AtomicInteger();

    private final long[] fences = new long[SHARDS];

    @Test
    void securedShardsKeepDataUsersAndLocksThroughAKillAndARestore() throws Exception {
        secrets = Secrets.make(folder, "s1-a", "s1-b", "s1-c", "s2-a", "s2-b", "s2-c", CLIENT);
        tls = secrets.tls(CLIENT);
        var backup = folder.resolve("all.backup").toString();
        try (var all = new ShardsInTest(folder, SHARDS, SITES, Map.of())) {
            shards = all;
            try (var _ = Balancer.start(folder, balancerSettings())) {
                startProcess();
                try {
                    startNodes(1, "old");
                    succeeds("strong", "add", "shop:lock:*");
                    for (var shard = 0; shard < SHARDS; shard++) {
                        assertThat(call(balancer(shard), Secrets.exampleUser()).text())
                                .isEqualTo("OK");
                    }
                    awaitGroups();
                    try (var client = client()) {
                        workThroughAKill(client);
                        eventually(() -> demandAll(client));
                    }
                    assertThat(succeeds("backup", "--users", backup).err())
                            .doesNotContain("differs");
                } finally {
                    process.kill();
                }
                shards.stopAll();

                startNodes(0, "new");
                succeeds("restore", "--users", backup);
                awaitGroups();
                try (var client = client()) {
                    demandAll(client);
                    round(client);
                    assertThatThrownBy(() -> client.set("prices:tea", "1"))
                            .hasMessageContaining("NOPERM");
                }
            }
        }
    }

    private int balancer(int shard) {
        return shards.port(shard, SITES);
    }

    private String balancerSettings() throws IOException {
        var text = new StringBuilder(Balancer.securedDefaults(secrets, CLIENT));
        for (var i = 0; i < SHARDS; i++) {
            var shard = i;
            text.append(
                    Balancer.section(
                            balancer(shard),
                            SITES,
                            site ->
                                    shards.port(shard, site)
                                            + " port "
                                            + shards.httpPort(shard, site)));
        }
        return text.toString();
    }

    private Map<String, String> settings(int shard, int site) {
        var name = ShardsInTest.name(shard, site);
        var all = new TreeMap<>(secrets.settings(name));
        all.put("redis.tls.ca", secrets.file(name, "ca.pem").toString());
        all.put("nodes", shards.settings(shard, site).getOrDefault("nodes", ""));
        all.put("shard.name", "s" + (shard + 1));
        all.put("shard.map", shards.map(this::balancer));
        all.put("log.segment.bytes", "17MiB");
        all.putAll(NodeInTest.NEAR);
        return all;
    }

    /// The node that gets the clients of the first shard is a process, so that it can be killed.
    private void startProcess() throws IOException {
        var place =
                LocalCluster.place(folder, "s1-a", shards.port(0, 0), shards.peerPort(0, 0))
                        .withHttp(shards.httpPort(0, 0));
        var flags = new ArrayList<String>();
        settings(0, 0)
                .forEach((key, value) -> flags.add("--" + key.replace('.', '-') + "=" + value));
        process = NodeProcess.start(place, Surroundings.USUAL, SHARDS * SITES, flags);
    }

    private void startNodes(int first, String directory) throws IOException {
        for (var i = first; i < SHARDS * SITES; i++) {
            var all = new TreeMap<>(settings(i / SITES, i % SITES));
            all.put("http.port", "" + shards.httpPort(i / SITES, i % SITES));
            all.put("data.dir", folder.resolve(directory + i).toString());
            shards.start(i / SITES, i % SITES, all);
        }
        shards.awaitServing();
        IntStream.range(0, SHARDS).forEach(this::awaitFirstNode);
    }

    private void awaitFirstNode(int shard) {
        eventually(() ->
                assertThat(call(balancer(shard), "INFO", "cluster").toString())
                        .contains("shard_node:" + ShardsInTest.name(shard, 0), "shard_serving:1"));
    }

    /// Waits until the pattern is in force with three voters at each shard.
    private void awaitGroups() {
        for (var i = 0; i < SHARDS; i++) {
            var port = balancer(i);
            eventually(() ->
                    assertThat(call(port, "MINIDOTE.ADMIN", "strong", "list").toString())
                            .contains("shop:lock:*", "leads; 3 of 3 voters"));
        }
    }

    private Reply call(int port, String... words) throws IOException {
        try (var connection = Secrets.logIn(port, tls)) {
            return connection.call(words);
        }
    }

    /// Runs a command on the machine of s2-a, without options for the login.
    private Said succeeds(String... words) {
        var all = new TreeMap<>(shards.settings(1, 0));
        all.putAll(settings(1, 0));
        var said = Said.by(Secrets.environment(all), words);
        assertThat(said.exitCode()).as(said.toString()).isZero();
        return said;
    }

    @SuppressWarnings("deprecation") // the newer options take key stores, not a context
    private RedisClusterClient client() {
        return RedisClusterClient.builder()
                .nodes(Set.of(new HostAndPort(NodePlace.HOST, balancer(0))))
                .clientConfig(
                        DefaultJedisClientConfig.builder()
                                .ssl(true)
                                .sslSocketFactory(tls.getSocketFactory())
                                .user("shop")
                                .password("s3cret")
                                .timeoutMillis((int) PATIENCE.toMillis())
                                .build())
                .maxAttempts(100)
                .maxTotalRetriesDuration(PATIENCE)
                .build();
    }

    private void workThroughAKill(RedisClusterClient client) throws Exception {
        Future<?> working;
        try (var thread = Executors.newSingleThreadScheduledExecutor()) {
            working =
                    thread.scheduleWithFixedDelay(
                            () -> round(client), 0, 100, TimeUnit.MILLISECONDS);
            awaitRounds(working);
            process.kill();
            awaitRounds(working);
            startProcess();
            awaitFirstNode(0);
            awaitRounds(working);
        }
        if (working.state() == Future.State.FAILED) {
            throw new AssertionError("a round failed", working.exceptionNow());
        }
    }

    private void awaitRounds(Future<?> working) {
        var wanted = rounds.get() + 3;
        await().atMost(PATIENCE).until(() -> working.isDone() || rounds.get() >= wanted);
    }

    /// At each shard: adds an element, takes a new lock, fails to take the previous one, and draws
    /// a fencing number. The client may repeat a command at a failover.
    private void round(RedisClusterClient client) {
        var round = rounds.get();
        var ifFree = SetParams.setParams().nx();
        for (var shard = 0; shard < SHARDS; shard++) {
            var tag = TAGS.get(shard);
            served(() -> client.sadd("shop:orders:" + tag, "" + round));
            served(() -> client.set(lock(tag, round), "first", ifFree));
            var held = lock(tag, Math.max(0, round - 1));
            assertThat(served(() -> client.set(held, "second", ifFree))).as(held).isEmpty();
            long fence = served(() -> client.incr("shop:lock:fence:" + tag)).orElseThrow();
            assertThat(fence).isGreaterThan(fences[shard]);
            fences[shard] = fence;
        }
        rounds.incrementAndGet();
    }

    private static String lock(String tag, int round) {
        return "shop:lock:" + tag + round;
    }

    /// Repeats a command after LOADING, which means that nothing has happened.
    private static <T> Optional<T> served(Supplier<T> command) {
        return await().pollDelay(Duration.ZERO)
                .atMost(PATIENCE)
                .ignoreExceptionsMatching(failed ->
                        failed instanceof JedisDataException
                                && String.valueOf(failed.getMessage()).startsWith("LOADING"))
                .until(() -> Optional.ofNullable(command.get()), _ -> true);
    }

    private void demandAll(RedisClusterClient client) {
        var all = IntStream.range(0, rounds.get()).boxed().toList();
        for (var shard = 0; shard < SHARDS; shard++) {
            var tag = TAGS.get(shard);
            assertThat(client.smembers("shop:orders:" + tag))
                    .containsExactlyInAnyOrderElementsOf(
                            all.stream().map(Object::toString).toList());
            var locks = all.stream().map(round -> lock(tag, round)).toArray(String[]::new);
            assertThat(client.mget(locks)).containsOnly("first");
            assertThat(client.get("shop:lock:fence:" + tag)).isEqualTo("" + fences[shard]);
        }
    }
}
