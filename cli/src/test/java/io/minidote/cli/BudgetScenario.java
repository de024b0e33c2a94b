package io.minidote.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.minidote.client.RespConnection;
import io.minidote.local.FreePorts;
import io.minidote.local.LocalCluster;
import io.minidote.local.NodePlace;
import io.minidote.local.NodeProcess;
import io.minidote.local.Surroundings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/// Starts a node with 512 MiB for each test.
abstract class BudgetScenario {

    static final Duration PATIENCE = Duration.ofMinutes(3);

    @TempDir Path folder;
    NodeProcess node;
    private String compilerOption = " -XX:TieredStopAtLevel=1";

    @BeforeEach
    void start() throws Exception {
        node = start(place("n1"));
        node.awaitServing(PATIENCE);
    }

    /// The optimising compiler pays in a test with millions of updates.
    void restartWithOptimiser() throws Exception {
        kill();
        compilerOption = "";
        start();
    }

    NodePlace place(String name) throws IOException {
        var ports = FreePorts.find(2);
        return LocalCluster.place(folder, name, ports.get(0), ports.get(1));
    }

    NodeProcess start(NodePlace place, String... more) throws IOException {
        var settings =
                new ArrayList<>(
                        List.of(
                                "--snapshot-log-bytes",
                                "128 MiB",
                                "--log-retention-bytes",
                                "64 MiB"));
        settings.add(NodeProcess.NOT_NEAR);
        settings.addAll(List.of(more));
        var small = List.of("env", "MINIDOTE_JAVA_OPTS=-XX:MaxRAM=512m" + compilerOption);
        return NodeProcess.start(place, new Surroundings(small), 1, settings);
    }

    @AfterEach
    void kill() throws InterruptedException {
        if (node != null) {
            node.kill();
        }
    }

    /// A value of 1 MiB.
    static String incompressible() {
        var bytes = new byte[3 << 18];
        new Random(1).nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    /// Returns the number of keys that the node has taken.
    static int fill(RespConnection client, String value) throws IOException {
        for (var keys = 0; keys < 200; keys++) {
            var reply = client.call("SET", "k" + keys, value);
            if (reply.failsWith("OOM")) {
                return keys;
            }
            reply.orFail();
        }
        throw new AssertionError("the node does not get full");
    }

    Jedis connect() {
        return new Jedis("127.0.0.1", node.place().redisPort(), (int) PATIENCE.toMillis());
    }

    /// Each client sends its keys in one pipeline.
    void write(int keys, String text, int clients) throws Exception {
        var value = text.getBytes(UTF_8);
        var writers =
                IntStream.range(0, clients)
                        .<Callable<List<Object>>>mapToObj(first ->
                                () -> {
                                    try (var client = connect();
                                            var pipeline = client.pipelined()) {
                                        for (var key = first; key < keys; key += clients) {
                                            pipeline.set(("k" + key).getBytes(UTF_8), value);
                                        }
                                        return pipeline.syncAndReturnAll();
                                    }
                                })
                        .toList();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var replies : threads.invokeAll(writers)) {
                assertThat(replies.get()).containsOnly("OK");
            }
        }
    }

    void assertWithinBudget() throws IOException {
        assertWithinBudget(node);
    }

    static void assertWithinBudget(NodeProcess node) throws IOException {
        assertPeakBelow(node, 90);
    }

    static void assertPeakBelow(NodeProcess node, int percent) throws IOException {
        var status = Path.of("/proc/%d/status".formatted(node.pid()));
        assumeThat(Path.of("/proc/self")).exists();
        var peak =
                Files.readAllLines(status).stream()
                        .filter(line -> line.startsWith("VmHWM:"))
                        .findFirst()
                        .orElseThrow();
        System.out.println(peak);
        assertThat(Long.parseLong(peak.replaceAll("\\D", "")))
                .isLessThan(512L * 1024 * percent / 100);
    }
}
