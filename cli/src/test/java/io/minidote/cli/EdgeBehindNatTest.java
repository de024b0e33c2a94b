package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.cli.NatNetwork.Space;
import io.minidote.local.NodePlace;
import io.minidote.local.NodeProcess;
import io.minidote.local.Surroundings;
import io.minidote.programs.Child;
import io.minidote.programs.OnlyLong;
import io.minidote.programs.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// An edge and a hub as processes with TLS, and a real NAT between them.
@Timeout(600)
@Tag("slow")
class EdgeBehindNatTest {

    private static final int PEER_PORT = 7800;
    private static final int REDIS_PORT = 6379;

    @TempDir private Path folder;

    private final NatNetwork network = new NatNetwork();
    private final List<NodeProcess> nodes = new ArrayList<>();

    @BeforeEach
    void prepare() throws Exception {
        Program.OPENSSL.require();
        Program.REDIS_CLI.require();
        network.make();
        var script = "../deploy/bin/minidote-certificates";
        Child.of(script, "--nodes", "a", "--edges", "shop", folder.resolve("tls").toString())
                .expect(0);
    }

    @AfterEach
    void stop() throws Exception {
        try (network) {
            for (var node : nodes) {
                node.kill();
            }
        }
    }

    @Test
    void anEdgeMergesAfterItsRouterLosesTheTableAndChangesTheAddress() throws Exception {
        startBoth();
        assertThat(Space.SHOP.run("ss", "-tlnH")).doesNotContain(":" + PEER_PORT);
        var first = network.callers(PEER_PORT);
        assertThat(first).hasSize(2).allMatch(from -> from.contains("203.0.113.17"));

        network.redial("203.0.113.17", true);
        sellAndRestock(8 + 100);
        assertThat(network.callers(PEER_PORT)).hasSize(2).doesNotContainAnyElementsOf(first);

        network.redial("203.0.113.99", false);
        sellAndRestock(6 + 200);
        assertThat(network.callers(PEER_PORT))
                .hasSize(2)
                .allMatch(from -> from.contains("203.0.113.99"));
    }

    @Test
    @OnlyLong
    void anIdleEdgeCostsAtMostTenBytesASecond() throws Exception {
        startBoth();
        Thread.sleep(Duration.ofSeconds(40));
        var callers = network.callers(PEER_PORT);
        var before = network.bytes(PEER_PORT);

        Thread.sleep(Duration.ofMinutes(2));

        assertThat((network.bytes(PEER_PORT) - before) / 120.0)
                .isPositive()
                .isLessThanOrEqualTo(10);
        assertThat(network.callers(PEER_PORT)).isEqualTo(callers);
    }

    @Test
    @OnlyLong
    void anUplinkHoldsOnAPathThatDropsLargePackets() throws Exception {
        startBoth();
        network.narrow(1_280);

        hub("SET", "note", "h".repeat(50_000));
        soon(() -> assertThat(edge("STRLEN", "note")).isEqualTo("50000"));
        var callers = network.callers(PEER_PORT);
        edge("SET", "note", "e".repeat(60_000));
        soon(() -> assertThat(hub("STRLEN", "note")).isEqualTo("60000"));

        assertThat(network.callers(PEER_PORT)).containsAnyElementsOf(callers);
        assertThat(folder.resolve("shop0.log"))
                .content()
                .contains("may drop large packets, so this edge now uses TCP segments of 1200");
    }

    private void startBoth() throws IOException {
        start("a", NatNetwork.HUB, new Surroundings(Space.CENTRE.prefix()));
        startEdge();
        soon(() -> assertThat(hub("INCRBY", "stock", "0")).isEqualTo("0"));
        hub("INCRBY", "stock", "10");
        soon(() -> assertThat(edge("GET", "stock")).isEqualTo("10"));
    }

    private void sellAndRestock(int stock) throws IOException {
        edge("DECRBY", "stock", "2");
        hub("INCRBY", "stock", "100");
        soon(() -> assertThat(hub("GET", "stock")).isEqualTo("" + stock));
        soon(() -> assertThat(edge("GET", "stock")).isEqualTo("" + stock));
    }

    private void startEdge() throws IOException {
        var hubs = "--join=%s:%d".formatted(NatNetwork.HUB, PEER_PORT);
        start(
                "shop",
                NatNetwork.EDGE,
                new Surroundings(Space.SHOP.prefix()),
                0,
                "--node-role=edge",
                hubs);
    }

    private void start(String name, String host, Surroundings around) throws IOException {
        start(name, host, around, 0);
    }

    /// @param shift is added to the ports
    private NodeProcess start(
            String name, String host, Surroundings around, int shift, String... flags)
            throws IOException {
        var data = folder.resolve(name + shift);
        var place =
                new NodePlace(
                        name,
                        host,
                        REDIS_PORT + shift,
                        PEER_PORT + shift,
                        data,
                        folder.resolve(name + shift + ".log"));
        var tls = folder.resolve("tls").resolve(name);
        var settings = new ArrayList<>(List.of(flags));
        settings.add(NodeProcess.NOT_NEAR);
        settings.add("--edge-grants=shop write stock write note");
        settings.add("--peer-tls-certificate=" + tls.resolve("node.pem"));
        settings.add("--peer-tls-key=" + tls.resolve("node.key"));
        settings.add("--peer-tls-ca=" + tls.resolve("ca.pem"));
        nodes.add(NodeProcess.start(place, around, 8, settings));
        return nodes.getLast();
    }

    private static String hub(String... words) throws IOException {
        return call(Space.CENTRE, NatNetwork.HUB, words);
    }

    private static String edge(String... words) throws IOException {
        return call(Space.SHOP, NatNetwork.EDGE, words);
    }

    private static String call(Space space, String host, String... words) throws IOException {
        return Child.of(space.prefix())
                .and("redis-cli", "-h", host)
                .and(words)
                .run()
                .output()
                .strip();
    }

    private static void soon(ThrowingRunnable check) {
        await().atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofMillis(250))
                .untilAsserted(check);
    }
}
