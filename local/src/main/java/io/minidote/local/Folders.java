package io.minidote.local;

import io.minidote.client.CommandFailed;
import io.minidote.client.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;

/// Folders that come and go.
public final class Folders {

    private Folders() {}

    /// Deletes a folder with everything in it; nothing happens if it is not there.
    public static void delete(Path folder) throws IOException {
        if (Files.notExists(folder)) {
            return;
        }
        try (var paths = Files.walk(folder)) {
            // What is deepest goes first.
            for (var path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    /// Makes a new folder for temporary files.
    ///
    /// @throws CommandFailed with the remedy, if that is not possible
    public static Path temporary(String prefix) {
        var parent = Path.of(System.getProperty("java.io.tmpdir"));
        try {
            return Files.createTempDirectory(parent, prefix);
        } catch (IOException refused) {
            throw new CommandFailed(
                    ExitCode.FAILED,
                    "cannot make a temporary folder in %s; set TMPDIR to a folder that you can write to"
                            .formatted(parent),
                    refused);
        }
    }
}
