package io.minidote.client;

import java.util.concurrent.Callable;

/// A subcommand that `minidote` finds by `ServiceLoader`. It has picocli's annotations, and returns
/// the number of an [ExitCode].
public interface PluginCommand extends Callable<Integer> {}
