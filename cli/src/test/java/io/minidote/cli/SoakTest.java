package io.minidote.cli;

import static io.minidote.cli.Operator.says;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.client.Reply;
import io.minidote.local.FreePorts;
import io.minidote.local.LocalCluster;
import io.minidote.local.NodeProcess;
import io.minidote.programs.OnlyLong;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Three hubs and an edge work on a constant amount of data, with a fault in each round. At the
/// nodes that never stop, heap, threads, descriptors and files must level off.
///
/// `-Dminidote.soak.minutes` sets the length. The class histograms stay in `target/soak`.
@OnlyLong
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class SoakTest {

    private static final Duration LENGTH =
            Duration.ofMinutes(Long.getLong("minidote.soak.minutes", 60));
    private static final int ROUNDS = 36;
    private static final Duration FAULT = Duration.ofSeconds(15);
    private static final Duration SOON = Duration.ofMinutes(3);
    private static final Path HISTOGRAMS = Path.of("target", "soak");
    private static final Pattern CLASS = Pattern.compile("(?m)^ *\\d+: +(\\d+) +(\\d+) +(\\S+)");

    /// The indexes of the hub that fails, of the edge, and of a member that comes and goes.
    private static final int VICTIM = 2;

    private static final int EDGE = 3;
    private static final int GUEST = 4;

    /// Small limits, so that logs and windows turn over many times.
    private static final List<String> SETTINGS =
            List.of(
                    "--test-faults",
                    NodeProcess.NOT_NEAR,
                    "--limit-value=256KiB",
                    "--limit-transaction=512KiB",
                    "--log-segment-bytes=1MiB",
                    "--limit-watch-history=256KiB",
                    "--snapshot-every=2min",
                    "--dedup-window-time=1min");

    @TempDir private Path folder;

    private final Gauges gauges = new Gauges();

    @Test
    void resourcesLevelOff() throws Exception {
        var ports = FreePorts.find(11);
        var places =
                new ArrayList<>(
                        LocalCluster.places(folder, ports.subList(0, 3), ports.subList(3, 6)));
        places.set(0, places.getFirst().withHttp(ports.get(6)));
        try (var cluster = LocalCluster.start(places, SETTINGS, () -> {});
                var load = new SteadyLoad()) {
            cluster.awaitServing();
            succeeds(cluster.node(0), "grant", "set", "edge", "--all");
            cluster.addEdge(LocalCluster.place(folder, "edge", ports.get(7), ports.get(8)))
                    .awaitServing(SOON);
            succeeds(cluster.node(0), "strong", "add", "lock:*");
            var index = "FT.CREATE docs PREFIX 1 doc: SCHEMA title TEXT rank NUMERIC";
            assertThat(cluster.node(0).probe(index.split(" ", -1))).isInstanceOf(Reply.Text.class);
            cluster.nodes().forEach(node -> load.add(node.place()));
            await().atMost(SOON).untilAsserted(() -> assertThat(load.neverServed()).isEmpty());

            var start = Instant.now();
            while (gauges.rounds() < Gauges.LEAST_ROUNDS
                    || Instant.now().isBefore(start.plus(LENGTH))) {
                switch (gauges.rounds() % 6) {
                    case 0 -> host(cluster, load, ports.subList(9, 11));
                    case 1 -> cut(cluster.node(0), "n2", "n3");
                    case 2 -> kill(cluster);
                    case 3 -> cut(cluster.node(EDGE), "n1", "n2", "n3");
                    case 4 -> freeze(cluster.node(VICTIM));
                    default -> cut(cluster.node(1), "n1");
                }
                var end = start.plus(LENGTH.dividedBy(ROUNDS).multipliedBy(gauges.rounds() + 1L));
                Thread.sleep(Duration.between(Instant.now(), end));
                for (var node : List.of(0, 1, EDGE)) {
                    measure(cluster.node(node));
                }
                gauges.endRound();
            }
        }
        assertThat(gauges.grown()).isEmpty();
    }

    /// A new member writes. Then it leaves, or is killed and forgotten.
    private void host(LocalCluster cluster, SteadyLoad load, List<Integer> ports) throws Exception {
        var name = "guest" + gauges.rounds();
        var guest = cluster.join(LocalCluster.place(folder, name, ports.get(0), ports.get(1)), 0);
        guest.awaitServing(SOON);
        load.visit(guest.place());
        if (gauges.rounds() % 12 == 0) {
            succeeds(guest, "leave", "--timeout", "2min");
            assertThat(guest.ended()).succeedsWithin(SOON);
        } else {
            guest.kill();
            succeeds(cluster.node(0), "forget", name);
        }
        cluster.remove(GUEST);
    }

    private static void cut(NodeProcess node, String... peers) throws InterruptedException {
        Arrays.stream(peers).forEach(peer -> succeeds(node, "admin", "cut", peer));
        Thread.sleep(FAULT);
        succeeds(node, "admin", "heal", "all");
    }

    private static void kill(LocalCluster cluster) throws Exception {
        cluster.node(VICTIM).kill();
        Thread.sleep(FAULT);
        cluster.restart(VICTIM).awaitServing(SOON);
    }

    private static void freeze(NodeProcess node) throws Exception {
        Operator.signal("STOP", node);
        try {
            Thread.sleep(FAULT);
        } finally {
            Operator.signal("CONT", node);
        }
    }

    private static void succeeds(NodeProcess node, String... words) {
        await().atMost(SOON)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(2))
                .untilAsserted(() -> {
                    var said = says(node, words);
                    assertThat(said.exitCode()).as(said.err()).isZero();
                });
    }

    private void measure(NodeProcess node) throws IOException, InterruptedException {
        var name = node.place().name();
        var histogram = Heap.histogram(node.pid());
        Files.createDirectories(HISTOGRAMS);
        Files.writeString(
                HISTOGRAMS.resolve("%s-%02d.txt".formatted(name, gauges.rounds())), histogram);
        var heap = 0L;
        for (var row = CLASS.matcher(histogram); row.find(); ) {
            if (!row.group(3).contains("Filler")) { // gaps that the collector has left
                gauges.add(name + ": " + row.group(3), 1_000, Long.parseLong(row.group(1)));
                heap += Long.parseLong(row.group(2));
            }
        }
        assertThat(heap).as(histogram).isPositive();
        var process = Path.of("/proc", Long.toString(node.pid()));
        var threads = entries(process.resolve("task"));
        var descriptors = entries(process.resolve("fd"));
        var files = sizes(node.place().data());
        var disk = files.stream().mapToLong(Long::longValue).sum();
        gauges.add(name + ": bytes of heap", 512 << 10, heap);
        gauges.add(name + ": threads", 2, threads);
        gauges.add(name + ": descriptors", 2, descriptors);
        gauges.add(name + ": files", 2, files.size());
        gauges.add(name + ": bytes on disk", 1 << 20, disk);
        System.out.printf(
                "round %2d, %-4s: %,d bytes of heap, %d threads, %d descriptors, %d files of %,d bytes%n",
                gauges.rounds(), name, heap, threads, descriptors, files.size(), disk);
    }

    private static long entries(Path folder) throws IOException {
        try (var entries = Files.list(folder)) {
            return entries.count();
        }
    }

    /// Of all files below a path. A file that is deleted meanwhile counts as empty.
    private static List<Long> sizes(Path path) {
        var entries = path.toFile().listFiles();
        return entries == null
                ? List.of(path.toFile().length())
                : Arrays.stream(entries).flatMap(each -> sizes(each.toPath()).stream()).toList();
    }
}
