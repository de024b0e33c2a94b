package io.minidote.node;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/// Reads paths from text. Java encodes them by the locale of its process, and without one it takes
/// only ASCII.
public final class PathText {

    private PathText() {}

    /// @throws IllegalArgumentException with the reason in its message
    public static Path parse(String text) {
        try {
            return Path.of(text);
        } catch (InvalidPathException wrong) {
            throw new IllegalArgumentException(why(wrong));
        }
    }

    /// The reason why a text is no path.
    public static String why(InvalidPathException wrong) {
        var encoding = System.getProperty("sun.jnu.encoding", "UTF-8");
        return encoding.equals("UTF-8") || wrong.getInput().chars().allMatch(it -> it < 128)
                ? wrong.getReason()
                : "the locale of this process has the encoding %s, which lacks a character of the path; start it with LC_ALL=C.UTF-8"
                        .formatted(encoding);
    }
}
