package io.minidote.storage;

import io.minidote.base.Invariant;
import io.minidote.broadcast.Frame;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.io.Closeable;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// The write-ahead log: the transactions of all origins, in the order in which they were applied
/// here.
///
/// Frames are appended in groups and counted from 0. All [#persisted] frames are restored when the
/// log is opened again, in the same order, and perhaps some of the later ones. The frames of one
/// origin are in counter order without gaps, except after the merge of another replica's state:
/// [#adopt] counts as one frame, and no replay crosses it.
///
/// One thread appends. Any thread may call [#sync], [#prepareSpare], [#prune], [#read] and the
/// methods that return numbers.
///
/// After a failed write or sync the content on disk is unknown, so the log refuses everything from
/// then on. A [DiskFull] is no such failure: it is thrown before anything is written.
public final class OperationLog implements Closeable {

    /// The result of [#free] for a disk without a limit. Callers can still add to it.
    public static final long UNLIMITED = Long.MAX_VALUE / 4;

    /// Maximum number of pauses in which a write waits for room, and their length.
    private static final int PAUSES = 30;

    private static final long PAUSE = TimeUnit.MILLISECONDS.toNanos(100);

    private final Disk disk;
    private final LogOptions options;

    /// Held during writes. Readers of frames never wait for it.
    private final Object writing = new Object();

    /// Held while a spare segment is made, which may take long; taken after [#writing] if both are
    /// needed.
    private final Object allocating = new Object();

    /// Held while segments are deleted; taken before [#writing].
    private final Object pruning = new Object();

    private final OriginIndex origins;
    private final FrameGroupWriter writer;
    private final Segments segments;
    private volatile Optional<IOException> failure = Optional.empty();
    private volatile long appended;
    private volatile long persisted;
    private volatile long synced;
    private boolean stoppedCleanly = true;
    private volatile boolean closed;

    private OperationLog(Disk disk, LogOptions options, Recovery found) {
        this.disk = disk;
        this.options = options;
        this.origins = found.origins();
        this.writer = new FrameGroupWriter(origins, this::makeRoom);
        this.segments = new Segments(disk, options, origins, found.segments());
        this.appended = found.appended();
    }

    // ---- opening -------------------------------------------------------------------------------

    /// Opens the log, or creates an empty one, and repairs the effects of a crash.
    ///
    /// A snapshot with one frame more than the log is a merged state whose merge was interrupted by
    /// a crash. Then the merge is completed: see [#adopt].
    ///
    /// @param fromIndex the number of frames in the newest snapshot; they are checked, not replayed
    /// @param clock the clock of that snapshot
    /// @param replay receives all other frames, in order
    /// @throws CorruptFile if data is damaged that was once complete on disk
    public static OperationLog open(
            Disk disk,
            LogOptions options,
            long fromIndex,
            VectorClock clock,
            Consumer<Frame> replay,
            Progress progress)
            throws IOException {
        return open(disk, options, fromIndex, clock, replay, () -> {}, progress);
    }

    /// Opens the log with a replay that runs on another thread.
    ///
    /// @param awaitReplay waits for the replay; called after the last frame, before the log is
    ///   changed
    public static OperationLog open(
            Disk disk,
            LogOptions options,
            long fromIndex,
            VectorClock clock,
            Consumer<Frame> replay,
            Runnable awaitReplay,
            Progress progress)
            throws IOException {
        var found = new Recovery(disk, fromIndex, replay, progress);
        try {
            var from = Recovery.replayableFrom(disk);
            if (fromIndex < from) {
                throw new IOException(
                        "%s: the log can be replayed from frame %d on, the snapshot ends at frame %d"
                                .formatted(disk.path("."), from, fromIndex));
            }
            found.read();
            awaitReplay.run();
        } catch (IOException | RuntimeException failed) {
            Segments.close(found.segments());
            throw failed;
        }
        var log = new OperationLog(disk, options, found);
        try {
            log.begin(found, fromIndex, clock);
            return log;
        } catch (IOException | RuntimeException failed) {
            log.segments.close();
            throw failed;
        }
    }

