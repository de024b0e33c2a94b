package io.minidote.sim;

import io.minidote.broadcast.Stability;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.Input;
import io.minidote.sim.checker.Event;
import io.minidote.storage.Disk;
import io.minidote.storage.DiskFull;
import io.minidote.storage.side.ReportsFile;
import io.minidote.storage.side.TimeFloorFile;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;

/// The small files beside the log of a running node. A full disk leaves them as they were.
record SideFiles(Run run, ReplicaId self, Disk folder) {

    /// The inputs for the first step.
    List<Input> read() throws IOException {
        var found = new ArrayList<Input>();
        ReportsFile.read(folder).map(Input.ReportsFound::new).ifPresent(found::add);
        TimeFloorFile.read(folder).map(Input.TimeFloorFound::new).ifPresent(found::add);
        return found;
    }

    void store(NavigableMap<ReplicaId, Stability.Report> reports) throws IOException {
        try {
            ReportsFile.write(folder, reports);
        } catch (DiskFull _) {
            // Later reports cover these.
        }
    }

    void store(Instant floor) throws IOException {
        try {
            TimeFloorFile.write(folder, floor);
            run.tell(new Event.TimeFloorStored(self, floor));
        } catch (DiskFull _) {
            // The earlier floor stays.
        }
    }
}
