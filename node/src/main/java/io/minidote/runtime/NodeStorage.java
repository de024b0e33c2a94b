package io.minidote.runtime;

import io.minidote.clock.ReplicaId;
import io.minidote.storage.DataDirectory;
import io.minidote.storage.Disk;
import io.minidote.storage.FileDisk;
import io.minidote.storage.OperationLog;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;

/// The location and the owner of a node's data.
public interface NodeStorage extends Closeable {

    /// The replica to which the data belongs.
    ReplicaId replica();

    /// Gives the data to a new replica of the same name.
    void renew(long incarnation) throws IOException;

    /// Archives the data and starts a new replica of the same name without data. Log and snapshots
    /// must be closed.
    void setAside(long incarnation) throws IOException;

    /// The replicas to which the data belonged before, the latest last.
    List<ReplicaId> earlier();

    /// The replicas whose data is archived, the latest last.
    List<ReplicaId> setAside();

    /// Why this node should not found a cluster. An empty cluster would get the archived updates of
    /// this node, but neither its removals nor the updates of other nodes.
    ///
    /// @param log the open log. Unlike the published view, it shows the data before the first turn
    default Optional<String> objectionToFounding(OperationLog log) {
        var archived = setAside();
        if (archived.isEmpty() || log.appended() > 0) {
            return Optional.empty();
        }
        return Optional.of(
                ("a new cluster would repeat only this node's own writes, and bring deleted keys"
                                + " back. If no member is left, stop this node, and start it with"
                                + " --new-replica --found on a copy of %s. `minidote admin found"
                                + " --force` creates a new cluster anyway")
                        .formatted(notesOn(archived.getLast()).path("")));
    }

    /// The archived log of an earlier replica, for reading only; empty if it has been deleted.
    Optional<Disk> logAside(ReplicaId earlier);

    /// Where it is noted what became of a replica that was [#setAside].
    Disk notesOn(ReplicaId earlier);

    Disk log();

    Disk snapshots();

    /// The folder on disk; empty if the data is in memory only.
    Optional<Path> folder();

    /// Notes before the first append whether a power loss may lose acknowledged updates. If so, the
    /// replica may continue under its id only after [#stoppedCleanly].
    void mayLose(boolean lose) throws IOException;

    /// Whether the last run may have lost acknowledged updates.
    boolean mayHaveLost() throws IOException;

    /// Notes that everything is on disk and the log is closed.
    void stoppedCleanly() throws IOException;

    /// In the memory of this process.
    final class InMemory implements NodeStorage {

        private record Aside(Disk log, Disk notes) {}

        private final SequencedMap<ReplicaId, Aside> aside = new LinkedHashMap<>();
        private final List<ReplicaId> earlier = new ArrayList<>();
        private MemoryDisk log = new MemoryDisk("log");
        private MemoryDisk snapshots = new MemoryDisk("snapshots");
        private ReplicaId replica;

        public InMemory(ReplicaId replica) {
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
            aside.put(replica, new Aside(log, new MemoryDisk("aside")));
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
        public Disk notesOn(ReplicaId earlier) {
            return Objects.requireNonNull(aside.get(earlier)).notes();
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

    /// In a folder of the file system.
    ///
    /// While a node runs with a weak `log.sync`, the folder holds a file `unsynced`. A start that
    /// finds it knows that the last run did not stop cleanly, whatever is configured now.
    final class OnDisk implements NodeStorage {

        private static final String UNSYNCED = "unsynced";

        private final DataDirectory directory;
        private final Disk folder;

        public OnDisk(DataDirectory directory) {
            this.directory = directory;
            folder = FileDisk.in(directory.folder());
        }

        @Override
        public ReplicaId replica() {
            return directory.replica();
        }

        @Override
        public void renew(long incarnation) throws IOException {
            directory.renew(incarnation);
        }

        @Override
        public void setAside(long incarnation) throws IOException {
            directory.setAside(incarnation);
        }

        @Override
        public List<ReplicaId> earlier() {
            return directory.earlier();
        }

        @Override
        public List<ReplicaId> setAside() {
            return directory.setAside();
        }

        @Override
        public Optional<Disk> logAside(ReplicaId earlier) {
            return directory.logAside(earlier);
        }

        @Override
        public Disk notesOn(ReplicaId earlier) {
            return directory.aside(earlier);
        }

        @Override
        public Disk log() {
            return directory.log();
        }

        @Override
        public Disk snapshots() {
            return directory.snapshots();
        }

        @Override
        public Optional<Path> folder() {
            return Optional.of(directory.folder());
        }

        @Override
        public void mayLose(boolean lose) throws IOException {
            if (lose && !mayHaveLost()) {
                folder.create(UNSYNCED, 0).close();
                folder.sync();
            } else if (!lose) {
                stoppedCleanly();
            }
        }

        @Override
        public boolean mayHaveLost() throws IOException {
            return folder.list().contains(UNSYNCED);
        }

        @Override
        public void stoppedCleanly() throws IOException {
            if (mayHaveLost()) {
                folder.delete(UNSYNCED);
                folder.sync();
            }
        }

        @Override
        public void close() throws IOException {
            directory.close();
        }
    }
}
