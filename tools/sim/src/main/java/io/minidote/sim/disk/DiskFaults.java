package io.minidote.sim.disk;

import io.minidote.sim.random.Chance;
import io.minidote.sim.tally.Count;
import io.minidote.sim.tally.Tally;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Damages the files of a node, and counts the faults of its disk.
public final class DiskFaults {
    /// Minimum bytes of a segment's header.
    private static final int SEGMENT_HEADER = 56;

    /// About the last two writes.
    private static final int LAST_BYTES = 200;

    private DiskFaults() {}

    /// Changes one bit that is on the disk for certain: in a snapshot, in a finished segment, or in
    /// the last segment. After a kill that includes its last synced write. A power loss may take
    /// the mark that vouches for that write, so then only the header is changed.
    ///
    /// @return the name of the file; empty if the disk has no such file
    public static Optional<String> flipBit(SimulatedDisk disk, boolean wasKilled, Chance chance) {
        var files = disk.sizes();
        files.keySet().removeIf(name -> !name.endsWith(".log") && !name.endsWith(".snap"));
        if (files.isEmpty()) {
            return Optional.empty();
        }
        var last = lastSegment(files.keySet());
        if (wasKilled && !last.isEmpty() && chance.percent(50)) {
            var end = Math.max(SEGMENT_HEADER, disk.syncedEnd(last));
            disk.flip(last, end - 1 - chance.below(Math.min(end, LAST_BYTES)), chance.below(8));
            return Optional.of(last);
        }
        files.computeIfPresent(last, (_, _) -> SEGMENT_HEADER);
        var file = chance.pick(List.copyOf(files.entrySet()));
        disk.flip(file.getKey(), chance.below(file.getValue()), chance.below(8));
        return Optional.of(file.getKey());
    }

    private static String lastSegment(Set<String> files) {
        return files.stream().filter(name -> name.endsWith(".log")).reduce("", (_, last) -> last);
    }

    /// Adds the faults of a disk that the run no longer uses.
    public static void count(SimulatedDisk disk, Tally tally) {
        var counts = disk.counts();
        tally.add(Count.SECTORS_LOST, counts.sectorsLost());
        tally.add(Count.SECTORS_TORN, counts.sectorsTorn());
        tally.add(Count.NAMES_LOST, counts.namesLost());
        tally.add(Count.SYNC_FAILED, counts.failedSyncs());
        tally.add(Count.WRITE_FAILED, counts.failedWrites());
    }
}
