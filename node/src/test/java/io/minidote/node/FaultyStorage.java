package io.minidote.node;

import io.minidote.clock.ReplicaId;
import io.minidote.runtime.MemoryStorage;
import io.minidote.storage.Disk;
import io.minidote.storage.DiskFile;
import io.minidote.storage.DiskFull;
import io.minidote.storage.NodeStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// The storage of a node whose disk can be filled up, and can break.
final class FaultyStorage implements NodeStorage {

    private final MemoryStorage storage;
    private FaultyDisk log;
    private FaultyDisk snapshots;

    /// How many bytes the log and the snapshots may have together.
    volatile long capacity = Long.MAX_VALUE / 2;

    /// There is no room for another file, although the system reports some: as with an exhausted
    /// quota.
    volatile boolean full;

    /// There is no room for the file `created.txt` beside archived data.
    volatile boolean isAsideFull;

    /// Completes when that file is refused.
    final CompletableFuture<Void> refusedAside = new CompletableFuture<>();

    /// Nothing is synced any more.
    volatile boolean broken;

    /// No file is created until this is complete.
    volatile CompletableFuture<Void> mayCreate = CompletableFuture.completedFuture(null);

    /// No sync of a file ends until this is complete.
    volatile CompletableFuture<Void> maySync = CompletableFuture.completedFuture(null);

    FaultyStorage(String name) {
        storage = new MemoryStorage(new ReplicaId(name, 1));
        wrap();
    }

    private void wrap() {
        log = new FaultyDisk(storage.log());
        snapshots = new FaultyDisk(storage.snapshots());
    }

    private long free() throws IOException {
        return capacity - log.used() - snapshots.used();
    }

    @Override
    public ReplicaId replica() {
        return storage.replica();
    }

    @Override
    public void renew(long incarnation) {
        storage.renew(incarnation);
    }

    @Override
    public void setAside(long incarnation) {
        storage.setAside(incarnation);
        wrap();
    }

    @Override
    public List<ReplicaId> earlier() {
        return storage.earlier();
    }

    @Override
    public List<ReplicaId> setAside() {
        return storage.setAside();
    }

    @Override
    public Optional<Disk> logAside(ReplicaId earlier) {
        return storage.logAside(earlier);
    }

    @Override
    public Disk notesOn(ReplicaId earlier) {
        return new FaultyDisk(storage.notesOn(earlier)) {
            @Override
            public DiskFile create(String name, long size) throws IOException {
                if (isAsideFull && name.equals("created.txt")) {
                    refusedAside.complete(null);
                    throw new DiskFull(path(name), size);
                }
                return super.create(name, size);
            }
        };
    }

    @Override
    public Disk prepareNotes() {
        return storage.prepareNotes();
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

    private class FaultyDisk implements Disk {

        private final Disk disk;

        FaultyDisk(Disk disk) {
            this.disk = disk;
        }

        @Override
        public DiskFile create(String name, long size) throws IOException {
            mayCreate.join();
            if (full || size > free()) {
                throw new DiskFull(path(name), size);
            }
            return new FaultyFile(disk.create(name, size));
        }

        @Override
        public long free() throws IOException {
            return FaultyStorage.this.free();
        }

        private long used() throws IOException {
            var used = 0L;
            for (var name : disk.list()) {
                try (var file = disk.open(name)) {
                    used += file.size();
                } catch (NoSuchFileException _) {
                    continue; // deleted meanwhile
                }
            }
            return used;
        }

        @Override
        public DiskFile open(String name) throws IOException {
            return new FaultyFile(disk.open(name));
        }

        @Override
        public void rename(String from, String to) throws IOException {
            disk.rename(from, to);
        }

        @Override
        public void delete(String name) throws IOException {
            disk.delete(name);
        }

        @Override
        public List<String> list() throws IOException {
            return disk.list();
        }

        @Override
        public void sync() throws IOException {
            disk.sync();
        }

        @Override
        public String path(String name) {
            return disk.path(name);
        }
    }

    private final class FaultyFile implements DiskFile {

        private final DiskFile file;

        FaultyFile(DiskFile file) {
            this.file = file;
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public int read(long at, ByteBuffer into) throws IOException {
            return file.read(at, into);
        }

        @Override
        public void write(long at, ByteBuffer from) throws IOException {
            var grows = at + from.remaining() - file.size();
            if (grows > 0 && grows > free()) {
                throw new DiskFull("a file", grows);
            }
            file.write(at, from);
        }

        @Override
        public void sync() throws IOException {
            maySync.join();
            if (broken) {
                throw new IOException("the disk is broken");
            }
            file.sync();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
