package io.minidote.cli.init;

import io.minidote.client.CommandFailed;
import io.minidote.client.ExitCode;

/// The request or the folder is unusable, and nothing was written.
final class InitRefused extends CommandFailed {

    InitRefused(String format, Object... values) {
        super(ExitCode.USAGE, format.formatted(values));
    }
}
