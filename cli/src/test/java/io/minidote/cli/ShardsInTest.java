package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.cli.server.Server;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.local.NodePlace;
import io.minidote.local.PortBlock;
import io.minidote.node.Node;
import io.minidote.replica.ReplicaAccess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.core.ThrowingRunnable;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClusterClient;

/// Shards `s1`, `s2`, … in the JVM of the test, each with one node at each site `a`, `b`, …. The
/// map of a site names its own nodes. Shards and sites count from 0.
final class ShardsInTest implements AutoCloseable {

    static final Duration PATIENCE = Duration.ofMinutes(2);

    private final Path folder;
    private final int shards;
    private final int sites;
    private final Map<String, String> shared;
    private final PortBlock block = PortBlock.claim();
    private final Map<String, Server> running = new TreeMap<>();

    private boolean hasShards = true;

    /// Starts no node yet.
    ///
    /// @param shared settings of all nodes
    ShardsInTest(Path folder, int shards, int sites, Map<String, String> shared)
            throws IOException {
        this.folder = folder;
        this.shards = shards;
        this.sites = sites;
        this.shared = shared;
    }

    /// Starts all nodes, and waits until they serve.
    static ShardsInTest serving(Path folder, int shards, int sites, Map<String, String> shared)
            throws IOException {
        return new ShardsInTest(folder, shards, sites, shared).startAll();
    }

    /// The same for a cluster without shards. Its nodes are the sites of shard 0.
    static ShardsInTest cluster(Path folder, int nodes) throws IOException {
        var cluster = new ShardsInTest(folder, 1, nodes, Map.of());
        cluster.dropShards();
        return cluster.startAll();
    }

    private ShardsInTest startAll() throws IOException {
        try {
            for (var i = 0; i < shards * sites; i++) {
                start(i / sites, i % sites, Map.of());
            }
            awaitServing();
            return this;
        } catch (IOException | RuntimeException failed) {
            close();
            throw failed;
        }
    }

    /// Makes the only shard a cluster without shards, before its nodes start.
    void dropShards() {
        hasShards = false;
    }

    static String name(int shard, int site) {
        return "s" + (shard + 1) + "-" + (char) ('a' + site);
    }

    int port(int shard, int site) {
        return block.ports().get(3 * (site * shards + shard));
    }

    int peerPort(int shard, int site) {
        return port(shard, site) + 1;
    }

    /// The port that a test may pass as `http.port`.
    int httpPort(int shard, int site) {
        return port(shard, site) + 2;
    }

    String map(IntUnaryOperator port) {
        return IntStream.range(0, shards)
                .mapToObj(shard -> "s%d@127.0.0.1:%d".formatted(shard + 1, port.applyAsInt(shard)))
                .collect(Collectors.joining(","));
    }

    Map<String, String> settings(int shard, int site) {
        var all = new TreeMap<String, String>();
        all.put("node.name", name(shard, site));
        all.put("data.dir", folder.resolve(name(shard, site)).toString());
        all.put("redis.port", "" + port(shard, site));
        all.put("peer.port", "" + peerPort(shard, site));
        all.put("http.port", "off");
        all.put(
                "nodes",
                IntStream.range(0, sites)
                        .mapToObj(each -> name(shard, each) + "@127.0.0.1:" + peerPort(shard, each))
                        .collect(Collectors.joining(",")));
        all.put("shard.name", "s" + (shard + 1));
        all.put("shard.map", map(each -> port(each, site)));
        all.keySet().removeIf(key -> !hasShards && key.startsWith("shard."));
        all.putAll(shared);
        return all;
    }

    /// Starts a node; it may not serve yet.
    void start(int shard, int site, Map<String, String> changed) throws IOException {
        var all = settings(shard, site);
        all.putAll(changed);
        running.put(name(shard, site), Server.open(NodeInTest.configuration(folder, all)));
    }

    void stop(int shard, int site) {
        Objects.requireNonNull(running.remove(name(shard, site))).close();
    }

    void stopAll() {
        try (var closing = Executors.newCachedThreadPool()) {
            running.values().forEach(server -> closing.execute(server::close));
        }
        running.clear();
    }

    String httpAddress(int shard, int site) {
        return Objects.requireNonNull(running.get(name(shard, site)))
                .http()
                .replace("HTTP at ", "");
    }

    Node node(int shard, int site) {
        return Objects.requireNonNull(running.get(name(shard, site))).node();
    }

    /// Waits until all started nodes serve, and reach all other shards.
    void awaitServing() {
        for (var server : running.values()) {
            var own = server.node().shard();
            eventually(() -> {
                assertThat(server.node().serving()).isEqualTo(new ReplicaAccess.Serving.Yes());
                own.ifPresent(it ->
                        it.map()
                                .others()
                                .forEach(
                                        other -> assertThat(it.report(other).failure()).isEmpty()));
            });
        }
    }

    static void eventually(ThrowingRunnable assertion) {
        await().pollInterval(Duration.ofMillis(20))
                .atMost(PATIENCE)
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(assertion);
    }

    RespConnection connect(int shard, int site) throws IOException {
        return RespConnection.open(NodePlace.HOST, port(shard, site), PATIENCE);
    }

    /// Jedis in cluster mode, with patience for a slow machine.
    static RedisClusterClient client(int port) {
        return RedisClusterClient.builder()
                .nodes(Set.of(new HostAndPort(NodePlace.HOST, port)))
                .clientConfig(
                        DefaultJedisClientConfig.builder()
                                .timeoutMillis((int) PATIENCE.toMillis())
                                .build())
                .maxAttempts(100)
                .maxTotalRetriesDuration(PATIENCE)
                .build();
    }

    /// Sends one request on a new connection.
    Reply call(int shard, int site, String... words) throws IOException {
        try (var connection = connect(shard, site)) {
            return connection.call(words);
        }
    }

    @Override
    public void close() throws IOException {
        try (block) {
            stopAll();
        }
    }
}
