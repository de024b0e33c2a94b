package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.client.InfoFields;
import io.minidote.client.RespConnection;
import io.minidote.local.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What two hubs and an edge tell programs and operators, while the edge is online and offline.
@Tag("slow")
class EdgeReportsTest {

    @TempDir private Path folder;

    private final Map<String, Integer> httpPorts = new TreeMap<>();

    @Test
    void anOfflineEdgeIsReportedAndFailsNoCommandOfAHub() throws Exception {
        var ports = FreePorts.find(2);
        var first = "127.0.0.1:" + ports.get(0);
        var hubs = "a@%s,b@127.0.0.1:%d".formatted(first, ports.get(1));
        try (var nodeA = start("a", Map.of("peer.port", "" + ports.get(0)));
                var nodeB = start("b", Map.of("peer.port", "" + ports.get(1), "join", first));
                var nodeE = start("shop", Map.of("node.role", "edge", "nodes", hubs));
                var a = Peer.at(nodeA.port());
                var b = Peer.at(nodeB.port());
                var edge = Peer.at(nodeE.port());
                var info = nodeE.connect()) {
            assertThat(edge.run("INCR sales;WAIT 1 30000").number()).isPositive();
            assertThat(a.run("INCR deliveries;WAIT 1 30000").number()).isEqualTo(1);
            Peer.until(() -> edge.run("EXISTS deliveries").number() == 1);
            assertThat(a.run("WAIT 2 300").number()).as("edges are no copies").isEqualTo(1);
            Peer.until(() -> replication(info).is("unsent_updates", "0"));
            var uplink = replication(info).text("uplink");
            assertThat(status(edge))
                    .contains("uplink    " + uplink + "; last contact ", "a hub has all updates")
                    .doesNotContain("sources", "down", "no link");
            for (var hub : new Peer[] {a, b}) {
                Peer.until(() -> status(hub).contains("through " + uplink + ": shop ("));
            }
            assertThat(edge.run("MINIDOTE.ADMIN verify").text()).startsWith("all members agree");

            var disk = "\nminidote_edge_disk_free_bytes{edge=\"shop\"}";
            Peer.until(() -> metrics(uplink).contains(disk));

            edge.run("MINIDOTE.ADMIN cut a;MINIDOTE.ADMIN cut b;INCR sales");
            assertThat(replication(info).text("unsent_updates")).isEqualTo("1");
            assertThat(edge.run("WAIT 1 100").number()).isZero();
            Peer.until(() -> replication(info).is("online", "false"));
            assertThat(status(edge))
                    .contains(" serves;", "this edge is offline; last contact ", "1 update has")
                    .doesNotContain("sources");
            assertThat(succeed(nodeE, "members", "--json"))
                    .as("the last report of an earlier uplink says nothing about its lag")
                    .contains("cut_off")
                    .doesNotContain("lacks_updates", "lag_seconds");
            assertThat(metrics("shop"))
                    .contains("\nminidote_uplink_up 0", "\nminidote_uplink_unsent_updates 1")
                    .doesNotContain("\nminidote_link_up", "\nminidote_member_lag_seconds");

            a.run("INCR deliveries");
            Peer.until(() -> status(a).contains("offline: shop ("));
            assertThat(status(a)).contains(" serves;", "0 of 1 online").doesNotContain("sources");
            Peer.until(() -> metrics("a").contains("_held_back_updates{edge=\"shop\"}"));
            assertThat(metrics("a"))
                    .contains("_edge_contact_seconds{edge=\"shop\"}", "_link_up{member=\"b\"} 1")
                    .doesNotContain("_link_up{member=\"shop\"}", "_lag_seconds{member=\"shop\"}");
            assertThat(metrics(uplink)).contains(disk);
            assertThat(succeed(nodeA, "status", "--json")).contains("\"role\":\"edge\"");
            assertThat(succeed(nodeA, "verify")).contains("without 1 edge");
            succeed(nodeA, "backup", folder.resolve("all.backup").toString());
            succeed(nodeB, "leave", "--timeout", "30s");

            assertThat(edge.run("MINIDOTE.ADMIN heal all --timeout 50s").text())
                    .isEqualTo("healed all");
            assertThat(a.run("GET sales").text()).isEqualTo("2");
        }
    }

    @Test
    void anEdgeIsOnlineAsSoonAsAHubConfirmsItsWrite() throws Exception {
        var port = FreePorts.find(1).getFirst();
        var hubs = "a@127.0.0.1:" + port;
        try (var _ = start("a", Map.of("peer.port", "" + port));
                var nodeE = start("shop", Map.of("node.role", "edge", "nodes", hubs));
                var edge = Peer.at(nodeE.port());
                var info = nodeE.connect()) {
            for (var round = 0; round < 5; round++) {
                edge.run("MINIDOTE.ADMIN cut a;INCR sales");
                Peer.until(() -> replication(info).is("online", "false"));
                edge.run("MINIDOTE.ADMIN heal all --timeout 0s");
                assertThat(edge.run("WAIT 1 30000").number()).isOne();
                assertThat(replication(info).find("uplink")).hasValue("a");
            }
        }
    }

    private NodeInTest start(String name, Map<String, String> settings) throws IOException {
        httpPorts.put(name, FreePorts.find(1).getFirst());
        var all = new TreeMap<>(settings);
        all.put("edge.grants", "shop all");
        all.putAll(
                Map.of(
                        "node.name",
                        name,
                        "test.faults",
                        "true",
                        "http.port",
                        "" + httpPorts.get(name)));
        return NodeInTest.serving(folder.resolve(name), all);
    }

    private static String succeed(NodeInTest at, String... command) {
        var words = Arrays.copyOf(command, command.length + 1);
        words[command.length] = "--at=" + at.port();
        var said = Said.by(words);
        assertThat(said.exitCode()).as(said.toString()).isZero();
        return said.out();
    }

    private static InfoFields replication(RespConnection at) throws IOException {
        return InfoFields.ask(at, "replication");
    }

    private static String status(Peer at) throws IOException {
        return at.run("MINIDOTE.ADMIN status").text();
    }

    private String metrics(String node) throws IOException {
        var address = URI.create("http://127.0.0.1:%d/metrics".formatted(httpPorts.get(node)));
        try (var body = address.toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
