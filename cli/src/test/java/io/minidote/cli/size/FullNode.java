package io.minidote.cli.size;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.local.Folders;
import io.minidote.migration.load.Capacity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/// A small node that was filled until it refused, with a client that continues, and the other
/// processes of an operation. A copy of its data directory lets it start over.
final class FullNode {

    private static final int PIPELINE_BYTES = 64 << 10;

    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final Duration LONGEST_READ = Duration.ofSeconds(20);

    final SmallNode node;
    final Path folder;
    final SmallNode.Size size;

    /// The first batch of each shape.
    final List<Shape.Batch> firsts = new ArrayList<>();

    /// The wrong and late replies to the client.
    final Queue<String> anomalies = new ConcurrentLinkedQueue<>();

    private final List<SmallNode> others = new ArrayList<>();
    private final List<Process> tools = new ArrayList<>();
    private final AtomicLong reads = new AtomicLong();
    private final Thread client = Thread.ofPlatform().daemon().unstarted(this::useNode);
    private Map<String, Long> values;
    private int names;
    private int roomBytes = 210_000;

    private List<String> digest;

    /// The second member, once it has joined.
    SmallNode peer;

    FullNode(Path folder, SmallNode.Size size) throws IOException {
        this.size = size;
        this.folder = folder;
        node = new SmallNode(folder, "a", size);
    }

    /// @param share the memory of each shape but the last, which gets the rest
    void fill(List<Shape> shapes, ToLongFunction<Shape> share) throws Exception {
        node.start().serving();
        assign(node, "room", "r".repeat(1_000_000));
        assign(node, "probe", "0");
        client.start();
        for (var shape : shapes) {
            fill(shape, shape.equals(shapes.getLast()) ? Long.MAX_VALUE : share.applyAsLong(shape));
        }
        assertThat(node.usedMemory()).as("the data of a full node").isGreaterThan(size.data / 2);
    }

    /// The digest after the filling.
    List<String> digest() throws IOException {
        if (digest == null) {
            digest = node.digest();
            assertThat(digest).isNotEmpty();
        }
        return digest;
    }

    /// Kills the node, copies its directory for [#startOver], and starts it.
    void keepCopy() throws Exception {
        node.kill();
        copy(node.place.data(), folder.resolve("filled"));
        node.start().serving();
    }

    private void fill(Shape shape, long memory) throws IOException {
        try (var connection = node.connect()) {
            var limit = Capacity.of(connection.call(Capacity.REQUEST)).word();
            firsts.add(shape.after(0, limit));
            var before = node.usedMemory(); // a sample, which lags behind quick writes
            for (var elements = 0;
                    elements == 0
                            || memory == Long.MAX_VALUE
                            || Math.max(
                                            node.usedMemory() - before,
                                            elements * (shape.valueBytes() + 30L))
                                    < memory; ) {
                var commands = new ArrayList<List<String>>();
                var most = memory > 16 * PIPELINE_BYTES ? PIPELINE_BYTES : PIPELINE_BYTES / 16;
                for (var bytes = 0L; bytes < most; ) {
                    var batch = shape.after(elements, limit);
                    commands.addAll(batch.commands());
                    elements = Math.addExact(elements, batch.count());
                    bytes += batch.count() * (batch.bytes() + 200L);
                }
                for (var command : commands) {
                    connection.send(command);
                }
                connection.flush();
                var errors = new ArrayList<String>();
                for (var _ : commands) {
                    if (connection.receive() instanceof Reply.Failure(var error)) {
                        errors.add(error);
                    }
                }
                if (!errors.isEmpty()) {
                    assertThat(errors.getFirst()).as("%s", shape).startsWith("OOM");
                    assertThat(memory)
                            .as("only the last shape fills the node")
                            .isEqualTo(Long.MAX_VALUE);
                    return;
                }
            }
        }
    }

    /// Writes a string in database 1, which no checksum covers.
    static void assign(SmallNode at, String key, String value) throws IOException {
        at.call("MINIDOTE.UPDATE", "1", "string", key, "assign", value);
    }

    /// The next value of the key `room`. Each one frees some memory, because a process that is full
    /// after a start allows no growth beyond the data of that moment.
    String shorterValue() {
        roomBytes -= 10_000;
        return "c".repeat(roomBytes);
    }

    private void useNode() {
        while (pause()) {
            try (var connection = node.connect()) {
                for (var i = 0; pause(); i++) {
                    writeAndRead(connection, "" + i % 10);
                }
            } catch (IOException _) {
                // The node was killed.
            }
        }
    }

