package io.minidote.cli;

import static io.minidote.cli.ShardsInTest.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.base.Bytes;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.link.tls.Tls;
import io.minidote.local.ClusterCertificate;
import io.minidote.local.NodePlace;
import io.minidote.node.Configuration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Wrong set-ups of shards are refused with their cause, and a right one outlasts a missing shard.
@Tag("slow")
class ShardSetUpTest {

    private static final Map<String, String> NO_SHARDS = Map.of("shard.name", "", "shard.map", "");

    @TempDir Path folder;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "s1@h:1=0-9000,s2@h:2=8000-16383 | s1 and s2 overlap in the slots 8000-9000",
                "s1@h:1=0-10,s2@h:2=20-16383 | no shard has the slots 11-19",
                "s1@h:1=0-16000 | no shard has the slots 16001-16383",
                "s1@h:1=0-16384 | no range within 0-16383",
                "s1@h:1=0-10,s2@h:2 | is not name@host:port=first-last",
                "s1@h:1,s1@h:2 | two shards have the name s1",
                "s1@h:1,s2@h:1 | two shards have the address h:1",
                "s1/s4@h:1 | is not name@host:port",
                "s2@h:1,s3@h:2 | which has s2, s3"
            })
    void aWrongMapIsRefused(String map, String cause) {
        assertThatThrownBy(() ->
                        Configuration.load(
                                folder,
                                Optional.empty(),
                                Map.of(),
                                Map.of("shard.name", "s1", "shard.map", map)))
                .hasMessageContaining(cause);
    }

    @Test
    void newShardsNeedEachOtherOnlyOnce() throws IOException {
        try (var shards = new ShardsInTest(folder, 2, 1, Map.of())) {
            shards.start(0, 0, Map.of());
            refusesWrites(shards, 0, 0, "shard s2 does not answer");
            shards.start(
                    1,
                    0,
                    Map.of(
                            "shard.map",
                            "s1@127.0.0.1:%d=0-99,s2@127.0.0.1:%d=100-16383"
                                    .formatted(shards.port(0, 0), shards.port(1, 0))));
            refusesWrites(shards, 0, 0, "belongs to shard s2 (slots 100-16383");
            refusesWrites(shards, 1, 0, "belongs to shard s1 (slots 0-8191");
            assertThat(shards.node(0, 0).shard().orElseThrow().onlyAwaitsOthers()).isFalse();
            shards.stop(1, 0);
            shards.start(1, 0, Map.of());
            shards.awaitServing();

            shards.stop(1, 0);
            shards.stop(0, 0);
            assertThatThrownBy(() -> shards.start(0, 0, Map.of("shard.name", "s2")))
                    .hasMessageContainingAll("belongs to shard s1", "describe shard s2");
            assertThatThrownBy(() -> shards.start(0, 0, NO_SHARDS))
                    .hasMessageContaining("describe no shard");
            shards.start(0, 0, Map.of());
            shards.start(0, 1, Map.of("nodes", "", "join", "127.0.0.1:" + shards.peerPort(0, 0)));
            eventually(() ->
                    assertThat(shards.call(0, 1, "SET", "b", "1")).isEqualTo(new Reply.Text("OK")));
            assertThat(shards.call(0, 0, "CLUSTER", "INFO").text())
                    .contains("cluster_state:ok", "cluster_slots_fail:8192");
            assertThat(shards.call(0, 0, "MINIDOTE.ADMIN", "status", "--json").text())
                    .contains("\"state\":\"down\"");
        }
    }

    @Test
    void aNodeOfAnotherShardCannotJoin() throws IOException {
        try (var shards = ShardsInTest.serving(folder, 2, 1, Map.of())) {
            var joining =
                    new TreeMap<>(
                            Map.of("nodes", "", "join", "127.0.0.1:" + shards.peerPort(0, 0)));
            shards.start(1, 1, joining);
            joining.putAll(NO_SHARDS);
            shards.start(0, 1, joining);
            refusesWrites(shards, 1, 1, "s2-b belongs to shard s2");
            refusesWrites(shards, 0, 1, "s1-b belongs to no shard");
            assertThat(shards.node(0, 0).view().membership().members()).hasSize(1);
        }
    }

    @Test
    void aDirectoryWithForeignKeysIsRefused() throws IOException {
        try (var shards = new ShardsInTest(folder, 2, 1, Map.of())) {
            shards.start(0, 0, NO_SHARDS);
            shards.node(0, 0).served().join();
            shards.call(0, 0, "MSET", "a", "1", "b", "1");
            shards.stop(0, 0);
            assertThatThrownBy(() -> shards.start(0, 0, Map.of()))
                    .hasMessageContaining(
                            "keys outside its slots, such as 'a': slot 15495 belongs to shard s2");
            shards.start(0, 0, Map.of("shard.map", "s1@127.0.0.1:" + shards.port(0, 0)));
            shards.awaitServing();
            assertThat(shards.call(0, 0, "DBSIZE").number()).isEqualTo(2);
        }
    }

    @Test
    void shardsLogInAtEachOtherByTls() throws Exception {
        var files = ClusterCertificate.make(folder.resolve("tls")).settings();
        var ca = files.get("peer.tls.ca");
        var certificate = files.get("peer.tls.certificate");
        var key = files.get("peer.tls.key");
        var secured =
                Map.of(
                        "redis.password",
                        "pässword",
                        "redis.tls.certificate",
                        certificate,
                        "redis.tls.key",
                        key,
                        "redis.tls.ca",
                        ca);
        var tls =
                Tls.toNodes(
                        "",
                        Optional.of(Path.of(ca)),
                        Optional.of(Path.of(certificate)),
                        Optional.of(Path.of(key)));
        var own = Files.writeString(folder.resolve("own"), "secret").toString();
        try (var shards = ShardsInTest.serving(folder, 2, 1, secured);
                var publisher =
                        RespConnection.open(
                                NodePlace.HOST,
                                shards.port(0, 0),
                                ShardsInTest.PATIENCE,
                                Optional.of(tls),
                                false)) {
            shards.stop(1, 0);
            shards.start(
                    1,
                    0,
                    Map.of(
                            "shard.user",
                            "shards",
                            "shard.password-file",
                            own,
                            "shard.tls.ca",
                            ca,
                            "redis.password",
                            ""));
            try (var subscriber =
                    RespConnection.open(
                            NodePlace.HOST,
                            shards.port(1, 0),
                            ShardsInTest.PATIENCE,
                            Optional.of(tls),
                            false)) {
                publisher.call("AUTH", "pässword");
                publisher.call(
                        "ACL", "SETUSER", "shards", "on", ">secret", "+info", "+minidote.relay");
                eventually(() ->
                        assertThat(subscriber.call("MINIDOTE.ADMIN", "status").text())
                                .contains("refuses shard.user or its password: NOPERM"));
                publisher.call("ACL", "SETUSER", "shards", "allchannels");
                shards.awaitServing();
                subscriber.call("SUBSCRIBE", "news");
                publisher.call("PUBLISH", "news", "secured");
                assertThat(subscriber.receive().texts()).endsWith("secured");
            }
        }
    }

    private static void refusesWrites(ShardsInTest shards, int shard, int site, String cause) {
        eventually(() ->
                assertThat(shards.call(shard, site, "SET", "b", "1").toString())
                        .contains("LOADING", cause));
        assertThat(shards.node(shard, site).view().bucket(Bytes.of("0")).count()).isZero();
    }
}
