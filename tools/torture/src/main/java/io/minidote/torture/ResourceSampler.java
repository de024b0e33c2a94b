package io.minidote.torture;

import io.minidote.node.Node;
import io.minidote.torture.environment.FaultTarget;
import io.minidote.torture.verdict.ResourceUsage;
import io.minidote.torture.verdict.ResourceUsage.Resource;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.Supplier;

/// Measures the permanent nodes each second, until it is interrupted. Without `/proc` it measures
/// only their disks.
///
/// @param embedded the node in this process. It never stops, so it gives the size of the cluster's
///   data. Its memory is not measured, because the process also holds the history
record ResourceSampler(
        FaultTarget target, Node embedded, Supplier<Duration> now, ResourceUsage usage)
        implements Runnable {

    private static final Duration PAUSE = Duration.ofSeconds(1);

    @Override
    public void run() {
        try {
            while (!Thread.interrupted()) {
                embedded.status()
                        .ifPresent(status -> usage.addData(now.get(), status.memory().used()));
                sample(target.cast().embedded(), ProcessHandle.current().pid());
                for (var node : target.cast().processes()) {
                    target.nodes().running(node).ifPresent(process -> sample(node, process.pid()));
                }
                Thread.sleep(PAUSE);
            }
        } catch (InterruptedException _) {
            // The run is over.
        }
    }

    private void sample(String node, long pid) {
        var time = now.get();
        usage.add(node, Resource.DISK, time, size(target.disks().data(node).toFile()));
        var process = Path.of("/proc/" + pid);
        try {
            usage.add(node, Resource.THREADS, time, count(process.resolve("task")));
            usage.add(node, Resource.FILES, time, count(process.resolve("fd")));
            for (var line : Files.readAllLines(process.resolve("status"))) {
                if (line.startsWith("VmRSS:") && !node.equals(target.cast().embedded())) {
                    usage.add(
                            node,
                            Resource.MEMORY,
                            time,
                            Long.parseLong(line.replaceAll("\\D", "")) << 10);
                }
            }
        } catch (IOException | UncheckedIOException _) {
            // The process has ended.
        }
    }

    private static long count(Path folder) throws IOException {
        try (var entries = Files.list(folder)) {
            return entries.count();
        }
    }

    /// A file that is deleted meanwhile counts as empty.
    private static long size(File file) {
        var entries = file.listFiles();
        return entries == null
                ? file.length()
                : Arrays.stream(entries).mapToLong(ResourceSampler::size).sum();
    }
}
