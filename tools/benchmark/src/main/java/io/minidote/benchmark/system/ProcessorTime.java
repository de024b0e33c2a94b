package io.minidote.benchmark.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// The processor time of processes on Linux, without the compilers of a JVM.
public final class ProcessorTime {

    private final List<Path> tasks;
    private final Map<Path, Long> latest = new HashMap<>();
    private final Set<Path> compilers = new HashSet<>();
    private long compiling;

    public ProcessorTime(List<Long> pids) {
        tasks = pids.stream().map(pid -> Path.of("/proc", pid.toString(), "task")).toList();
    }

    public static Optional<String> missing() {
        return Files.exists(Path.of("/proc/self/schedstat"))
                ? Optional.empty()
                : Optional.of("it reads the times of threads from /proc, as Linux has it");
    }

    /// The nanoseconds since the last call.
    public long lap() throws IOException {
        var sum = 0L;
        compiling = 0;
        for (var process : tasks) {
            sum += lapOfThreads(process);
        }
        return sum;
    }

    private long lapOfThreads(Path process) throws IOException {
        var sum = 0L;
        try (var threads = Files.newDirectoryStream(process)) {
            for (var thread : threads) {
                var nanos = lap(thread);
                if (compilers.contains(thread)) {
                    compiling += nanos;
                } else {
                    sum += nanos;
                }
            }
        }
        return sum;
    }

    /// The nanoseconds of the compilers in the latest lap.
    public long compiling() {
        return compiling;
    }

    private long lap(Path thread) {
        try {
            if (!latest.containsKey(thread)
                    && Files.readString(thread.resolve("comm")).contains("Compiler")) {
                compilers.add(thread);
            }
            var line = Files.readString(thread.resolve("schedstat"));
            var nanos = Long.parseLong(line, 0, line.indexOf(' '), 10);
            return nanos - Objects.requireNonNullElse(latest.put(thread, nanos), 0L);
        } catch (IOException _) { // the thread has ended
            return 0;
        }
    }
}
