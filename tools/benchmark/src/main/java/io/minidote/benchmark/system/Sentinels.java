package io.minidote.benchmark.system;

import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.local.FreePorts;
import io.minidote.local.NodePlace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Three Sentinels that watch a primary of Valkey or Redis with two replicas.
public final class Sentinels implements AutoCloseable {

    private static final int COUNT = 3;
    private static final String SERVICE = "mymaster";

    /// Their default is 30 s. This is the silence after which a near group suspects its primary.
    private static final Duration DOWN_AFTER = Duration.ofMillis(2_500);

    private final List<Integer> ports;
    private final List<Process> processes = new ArrayList<>();
    private final Thread last = new Thread(this::stop, "stop-sentinels");

    /// Starts them, and waits until each knows the others and the replicas.
    public Sentinels(Redis redis, int primary, Path folder)
            throws IOException, InterruptedException {
        ports = FreePorts.find(COUNT);
        Runtime.getRuntime().addShutdownHook(last);
        try {
            for (var port : ports) {
                start(redis, port, primary, folder);
            }
            for (var port : ports) {
                awaitOthers(port, folder);
            }
        } catch (IOException | InterruptedException | RuntimeException failed) {
            close();
            throw failed;
        }
    }

    /// The port of the primary that the first of them names.
    public int primary() throws IOException {
        try (var connection =
                RespConnection.open(NodePlace.HOST, ports.getFirst(), Started.PATIENCE)) {
            return Integer.parseInt(
                    connection
                            .call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", SERVICE)
                            .texts()
                            .getLast());
        }
    }

    private void start(Redis redis, int port, int primary, Path folder) throws IOException {
        var settings =
                Files.writeString(
                        folder.resolve("sentinel-%d.conf".formatted(port)),
                        """
                        port %d
                        bind %s
                        sentinel monitor %s %2$s %d 2
                        sentinel down-after-milliseconds %3$s %d
                        sentinel failover-timeout %3$s 10000
                        """
                                .formatted(
                                        port,
                                        NodePlace.HOST,
                                        SERVICE,
                                        primary,
                                        DOWN_AFTER.toMillis()));
        processes.add(
                new ProcessBuilder(redis.program(), settings.toString(), "--sentinel")
                        .redirectErrorStream(true)
                        .redirectOutput(folder.resolve("sentinel-%d.log".formatted(port)).toFile())
                        .start());
    }

    private static void awaitOthers(int port, Path folder)
            throws IOException, InterruptedException {
        var until = Instant.now().plus(Started.PATIENCE);
        while (!knowsAll(port)) {
            if (Instant.now().isAfter(until)) {
                throw new IOException(
                        "the Sentinel at port %d does not find the others; its log is in %s"
                                .formatted(port, folder));
            }
            Thread.sleep(Duration.ofMillis(50));
        }
    }

    private static boolean knowsAll(int port) {
        try (var connection = RespConnection.open(NodePlace.HOST, port, Started.PATIENCE)) {
            return connection.call("INFO", "sentinel") instanceof Reply.Text(var info)
                    && info.contains("slaves=2,sentinels=" + COUNT);
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public void close() {
        stop();
        try {
            Runtime.getRuntime().removeShutdownHook(last);
        } catch (IllegalStateException _) {
            // This process is ending, and the hook stops them.
        }
    }

    private void stop() {
        processes.forEach(Process::destroyForcibly);
    }
}
