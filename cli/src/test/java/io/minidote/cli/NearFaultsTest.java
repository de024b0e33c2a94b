package io.minidote.cli;

import static io.minidote.cli.ShardsInTest.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.local.SlowLinks;
import io.minidote.programs.Child;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The clients of near hubs while nodes stop, leave or crash.
@Tag("slow")
@Tag("alone")
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class NearFaultsTest {

    @TempDir private Path folder;

    /// A hand-over gets a quarter of `shutdown.timeout`, and a busy machine may need more than the
    /// default.
    @Test
    void clientsOfOtherNodesNoticeNoStopOrLeaveOfThePrimary() throws Exception {
        try (var hubs = NearHubs.serving(folder, Map.of("shutdown.timeout", "1 min"))) {
            var stopping = hubs.primary();
            try (var _ = new NearTraffic(hubs, "one", (stopping + 1) % 3);
                    var _ = new NearTraffic(hubs, "other", (stopping + 2) % 3)) {
                hubs.nodes.stop(0, stopping);
                hubs.start(stopping);
                assertThat(hubs.primary()).isNotEqualTo(stopping);
            }
            var leaving = hubs.primary();
            try (var _ = new NearTraffic(hubs, "third", (leaving + 1) % 3);
                    var _ = new NearTraffic(hubs, "fourth", (leaving + 2) % 3)) {
                var said = Said.by("leave", "--at", "" + hubs.port(leaving));
                assertThat(said.exitCode()).as(said.err()).isZero();
                hubs.primaryOf((leaving + 1) % 3, (leaving + 2) % 3);
            }
        }
    }

    @Test
    void clientsOfOtherNodesNoticeNoRebuildOfThePrimary() throws Exception {
        try (var hubs = NearHubs.serving(folder, Map.of("shutdown.timeout", "1 min"))) {
            var rebuilt = hubs.primary();
            try (var _ = new NearTraffic(hubs, "one", (rebuilt + 1) % 3);
                    var _ = new NearTraffic(hubs, "other", (rebuilt + 2) % 3)) {
                assertThat(hubs.ask(rebuilt, "MINIDOTE.ADMIN rebuild")).contains("is rebuilt");
                assertThat(hubs.primary()).isNotEqualTo(rebuilt);
            }
        }
    }

    /// After the restart no round trip is short enough.
    @Test
    void aGroupOutlastsTheRestartOfAllItsHubs() throws IOException {
        try (var links = new SlowLinks(Duration.ofMillis(60));
                var nodes = new ShardsInTest(folder, 1, 2, Map.of("peer.near", "100 ms"))) {
            nodes.dropShards();
            startAndAwaitGroup(nodes, Map.of());
            nodes.stopAll();
            var peers =
                    "s1-a@127.0.0.1:%d,s1-b@127.0.0.1:%d"
                            .formatted(
                                    links.to(nodes.peerPort(0, 0)), links.to(nodes.peerPort(0, 1)));
            startAndAwaitGroup(nodes, Map.of("nodes", peers));
        }
    }

    private static void startAndAwaitGroup(ShardsInTest nodes, Map<String, String> settings)
            throws IOException {
        nodes.start(0, 0, settings);
        nodes.start(0, 1, settings);
        NearHubs.follower(nodes, 0);
    }

    /// Only the primary is a process. Its disk is never read again.
    @Test
    void aKilledPrimaryLosesNoAcknowledgedWrite() throws Exception {
        try (var hubs = new NearHubs(folder, Map.of())) {
            var process =
                    Child.minidote("serve", "--log-segment-bytes", "17MiB")
                            .with(Secrets.environment(hubs.nodes.settings(0, 0)))
                            .in(folder)
                            .start(folder.resolve("primary.log"));
            try {
                hubs.start(1);
                hubs.start(2);
                awaitPrimaryProcess(hubs);
                var acknowledged = new AtomicLong();
                var writers =
                        List.of(hubs.client(0), hubs.client(1)).stream()
                                .map(client ->
                                        NearHubs.inBackground(() -> count(client, acknowledged)))
                                .toList();
                eventually(() -> assertThat(acknowledged).hasValueGreaterThan(100));
                process.destroyForcibly().waitFor();
                for (var writer : writers) {
                    assertThat(writer.get()).isEqualTo("closed");
                }
                hubs.primaryOf(1, 2); // until then, node 2 may relay to the dead process
                assertThat(Long.parseLong(hubs.ask(2, "GET n")))
                        .isBetween(acknowledged.get(), acknowledged.get() + writers.size());
            } finally {
                process.destroyForcibly().waitFor();
            }
        }
    }

    private static void awaitPrimaryProcess(NearHubs hubs) throws IOException {
        eventually(() -> assertThat(hubs.status(1).primary()).isPresent());
        eventually(() -> assertThat(hubs.ask(0, "GET n")).isEqualTo("nil"));
        for (var node : List.of(1, 2)) {
            eventually(() -> assertThat(hubs.ask(node, "MINIDOTE.WRITES OFF")).isEqualTo("+OK"));
        }
        for (var node : List.of(1, 2)) {
            eventually(() -> assertThat(hubs.status(node).primary()).contains(NearHubs.name(0)));
        }
        for (var node : List.of(1, 2)) {
            assertThat(hubs.ask(node, "MINIDOTE.WRITES ON")).isEqualTo("+OK");
        }
    }

    /// @return the first reply that is no number
    private static String count(InlineClient client, AtomicLong acknowledged) {
        try {
            var reply = client.ask("INCR n");
            for (; reply.startsWith(":"); reply = client.ask("INCR n")) {
                acknowledged.accumulateAndGet(Long.parseLong(reply.substring(1)), Math::max);
            }
            return reply;
        } catch (IOException _) {
            return "closed";
        }
    }
}