    /// The index from which on the log on `disk` can be replayed: that of its oldest frame, or of
    /// the first one after the last merged state; 0 if there is no log. Snapshots with fewer frames
    /// are useless.
    public static long replayableFrom(Disk disk) throws IOException {
        return Recovery.replayableFrom(disk);
    }

    /// The index from which on this log can be replayed.
    public long replayableFrom() {
        return segments.replayableFrom();
    }

    private void begin(Recovery found, long fromIndex, VectorClock clock) throws IOException {
        if (segments.all().isEmpty()) {
            if (fromIndex > 0) {
                throw new IOException(
                        "%s: no log, but there is a snapshot of its first %d frames"
                                .formatted(disk.path("."), fromIndex));
            }
            synchronized (allocating) {
                segments.allocateSpare();
            }
            segments.begin(appended, false);
        } else {
            checkEnd(fromIndex, clock);
            // An earlier run or a failure may have left a spare.
            disk.deleteIfPresent(Segments.SPARE);
            stoppedCleanly = found.stoppedCleanly();
            found.repair();
            origins.numberAsIn(segments.last());
        }
        FrameGroupWriter.mark(segments.last(), FrameGroup.Kind.OPENED, appended);
        persisted = appended;
        synced = appended;
        if (fromIndex > appended) {
            adopt(fromIndex, clock);
        }
    }

    private void checkEnd(long fromIndex, VectorClock clock) throws CorruptFile {
        var last = segments.last();
        if (fromIndex > appended + 1) {
            throw last.damagedAt(
                    last.end,
                    "the log ends after %d frames, but a snapshot was made of %d",
                    appended,
                    fromIndex);
        }
        if (fromIndex > appended && !clock.covers(clock())) {
            throw last.damagedAt(
                    last.end,
                    "the log ends with %s, but a snapshot of one frame more has %s",
                    clock(),
                    clock);
        }
    }

    // ---- what there is -------------------------------------------------------------------------

    /// The number of frames that were ever appended, and so the index of the next one.
    public long appended() {
        return appended;
    }

    /// The number of frames that survive a crash, as far as the sync mode promises that.
    public long persisted() {
        return persisted;
    }

    /// The number of frames that survive a power loss, in any sync mode.
    public long synced() {
        return synced;
    }

    /// Whether the log was closed properly the last time; true for a new one.
    public boolean stoppedCleanly() {
        return stoppedCleanly;
    }

    /// Its path, for messages.
    String path() {
        return disk.path(".");
    }

    /// The clock of all appended frames.
    public VectorClock clock() {
        synchronized (writing) {
            return origins.clock();
        }
    }

    /// The counter from which on the log has all frames of `origin`.
    public long wholeFrom(ReplicaId origin) {
        return origins.wholeFrom(origin);
    }

    /// The maximum room that `frame` takes: see [#room].
    public static int cost(Frame frame) {
        return frame.bytes().length() + FrameGroupWriter.FRAME_OVERHEAD;
    }

    /// The bytes of frames, by their [#cost], that can be appended even if the disk is full.
    public long room() {
        synchronized (writing) {
            return segments.room();
        }
    }

    // ---- appending -----------------------------------------------------------------------------

