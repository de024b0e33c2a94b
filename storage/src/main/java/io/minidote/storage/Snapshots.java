package io.minidote.storage;

import io.minidote.base.Bytes;
import io.minidote.codec.SavedCodec;
import io.minidote.state.LogTimes;
import io.minidote.state.SavedState;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;

/// Files from which a replica can start. Each has the state after the first frames of the log.
///
/// A snapshot is written and synced before it gets its name, so one with a name is complete.
/// [Retention] decides which are kept.
///
/// One thread writes at a time; any thread may call [#prune].
public final class Snapshots {

    static final String TEMPORARY = ".new";

    private final Disk disk;

    private Snapshots(Disk disk) {
        this.disk = disk;
    }

    /// Opens the folder, and deletes incomplete files. The names of the others are synced: a recent
    /// one may be the only trace of a merged state.
    public static Snapshots open(Disk disk) throws IOException {
        for (var name : disk.list()) {
            if (name.endsWith(TEMPORARY)) {
                disk.delete(name);
            }
        }
        disk.sync();
        return new Snapshots(disk);
    }

    /// Writes a snapshot of the first `logIndex` frames. [OperationLog#sync] must come first, or a
    /// crash could leave a snapshot that the log does not reach.
    ///
    /// Throws [DiskFull], and leaves the other snapshots alone, if there is no room.
    public void write(long logIndex, Iterator<Bytes> chunks) throws IOException {
        write(logIndex, sink -> chunks.forEachRemaining(sink::chunk));
    }

    /// The same for a source that passes its chunks to a sink.
    public void write(long logIndex, Consumer<SavedCodec.Sink> source) throws IOException {
        var name = SnapshotFormat.fileName(logIndex);
        var temporary = name + TEMPORARY;
        disk.deleteIfPresent(temporary);
        try {
            try (var file = disk.create(temporary, 0)) {
                writeTo(file, logIndex, source);
                file.sync();
            }
        } catch (IOException | RuntimeException failed) {
            disk.deleteIfPresent(temporary);
            throw failed;
        }
        disk.rename(temporary, name);
        disk.sync();
    }

    /// Writes the snapshot of a transfer.
    static void writeTo(DiskFile file, SavedState saved) throws IOException {
        writeTo(file, saved.appends(), sink -> SavedCodec.write(saved, sink));
    }

    private static void writeTo(DiskFile file, long logIndex, Consumer<SavedCodec.Sink> source)
            throws IOException {
        var writer = new SnapshotFormat.Writer(file, logIndex);
        writer.writeAll(source);
        writer.finish();
    }

    /// The state of a peer, after its transfer is complete.
    public StoredSnapshot received() {
        return new StoredSnapshot(disk, IncomingState.NAME, 0);
    }

    /// Deletes the snapshots that are needed neither for a start nor as history.
    ///
    /// @param bytesFrom the size of the log from an index on, [OperationLog#bytesFrom]
    /// @return the index from which on the log is needed
    public synchronized long prune(
            Retention retention, LongUnaryOperator bytesFrom, LogTimes times, Instant now)
            throws IOException {
        var milestones = new ArrayList<Retention.Milestone>();
        for (var name : names().reversed()) {
            var logIndex = SnapshotFormat.logIndex(name);
            var latest = retention.historyTime().isZero() ? now : latest(name, times, now);
            milestones.add(
                    new Retention.Milestone(logIndex, latest, bytesFrom.applyAsLong(logIndex)));
        }
        var verdict = retention.judge(milestones, now);
        for (var logIndex : verdict.expendable()) {
            disk.delete(SnapshotFormat.fileName(logIndex));
        }
        return verdict.logFrom();
    }

    /// Deletes all snapshots but the newest, if that is complete: on a full disk the next one needs
    /// their room.
    ///
    /// @return whether there were others
    public synchronized boolean keepNewest() throws IOException {
        var names = names();
        if (names.size() < 2 || !isWhole(names.getFirst())) {
            return false;
        }
        for (var name : names.subList(1, names.size())) {
            disk.delete(name);
        }
        return true;
    }

