package io.minidote.cli.size;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.client.InfoFields;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.local.FreePorts;
import io.minidote.local.LocalCluster;
import io.minidote.local.NodePlace;
import io.minidote.local.NodeProcess;
import io.minidote.local.Surroundings;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// A server with limited memory, through all its starts.
final class SmallNode {

    /// A large node has sixteen times the data of a small one.
    static final Duration PATIENCE =
            Duration.ofMinutes(
                    "large".equalsIgnoreCase(System.getProperty("minidote.size")) ? 20 : 5);

    private static final long LARGE_DATA =
            (4L << 30) / 100 * Integer.getInteger("minidote.share", 50);

    enum Size {
        /// The default `memory.max`.
        FULL(512, 128 << 20, 140 << 20, "--log-retention-bytes=64MiB"),
        /// An eighth of it. This finds wrong data, but hardly a lack of memory.
        REDUCED(
                512,
                16 << 20,
                40 << 20,
                "--memory-max=16MiB",
                "--limit-value=1MiB",
                "--limit-transaction=2MiB",
                "--log-segment-bytes=4MiB",
                "--log-retention-bytes=4MiB"),
        /// The least memory at which data gets its highest share.
        LARGE(
                4096,
                LARGE_DATA,
                300 << 20,
                "--log-retention-bytes=64MiB",
                "--memory-max=" + LARGE_DATA);

        final int mebibytes;
        final long data;

        /// More than the log and the memory keep for an absent member.
        final int missedBytes;

        @SuppressWarnings("ImmutableEnumChecker")
        private final List<String> settings;

        Size(int mebibytes, long data, int missedBytes, String... settings) {
            this.mebibytes = mebibytes;
            this.data = data;
            this.missedBytes = missedBytes;
            this.settings = List.of(settings);
        }

        /// The optimising compiler takes memory, so the full size must have it.
        String compilerOption() {
            return this == REDUCED ? " -XX:TieredStopAtLevel=1" : "";
        }
    }

    final NodePlace place;
    private final List<String> settings = new ArrayList<>();
    private final String options;
    private volatile NodeProcess process;
    private long peak;

    SmallNode(Path folder, String name, Size size) throws IOException {
        settings.add("--memory-total=" + size.mebibytes + "MiB");
        settings.add("--test-faults=true");
        settings.add(NodeProcess.NOT_NEAR);
        settings.addAll(size.settings);
        options = "MINIDOTE_JAVA_OPTS=-XX:MaxRAM=" + size.mebibytes + "m" + size.compilerOption();
        var ports = FreePorts.find(2);
        place = LocalCluster.place(folder, name, ports.get(0), ports.get(1));
    }

    /// @param more settings, which later starts keep
    SmallNode start(String... more) throws IOException {
        settings.addAll(List.of(more));

        process = NodeProcess.start(place, new Surroundings(List.of("env", options)), 1, settings);
        return this;
    }

    SmallNode serving() throws InterruptedException {
        // Frequent probes would slow down the start.
        var until = Instant.now().plus(PATIENCE);
        while (process.isAlive() && Instant.now().isBefore(until)) {
            if (probe("MINIDOTE.CLOCK") instanceof Reply.Text) {
                return this; // a pause for a merge may follow at once
            }
            Thread.sleep(250);
        }
        process.awaitServing(Duration.ZERO);
        return this;
    }

    /// `kill -9` for a node that must be alive.
    SmallNode kill() throws IOException, InterruptedException {
        peak = takePeak();
        end();
        return this;
    }

    void end() throws InterruptedException {
        if (process != null) {
            process.kill();
        }
    }

    void assertAlive() {
        assertThat(process.isAlive()).withFailMessage("%s has died", place.name()).isTrue();
    }

    /// The most resident MiB since the previous call.
    long takePeak() throws IOException {
        assertAlive();
        var files = Path.of("/proc/" + process.pid());
        var kibibytes =
                Files.readString(files.resolve("status"))
                        .replaceFirst("(?s).*VmHWM:\\s*(\\d+).*", "$1");
        Files.writeString(files.resolve("clear_refs"), "5");
        var most = Math.max(peak, Long.parseLong(kibibytes) / 1024);
        peak = 0;
        return most;
    }

    String address() {
        return place.host() + ":" + place.redisPort();
    }

    RespConnection connect() throws IOException {
        return process.connect(PATIENCE).inBytes();
    }

    Reply probe(String... words) {
        return process.probe(words);
    }

    Reply call(String... words) throws IOException {
        try (var connection = connect()) {
            return connection.call(words).orFail();
        }
    }

    long usedMemory() throws IOException {
        return InfoFields.of(call("INFO", "memory").text()).number("used_memory", 0);
    }

    /// The digest of database 0, with all metadata.
    List<String> digest() throws IOException {
        return call("MINIDOTE.ADMIN", "digest")
                .text()
                .lines()
                .filter(line -> line.startsWith("bucket 0 "))
                .toList();
    }

    String log() throws IOException {
        return Files.readString(place.log());
    }

    /// The size of its snapshots and received states.
    long stateBytes() {
        return bytes(place.data().toFile());
    }

    private static long bytes(File file) {
        var inner = file.listFiles(each -> !each.getName().equals("log"));
        return inner == null ? file.length() : Stream.of(inner).mapToLong(SmallNode::bytes).sum();
    }
}
