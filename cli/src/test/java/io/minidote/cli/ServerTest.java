package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.minidote.cli.server.Server;
import io.minidote.node.Configuration;
import io.minidote.node.Setting;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.util.SafeEncoder;

/// What clients of Redis may have the whole server do.
@Timeout(60)
@Tag("slow")
class ServerTest {

    @TempDir private Path folder;

    private Configuration configuration() throws IOException {
        return Configuration.load(
                folder,
                Optional.empty(),
                Map.of(),
                Map.of(
                        Setting.DATA_DIR.key(),
                        folder.resolve("data").toString(),
                        Setting.REDIS_PORT.key(),
                        "0"));
    }

    private static Jedis client(Server server) {
        var client = new Jedis("127.0.0.1", server.redis().getPort(), 20_000);
        await().atMost(Duration.ofMinutes(1)).ignoreExceptions().until(() -> client.dbSize() >= 0);
        return client;
    }

    @Test
    void whatItHasIsThereAfterAShutdown() throws IOException {
        try (var server = Server.open(configuration());
                var client = client(server)) {
            client.set("k", "v");
            client.shutdown();
            server.awaitEnd();
        }
        try (var server = Server.open(configuration());
                var client = client(server)) {
            assertThat(client.get("k")).isEqualTo("v");
        }
    }

    @Test
    void aNodeServesIfTheDefaultPortForPeersIsInUse() throws IOException {
        try (var _ = takeDefaultPortForPeers();
                var server = Server.open(configuration());
                var client = client(server)) {
            client.set("k", "v");
            assertThat(client.get("k")).isEqualTo("v");
        }
    }

    @Test
    void aMemberOfAClusterDoesNotStartWithoutItsPortForPeers() throws IOException {
        ShardsInTest.cluster(folder, 2).close();
        var name = ShardsInTest.name(0, 0);
        var member =
                configuration()
                        .with(Setting.NODE_NAME, name)
                        .with(Setting.DATA_DIR, folder.resolve(name))
                        .with(Setting.HTTP_PORT, Optional.empty());
        try (var _ = takeDefaultPortForPeers()) {
            assertThatThrownBy(() -> Server.open(member).close())
                    .hasMessageContainingAll("cannot listen for peers", "--peer-port");
        }
    }

    private static ServerSocket takeDefaultPortForPeers() throws IOException {
        var other = new ServerSocket();
        try {
            other.bind(new InetSocketAddress("127.0.0.1", 7800));
        } catch (BindException _) {
            // Another program uses it.
        }
        return other;
    }

    @Test
    void aSnapshotIsWrittenOnRequest() throws IOException {
        try (var server = Server.open(configuration());
                var client = client(server)) {
            client.set("k", "v");
            assertThat(client.info("persistence")).doesNotContain("snapshot_seconds_ago");
            var opened = client.lastsave();
            assertThat(client.bgsave()).isEqualTo("Background saving started");
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> client.info("persistence").contains("snapshot_seconds_ago"));
            assertThat(client.lastsave()).isGreaterThanOrEqualTo(opened);
        }
    }

    @Test
    void saveAnswersWhenASnapshotHasTheLatestWrite() throws IOException {
        try (var server = Server.open(configuration());
                var client = client(server)) {
            for (var i = 0; i < 5; i++) {
                client.set("large" + i, "v".repeat(1 << 20));
                client.bgsave();
                client.set("k", "round " + i);
                assertThat(client.save()).isEqualTo("OK");
                try (var files = Files.list(folder.resolve("data/snapshots"))) {
                    var newest = files.max(Path::compareTo).orElseThrow();
                    assertThat(newest.toString()).doesNotEndWith(".new");
                    assertThat(
                                    Files.readString(newest, StandardCharsets.ISO_8859_1)
                                            .indexOf("round " + i))
                            .isPositive();
                }
            }
        }
    }

    @Test
    void maxmemoryAboveTheSettingIsRefused() throws IOException {
        try (var server = Server.open(configuration());
                var client = client(server)) {
            var most = Long.parseLong(client.configGet("maxmemory").get("maxmemory"));
            assertThatThrownBy(() -> client.configSet("maxmemory", Long.toString(most + 1)))
                    .hasMessageContaining("memory.max");
            for (var limit : List.of("1000000", Long.toString(most))) {
                client.configSet("maxmemory", limit);
                assertThat(client.configGet("maxmemory")).containsEntry("maxmemory", limit);
                assertThat(client.info("memory")).contains("maxmemory:" + limit);
            }
        }
    }

    /// What dashboards and exporters for Redis read.
    @Test
    void infoHasWhatMonitoringReads() throws IOException {
        try (var server = Server.open(configuration());
                var client = client(server)) {
            client.set("k", "v");
            client.get("k");
            client.get("absent");
            client.sadd("s", "x");
            client.sismember("s", "y");
            client.mget("k", "absent");
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> !client.info("memory").contains("used_memory:0"));
            var info = client.info("all");
            assertThat(info).contains("keyspace_hits:3\r\n", "keyspace_misses:2\r\n");
            for (var field :
                    List.of(
                            "run_id",
                            "uptime_in_seconds",
                            "connected_clients",
                            "used_memory",
                            "used_memory_rss",
                            "used_memory_peak",
                            "maxmemory",
                            "rdb_changes_since_last_save",
                            "aof_enabled",
                            "instantaneous_ops_per_sec",
                            "total_net_input_bytes",
                            "expired_keys",
                            "evicted_keys",
                            "latest_fork_usec",
                            "master_repl_offset",
                            "used_cpu_sys",
                            "used_cpu_user")) {
                assertThat(info).containsPattern("\n" + field + ":[0-9a-f.]+\r");
            }
            assertThat(info).containsPattern("used_memory_rss:[1-9]");
        }
    }

    @Test
    void changesSinceTheLastSaveAreCountedAtOnce() throws IOException {
        var configuration = configuration();
        try (var server = Server.open(configuration);
                var client = client(server)) {
            for (var i = 0; i < 20; i++) {
                var before = unsaved(client.info("persistence"));
                client.incr("n");
                assertThat(unsaved(client.info("persistence"))).isGreaterThan(before);
            }
            client.save();
            assertThat(unsaved(client.info("persistence"))).isLessThan(20);
        }
        try (var server = Server.open(configuration);
                var client = client(server)) {
            assertThat(unsaved(client.info("persistence"))).as("after a start").isLessThan(20);
        }
    }

    private static long unsaved(String info) {
        return Long.parseLong(
                info.replaceFirst("(?s).*rdb_changes_since_last_save:(\\d+).*", "$1"));
    }

    @Test
    void aDigestIsTold() throws IOException {
        try (var server = Server.open(configuration());
                var client = client(server)) {
            client.set("k", "v");
            var digest = (byte[]) client.sendCommand(() -> SafeEncoder.encode("DEBUG"), "digest");
            assertThat(new String(digest, StandardCharsets.UTF_8))
                    .startsWith("clock ")
                    .contains("bucket 0 ");
        }
    }
}
