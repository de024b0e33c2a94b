package io.minidote.migration.move;

import io.minidote.client.CommandFailed;
import io.minidote.client.ExitCode;

/// A step of a move has failed.
final class Stopped extends Exception {

    private static final long serialVersionUID = 1;

    enum Cause {
        /// A node did not answer. The result of the request is unknown.
        LOST,
        /// A node does not serve yet.
        LOADING,
        /// Another command has changed the phase of a database.
        OVERTAKEN,
        /// A new shard lacks earlier batches.
        GAP,
        EARLIER_RELEASE,
        REFUSED
    }

    final Cause cause;

    Stopped(Cause cause, String message) {
        super(message);
        this.cause = cause;
    }

    Stopped(String message) {
        this(Cause.REFUSED, message);
    }

    /// @param result the consequence for the databases
    CommandFailed with(String result) {
        return new CommandFailed(
                cause == Cause.LOST ? ExitCode.UNREACHABLE : ExitCode.FAILED,
                getMessage() + "; " + result,
                this);
    }
}
