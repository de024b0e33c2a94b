package io.minidote.runtime;

import static io.minidote.runtime.NodeLog.LOG;

import io.minidote.broadcast.Stability;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.Input;
import io.minidote.storage.Disk;
import io.minidote.storage.side.ReportsFile;
import io.minidote.storage.side.TimeFloorFile;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Writes the [ReportsFile] and the [TimeFloorFile] in the background, so that no turn waits for
/// their syncs. A start can do without both, so the node continues after a failure.
///
/// Only the thread of the loop calls it.
final class ReportsWriter {

    private final Executor threads;
    private final AtomicBoolean hasFailed = new AtomicBoolean();

    /// The reports that wait for the disk. Newer ones replace them.
    private final AtomicReference<@Nullable NavigableMap<ReplicaId, Stability.Report>> waiting =
            new AtomicReference<>();

    private final AtomicReference<@Nullable Instant> waitingFloor = new AtomicReference<>();
    private final AtomicBoolean hasLostFloor = new AtomicBoolean();

    private CompletableFuture<Void> written = CompletableFuture.completedFuture(null);

    ReportsWriter(String threadName) {
        threads = work -> Thread.ofPlatform().daemon().name(threadName).start(work);
    }

    /// The input for the first step of an incarnation.
    static Optional<Input> find(Disk disk) {
        var why = "it is damaged";
        try {
            var reports = ReportsFile.read(disk);
            if (reports.isPresent()) {
                return Optional.of(new Input.ReportsFound(reports.get()));
            }
        } catch (IOException unreadable) {
            why = unreadable.getMessage();
        }
        LOG.warn("log/reports is ignored, so absent members hold back more memory: {}", why);
        return Optional.empty();
    }

    void store(Disk disk, NavigableMap<ReplicaId, Stability.Report> reports) {
        if (waiting.getAndSet(reports) == null) {
            written = written.whenCompleteAsync((_, _) -> write(disk), threads);
        }
    }

    private void write(Disk disk) {
        var reports = waiting.getAndSet(null);
        try {
            if (reports != null) {
                ReportsFile.write(disk, reports);
            }
            hasFailed.set(false);
        } catch (IOException | RuntimeException failed) {
            if (!hasFailed.getAndSet(true)) {
                LOG.warn(
                        "after a restart, absent members may hold back more memory, because log/reports can't be written: {}",
                        failed.getMessage());
            }
        }
    }

    /// The same for the time of an edge.
    static Optional<Input> findTimeFloor(Disk disk) {
        try {
            return TimeFloorFile.read(disk).map(Input.TimeFloorFound::new);
        } catch (IOException unreadable) {
            LOG.warn("log/time-floor is ignored: {}", unreadable.getMessage());
            return Optional.empty();
        }
    }

    void storeTimeFloor(Disk disk, Instant floor) {
        if (waitingFloor.getAndSet(floor) == null) {
            written = written.whenCompleteAsync((_, _) -> writeTimeFloor(disk), threads);
        }
    }

    private void writeTimeFloor(Disk disk) {
        var floor = waitingFloor.getAndSet(null);
        try {
            if (floor != null) {
                TimeFloorFile.write(disk, floor);
            }
            hasLostFloor.set(false);
        } catch (IOException | RuntimeException failed) {
            if (!hasLostFloor.getAndSet(true)) {
                LOG.warn(
                        "the next start may use an old time, because log/time-floor can't be written: {}",
                        failed.getMessage());
            }
        }
    }

    /// Waits for the writes so far, before the folder is closed or moved.
    void await() {
        written.join();
    }

    /// The same for a stop, which a hanging disk must not delay for ever.
    void await(Duration atMost) {
        written.copy().completeOnTimeout(null, atMost.toMillis(), TimeUnit.MILLISECONDS).join();
    }
}
