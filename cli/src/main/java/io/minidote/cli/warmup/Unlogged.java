package io.minidote.cli.warmup;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/// Runs a task without its log messages, and those of the threads that it starts. Operators would
/// take them for messages of their node.
final class Unlogged extends TurboFilter {
    interface Task {
        void run() throws IOException;
    }

    private final ThreadGroup threads = new ThreadGroup("unlogged");

    private Unlogged() {}

    /// @throws IOException for any failure of the task
    static void run(Task task) throws IOException, InterruptedException {
        var filter = new Unlogged();
        var filters = ((LoggerContext) LoggerFactory.getILoggerFactory()).getTurboFilterList();
        var result =
                new FutureTask<>(() -> {
                    task.run();
                    return true;
                });
        filters.add(filter);
        try {
            Thread.ofPlatform()
                    .daemon()
                    .group(filter.threads)
                    .name("minidote-sample")
                    .start(result);
            result.get();
        } catch (ExecutionException failed) {
            throw new IOException(failed.getCause());
        } finally {
            filters.remove(filter);
        }
    }

    @Override
    public FilterReply decide(
            Marker marker,
            Logger logger,
            Level level,
            String format,
            Object[] words,
            Throwable cause) {
        return threads.equals(Thread.currentThread().getThreadGroup())
                ? FilterReply.DENY
                : FilterReply.NEUTRAL;
    }
}
