package io.minidote.sim;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Action;
import io.minidote.sim.checker.Event;
import io.minidote.sim.disk.DiskFaults;
import io.minidote.sim.disk.SimulatedDisk;
import io.minidote.sim.random.Chance;
import io.minidote.sim.tally.Count;
import io.minidote.storage.Disk;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The disk of a node, and the replica to which its data belongs.
final class NodeVolume {

    private final SimulatedNode node;
    private final Nodes nodes;
    private final Subject.Maker maker;
    private final Run run;

    private SimulatedDisk disk;
    private Disk seenDisk;
    private ReplicaId self;

    /// The last replica on the present disk, or on the one before it.
    private ReplicaId before;

    private boolean fresh = true;

    /// Whether the cluster has forgotten an earlier replica of this node, and so exists.
    private boolean startedOver;

    /// The events that the log had persisted when it was last open, and the synced ones among them.
    private VectorClock durable = VectorClock.EMPTY;

    private VectorClock synced = VectorClock.EMPTY;

    /// Whether the replica of this disk has ever served clients; false after damage or a loss.
    private boolean hasServed;

    /// The paths of the files on this disk in which a bit was changed.
    private final List<String> damaged = new ArrayList<>();

    /// The own events of the latest replica whose volume was rolled back.
    private VectorClock rolledBack = VectorClock.EMPTY;

    private Duration rolledBackCheck = Duration.ZERO;

    NodeVolume(SimulatedNode node, Nodes nodes, Subject.Maker maker) {
        this.node = node;
        this.nodes = nodes;
        this.maker = maker;
        run = node.run();
        disk = new SimulatedDisk(node.chance().seed());
        seenDisk = maker.disk(disk);
        self = maker.identity(node.name(), node.chance().seed());
        before = self;
    }

    ReplicaId self() {
        return self;
    }

    SimulatedDisk disk() {
        return disk;
    }

    VectorClock durable() {
        return durable;
    }

    boolean startedOver() {
        return startedOver;
    }

    boolean isDamaged() {
        return !damaged.isEmpty();
    }

    boolean hasServed() {
        return hasServed;
    }

    /// The replica has answered a request.
    void served() {
        hasServed = !isRolledBack();
    }

    /// Whether it is an earlier state of the volume, and still has the same id.
    boolean isRolledBack() {
        return rolledBack.get(self) > 0;
    }

    /// The time for which a start waits for the members if it hears none.
    Duration identityCheck() {
        return isRolledBack() ? rolledBackCheck : RolledBackVolumes.CHECK;
    }

    /// The folder for a start.
    Disk open() throws IOException {
        identify();
        return node.sync.open(disk, seenDisk);
    }

    void started(VectorClock recovered) {
        run.trace.step(node.name(), "starts", self + " with " + recovered, recovered.hashCode());
        var kept = isRolledBack() ? recovered.join(rolledBack) : recovered;
        run.tell(new Event.Started(self, before, kept, fresh));
        before = self;
        if (!fresh) {
            run.tally.add(Count.RESTARTED);
        }
        fresh = false;
        run.tally.add(Count.IDENTITY_CHECKED, recovered.isEmpty() ? 0 : 1);
        run.tell(new Event.BeganIdentityCheck(self, identityCheck()));
    }

    void stopped(VectorClock persisted, VectorClock certain) {
        durable = persisted;
        synced = certain;
    }

    /// Continues as a new replica if a weak `log.sync` may have lost acknowledged frames. Only
    /// those that were neither synced nor sent count as lost.
    void identify() throws IOException {
        if (node.sync.findsLoss(disk, seenDisk) && self.equals(before)) {
            run.tally.add(Count.RENEWED_AFTER_WEAK_SYNC);
            run.trace.step(node.name(), "may have lost", synced.lacking(durable), 0);
            durable = synced;
            hasServed = false;
            run.tell(new Event.Lost(self, nodes.elsewhere(node).join(synced)));
            renew();
            damaged.forEach(path -> run.tell(new Event.Damaged(self, path))); // the disk stays
        }
    }

    /// Makes the data that of a new replica.
    void renew() {
        node.archives.renew();
        self = maker.identity(node.name(), node.chance().seed());
    }

    /// Replaces the disk by another one, with any content. Like a moved data directory, it belongs
    /// to a new replica.
    void putIn(SimulatedDisk other) {
        DiskFaults.count(disk, run.tally);
        disk = other;
        seenDisk = maker.disk(disk);
        self = maker.identity(node.name(), node.chance().seed());
        startedOver = false;
        fresh = false;
        hasServed = false;
        damaged.clear();
        durable = VectorClock.EMPTY;
        synced = VectorClock.EMPTY;
    }

    void putInEmpty() {
        putIn(new SimulatedDisk(node.chance().seed()));
        fresh = true;
    }

    /// Puts in an earlier copy of the disk of a replica.
    ///
    /// @param issued the own events that the replica had
    /// @param check the longest time of its identity checks
    void rollBack(SimulatedDisk copy, ReplicaId replica, long issued, Duration check) {
        putIn(copy);
        self = replica;
        rolledBack = VectorClock.EMPTY.with(replica, issued);
        rolledBackCheck = check;
        run.tell(new Event.RolledBack(replica));
    }

    /// Archives the disk, and takes an empty one for a new replica.
    void setAside(Action.StartOver action) throws IOException {
        action.common().ifPresent(_ -> run.tell(new Event.Forked(self)));
        run.tally.add(Count.STARTED_OVER);
        run.tell(new Event.SetAside(self, nodes.elsewhere(node)));
        node.archives.setAside(disk, action);
        putInEmpty();
        startedOver = true;
    }

    /// Changes one bit on the disk. The node is down.
    void damage(boolean wasKilled, Chance from) {
        DiskFaults.flipBit(disk, wasKilled, from)
                .ifPresent(file -> {
                    damaged.add(disk.path(file));
                    hasServed = false;
                    run.tally.add(Count.DISK_DAMAGED);
                    run.trace.step(node.name(), "is damaged", file, 0);
                    run.tell(new Event.Damaged(self, disk.path(file)));
                });
    }
}
