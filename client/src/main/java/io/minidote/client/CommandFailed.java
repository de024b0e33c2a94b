package io.minidote.client;

import java.io.IOException;

/// A command has failed. The message tells the user the reason.
public class CommandFailed extends RuntimeException {

    private final ExitCode exitCode;

    public CommandFailed(ExitCode exitCode, String message) {
        super(message);
        this.exitCode = exitCode;
    }

    public CommandFailed(ExitCode exitCode, String message, Throwable cause) {
        super(message, cause);
        this.exitCode = exitCode;
    }

    public ExitCode exitCode() {
        return exitCode;
    }

    /// The error after the connection to the node was lost.
    ///
    /// @param result the consequence for the work
    public static CommandFailed lost(IOException lost, String result) {
        return new CommandFailed(
                ExitCode.UNREACHABLE,
                "lost the connection to the node (%s): %s".formatted(lost.getMessage(), result),
                lost);
    }

    /// The error for a wrong option, setting or file, whose message is meant for the user.
    public static CommandFailed usage(Exception wrong) {
        return new CommandFailed(ExitCode.USAGE, String.valueOf(wrong.getMessage()), wrong);
    }
}
