package io.minidote.sim;

import io.minidote.sim.options.Feature;
import io.minidote.sim.tally.Count;
import io.minidote.state.StablePoint;
import io.minidote.storage.Disk;
import io.minidote.storage.DiskFull;
import io.minidote.storage.OperationLog;
import io.minidote.storage.StablePoints;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/// The stable points of a running node, in runs with [Feature#STABLE_POINTS].
final class NodePoints {

    private static final int FILE_BYTES = 1 << 10;

    /// The frames between two points.
    private static final int EVERY = 3;

    private final Run run;
    private final Subject subject;
    private final Disk disk;
    private final Map<Long, StablePoint> found;
    private Optional<StablePoints> files = Optional.empty();

    /// The number of frames that are replayed, and later that of the latest point.
    private long frames;

    /// @param frames the number of frames in the node's snapshot
    NodePoints(SimulatedNode node, Subject subject, Disk disk, long frames) throws IOException {
        run = node.run();
        this.subject = subject;
        this.disk = disk;
        this.frames = frames;
        found = run.has(Feature.STABLE_POINTS) ? StablePoints.read(disk) : Map.of();
    }

    void replayed() {
        var point = found.get(++frames);
        if (point != null) {
            subject.restore(point);
            run.tally.add(Count.STABILITY_RESTORED);
        }
    }

    void open(OperationLog log) throws IOException {
        if (run.has(Feature.STABLE_POINTS)) {
            files = Optional.of(StablePoints.open(disk, log.appended(), FILE_BYTES));
        }
    }

    /// The log may not be synced yet, so a crash can leave points without their frames.
    void stepped() throws IOException {
        if (files.isPresent()) {
            var point = subject.stablePoint();
            if (point.appends() >= frames + EVERY) {
                frames = point.appends();
                try {
                    files.get().add(point);
                } catch (DiskFull _) {
                    // The next point covers this one.
                }
            }
        }
    }
}
