package io.minidote.sim;

import io.minidote.broadcast.Head;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.Settings;
import io.minidote.sim.checker.Event;
import io.minidote.sim.model.StreamEnds;
import io.minidote.sim.options.Feature;
import io.minidote.sim.random.Chance;
import io.minidote.sim.tally.Count;
import io.minidote.state.SavedState;
import io.minidote.storage.Disk;
import io.minidote.storage.LogOptions;
import io.minidote.storage.OperationLog;
import io.minidote.storage.Progress;
import io.minidote.storage.Snapshots;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/// A replica that has read the newest snapshot of its node, and has replayed the log.
///
/// @param heads the latest frame of each origin
record Recovery(
        Settings settings,
        Subject subject,
        OperationLog log,
        NodePoints points,
        Snapshots snapshots,
        Map<ReplicaId, Head> heads) {

    /// @param freshCluster the name of the cluster if this replica founds one
    static Recovery of(
            SimulatedNode node, Subject.Maker maker, Disk disk, long freshCluster, long salt)
            throws IOException {
        var snapshots = Snapshots.open(disk);
        var stored =
                snapshots.newest(
                        OperationLog.replayableFrom(disk),
                        broken -> {
                            node.run().tally.add(Count.SNAPSHOT_PASSED_OVER);
                            node.found(broken);
                        },
                        Progress.SILENT);
        var room = new Chance(freshCluster).split();
        var layout =
                node.run().has(Feature.MERGES_IN_PLACE)
                        ? node.layout().within(_ -> room.percent(60))
                        : node.layout();
        var saved =
                stored.isPresent()
                        ? NodeDisk.read(node, stored.get(), layout)
                        : SavedState.nothing(layout);
        if (stored.isPresent()) {
            node.run().tally.add(Count.STARTED_FROM_SNAPSHOT);
        }
        var settings = SmallSettings.of(node, freshCluster, salt);
        var runs = StreamEnds.runsIn(saved.view());
        var subject = maker.make(node.self(), settings, node.altered(saved));
        var heads = new HashMap<>(saved.heads());
        var points = new NodePoints(node, subject, disk, saved.appends());
        var log =
                OperationLog.open(
                        disk,
                        new LogOptions(
                                NodeDisk.segmentBytes(node.run()),
                                node.sync.mode(),
                                salt,
                                node.clock()::now),
                        saved.appends(),
                        saved.view().clock(),
                        frame -> {
                            node.run().tell(new Event.Replayed(node.self(), frame));
                            var origin = frame.first().replica();
                            var tagged = NodeDisk.decode(frame, heads);
                            heads.put(origin, Head.of(tagged));
                            StreamEnds.runsIn(tagged).ifPresent(it -> runs.put(origin, it));
                            subject.replay(frame);
                            points.replayed();
                        },
                        Progress.SILENT);
        node.run().tell(new Event.Holds(node.self(), new StreamEnds(heads, runs)));
        points.open(log);
        return new Recovery(settings, subject, log, points, snapshots, heads);
    }
}
