package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.benchmark.system.Host;
import io.minidote.client.Reply;
import io.minidote.local.FreePorts;
import io.minidote.local.LocalCluster;
import io.minidote.local.NodeProcess;
import io.minidote.local.Surroundings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Clients that mean harm, or know no better, at the Redis door of a node with a small heap. Others
/// are served meanwhile, and what the node takes is measured before, while they are there, and
/// afterwards.
@Tag("slow")
class HostileClientsTest {

    private static final int CONNECTIONS = Integer.getInteger("minidote.hostile", 2_000);

    /// In MiB.
    private static final int HEAP = 512;

    /// Of all answers, and of all requests, in MiB.
    private static final int LIMIT = 64;

    /// What a process takes besides: code, threads, buffers that are used again; in MiB.
    private static final int BESIDES = 300;

    private static final Duration SOON = Duration.ofSeconds(30);
    private static final List<String> FIGURES = new ArrayList<>();

    /// In MiB.
    private record Memory(double live, double resident) {
        static Memory of(NodeProcess node) throws IOException, InterruptedException {
            var resident = Host.residentMebibytes(node.pid());
            return new Memory(Heap.liveMebibytes(node.pid()), resident);
        }

        @Override
        public String toString() {
            return "%7.1f %7.1f".formatted(live, resident);
        }
    }

    /// What hostile clients do with their connections.
    private interface Attack {
        void on(Crowd crowd) throws Exception;
    }

    @TempDir private static Path folder;
    private static NodeProcess node;

    @BeforeAll
    static void start() throws Exception {
        var ports = FreePorts.find(2);
        node =
                NodeProcess.start(
                        LocalCluster.place(folder, "n1", ports.get(0), ports.get(1)),
                        new Surroundings(List.of("env", "JAVA_TOOL_OPTIONS=-Xmx" + HEAP + "m")),
                        1,
                        List.of(
                                "--limit-clients",
                                Integer.toString(CONNECTIONS + 10),
                                "--limit-client-output",
                                "32 MiB",
                                "--limit-output",
                                LIMIT + " MiB",
                                "--limit-input",
                                LIMIT + " MiB"));
        node.awaitServing(SOON);
    }

    @AfterAll
    static void stop() throws InterruptedException {
        node.stop(SOON);
        System.out.println(
                """
                                                           MiB live, resident                                   slowest
                                             connections   before          meanwhile       afterwards      answer, ms
                %s\
                """
                        .formatted(String.join("\n", FIGURES)));
    }

    /// A client that goes on as ever, and must be answered.
    private static final class Regular implements AutoCloseable {
        private final ExecutorService thread = Executors.newVirtualThreadPerTaskExecutor();
        private final Future<Duration> slowest = thread.submit(this::goOn);
        private volatile boolean over;

        private Duration goOn() throws IOException {
            var slowest = Duration.ZERO;
            try (var connection = node.connect()) {
                var count = connection.call("INCR", "regular").number();
                while (!over) {
                    var asked = System.nanoTime();
                    count++;
                    assertThat(connection.call("INCR", "regular"))
                            .isEqualTo(new Reply.Number(count));
                    assertThat(connection.call("GET", "regular").text())
                            .isEqualTo(Long.toString(count));
                    var took = Duration.ofNanos(System.nanoTime() - asked);
                    slowest = took.compareTo(slowest) > 0 ? took : slowest;
                }
            }
            return slowest;
        }

        Duration stop() throws Exception {
            over = true;
            return slowest.get();
        }

        @Override
        public void close() {
            over = true;
            thread.close();
        }
    }

