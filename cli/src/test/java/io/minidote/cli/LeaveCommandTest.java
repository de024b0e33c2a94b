package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.client.Reply;
import io.minidote.local.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `minidote leave` at all members at once.
@Tag("slow")
class LeaveCommandTest {
    private static final Duration SOON = Duration.ofMinutes(2);

    @TempDir private Path folder;
    private final List<NodeInTest> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        nodes.forEach(NodeInTest::close);
    }

    @Test
    void oneOfTheLastTwoStaysWithTheData() throws IOException {
        var ports = FreePorts.find(2);
        var members = "n0@127.0.0.1:%d,n1@127.0.0.1:%d".formatted(ports.get(0), ports.get(1));
        for (var i = 0; i < 2; i++) {
            nodes.add(
                    NodeInTest.serving(
                            folder.resolve("n" + i),
                            Map.of(
                                    "node.name", "n" + i,
                                    "nodes", members,
                                    "peer.port", "" + ports.get(i),
                                    "found", "" + (i == 0),
                                    "test.faults", "true")));
        }
        // Both requests begin before a message passes.
        admin(nodes.getFirst(), "cut", "n1");
        var commands = new ArrayList<CompletableFuture<Said>>();
        for (var node : nodes) {
            try (var client = node.connect()) {
                client.call("MSET", "kept " + node.port(), "1", "deleted " + node.port(), "1");
                client.call("DEL", "deleted " + node.port());
            }
            var before = node.server().node().view().clock();
            commands.add(
                    CompletableFuture.supplyAsync(
                            () -> Said.by("leave", "--at", "" + node.port()),
                            Thread::startVirtualThread));
            await().atMost(SOON).until(() -> !node.server().node().view().clock().equals(before));
        }
        nodes.getFirst().server().node().administration().run(List.of("heal", "n1"), _ -> {});

        var said = commands.stream().map(CompletableFuture::join).toList();
        assertThat(said).extracting(Said::exitCode).containsExactlyInAnyOrder(0, 1);
        var stays = said.getFirst().exitCode() == 1 ? 0 : 1;
        assertThat(said.get(1 - stays).out()).contains("has left");
        assertThat(said.get(stays).out()).isEmpty();
        assertThat(said.get(stays).err()).contains("this replica stays", "is the last member");
        try (var client = nodes.get(stays).connect()) {
            assertThat(client.call("KEYS", "*").toString()).doesNotContain("deleted");
            assertThat(client.call("DBSIZE")).isEqualTo(new Reply.Number(2));
            assertThat(client.call("INCR", "later")).isEqualTo(new Reply.Number(1));
        }
    }

    private static void admin(NodeInTest node, String word, String peer) {
        assertThat(Said.by("admin", "--at", "" + node.port(), word, peer).exitCode()).isZero();
    }
}
