package io.minidote.runtime;

import io.minidote.clock.ReplicaId;
import io.minidote.storage.Disk;
import io.minidote.storage.NodeStorage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;

/// A node's data in the memory of this process.
public final class MemoryStorage implements NodeStorage {

    private record Aside(Disk log, Disk snapshots, Disk notes) {}

    private final SequencedMap<ReplicaId, Aside> aside = new LinkedHashMap<>();
    private final List<ReplicaId> earlier = new ArrayList<>();
    private MemoryDisk log = new MemoryDisk("log");
    private MemoryDisk snapshots = new MemoryDisk("snapshots");
    private MemoryDisk notes = new MemoryDisk("aside");
    private ReplicaId replica;

    public MemoryStorage(ReplicaId replica) {
        this.replica = replica;
    }

    @Override
    public ReplicaId replica() {
        return replica;
    }

    @Override
    public void renew(long incarnation) {
        earlier.add(replica);
        replica = new ReplicaId(replica.name(), incarnation);
    }

    @Override
    public void setAside(long incarnation) {
        aside.put(replica, new Aside(log, snapshots, notes));
        notes = new MemoryDisk("aside");
        log = new MemoryDisk("log");
        snapshots = new MemoryDisk("snapshots");
        renew(incarnation);
    }

    @Override
    public List<ReplicaId> earlier() {
        return List.copyOf(earlier);
    }

    @Override
    public List<ReplicaId> setAside() {
        return List.copyOf(aside.keySet());
    }

    @Override
    public Optional<Disk> logAside(ReplicaId earlier) {
        return Optional.ofNullable(aside.get(earlier)).map(Aside::log);
    }

    @Override
    public Optional<Disk> snapshotsAside(ReplicaId earlier) {
        return Optional.ofNullable(aside.get(earlier)).map(Aside::snapshots);
    }

    @Override
    public Disk notesOn(ReplicaId earlier) {
        return Objects.requireNonNull(aside.get(earlier)).notes();
    }

    @Override
    public Disk prepareNotes() {
        return notes;
    }

    @Override
    public Disk log() {
        return log;
    }

    @Override
    public Disk snapshots() {
        return snapshots;
    }

    @Override
    public Optional<Path> folder() {
        return Optional.empty();
    }

    @Override
    public void mayLose(boolean lose) {}

    @Override
    public boolean mayHaveLost() {
        return false;
    }

    @Override
    public void stoppedCleanly() {}

    @Override
    public void close() {}
}