    private void writeAndRead(RespConnection connection, String value) throws IOException {
        if (connection.call("SELECT", "1") instanceof Reply.Failure) {
            return;
        }
        var written = connection.call("SET", "probe", value);
        var began = Instant.now();
        var read = connection.call("GET", "probe");
        var wait = Duration.between(began, Instant.now());
        if (wait.compareTo(LONGEST_READ) > 0) {
            anomalies.add("a read took " + wait);
        }
        if (!(written instanceof Reply.Failure || read instanceof Reply.Failure)) {
            reads.incrementAndGet();
            if (!read.equals(new Reply.Text(value))) {
                anomalies.add("wrote %s and read %s".formatted(value, read));
            }
        }
    }

    /// Returns whether the client continues.
    private static boolean pause() {
        LockSupport.parkNanos(PAUSE.toNanos());
        return !Thread.currentThread().isInterrupted();
    }

    /// How often the client has read an acknowledged write.
    long reads() {
        return reads.get();
    }

    Map<String, Long> values() throws IOException {
        if (values == null) {
            values = ValueSums.of(node);
        }
        return values;
    }

    SmallNode another() throws IOException {
        others.add(new SmallNode(folder, "n" + ++names, size));
        return others.getLast();
    }

    private List<SmallNode> nodes() {
        return Stream.concat(Stream.of(node), others.stream()).toList();
    }

    /// Starts a command of `minidote` with a heap that holds some values, but not the data.
    Process begin(String... words) throws IOException {
        var command = new ArrayList<>(List.of(words));
        command.addFirst(System.getProperty("minidote.installation") + "/bin/minidote");
        var builder =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(folder.resolve("tool.log").toFile());
        var heap =
                80
                        + 16
                                * (firsts.getLast().shape().type().hasJsonValues()
                                        ? 16
                                        : firsts.getLast().bytes() >> 20);
        builder.environment().put("MINIDOTE_JAVA_HOME", System.getProperty("java.home"));
        builder.environment()
                .put("MINIDOTE_JAVA_OPTS", "-Xmx" + heap + "m" + size.compilerOption());
        tools.add(builder.start());
        return tools.getLast();
    }

    void run(String... words) throws Exception {
        var tool = begin(words);
        await("the end of " + words[0], () -> !tool.isAlive());
        var output = Files.readString(folder.resolve("tool.log"));
        assertThat(tool.exitValue())
                .withFailMessage(
                        "%s: %s", words[0], output.substring(Math.max(0, output.length() - 600)))
                .isZero();
    }

    /// Fails at once if a node dies.
    void await(String event, Callable<Boolean> hasHappened) throws Exception {
        var until = Instant.now().plus(SmallNode.PATIENCE);
        while (!hasHappened.call()) {
            nodes().forEach(SmallNode::assertAlive);
            assertThat(Instant.now())
                    .withFailMessage("waited in vain for %s", event)
                    .isBefore(until);
            Thread.sleep(PAUSE);
        }
    }

    /// The most resident MiB of any node since the previous call. All nodes must be alive.
    long takePeak() throws IOException {
        var peak = 0L;
        for (var each : nodes()) {
            peak = Math.max(peak, each.takePeak());
        }
        return peak;
    }

    void printLogs() throws IOException {
        for (var each : nodes()) {
            var lines = each.log().lines().toList();
            lines.stream()
                    .skip(Math.max(0, lines.size() - 15))
                    .forEach(line -> System.out.println("    " + each.place.name() + ": " + line));
        }
    }

    /// Ends all processes except the members.
    void tidy() throws Exception {
        for (var tool : tools) {
            tool.destroyForcibly().waitFor();
        }
        tools.clear();
        for (var other : List.copyOf(others)) {
            if (other != peer) {
                other.end();
                Folders.delete(other.place.data());
                others.remove(other);
            }
        }
    }

    /// Returns to the lone node after the filling.
    void startOver() throws Exception {
        peer = null;
        tidy();
        node.end();
        Folders.delete(node.place.data());
        copy(folder.resolve("filled"), node.place.data());
        node.start().serving();
    }

    private static void copy(Path from, Path to) throws IOException {
        try (var files = Files.walk(from)) {
            for (var file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    void end() throws Exception {
        client.interrupt();
        peer = null;
        tidy();
        node.end();
        Folders.delete(folder);
    }
}
