package io.minidote.torture.environment;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Makes system calls of running processes fail or take long, by strace.
public final class Tracers implements AutoCloseable {

    private static final Duration LOOK_AGAIN = Duration.ofMillis(20);

    private final Nodes nodes;
    private final List<Process> attached = new ArrayList<>();

    public Tracers(Nodes nodes) {
        this.nodes = nodes;
    }

    /// An injection that lasts until it is closed.
    public interface Hold extends AutoCloseable {
        @Override
        void close() throws InterruptedException;
    }

    /// Changes the result of a node's system calls until the returned object is closed.
    ///
    /// @param calls their names, separated by commas
    /// @param effect an injection in the syntax of strace, such as `error=EIO`
    /// @throws NotNow if the node does not run
    public Hold attach(String node, String calls, String effect)
            throws IOException, InterruptedException, NotNow {
        var process = nodes.running(node);
        if (process.isEmpty()) {
            throw new NotNow(node + " does not run");
        }
        var tracer =
                new ProcessBuilder(
                                "strace",
                                "-f",
                                "-qq",
                                "-o",
                                "/dev/null",
                                "-e",
                                "trace=" + calls,
                                "-e",
                                "inject=%s:%s".formatted(calls, effect),
                                "-p",
                                Long.toString(process.get().pid()))
                        .redirectErrorStream(true)
                        .redirectOutput(Redirect.DISCARD)
                        .start();
        hold(tracer);
        awaitHold(process.get().pid(), tracer);
        return () -> letGo(tracer);
    }

    private synchronized void hold(Process tracer) {
        attached.add(tracer);
    }

    private static void awaitHold(long pid, Process tracer)
            throws IOException, InterruptedException {
        while (!holdsAll(Path.of("/proc", Long.toString(pid), "task"))) {
            if (!tracer.isAlive()) {
                throw new IOException("strace does not hold process " + pid);
            }
            Thread.sleep(LOOK_AGAIN);
        }
    }

    /// Whether strace has attached to every thread.
    private static boolean holdsAll(Path threads) {
        try (var all = Files.newDirectoryStream(threads)) {
            for (var thread : all) {
                if (Files.readString(thread.resolve("status")).contains("TracerPid:\t0\n")) {
                    return false;
                }
            }
            return true;
        } catch (IOException | DirectoryIteratorException _) {
            return false; // a thread has just ended, or the process has
        }
    }

    /// Ends strace by a signal, so that it detaches and the process continues unchanged.
    private synchronized void letGo(Process tracer) throws InterruptedException {
        tracer.destroy();
        if (!tracer.waitFor(5, TimeUnit.SECONDS)) {
            tracer.destroyForcibly().waitFor();
        }
        attached.remove(tracer);
    }

    @Override
    public synchronized void close() throws InterruptedException {
        while (!attached.isEmpty()) {
            letGo(attached.getLast());
        }
    }
}
