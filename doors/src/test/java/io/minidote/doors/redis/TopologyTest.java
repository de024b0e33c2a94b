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
        var options = RedisDoorOptions.at(0).with(it -> it.cluster = true);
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
            assertThat(client.ask("COMMAND", "LIST", "FILTERBY", "PATTERN", "cluster|*"))
                    .contains("cluster|slots", "cluster|meet");
            assertThat(client.ask("CLUSTER", "SLOTS", "x"))
                    .contains("arguments for 'cluster|slots'");
            assertThat(client.ask("ACL", "SETUSER", "ann", "+cluster", "-cluster|getkeysinslot"))
                    .isEqualTo("+OK");
            assertThat(client.ask("CLUSTERSCAN", "0-{b}-0", "SLOT", "3300", "MATCH", "?"))
                    .isEqualTo("[\"0\", [\"b\"]]");
            assertThat(client.ask("CLUSTERSCAN", "0-{b}-0", "TYPE", "hash"))
                    .isEqualTo("[\"0\", []]");
            // The place of another range of slots does not count.
            assertThat(client.ask("CLUSTERSCAN", "8192-{c}-9999999999999"))
                    .isEqualTo("[\"0\", [\"c\"]]");
            assertThat(client.ask("CLUSTERSCAN", "0-{b}-0", "SLOT", "1")).contains("slot mismatch");
            assertThat(client.ask("CLUSTERSCAN", "0", "SLOT", "16384"))
                    .contains("out of range slot");
            assertThat(client.ask("CLUSTERSCAN", "0", "COUNT", "0")).isEqualTo("-ERR syntax error");
            assertThat(client.ask("CLUSTERSCAN", "5")).isEqualTo("-ERR Invalid cursor");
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
