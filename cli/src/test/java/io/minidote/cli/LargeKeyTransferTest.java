package io.minidote.cli;

import static io.minidote.cli.Operator.status;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.client.Reply;
import io.minidote.local.FreePorts;
import io.minidote.local.LocalCluster;
import io.minidote.local.NodePlace;
import io.minidote.local.NodeProcess;
import io.minidote.local.Surroundings;
import io.minidote.programs.OnlyLong;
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

/// A node with 512 MiB joins another whose data is one key.
@Tag("slow")
class LargeKeyTransferTest {

    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final String VALUE = "v".repeat(200);

    @TempDir private Path folder;
    private final List<NodeProcess> nodes = new ArrayList<>();

    @AfterEach
    void kill() throws InterruptedException {
        for (var node : nodes) {
            node.kill();
        }
    }

    private NodePlace place(String name) throws IOException {
        var ports = FreePorts.find(2);
        return LocalCluster.place(folder, name, ports.get(0), ports.get(1));
    }

    private NodeProcess start(NodePlace place, String... settings) throws IOException {
        var small = List.of("env", "MINIDOTE_JAVA_OPTS=-XX:MaxRAM=512m -XX:TieredStopAtLevel=1");
        var all = new ArrayList<>(List.of(settings));
        all.add(NodeProcess.NOT_NEAR);
        nodes.add(NodeProcess.start(place, new Surroundings(small), 1, all));
        return nodes.getLast();
    }

    private NodeProcess join(NodePlace place, NodeProcess donor) throws IOException {
        return start(place, "--join", "127.0.0.1:" + donor.place().peerPort());
    }

    /// Sends commands with 1,000 pairs each, until one is refused.
    ///
    /// @return the last reply
    private static Reply fill(NodeProcess node, String command, int most) throws Exception {
        node.awaitServing(PATIENCE);
        Reply reply = new Reply.Number(0);
        try (var connection = node.connect(PATIENCE)) {
            for (var i = 0; i < most && reply instanceof Reply.Number; i++) {
                var words = new ArrayList<>(List.of(command, "large"));
                for (var j = 0; j < 1_000; j++) {
                    words.addAll(List.of(i + ":" + j, VALUE));
                }
                reply = connection.call(words.toArray(String[]::new));
            }
        }
        return reply;
    }

    @Test
    @OnlyLong
    void aListFillsTheDonor() throws Exception {
        var donor = start(place("n1"));
        assertThat(fill(donor, "RPUSH", 5_000).failsWith("OOM")).isTrue();
        var receiver = join(place("n2"), donor);
        assertHasTheKey(receiver, donor, "LLEN");
    }

    @Test
    @OnlyLong
    void theCopyOfAHashContinuesAfterAPauseOfTheDonorAndAKillOfTheReceiver() throws Exception {
        var donor = start(place("n1"), "--peer-compression=off", "--peer-max-rate=24 Mbit/s");
        assertThat(fill(donor, "HSET", 150)).isEqualTo(new Reply.Number(1_000));
        var receiver = join(place("n2"), donor);

        awaitProgress(receiver, donor, ".* [1-9]\\d % of n1's state .*iB/s, \\d+ s left.*");
        signal("-STOP", donor);
        await().atMost(PATIENCE).until(() -> progress(receiver).contains("interrupted"));
        signal("-CONT", donor);
        awaitProgress(receiver, donor, ".* [4-9]\\d % of n1's state .*");
        receiver.kill();
        var restarted = join(receiver.place(), donor);

        assertHasTheKey(restarted, donor, "HLEN");
        assertThat(Files.readAllLines(donor.place().log()))
                .filteredOn(line -> line.matches(".*sending the state to n2#\\w+"))
                .hasSize(1);
        assertThat(status(restarted).get("states").get("fetched_bytes").longValue())
                .isLessThan(150_000L * VALUE.length() * 8 / 10);
    }

    private static String progress(NodeProcess node) {
        return node.probe("GET", "anything").toString();
    }

    /// The donor's hash changes meanwhile.
    private static void awaitProgress(NodeProcess receiver, NodeProcess donor, String pattern) {
        await().atMost(PATIENCE)
                .until(() -> {
                    donor.probe("HSET", "large", "at " + System.nanoTime(), VALUE);
                    return progress(receiver).matches(pattern);
                });
    }

    private static void signal(String signal, NodeProcess node) throws Exception {
        var kill = new ProcessBuilder("sh", "-c", "kill " + signal + " " + node.pid()).start();
        assertThat(kill.waitFor()).isZero();
    }

    private static void assertHasTheKey(NodeProcess receiver, NodeProcess donor, String length)
            throws InterruptedException {
        receiver.awaitServing(PATIENCE);
        await().atMost(PATIENCE)
                .untilAsserted(() ->
                        assertThat(receiver.probe(length, "large"))
                                .isInstanceOf(Reply.Number.class)
                                .isEqualTo(donor.probe(length, "large")));
        await().atMost(PATIENCE)
                .untilAsserted(
                        () -> assertThat(digest(receiver)).isNotEmpty().isEqualTo(digest(donor)));
    }

    private static List<String> digest(NodeProcess node) throws IOException {
        try (var client = node.connect(PATIENCE)) {
            return client.call("MINIDOTE.ADMIN", "digest")
                    .text()
                    .lines()
                    .filter(line -> line.startsWith("bucket 0 "))
                    .toList();
        }
    }
}
