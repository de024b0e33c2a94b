package io.minidote.node;

import io.minidote.base.SavedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Reads a password from the first line of a file.
public final class PasswordLine {

    private static final int LONGEST_PASSWORD = 4096;

    private PasswordLine() {}

    public static String read(Path file) throws IOException {
        if (!Files.exists(file)) {
            throw new IOException("there is no such file");
        }
        if (!Files.isReadable(file) || Files.isDirectory(file)) {
            throw new IOException(
                    "user %s can't read it".formatted(System.getProperty("user.name")));
        }
        try (var in = Files.newInputStream(file)) {
            // UTF-32 takes four bytes for each character, and for the mark.
            var text = SavedText.decode(in.readNBytes(4 * (LONGEST_PASSWORD + 2)));
            var line = text.lines().findFirst().orElse("");
            if (line.isEmpty()) {
                throw new IOException("its first line is empty; expected a password");
            }
            if (line.length() > LONGEST_PASSWORD) {
                throw new IOException(
                        "its first line has more than %d characters; expected a password"
                                .formatted(LONGEST_PASSWORD));
            }
            if (line.contains("\uFFFD") || text.contains("\0")) {
                throw new IOException("its first line is no text in UTF-8; save the file as UTF-8");
            }
            return line;
        }
    }
}
