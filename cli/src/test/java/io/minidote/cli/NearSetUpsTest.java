package io.minidote.cli;

import static io.minidote.cli.NearHubs.follower;
import static io.minidote.cli.ShardsInTest.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.client.RespConnection;
import io.minidote.link.tls.Tls;
import io.minidote.local.ClusterCertificate;
import io.minidote.local.NodePlace;
import io.minidote.near.NearStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The relay of near hubs together with other settings.
@Tag("slow")
@Tag("alone")
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class NearSetUpsTest {

    private static final Map<String, String> NEAR = Map.of("peer.near", "1 s");

    @TempDir private Path folder;

    @Test
    void aFollowerDemandsTheCertificateAndThePasswordBeforeItRelays() throws Exception {
        var tls = folder.resolve("tls");
        ClusterCertificate.make(tls);
        var authority = Optional.of(tls.resolve("ca.pem"));
        var certificate = Optional.of(tls.resolve("node.pem"));
        var key = Optional.of(tls.resolve("node.key"));
        var settings = new TreeMap<>(NEAR);
        settings.put("redis.password", Secrets.PASSWORD);
        settings.put("redis.tls.ca", authority.get().toString());
        settings.put("redis.tls.certificate", certificate.get().toString());
        settings.put("redis.tls.key", key.get().toString());
        try (var nodes = new ShardsInTest(folder, 1, 2, settings)) {
            nodes.dropShards();
            nodes.start(0, 0, Map.of());
            nodes.start(0, 1, Map.of());
            var port = nodes.port(0, follower(nodes, 0));
            assertThatThrownBy(
                            () -> {
                                try (var stranger =
                                        open(
                                                port,
                                                Tls.toNodes(
                                                        "",
                                                        authority,
                                                        Optional.empty(),
                                                        Optional.empty()))) {
                                    stranger.call("GET", "a");
                                }
                            })
                    .isInstanceOf(IOException.class);
            try (var client = open(port, Tls.toNodes("", authority, certificate, key))) {
                var value = "x".repeat(1 << 20);
                for (var login = 0; login < 2; login++) {
                    assertThat(client.call("GET", "a").failsWith("NOAUTH")).isTrue();
                    assertThat(client.call("INFO").failsWith("NOAUTH")).isTrue();
                    client.call("AUTH", Secrets.PASSWORD).orFail();
                    client.call("SET", "a", value).orFail();
                    assertThat(client.call("GET", "a").text().equals(value)).isTrue();
                    client.call("RESET").orFail();
                }
            }
        }
    }

    private static RespConnection open(int port, SSLContext tls) throws IOException {
        return RespConnection.open(
                NodePlace.HOST, port, ShardsInTest.PATIENCE, Optional.of(tls), false);
    }

    @Test
    void eachShardHasItsGroupAlsoAfterAMove() throws Exception {
        try (var old = new ShardsInTest(folder.resolve("old"), 1, 2, NEAR);
                var shards = ShardsInTest.serving(folder.resolve("new"), 2, 2, NEAR)) {
            old.dropShards();
            old.start(0, 0, Map.of());
            old.start(0, 1, Map.of());
            var source = old.port(0, follower(old, 0));
            var first = shards.port(0, follower(shards, 0));
            var second = shards.port(1, follower(shards, 1));
            try (var before = new InlineClient(source);
                    var one = new InlineClient(first);
                    var other = new InlineClient(second)) {
                before.check("SET a 1; SET b 2", "+OK; +OK");
                Moves.switches(source, first);
                assertThat(before.ask("INCR a")).startsWith("-");

                one.check("INCR b", ":3");
                other.check("INCR a", ":2");
                assertThat(one.ask("INCR a")).startsWith("-MOVED 15495 ");
                assertThat(one.ask("CLUSTER SLOTS")).contains(":" + first);
                one.check("CLUSTER GETKEYSINSLOT 3300 9", "[b]");

                other.check("SUBSCRIBE news", "[subscribe, news, :1]");
                assertThat(one.ask("PUBLISH news hello")).startsWith(":");
                other.expect("[message, news, hello]");
            }
        }
    }

    @Test
    void strongKeysAndCopiesApplyAtThePrimaryAndAnEdgeWritesByItself() throws Exception {
        try (var hubs =
                new NearHubs(folder, Map.of("write.copies", "3", "strong.keys", "0/lock:*"))) {
            for (var node = 0; node < 3; node++) {
                hubs.start(node);
            }
            var primary = hubs.primary();
            var one = hubs.client((primary + 1) % 3);
            var other = hubs.client((primary + 2) % 3);
            eventually(() -> assertThat(one.ask("MINIDOTE.AFTER NOW")).isEqualTo("+OK"));
            eventually(() -> assertThat(one.ask("SET lock:a one")).isEqualTo("+OK"));
            other.check("SET lock:a other NX GET; INCR n; WAIT 2 1", "one; :1; :2");

            assertThat(one.ask("MINIDOTE.ADMIN grant set edge all")).contains("edge: all");
            var settings = new TreeMap<>(NEAR);
            settings.put("node.name", "edge");
            settings.put("node.role", "edge");
            settings.put("nodes", hubs.nodes.settings(0, 0).get("nodes"));
            try (var edge = NodeInTest.serving(folder.resolve("edge"), settings);
                    var local = new InlineClient(edge.port())) {
                local.check("INCR n", ":2");
                assertThat(edge.server().node().near().status()).isEqualTo(NearStatus.NONE);
                eventually(() -> assertThat(one.ask("GET n")).isEqualTo("2"));
                assertThat(hubs.status(primary).members()).hasSize(3);
            }
        }
    }
}
