package io.minidote.node;

import static io.minidote.node.Nodes.LONG;
import static io.minidote.node.Nodes.added;
import static io.minidote.node.Nodes.elements;
import static io.minidote.node.Nodes.told;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.link.Place;
import io.minidote.programs.Ports;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Nodes with wrong or changed addresses, over TCP.
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class PeerAddressesTest extends ClusterScenario {
    private final Place first = place();
    private final Place second = place();
    private final Place closed = place();
    private final Map<String, Node> nodes = new TreeMap<>();

    private static Place place() {
        return new Place("127.0.0.1", Ports.free());
    }

    @AfterEach
    void stop() {
        nodes.values().forEach(Node::close);
        nodes.clear();
    }

    private Node open(String name, Place at, Place advertised, Place... join) throws IOException {
        var node =
                Node.open(
                        Configuration.defaults()
                                .with(Setting.NODE_NAME, name)
                                .with(Setting.PEER_HOST, at.host())
                                .with(Setting.PEER_PORT, at.port())
                                .with(Setting.PEER_ADVERTISE, Optional.of(advertised))
                                .with(Setting.JOIN, List.of(join))
                                .with(Setting.LOG_SEGMENT_BYTES, 16L << 20)
                                .with(Setting.DATA_DIR, folder.resolve(name)));
        nodes.put(name, node);
        return node;
    }

    private static void awaitStatus(Node node, String text) {
        await().atMost(LONG).untilAsserted(() -> assertThat(told(node, "status")).contains(text));
    }

    @Test
    void bothSidesNameTheWrongAddressOfANewNode() throws IOException {
        var a = open("a", first, first);
        var b = open("b", second, closed, first);

        awaitStatus(a, "b is running, but this node cannot connect to it at " + closed);
        awaitStatus(b, "a is running, but does not connect to this node at " + closed);
        assertThat(b.serving())
                .asString()
                .contains("" + closed, "peer.advertise")
                .doesNotContain("waiting for a node at");
        var listed = JSON.readTree(told(b, "status", "--json")).get("unreachable").get(0);
        assertThat(listed.get("node").stringValue()).isEqualTo("b");
        assertThat(listed.get("at").stringValue()).isEqualTo("" + closed);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void bothSidesNameTheWrongAddressOfTheJoinedNode(boolean areBothWrong) throws IOException {
        var a = open("a", first, closed);
        var b = open("b", second, areBothWrong ? place() : second, first);

        awaitStatus(a, "b is running, but does not connect to this node at " + closed);
        awaitStatus(b, "a is running, but this node cannot connect to it at " + closed);
        assertThat(b.serving()).asString().doesNotContain("waiting for a node at");
    }

    @Test
    void bothSidesNameTheWrongAddressOfARestartedMemberUntilItIsCorrected() throws IOException {
        var a = open("a", first, first);
        Nodes.awaitServing(open("b", second, second, first));
        nodes.remove("b").close();

        // At its former port, a's next attempt could reach it before a learns the wrong address.
        var b = open("b", place(), closed, first);
        awaitStatus(a, "b is running, but this node cannot connect to it at " + closed);
        awaitStatus(b, "a is running, but does not connect to this node at " + closed);

        nodes.remove("b").close();
        open("b", second, second, first);
        await().atMost(LONG).until(() -> !told(a, "status").contains("" + closed));
    }

    /// Each node knows only the address that it now has itself.
    @Test
    void twoMembersThatSwapAddressesFindEachOther() throws IOException {
        Nodes.awaitServing(open("a", first, first));
        Nodes.awaitServing(open("b", second, second, first));
        stop();

        // A start without a peer must not lose the former address.
        open("a", second, second);
        stop();
        var a = open("a", second, second);
        var b = open("b", first, first, first);
        Nodes.awaitServing(a);
        added(a, "swapped");

        await().atMost(LONG).until(() -> elements(b).contains("swapped"));
        for (var node : List.of(a, b)) {
            await().atMost(LONG).until(() -> !told(node, "status").contains("expected to find"));
        }
    }
}
