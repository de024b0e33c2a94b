package io.minidote.client;

import java.util.Map;

/// The environment of the `minidote` command, as its subcommands see it.
public interface Environment {

    /// The variables, without those of the command itself.
    Map<String, String> settings();

    /// The version and commit of the program.
    String build();
}
