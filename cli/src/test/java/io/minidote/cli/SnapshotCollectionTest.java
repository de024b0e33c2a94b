package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.local.FreePorts;
import io.minidote.local.LocalCluster;
import io.minidote.local.NodeProcess;
import io.minidote.local.Surroundings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The view of a snapshot pins replaced records until the garbage collector finds it unreachable.
@Tag("slow")
class SnapshotCollectionTest {

    private static final String REQUESTED = "Pause Young (Concurrent Start) (System.gc())";

    /// Shorter than the time after which an idle node collects.
    private static final Duration SOON = Duration.ofSeconds(20);

    @Test
    void aSnapshotIsFollowedByAConcurrentCollection(@TempDir Path folder) throws Exception {
        var ports = FreePorts.find(2);
        var collections = folder.resolve("gc.log");
        // A heap that could shrink would be collected for that reason, too.
        var node =
                NodeProcess.start(
                        LocalCluster.place(folder, "n1", ports.get(0), ports.get(1)),
                        new Surroundings(
                                List.of(
                                        "env",
                                        "JAVA_TOOL_OPTIONS=-XX:MinHeapSize=128m -Xlog:gc:file="
                                                + collections)),
                        1,
                        List.of("--snapshot-log-bytes", "1 MiB"));
        try {
            node.awaitServing(Duration.ofMinutes(1));
            var before = requested(collections);

            try (var connection = node.connect()) {
                assertThat(connection.call("SET", "key", "x".repeat(2 << 20)).text())
                        .isEqualTo("OK");
            }

            await().atMost(SOON).until(() -> requested(collections) > before);
        } finally {
            node.kill();
        }
    }

    private static long requested(Path collections) throws IOException {
        return Files.readAllLines(collections).stream()
                .filter(line -> line.contains(REQUESTED))
                .count();
    }
}
