package io.minidote.commands;

import io.minidote.client.CommandFailed;
import java.io.PrintWriter;
import java.io.StringWriter;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/// The output of a command that needs no server.
record Said(int exitCode, String out, String err) {

    static Said by(String... args) {
        var out = new StringWriter();
        var err = new StringWriter();
        var exitCode =
                new CommandLine(CommandSpec.create())
                        .addSubcommand(new SimulateCommand())
                        .addSubcommand(new CheckCommand())
                        .setOut(new PrintWriter(out, true))
                        .setErr(new PrintWriter(err, true))
                        .setExecutionExceptionHandler((e, line, _) -> {
                            line.getErr().println("minidote: " + e.getMessage());
                            return ((CommandFailed) e).exitCode().number();
                        })
                        .execute(args);
        return new Said(exitCode, out.toString(), err.toString());
    }
}
