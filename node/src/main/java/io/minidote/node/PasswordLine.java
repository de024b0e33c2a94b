package io.minidote.node;

import io.minidote.base.SavedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.LoggerFactory;

/// Reads a password from the first line of a file.
public final class PasswordLine {

    private static final int LONGEST_PASSWORD = 4096;

    /// The files whose white space has been reported. A node reads them again and again.
    private static final Set<Path> WARNED = ConcurrentHashMap.newKeySet();

    private PasswordLine() {}

    /// White space around the password is a part of it, and causes a warning.
    public static String read(Path file) throws IOException {
        if (!Files.exists(file)) {
            throw new IOException("there is no such file");
        }
        if (!Files.isReadable(file) || Files.isDirectory(file)) {
            throw new IOException(
                    "user %s can't read it".formatted(System.getProperty("user.name")));
        }
        try (var in = Files.newInputStream(file)) {
            // A character has up to four bytes.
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
            warnOfSpace(file, line);
            return line;
        } catch (IllegalArgumentException wrong) {
            throw new IOException(wrong.getMessage(), wrong);
        }
    }

    private static void warnOfSpace(Path file, String password) {
        var begins = isSpace(password.charAt(0));
        var ends = isSpace(password.charAt(password.length() - 1));
        if (!begins && !ends) {
            WARNED.remove(file);
        } else if (WARNED.add(file)) {
            // Most commands never start the logging.
            LoggerFactory.getLogger(PasswordLine.class)
                    .warn(
                            "the password in {} {} with white space, which counts as a part of it; remove it, unless that is intended",
                            file,
                            begins && ends ? "begins and ends" : begins ? "begins" : "ends");
        }
    }

    /// Includes the spaces without a break or a width, which come with text from a web page.
    private static boolean isSpace(char letter) {
        return Character.isWhitespace(letter)
                || Character.isSpaceChar(letter)
                || Character.getType(letter) == Character.FORMAT;
    }
}
