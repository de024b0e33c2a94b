package io.minidote.runtime;

import io.minidote.clock.ReplicaId;
import io.minidote.codec.SavedCodec;
import io.minidote.memory.ProcessMemory;
import io.minidote.server.Replica;
import io.minidote.state.LostWrites;
import io.minidote.state.SavedState;
import io.minidote.storage.CorruptFile;
import io.minidote.storage.Disk;
import io.minidote.storage.NodeStorage;
import io.minidote.storage.OperationLog;
import io.minidote.storage.Progress;
import io.minidote.storage.Snapshots;
import io.minidote.storage.StablePoints;
import io.minidote.storage.StoredSnapshot;
import io.minidote.storage.TimeMarks;
import io.minidote.store.Layout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Consumer;

/// An incarnation of a node: its replica with log and snapshots, from recovery to the end.
///
/// A process nearly always has one. Another begins as a new replica if the dots of this one may
/// have been given out before, and as the same replica after a merge in place, or if a fetched
/// state did not fit on the disk.
///
/// @param number counts the incarnations of a process, from 1
/// @param replayedBytes the size of the log behind the newest snapshot
public record Incarnation(
        int number,
        Replica replica,
        Disk logFolder,
        OperationLog log,
        StablePoints points,
        TimeMarks marks,
        Snapshots snapshots,
        long replayedBytes) {

    private static final Layout LAYOUT =
            Layout.OUTSIDE.taking(new ChunkReserve()).telling(OldVersions::collect);

    /// A variable or system property by which tests choose the [strict][Layout#strict] layout.
    private static final String STRICT = "POISON_FREED_MEMORY";

    /// A file of this size has the points of about twenty million changes at three replicas.
    private static final int POINTS_BYTES = 256 << 10;

    private static final SecureRandom RANDOM = new SecureRandom();
    private static final Duration QUIET = Duration.ofSeconds(2);

    /// The replica that recovers some data, and the last word before that data is changed.
    public interface Claim {
        ReplicaId replica();

        /// Called when all data has been read. An exception leaves the log as it was.
        default void confirm(Replica recovered) throws IOException {}
    }

    /// The same as the replica that the storage names.
    public static Incarnation recover(
            int number, NodeStorage storage, RuntimeOptions options, Consumer<String> note)
            throws IOException {
        return recover(number, storage, storage::replica, options, note);
    }

    /// Begins where the newest snapshot and the log behind it end.
    ///
    /// @param note is told what an operator should know of
    /// @throws CorruptFile where what was once whole is damaged
    public static Incarnation recover(
            int number,
            NodeStorage storage,
            Claim claim,
            RuntimeOptions options,
            Consumer<String> note)
            throws IOException {
        try {
            return read(number, storage, claim, options, note);
        } catch (UncheckedIOException wrapped) {
            throw explain(Objects.requireNonNull(wrapped.getCause()), storage);
        } catch (IOException failed) {
            throw explain(failed, storage);
        }
    }

    private static Incarnation read(
            int number,
            NodeStorage storage,
            Claim claim,
            RuntimeOptions options,
            Consumer<String> note)
            throws IOException {
        var snapshots = Snapshots.open(storage.snapshots());
        var layout = layout().within(ProcessMemory::fitsBeside);
        var saved =
                snapshots
                        .readNewest(
                                OperationLog.replayableFrom(storage.log()),
                                broken -> {
                                    note.accept("passed over a snapshot: " + broken.getMessage());
                                    OldVersions.collect(); // the part that was read
                                },
                                stored -> read(stored, layout, note))
                        .orElseGet(() -> SavedState.nothing(layout));
        return from(
                saved,
                LostList.find(storage.log()),
                snapshots,
                number,
                storage,
                claim,
                options,
                note);
    }

    /// Begins with the content of the newest snapshot, and the log behind it.
    static Incarnation from(
            SavedState saved,
            LostWrites.Saved lost,
            Snapshots snapshots,
            int number,
            NodeStorage storage,
            Claim claim,
            RuntimeOptions options,
            Consumer<String> note)
            throws IOException {
        var settings = options.replica().apply(nonZero());
        var disk = options.diskWatch().watch(storage.log());
        var points = StablePoints.read(disk);
        // The replica builds its indexes while this thread checks the log before the snapshot.
        var replay =
                CompletableFuture.supplyAsync(() -> {
                    var replica =
                            new Replica(
                                    claim.replica(),
                                    storage.setAside().isEmpty()
                                            ? settings
                                            : settings.afterStartingOver(),
                                    saved);
                    replica.restore(lost);
                    return new LogReplay(replica, saved, points, storage.log().path(""));
                });
        var log =
                OperationLog.open(
                        disk,
                        options.log().apply(RANDOM.nextLong()),
                        saved.appends(),
                        saved.view().clock(),
                        frame -> LogReplay.await(replay).accept(frame),
                        () -> confirm(claim, LogReplay.await(replay)),
                        new Notes("replaying the log", note));
        snapshots.deleteBefore(OperationLog.replayableFrom(storage.log()));
        return new Incarnation(
                number,
                replay.join().replica(),
                disk,
                log,
                StablePoints.open(disk, log.appended(), POINTS_BYTES),
                TimeMarks.open(disk, log.appended()),
                snapshots,
                replay.join().bytes());
    }

    private static void confirm(Claim claim, LogReplay replay) {
        replay.await();
        try {
            claim.confirm(replay.replica());
        } catch (IOException refused) {
            throw new UncheckedIOException(refused);
        }
    }

    private static Layout layout() {
        return System.getenv().containsKey(STRICT) || Boolean.getBoolean(STRICT)
                ? Layout.OUTSIDE.strict()
                : LAYOUT;
    }

    /// The same files with an empty replica, which is never stepped.
    Incarnation withoutData(NodeStorage storage, RuntimeOptions options) {
        return new Incarnation(
                number,
                new Replica(
                        storage.replica(), options.replica().apply(nonZero()), SavedState.NOTHING),
                logFolder,
                log,
                points,
                marks,
                snapshots,
                0);
    }

    /// Random, for the names of new replicas and transfers.
    public static long nonZero() {
        var random = 0L;
        while (random == 0) {
            random = RANDOM.nextLong();
        }
        return random;
    }

    private static SavedState read(StoredSnapshot stored, Layout layout, Consumer<String> note)
            throws IOException {
        var reader = new SavedCodec.Reader(layout);
        try (var chunks = stored.chunks(new Notes("reading the newest snapshot", note))) {
            chunks.allInto(reader, ForkJoinPool.commonPool());
        }
        return reader.finish();
    }

    private static IOException explain(IOException failed, NodeStorage storage) {
        var folder = storage.folder();
        return failed instanceof CorruptFile corrupt && folder.isPresent()
                ? new CorruptFile(
                        corrupt.path(),
                        corrupt.offset(),
                        corrupt.why() + lookAt(corrupt, folder.get().toString()))
                : failed;
    }

    private static String lookAt(CorruptFile corrupt, String folder) {
        var what = corrupt.path().contains("snapshot") ? "snapshot" : "log";
        return "; `minidote inspect %s %s` shows what is whole".formatted(what, folder);
    }

    /// Tells how far a long reading has come, but not of short ones, and not too often.
    private static final class Notes implements Progress {

        private final String what;
        private final Consumer<String> note;
        private long nextNanos = System.nanoTime() + QUIET.toNanos();

        Notes(String what, Consumer<String> note) {
            this.what = what;
            this.note = note;
        }

        @Override
        public void at(long bytes, long ofBytes) {
            if (System.nanoTime() - nextNanos >= 0 && ofBytes > 0) {
                nextNanos = System.nanoTime() + QUIET.toNanos();
                note.accept(
                        "%s: %d %% of %d MiB"
                                .formatted(what, 100 * bytes / ofBytes, ofBytes >> 20));
            }
        }
    }
}
