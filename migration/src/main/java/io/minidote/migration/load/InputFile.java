package io.minidote.migration.load;

import java.io.BufferedInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/// The file that a command reads: a regular one, a pipe, or standard input.
public final class InputFile {

    private InputFile() {}

    /// Whether the bytes can be read only once.
    public static boolean isStream(Path name) {
        return name.toString().equals("-")
                || (Files.exists(name) && !Files.isRegularFile(name) && !Files.isDirectory(name));
    }

    /// Opens a file for which [#isStream] is true. The streams of [Files] would seek in it.
    public static InputStream open(Path name) throws IOException {
        return new BufferedInputStream(
                name.toString().equals("-") ? System.in : new FileInputStream(name.toFile()));
    }
}
