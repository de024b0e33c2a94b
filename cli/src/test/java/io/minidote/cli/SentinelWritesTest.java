package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.local.FreePorts;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node that refuses writes leads its Sentinel clients to a member that takes them.
@Tag("slow")
class SentinelWritesTest {
    private static final Duration SOON = Duration.ofMinutes(1);
    private static final String WHERE = "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster";

    @TempDir private Path folder;
    private final List<NodeInTest> nodes = new ArrayList<>();

    /// A connection to each node that has sent MINIDOTE.WRITES, and so stays open.
    private final List<RespConnection> operators = new ArrayList<>();

    @AfterEach
    void stop() {
        operators.forEach(RespConnection::close);
        nodes.forEach(NodeInTest::close);
    }

    private void start(int count, Map<String, String> ofLast) throws IOException {
        var ports = FreePorts.find(count);
        for (var i = 0; i < count; i++) {
            var settings = new TreeMap<>(i == count - 1 ? ofLast : Map.of());
            settings.put("node.name", "n" + i);
            settings.put("peer.port", "" + ports.get(i));
            settings.put("shutdown.timeout", "2 s");
            if (i > 0) {
                settings.put("join", "127.0.0.1:" + ports.getFirst());
            }
            nodes.add(NodeInTest.serving(folder.resolve("n" + i), settings));
            operators.add(nodes.getLast().connect());
            var _ = operators.getLast().call("MINIDOTE.WRITES", "ON");
        }
        for (var node : nodes) {
            await().atMost(SOON)
                    .until(() ->
                            node.server()
                                    .node()
                                    .status()
                                    .filter(it ->
                                            it.upgrade().isComplete()
                                                    && it.members().size() == count)
                                    .isPresent());
        }
    }

    private static String words(Reply reply) {
        return switch (reply) {
            case Reply.Many(var all) ->
                    String.join(" ", all.stream().map(SentinelWritesTest::words).toList());
            case Reply.Number(var number) -> "" + number;
            case Reply.Text(var text) -> text;
            case Reply.Nil _, Reply.Failure _ -> reply.toString();
        };
    }

    private String ask(int node, String command) throws IOException {
        return words(operators.get(node).call(command.split(" ", -1)));
    }

    private String address(int node) {
        return "127.0.0.1 " + nodes.get(node).port();
    }

    private static void assertClosed(RespConnection connection) {
        assertThatThrownBy(connection::receive)
                .isInstanceOf(IOException.class)
                .isNotInstanceOf(SocketTimeoutException.class);
    }

    private void awaitMaster(int asked, int master) {
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(ask(asked, WHERE)).isEqualTo(address(master)));
    }

    @Test
    void everyReplyNamesAWritableMemberIfThereIsOne() throws IOException {
        start(3, Map.of());
        var port = nodes.get(1).port();
        try (var client = nodes.getFirst().connect();
                var listener = nodes.getFirst().connect()) {
            assertThat(words(client.call(WHERE.split(" ", -1)))).isEqualTo(address(0));
            var _ = listener.call("SUBSCRIBE", "+switch-master");

            assertThat(ask(0, "MINIDOTE.WRITES OFF")).isEqualTo("OK");

            assertThat(ask(0, WHERE)).as("at once").isIn(address(1), address(2));
            assertThat(words(listener.receive()))
                    .startsWith("message +switch-master mymaster " + address(0))
                    .doesNotEndWith(address(0));
            assertClosed(client);
        }
        awaitMaster(0, 1);
        assertThat(ask(0, "SENTINEL MASTERS")).contains("port " + port, "flags master role");
        assertThat(ask(0, "SENTINEL MASTER mymaster"))
                .as("the recipes stay at a node whose flags are just master")
                .contains("port " + port, "flags master,failover_in_progress");
        assertThat(ask(0, "ROLE")).startsWith("slave " + address(1) + " connected");
        assertThat(ask(0, "INFO replication")).contains("role:slave", "master_port:" + port);
        assertThat(ask(0, "HELLO 2")).contains("role replica");
        assertThat(ask(0, "CONFIG GET replicaof")).isEqualTo("replicaof " + address(1));
        assertThat(ask(1, "ROLE")).startsWith("master");
        assertThat(nodes.getFirst().server().node().readiness().reasons()).isEmpty();

        await().atMost(SOON).until(nodes.get(1).server().node().readiness()::hasReferredClients);
        try (var referred = nodes.get(1).connect()) {
            assertThat(referred.call("SET", "k", "v").text()).isEqualTo("OK");
            ask(1, "MINIDOTE.WRITES OFF");
            assertClosed(referred);
        }
        awaitMaster(0, 2);
        awaitMaster(1, 2);

        ask(2, "MINIDOTE.WRITES OFF");
        for (var i = 0; i < 3; i++) {
            awaitMaster(i, i);
            assertThat(ask(i, "ROLE")).as("clients can still read").startsWith("master");
        }

        ask(0, "MINIDOTE.WRITES ON");
        assertThat(ask(0, WHERE)).isEqualTo(address(0));
        assertThat(ask(0, "INFO replication")).contains("role:master");
        awaitMaster(1, 0);
        awaitMaster(2, 0);
    }

    @Test
    void aNodeThatLacksCopiesNamesAWritableMember() throws IOException {
        start(2, Map.of("write.copies", "3"));
        assertThat(operators.get(1).call("SET", "k", "v").failsWith("NOREPLICAS")).isTrue();
        awaitMaster(1, 0);

        ask(0, "MINIDOTE.WRITES OFF");

        awaitMaster(1, 1);
        assertThat(ask(0, WHERE)).isEqualTo(address(0));
    }
}
