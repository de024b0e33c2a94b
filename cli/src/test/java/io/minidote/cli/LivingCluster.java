package io.minidote.cli;

import static io.minidote.cli.Operator.member;
import static org.awaitility.Awaitility.await;

import io.minidote.local.FreePorts;
import io.minidote.local.LocalCluster;
import io.minidote.local.NodeProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes in processes of their own, to which things are done while clients write. Each test
/// leaves three nodes that serve.
abstract class LivingCluster {

    static final Duration SOON = Duration.ofSeconds(60);

    @TempDir static Path folder;

    static LocalCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        var ports = FreePorts.find(6);
        cluster =
                LocalCluster.start(
                        LocalCluster.places(folder, ports.subList(0, 3), ports.subList(3, 6)),
                        List.of(
                                "--log-segment-bytes",
                                "17MiB",
                                "--test-faults",
                                NodeProcess.NOT_NEAR),
                        () -> {});
        cluster.awaitServing();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    static void awaitForgotten(NodeProcess node, String replica) {
        await().atMost(SOON)
                .until(() -> member(node, replica).get("state").stringValue().equals("retired"));
    }
}
