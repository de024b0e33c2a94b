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
        var ports = FreePorts.find(2);
        var place = LocalCluster.place(folder, name, ports.get(0), ports.get(1));
        var options = List.of("env", "MINIDOTE_JAVA_OPTS=-XX:MaxRAM=1g -XX:TieredStopAtLevel=1");
        nodes.add(NodeProcess.start(place, new Surroundings(options), 1, List.of(settings)));
        nodes.getLast().awaitServing(PATIENCE);
        return nodes.getLast();
    }

    @Test
    void aMemberWithoutClientsWarmsUpAndKeepsNothingOfIt() throws Exception {
        var active = start("n1");
        var standby = start("n2", "--join", "127.0.0.1:" + active.place().peerPort());
        try (var client = active.connect()) {
            for (var i = 0; i < 700; i++) {
                client.call("SET", "k" + i, "v".repeat(200_000));
            }
            client.call("WAIT", "1", "60000");
        }

        var log = standby.place().log();
        await().atMost(PATIENCE).until(() -> Files.readString(log).contains("WarmUp"));

        assertThat(log).content().contains("warmed up for clients").doesNotContain("sample-");
        assertThat(standby.probe("INFO", "everything").text())
                .contains("db0:keys=700,", "cmdstat_")
                .doesNotContain("cmdstat_zincrby");
    }

    @Test
    void theSampleLoadLeavesNoThreadOfItsReplicas() throws IOException, InterruptedException {
        SampleLoad.run(() -> true);

        await().untilAsserted(() ->
                assertThat(Thread.getAllStackTraces().keySet())
                        .noneMatch(thread -> thread.getName().contains("sample")));
    }
}
