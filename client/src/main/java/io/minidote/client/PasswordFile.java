package io.minidote.client;

import io.minidote.node.PasswordLine;
import java.io.IOException;
import java.nio.file.Path;

/// A file whose first line is a password.
public final class PasswordFile {

    private PasswordFile() {}

    /// @param name of the option or setting that names the file
    /// @throws CommandFailed if the file is unusable
    public static String demand(String name, Path file) {
        try {
            return PasswordLine.read(file);
        } catch (IOException unreadable) {
            throw new CommandFailed(
                    ExitCode.USAGE,
                    "%s is '%s': %s".formatted(name, file, unreadable.getMessage()),
                    unreadable);
        }
    }
}