    /// Has so many clients do something, and says what that took.
    private static void during(String what, int connections, Attack attack) throws Exception {
        awaitAlone();
        var before = Memory.of(node);
        Memory meanwhile;
        Duration slowest;
        try (var regular = new Regular();
                var crowd = Crowd.at(node.place().redisPort(), connections)) {
            attack.on(crowd);
            meanwhile = Memory.of(node);
            slowest = regular.stop();
        }
        awaitAlone();
        var afterwards = Memory.of(node);
        FIGURES.add(
                String.format(
                        Locale.ROOT,
                        "%-40s %8d  %s %s %s %8d",
                        what,
                        connections,
                        before,
                        meanwhile,
                        afterwards,
                        slowest.toMillis()));
        assertThat(meanwhile.resident())
                .as("resident meanwhile")
                .isLessThan(HEAP + 2 * LIMIT + BESIDES);
        assertThat(afterwards.live()).as("live afterwards").isLessThan(before.live() + 16);
    }

    /// Until the node has noticed that all have gone.
    private static void awaitAlone() {
        await().atMost(SOON)
                .until(() -> {
                    try (var connection = node.connect()) {
                        return connection.call("CLIENT", "LIST").text().lines().count() == 1;
                    }
                });
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] request(String... words) {
        var request = new StringBuilder("*" + words.length + "\r\n");
        for (var word : words) {
            request.append("$%d\r\n%s\r\n".formatted(word.length(), word));
        }
        return bytes(request.toString());
    }

    @Test
    void everyConnectionIsServed() throws Exception {
        during(
                "each asks once and stays",
                CONNECTIONS,
                crowd -> {
                    crowd.say(request("PING"));
                    crowd.hear("+PONG\r\n");
                });
    }

    @Test
    void halfARequestTakesNoMoreThanWasSent() throws Exception {
        during(
                "half a request behind a long one",
                CONNECTIONS,
                crowd -> {
                    crowd.say(request("EXISTS", "x".repeat(60_000)));
                    crowd.hear(":0\r\n");
                    crowd.say(bytes("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$100\r\nhalf"));
                });
    }

    @Test
    void whatIsAnnouncedTakesNothing() throws Exception {
        during(
                "a million words of 8 MiB announced",
                CONNECTIONS,
                crowd -> crowd.say(bytes("*1048576\r\n$8388608\r\nx")));
    }

    @Test
    void requestsThatDoNotEndAreLimitedTogether() throws Exception {
        var megabyte = new byte[1 << 20];
        during(
                "7 of 8 MiB are sent",
                200,
                crowd -> {
                    crowd.say(bytes("*2\r\n$4\r\nECHO\r\n$8388608\r\n"));
                    for (var i = 0; i < 7; i++) {
                        crowd.say(megabyte);
                    }
                });
        assertThat(closed("input")).isPositive();
    }

    @Test
    void commandsBehindMultiAreLimitedTogether() throws Exception {
        var command = request("SET", "k", "x".repeat(1_000_000));
        during(
                "15 MB are queued behind MULTI",
                100,
                crowd -> {
                    crowd.say(request("MULTI"));
                    for (var i = 0; i < 15; i++) {
                        crowd.say(command);
                    }
                });
        assertThat(closed("input")).isPositive();
    }

    @Test
    void unreadRepliesAreLimitedForAllClientsTogether() throws Exception {
        try (var connection = node.connect()) {
            assertThat(connection.call("SET", "long", "x".repeat(1 << 20)).text()).isEqualTo("OK");
        }
        during(
                "100 answers of 1 MiB are not taken",
                100,
                crowd -> {
                    for (var i = 0; i < 100; i++) {
                        crowd.say(request("GET", "long"));
                    }
                });
        assertThat(closed("output")).isPositive();
    }

    @Test
    void closedConnectionsLeaveNothing() throws Exception {
        during(
                "4 times a thousand come and go",
                0,
                _ -> {
                    for (var i = 0; i < 4; i++) {
                        try (var crowd = Crowd.at(node.place().redisPort(), 1_000)) {
                            crowd.say(bytes("PING\r\n*1\r\n$4"));
                            crowd.breakOff();
                        }
                    }
                });
    }

    /// How many connections were closed for a limit.
    private static long closed(String limit) throws IOException {
        try (var connection = node.connect()) {
            return connection
                    .call("INFO", "stats")
                    .text()
                    .lines()
                    .filter(line -> line.startsWith(limit + "_limit_disconnections:"))
                    .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(':') + 1)))
                    .sum();
        }
    }
}
