package io.minidote.node;

import static io.minidote.node.Nodes.LONG;
import static io.minidote.node.Nodes.added;
import static io.minidote.node.Nodes.elements;
import static io.minidote.node.Nodes.told;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class HeldOriginTest extends ClusterScenario {

    private static void awaitHeld(Node node) {
        await().atMost(LONG)
                .untilAsserted(() ->
                        assertThat(told(node, "status"))
                                .contains(" serves;", "the updates of c wait", "minidote expel c"));
    }

    @Test
    void nodesServeWhileAnOriginIsHeldAndItsExpulsionEndsTheHold() throws Exception {
        try (var nodes = new Nodes(folder, "a", "b", "c").openAll()) {
            added(nodes.get("c"), "before");
            awaitSame(nodes, "before");
            var a = nodes.get("a");
            for (var node : List.of(a, nodes.get("b"))) {
                poison(node);
            }
            added(nodes.get("c"), "poisoned");
            awaitHeld(a);
            awaitHeld(nodes.get("b"));

            told(nodes.get("c"), "cut", "b");
            nodes.close("b");
            var b = nodes.open("b");
            poison(b);
            told(nodes.get("c"), "heal", "b", "--timeout", "1ms");
            awaitHeld(b);
            added(b, "meanwhile");
            await().atMost(LONG).until(() -> elements(a).contains("meanwhile"));
            assertThat(
                            JSON.readTree(told(a, "status", "--json"))
                                    .at("/faults/findings/0/kind")
                                    .stringValue())
                    .isEqualTo("held");

            assertThat(told(a, "expel", "c")).contains("c is expelled", "without peer.tls.*");
            await().atMost(LONG)
                    .untilAsserted(() ->
                            assertThat(told(b, "status"))
                                    .contains("banned    c")
                                    .doesNotContain("the updates of c wait"));
            nodes.close("c");
            awaitSame(nodes, "before", "meanwhile");
        }
    }

    /// The answer to `status` shows that the replica has got the key.
    private static void poison(Node node) {
        told(node, "poison", Nodes.SET.key().text());
        told(node, "status");
    }
}