    /// Appends frames. They survive a crash after the next [#sync].
    ///
    /// Throws [DiskFull], with nothing written, if they [#cost] more than the [#room] and the disk
    /// has no more.
    public void append(List<Frame> frames) throws IOException {
        synchronized (writing) {
            checkUsable();
            var cost = 0L;
            for (var frame : frames) {
                if (frame.bytes().length() > options.maxFrameBytes()) {
                    throw new IllegalArgumentException(
                            "%s has %d bytes, log.segment.bytes = %d allows %d"
                                    .formatted(
                                            frame.first(),
                                            frame.bytes().length(),
                                            options.segmentBytes(),
                                            options.maxFrameBytes()));
                }
                cost += cost(frame);
            }
            if (cost > segments.currentRoom() && !prepareSpare() || cost > segments.copyingRoom()) {
                throw new DiskFull(disk.path(Segments.SPARE), options.segmentBytes());
            }
            try {
                var next = 0;
                while (next < frames.size()) {
                    next = appendGroup(frames, next);
                }
                if (options.sync().persistedOnceWritten()) {
                    disk.noteUnsynced(appended);
                }
            } catch (IOException failed) {
                throw failing(failed);
            }
            if (options.sync().persistedOnceWritten()) {
                showPersisted(segments.last(), segments.last().end, appended);
            }
        }
    }

    /// Continues the log after a merged state, which counts as frame `appends - 1`. Its snapshot
    /// must be on disk. Afterwards the merge is persisted.
    ///
    /// For each origin of which `clock` has more than the log, the log is [#wholeFrom] there.
    /// Replay begins after the merged state, so older snapshots are useless. If a crash interrupts
    /// this, [#open] completes it.
    ///
    /// Throws [DiskFull], with nothing written, if there is no room for another segment.
    public void adopt(long appends, VectorClock clock) throws IOException {
        synchronized (writing) {
            checkUsable();
            Invariant.check(
                    appends == appended + 1,
                    "a state taken over counts as one frame, not as %d to %d",
                    appended,
                    appends);
            Invariant.check(
                    clock.covers(origins.clock()),
                    "the state taken over has %s, the log %s",
                    clock,
                    origins.clock());
            if (!prepareSpare()) {
                throw new DiskFull(disk.path(Segments.SPARE), options.segmentBytes());
            }
            try {
                syncLast();
                appended = appends;
                origins.jumpTo(clock);
                segments.begin(appended, true);
                persisted = appends;
                synced = appends;
            } catch (IOException failed) {
                throw failing(failed);
            }
        }
    }

    /// Appends as many frames as fit into one group, from `frames[from]` on. Returns the position
    /// of the next one.
    private int appendGroup(List<Frame> frames, int from) throws IOException {
        if (!FrameGroupWriter.fits(frames.get(from), segments.last())) {
            rollOver();
        }
        var first = appended;
        var next = writer.write(segments.last(), frames, from, first);
        appended = first + next - from;
        return next;
    }

    /// Ends the last segment early, so that its frames can be pruned. Called by the thread that
    /// appends.
    public void endSegment() throws IOException {
        synchronized (writing) {
            checkUsable();
            if (appended > segments.last().header.firstIndex() && prepareSpare()) {
                try {
                    rollOver();
                } catch (IOException failed) {
                    throw failing(failed);
                }
            }
        }
    }

    /// Begins the next segment, after all of this one is on disk.
    private void rollOver() throws IOException {
        syncLast();
        synchronized (allocating) {
            if (!segments.hasSpare()) {
                segments.allocateSpare();
            }
        }
        segments.begin(appended, false);
    }

    private void syncLast() throws IOException {
        var last = segments.last();
        if (last.synced < last.end) {
            last.sync();
            last.synced = last.end;
        }
        showPersisted(last, last.end, appended);
        synced = appended;
    }

    /// Makes the spare file that becomes the next segment, unless it exists. That takes as long as
    /// writing a segment of zeros; only a caller that needs it at once waits for it. Returns
    /// whether there is a spare: on a full disk there is none, and the call may be repeated.
    public boolean prepareSpare() throws IOException {
        return prepareSpare(0);
    }

    /// Makes the spare if `keep` bytes of the disk stay free.
    public boolean prepareSpare(long keep) throws IOException {
        synchronized (allocating) {
            checkUsable();
            if (!segments.hasSpare()) {
                if (keep > 0 && !canGrow(keep)) {
                    return false;
                }
                try {
                    segments.allocateSpare();
                } catch (DiskFull _) {
                    return false;
                }
            }
            return true;
        }
    }

