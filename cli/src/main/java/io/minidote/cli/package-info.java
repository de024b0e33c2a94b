/// The `minidote` command.
///
/// A subcommand is a class. Picocli sets its fields from the arguments and calls it; the result is
/// the exit code. [io.minidote.client.ExitCode] lists all exit codes, and `minidote --help` prints
/// them. Errors are thrown as [io.minidote.client.CommandFailed], with a message for the user. Only
/// `--debug` shows stack traces.
///
/// Start reading at [io.minidote.cli.Main], which lists the subcommands.
package io.minidote.cli;
