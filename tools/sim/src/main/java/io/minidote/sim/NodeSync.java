package io.minidote.sim;

import io.minidote.sim.disk.SimulatedDisk;
import io.minidote.sim.options.Feature;
import io.minidote.sim.random.Chance;
import io.minidote.sim.tally.Count;
import io.minidote.storage.Disk;
import io.minidote.storage.SyncMode;
import io.minidote.storage.UnsyncedMark;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// The `log.sync` of a node. With [Feature#WEAK_SYNC] each start of a hub draws it, and the real
/// [UnsyncedMark] decides after a crash whether the node keeps its replica.
final class NodeSync {

    private static final List<SyncMode> MODES =
            List.of(SyncMode.EVERYSEC, SyncMode.EVERYSEC, SyncMode.OS, SyncMode.ALWAYS);

    /// A second, and the time after which the system writes, each divided by ten.
    private static final long SECOND_MICROS = 100_000;

    private static final long SYSTEM_MICROS = 3_000_000;

    private final Run run;
    private final boolean isDrawn;
    private final Chance chance;
    private SyncMode mode = SyncMode.ALWAYS;
    private int losses;

    NodeSync(Run run, boolean isEdge, long salt) {
        this.run = run;
        isDrawn = run.has(Feature.WEAK_SYNC) && !isEdge;
        chance = Feature.WEAK_SYNC.chance(salt);
    }

    SyncMode mode() {
        return mode;
    }

    /// The time from an append to its sync, in a weak mode.
    long delayMicros() {
        return chance.between(50, mode == SyncMode.OS ? SYSTEM_MICROS : SECOND_MICROS);
    }

    /// Draws the mode of an incarnation.
    ///
    /// @param seen the disk as the node sees it
    /// @return the folder of its log
    Disk open(SimulatedDisk disk, Disk seen) throws IOException {
        if (!run.has(Feature.WEAK_SYNC)) {
            return seen;
        }
        mode = isDrawn ? chance.pick(MODES) : SyncMode.ALWAYS;
        var mark = new UnsyncedMark(seen, seen);
        if (mode == SyncMode.ALWAYS) {
            mark.delete();
        } else {
            run.tally.add(Count.STARTED_WITH_WEAK_SYNC);
            mark.write(cache(disk));
        }
        return mark.watchedLog();
    }

    /// After a kill, the system may fail to write the end of the log back.
    void killed(SimulatedDisk disk) {
        if (mode != SyncMode.ALWAYS && !run.isCalm && chance.percent(15)) {
            run.tally.add(Count.WRITE_BACK_FAILED);
            disk.failWriteBack(name -> name.endsWith(".log"));
        }
    }

    /// Whether the log may lack acknowledged frames. If so, the mark now belongs to a new replica.
    boolean findsLoss(SimulatedDisk disk, Disk seen) throws IOException {
        var mark = new UnsyncedMark(seen, seen);
        if (!run.has(Feature.WEAK_SYNC) || !mark.mayHaveLost(cache(disk))) {
            return false;
        }
        mark.renew(cache(disk));
        losses++;
        return true;
    }

    /// How often that was so. Each time the node has to join again.
    int losses() {
        return losses;
    }

    private static Optional<String> cache(SimulatedDisk disk) {
        return Optional.of("boot: %d\n".formatted(disk.counts().crashes()));
    }
}