    /// The free bytes of the disk, as far as it reports them; at most [#UNLIMITED].
    public long free() throws IOException {
        return Math.min(disk.free(), UNLIMITED);
    }

    /// The same; empty if the disk has no limit, or does not answer.
    public OptionalLong knownFree() {
        try {
            var free = free();
            return free < UNLIMITED ? OptionalLong.of(free) : OptionalLong.empty();
        } catch (IOException unknown) {
            return OptionalLong.empty();
        }
    }

    /// Whether the disk has room for one more segment and `keep` bytes beside it.
    public boolean canGrow(long keep) throws IOException {
        return free() - options.segmentBytes() >= keep;
    }

    /// The maximum size of the log that leaves `keep` bytes of the disk free, and room for the next
    /// segments.
    public long affordable(long keep) throws IOException {
        var next = options.segmentBytes() * (segments.hasSpare() ? 1L : 2L);
        return bytes() + free() - keep - next;
    }

    /// Deletes the spare, because a snapshot may need its room. Called by the thread that appends,
    /// which then has less [#room].
    ///
    /// @return whether there was one
    public boolean giveUpSpare() throws IOException {
        synchronized (writing) {
            synchronized (allocating) {
                checkUsable();
                return segments.giveUpSpare();
            }
        }
    }

    /// Makes room for a write that a quota has refused. The spare gives way first. Without one, a
    /// snapshot in progress has probably taken the rest. It finds no room either, and is deleted
    /// within moments.
    private boolean makeRoom(int failures) throws IOException {
        if (failures > PAUSES) {
            return false;
        }
        if (!giveUpSpare()) {
            LockSupport.parkNanos(PAUSE);
        }
        return true;
    }

    /// Makes everything appended before survive a crash.
    public void sync() throws IOException {
        Segment segment;
        int end;
        long count;
        synchronized (writing) {
            checkUsable();
            segment = segments.last();
            end = segment.end;
            count = appended;
            if (segment.synced == end) {
                return;
            }
        }
        try {
            segment.sync();
        } catch (IOException failed) {
            if (segment.isDropped()) {
                return; // rolled over meanwhile, which synced it, and pruned
            }
            throw failing(failed);
        }
        synchronized (writing) {
            segment.synced = Math.max(segment.synced, end);
            vouch(segment);
            showPersisted(segment, end, count);
            synced = Math.max(synced, count);
        }
    }

    /// The header of the next segment vouches for a finished one, and its mark for a closed log.
    private void vouch(Segment segment) throws IOException {
        if (segment == segments.last() && !closed && failure.isEmpty()) {
            try {
                FrameGroupWriter.vouch(segment, appended);
            } catch (IOException failed) {
                throw failing(failed);
            }
        }
    }

    private void showPersisted(Segment segment, int end, long count) {
        segment.readable = Math.max(segment.readable, end);
        persisted = Math.max(persisted, count);
        Invariant.check(
                persisted <= appended, "%d frames persisted of %d appended", persisted, appended);
    }

    // ---- pruning -------------------------------------------------------------------------------

    /// The result of [#prune].
    ///
    /// @param segments number of deleted segments
    /// @param heldBack bytes of the segments that are kept only because a member lacks some of
    ///   their updates
    public record Pruned(int segments, long heldBack) {}

    /// Deletes the oldest segments as far as `retention` allows. The log is then [#wholeFrom] later
    /// counters. A reader in progress finds nothing in them.
    ///
    /// @param inSnapshots the number of frames that all kept snapshots contain
    /// @param stable the events that no member lacks
    public Pruned prune(Retention retention, long inSnapshots, VectorClock stable)
            throws IOException {
        return prune(retention, inSnapshots, stable, Long.MAX_VALUE);
    }

