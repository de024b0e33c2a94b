package io.minidote.benchmark.system;

import io.minidote.local.NodePlace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// A process of `minidote import`, started by the launcher as a user would.
public record Importer(Process process, Path log) implements AutoCloseable {

    public static final Duration PATIENCE = Duration.ofMinutes(15);

    /// The class path of an installation is `lib/minidote.jar`.
    private static Path launcher() {
        var own = Path.of(System.getProperty("java.class.path")).resolveSibling("..");
        return Path.of(
                System.getProperty("minidote.installation", own.toString()), "bin", "minidote");
    }

    public static Optional<String> missing() {
        return Files.isExecutable(launcher())
                ? ProcessorTime.missing()
                : Optional.of("it needs an installation with bin/minidote");
    }

    public static Importer start(Path folder, Started source, Started target, String... options)
            throws IOException {
        return start(folder, source.port(), target.port(), options);
    }

    public static Importer start(Path folder, int source, int target, String... options)
            throws IOException {
        var command =
                new ArrayList<>(
                        List.of(
                                launcher().toString(),
                                "import",
                                "redis://" + NodePlace.HOST + ":" + source,
                                "--at",
                                "" + target));
        command.addAll(List.of(options));
        var log = folder.resolve("import.log");
        var builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("MINIDOTE_"));
        builder.environment().put("MINIDOTE_JAVA_HOME", System.getProperty("java.home"));
        return new Importer(builder.start(), log);
    }

    /// Waits for its success. Returns the most resident memory that it had meanwhile, in MiB.
    public double await() throws IOException, InterruptedException {
        var began = System.nanoTime();
        var peak = 0.0;
        while (!process.waitFor(100, TimeUnit.MILLISECONDS)
                && System.nanoTime() - began < PATIENCE.toNanos()) {
            try {
                peak = Math.max(peak, Host.residentMebibytes(process.pid()));
            } catch (IOException | UncheckedIOException _) {
                // It has just ended.
            }
        }
        if (process.isAlive() || process.exitValue() != 0) {
            throw new IOException(
                    "the import has not succeeded: "
                            + Files.readString(log).strip().replaceFirst("(?s).*\\n", ""));
        }
        return peak;
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
