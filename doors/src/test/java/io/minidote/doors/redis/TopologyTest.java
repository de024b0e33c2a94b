package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import org.junit.jupiter.api.Test;

/// Clients that are set to a Redis Cluster or to Sentinel find the replica that they ask.
class TopologyTest {

    @Test
    void aReplicaIsAClusterOfOneIfSettingsSaySo() throws Exception {
        var options = RedisDoorOptions.at(0).withCluster(true);
        var replicas = Replicas.running("a");
        try (var door = RedisDoor.open(options, replicas.node("a"), Admin.none(), NodeInfo.none());
                var client = new RespClient(door.address())) {
            var port = door.address().getPort();
            assertThat(client.ask("CLUSTER", "SLOTS"))
                    .startsWith("[[:0, :16383, [\"127.0.0.1\", :%d, \"".formatted(port));
            assertThat(client.ask("CLUSTER", "NODES"))
                    .contains("127.0.0.1:%d@".formatted(port), " myself,master ", " 0-16383");
            // As Redis counts them.
            assertThat(client.ask("CLUSTER", "KEYSLOT", "a{b}c")).isEqualTo(":3300");
            client.ask("MSET", "a{b}c", "1", "b", "1", "c", "1");
            assertThat(client.ask("CLUSTER", "COUNTKEYSINSLOT", "3300")).isEqualTo(":2");
            assertThat(client.ask("READONLY")).isEqualTo("+OK");
            assertThat(client.ask("CLUSTER", "MEET", "127.0.0.1", "1"))
                    .startsWith("-ERR CLUSTER MEET is not supported: ");
            assertThat(client.ask("INFO", "cluster")).contains("cluster_enabled:1");
            assertThat(client.ask("CLUSTER", "HELP"))
                    .startsWith("[+CLUSTER <subcommand>")
                    .contains("KEYSLOT <key>");
            assertThat(client.ask("CLUSTER", "SLOTS")).endsWith(", []]]]");
            client.ask("HELLO", "3");
            assertThat(client.ask("CLUSTER", "SLOTS")).endsWith(", %[]]]]");
        }
    }

    @Test
    void everyNameIsThatOfTheReplicaForSentinelsClients() throws Exception {
        var replicas = Replicas.running("a");
        try (var door =
                        RedisDoor.open(
                                RedisDoorOptions.at(0),
                                replicas.node("a"),
                                Admin.none(),
                                NodeInfo.none());
                var client = new RespClient(door.address())) {
            assertThat(client.ask("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "any"))
                    .isEqualTo("[\"127.0.0.1\", \"%d\"]".formatted(door.address().getPort()));
            assertThat(client.ask("SENTINEL", "MASTERS"))
                    .contains("\"name\", \"mymaster\"", "\"flags\", \"master\"");
            door.set("sentinel-masters", "cache,jobs");
            assertThat(client.ask("SENTINEL", "MASTERS"))
                    .contains("\"name\", \"cache\"", "\"name\", \"jobs\"")
                    .doesNotContain("mymaster");
        }
    }
}