    /// The number of frames in the newest snapshot; 0 if there is none.
    public synchronized long newestIndex() throws IOException {
        var names = names();
        return names.isEmpty() ? 0 : SnapshotFormat.logIndex(names.getFirst());
    }

    /// The size of the newest snapshot; 0 if there is none.
    public synchronized long newestBytes() throws IOException {
        var names = names();
        return names.isEmpty() ? 0 : size(names.getFirst());
    }

    /// The time of the latest event in a snapshot. A damaged one counts as new, so that no older
    /// one is deleted because of it.
    private Instant latest(String name, LogTimes times, Instant now) throws IOException {
        try {
            return times.shownAt(stored(name).summary());
        } catch (CorruptFile _) {
            return now;
        }
    }

    /// Deletes the snapshots of fewer than `logIndex` frames: a log can't continue from a state
    /// before the last merge.
    public synchronized void deleteBefore(long logIndex) throws IOException {
        for (var name : names()) {
            if (SnapshotFormat.logIndex(name) < logIndex) {
                disk.delete(name);
            }
        }
    }

    /// All snapshots, the newest first. Damage shows when they are read.
    synchronized List<StoredSnapshot> all() throws IOException {
        var all = new ArrayList<StoredSnapshot>();
        for (var name : names()) {
            all.add(stored(name));
        }
        return all;
    }

    StoredSnapshot stored(String name) {
        return new StoredSnapshot(disk, name, SnapshotFormat.logIndex(name));
    }

    /// Bytes of all snapshots on disk.
    public synchronized long bytes() throws IOException {
        var bytes = 0L;
        for (var name : names()) {
            bytes += size(name);
        }
        return bytes;
    }

    /// The newest undamaged snapshot, checked to its end. Each damaged one is passed to `broken`,
    /// and the one before it is tried, if the log reaches back that far. Without a snapshot the log
    /// must reach back to the beginning.
    ///
    /// @param logFrom the index from which on the log can be replayed,
    ///   [OperationLog#replayableFrom]
    /// @throws CorruptFile if damaged snapshots leave no way to start
    public Optional<StoredSnapshot> newest(
            long logFrom, Consumer<CorruptFile> broken, Progress progress) throws IOException {
        return readNewest(
                logFrom,
                broken,
                snapshot -> {
                    snapshot.check(progress);
                    return snapshot;
                });
    }

    /// Reads a snapshot to its end.
    @FunctionalInterface
    public interface Loader<T> {
        T load(StoredSnapshot snapshot) throws IOException;
    }

    /// As [#newest], but the loading finds the damage, so that a snapshot is read only once.
    public <T> Optional<T> readNewest(long logFrom, Consumer<CorruptFile> broken, Loader<T> loader)
            throws IOException {
        var last = Optional.<CorruptFile>empty();
        for (var name : names()) {
            var logIndex = SnapshotFormat.logIndex(name);
            if (logIndex < logFrom) {
                break;
            }
            try {
                return Optional.of(loader.load(stored(name)));
            } catch (CorruptFile corrupt) {
                if (isWhole(name)) {
                    throw corrupt; // its content is unknown here, perhaps of a later release
                }
                broken.accept(corrupt);
                last = Optional.of(corrupt);
            }
        }
        if (logFrom == 0) {
            return Optional.empty();
        }
        if (last.isPresent()) {
            throw last.get();
        }
        throw new IOException(
                "%s: the log can be replayed from frame %d on, and no snapshot here reaches that far"
                        .formatted(disk.path("."), logFrom));
    }

    private boolean isWhole(String name) throws IOException {
        try {
            stored(name).check(Progress.SILENT);
            return true;
        } catch (CorruptFile _) {
            return false;
        }
    }

    private long size(String name) throws IOException {
        try (var file = disk.open(name)) {
            return file.size();
        }
    }

    /// The names of the snapshots, newest first.
    List<String> names() throws IOException {
        var names = new ArrayList<String>();
        for (var name : disk.list()) {
            if (SnapshotFormat.isFileName(name)) {
                names.add(name);
            }
        }
        return names.reversed();
    }

    Disk disk() {
        return disk;
    }
}