    /// @param atMost the size of the log for which the disk has room
    public Pruned prune(Retention retention, long inSnapshots, VectorClock stable, long atMost)
            throws IOException {
        synchronized (pruning) {
            List<Segment> gone;
            Retention.Verdict verdict;
            synchronized (writing) {
                checkUsable();
                verdict =
                        retention.judge(
                                segments.stretches(),
                                bytes(),
                                atMost,
                                inSnapshots,
                                stable,
                                options.time().instant());
                gone = segments.removeOldest(verdict.stretches());
            }
            segments.delete(gone);
            return new Pruned(gone.size(), verdict.heldBack());
        }
    }

    /// Bytes of all segments on disk.
    public long bytes() {
        return bytesFrom(0);
    }

    /// Bytes of the segments with frames from `index` on, and of later ones.
    public long bytesFrom(long index) {
        return segments.bytesFrom(index);
    }

    /// The time at which the oldest segment was begun.
    public Instant begun() {
        return segments.all().getFirst().header.begun();
    }

    // ---- reading -------------------------------------------------------------------------------

    /// Persisted frames of `origin` in counter order, from the one that starts at `fromCounter` on:
    /// at least that one, and further ones up to `maxBytes` together. Empty if no persisted frame
    /// starts there, or the log is not [#wholeFrom] there.
    public List<Frame> read(ReplicaId origin, long fromCounter, int maxBytes) throws IOException {
        return fromCounter < wholeFrom(origin)
                ? List.of()
                : new Reading(origin, fromCounter, maxBytes).from(segments.all());
    }

    /// Passes the persisted frames of all origins to `visit`, in the order in which they were
    /// appended, until that returns false.
    ///
    /// @param from the index of the first, at least [#replayableFrom]
    /// @return whether all of them were there; if not, some were pruned meanwhile, or a state was
    ///   merged
    public boolean visit(long from, Predicate<Frame> visit) throws IOException {
        return new Walk(from, visit).over(segments.all());
    }

    /// Reads frames of `origin` in counter order, from the one at `fromCounter` or after it, from a
    /// log that is no longer written. Changes nothing: a torn end is ignored.
    ///
    /// @return the counter from which on the log has all frames of `origin`
    /// @throws CorruptFile if data is damaged that was once complete on disk
    public static long salvage(
            Disk disk, ReplicaId origin, long fromCounter, Consumer<Frame> frames)
            throws IOException {
        Consumer<Frame> wanted =
                frame -> {
                    if (frame.first().replica().equals(origin)
                            && frame.first().counter() >= fromCounter) {
                        frames.accept(frame);
                    }
                };
        var found = new Recovery(disk, 0, wanted, Progress.SILENT);
        try {
            found.read();
        } finally {
            Segments.close(found.segments());
        }
        return found.origins().wholeFrom(origin);
    }

    // ---- the end -------------------------------------------------------------------------------

    private void checkUsable() throws IOException {
        if (closed) {
            throw new IOException(disk.path(".") + ": the log is closed");
        }
        if (failure.isPresent()) {
            throw new IOException(
                    "%s: the log takes nothing more since a write failed: %s"
                            .formatted(disk.path("."), failure.get().getMessage()),
                    failure.get());
        }
    }

    private IOException failing(IOException failed) {
        if (failure.isEmpty()) {
            failure = Optional.of(failed);
        }
        return failed;
    }

    /// The error after which the log accepts nothing more; empty if there was none. It is unknown
    /// whether the frames since the last [#persisted] are on disk.
    public Optional<IOException> failure() {
        synchronized (writing) {
            return failure;
        }
    }

    /// Syncs the log, and writes a mark that it was closed, unless a write has failed.
    @Override
    public void close() throws IOException {
        synchronized (pruning) {
            synchronized (writing) {
                synchronized (allocating) {
                    if (!closed) {
                        closeAll();
                    }
                }
            }
        }
    }

    private void closeAll() throws IOException {
        try {
            if (failure.isEmpty()) {
                sync();
                FrameGroupWriter.mark(segments.last(), FrameGroup.Kind.CLOSED, appended);
            }
        } finally {
            closed = true;
            segments.close();
        }
    }
}
