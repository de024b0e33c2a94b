package io.minidote.benchmark.system;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Runs the program that writes a backup.
final class BackupTool {

    private static final Duration PATIENCE = Duration.ofHours(1);

    private BackupTool() {}

    static void run(List<String> program, String... arguments)
            throws IOException, InterruptedException {
        var command = new ArrayList<>(program);
        command.addAll(List.of(arguments));
        var log = Files.createTempFile("backup", ".log");
        var process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        try {
            if (!process.waitFor(PATIENCE) || process.exitValue() != 0) {
                throw new IOException(
                        "the backup failed: "
                                + Files.readString(log).lines().reduce("", (_, last) -> last));
            }
        } finally {
            process.destroyForcibly();
            Files.delete(log);
        }
    }
}
