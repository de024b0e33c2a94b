package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.cli.warmup.SampleLoad;
import io.minidote.local.FreePorts;
import io.minidote.local.LocalCluster;
import io.minidote.local.NodeProcess;
import io.minidote.local.Surroundings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class WarmUpTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir private Path folder;
    private final List<NodeProcess> nodes = new ArrayList<>();

    @AfterEach
    void kill() throws InterruptedException {
        for (var node : nodes) {
            node.kill();
        }
    }

    private NodeProcess start(String name, String... settings) throws Exception {
        launch(name, settings).awaitServing(PATIENCE);
        return nodes.getLast();
    }

    private NodeProcess launch(String name, String... settings) throws IOException {
        var ports = FreePorts.find(2);
        var place = LocalCluster.place(folder, name, ports.get(0), ports.get(1));
        var options = List.of("env", "MINIDOTE_JAVA_OPTS=-XX:MaxRAM=1g -XX:TieredStopAtLevel=1");
        var all = new ArrayList<>(List.of(settings));
        all.add(NodeProcess.NOT_NEAR);
        nodes.add(NodeProcess.start(place, new Surroundings(options), 1, all));
        return nodes.getLast();
    }

    @Test
    void aMemberWithoutClientsWarmsUpAndKeepsNothingOfIt() throws Exception {
        var active = start("n1");
        var standby = start("n2", "--join", "127.0.0.1:" + active.place().peerPort());
        fill(active, 1);
        var log = standby.place().log();
        await().atMost(PATIENCE).until(() -> Files.readString(log).contains("WarmUp"));

        assertThat(log).content().contains("warmed up for clients").doesNotContain("sample-");
        assertThat(standby.probe("INFO", "everything").text())
                .contains("db0:keys=700,", "cmdstat_")
                .doesNotContain("cmdstat_zincrby");
    }

    /// The copy would take minutes.
    @Test
    @EnabledOnOs(OS.LINUX)
    void aDonorWaitsWithItsWarmUp() throws Exception {
        var donor = start("n1", "--peer-compression=off", "--peer-max-rate=4Mbit/s");
        fill(donor, 0);
        var receiver = launch("n2", "--join", "127.0.0.1:" + donor.place().peerPort());
        await().atMost(PATIENCE).until(() -> receiver.probe("GET", "k1").toString().contains("%"));
        var threads = "cat /proc/%d/task/*/comm; true".formatted(donor.pid());
        await().during(Duration.ofSeconds(10))
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(500))
                .failFast(() ->
                        assertThat(new Shell(folder).run(threads))
                                .contains("minidote-warm-u")
                                .doesNotContain("sample"))
                .until(donor::isAlive);
    }

    private static void fill(NodeProcess node, int copies) throws IOException {
        try (var client = node.connect()) {
            for (var i = 0; i < 700; i++) {
                client.call("SET", "k" + i, "v".repeat(200_000));
            }
            client.call("WAIT", "" + copies, "60000");
        }
    }

    @Test
    void theSampleLoadLeavesNoThreadOfItsReplicas() throws IOException, InterruptedException {
        SampleLoad.run(() -> true);

        await().untilAsserted(() ->
                assertThat(Thread.getAllStackTraces().keySet())
                        .noneMatch(thread -> thread.getName().contains("sample")));
    }
}
