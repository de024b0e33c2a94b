package io.minidote.benchmark.system;

import io.minidote.client.RespConnection;
import io.minidote.local.NodePlace;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// The processes of a contender, from their start to their end.
public interface Started extends Named, AutoCloseable {

    Duration PATIENCE = Duration.ofSeconds(60);

    /// Where clients are served, each at [NodePlace#HOST]; those that take writes come first.
    List<Integer> ports();

    /// How many of them take writes.
    int writers();

    /// Of each, in the order of the ports.
    List<Long> pids();

    /// Waits until all of them serve, and have found each other.
    void awaitServing() throws IOException, InterruptedException;

    /// Waits until none of them writes a snapshot.
    default void awaitQuiet() throws IOException, InterruptedException {}

    /// What the first of them needs of its memory at this moment, in MiB, as it says itself.
    double liveMebibytes() throws IOException, InterruptedException;

    /// Has what is on disk brought into the form from which a start is fastest, unless that happens
    /// at a clean stop.
    void prepareNextStart() throws IOException, InterruptedException;

    /// Has the first of them write the snapshot from which it starts, and waits for it.
    void snapshot() throws IOException, InterruptedException;

    /// Fetches all data into a file, with the system's own tool.
    void backUp(Path file) throws IOException, InterruptedException;

    /// Starts an empty server that copies the first one; it may not serve yet.
    void addServer() throws IOException;

    /// SIGKILL for the last of them, which then starts again.
    ///
    /// @param losesDisk whether its data is deleted in between
    void crashLast(boolean losesDisk) throws IOException, InterruptedException;

    /// SIGKILL for all of them.
    void kill() throws InterruptedException;

    /// Asks all of them to stop, and waits until they have.
    @Override
    void close();

    /// The processor time of all of them so far, compilers included.
    default long processorNanos() throws IOException {
        var sum = 0L;
        for (var pid : pids()) {
            sum +=
                    ProcessHandle.of(pid)
                            .flatMap(process -> process.info().totalCpuDuration())
                            .orElseThrow(() ->
                                    new IOException(
                                            "process %d of %s shows no processor time"
                                                    .formatted(pid, name())))
                            .toNanos();
        }
        return sum;
    }

    default int port() {
        return ports().getFirst();
    }

    /// A new connection to one of them.
    default RespConnection connect(int index) throws IOException {
        return RespConnection.open(NodePlace.HOST, ports().get(index), PATIENCE);
    }
}
