package io.minidote.runtime;

import static io.minidote.runtime.NodeLog.LOG;

import io.minidote.broadcast.Frame;
import io.minidote.replica.Input;
import io.minidote.state.TimeMark;
import io.minidote.storage.OperationLog;
import io.minidote.storage.SyncMode;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Appends to the log, syncs it, and keeps disk space free for it.
///
/// [#append] and [#room] belong to the thread that takes a turn. With `log.sync = always` an append
/// ends with a sync. Housekeeping threads prepare the next segment, let the [Archive] delete old
/// files, and sync every second with `log.sync = everysec`.
public final class LogWriter {

    /// The interval at which a turn checks a full disk again.
    private static final Duration RETRY_ROOM = Duration.ofSeconds(1);

    private static final Duration PRUNE_EVERY = Duration.ofSeconds(10);

    /// How often the disk is looked at while the log grows quickly.
    private static final Duration LOOK_OFTEN = Duration.ofMillis(50);

    /// The same while little is appended, be it because the disk is full.
    private static final Duration LOOK_SELDOM = Duration.ofMillis(200);

    /// The log grows quickly if it fills a segment within this number of looks.
    private static final int QUICK_GROWTH = 128;

    /// The changes between two stable points. A KiB of the log counts as one more.
    private static final int POINT_EVERY = 8_192;

    private final RuntimeOptions options;
    private final SteadyClock clock;
    private final Archive archive;
    private final ClientGateway gateway;
    private final Supplier<Incarnation> current;
    private final BiConsumer<Incarnation, Throwable> failed;
    private final boolean always;
    private final AtomicBoolean isSyncWanted = new AtomicBoolean();

    /// Runs after each sync in the background.
    private volatile Runnable afterSync = () -> {};

    private final ScheduledThreadPoolExecutor housekeeping;

    /// Set while the disk has no room for another segment.
    private volatile boolean diskFull;

    /// Set while the data must not grow although the log has room: see [Archive#isCramped].
    private volatile boolean cramped;

    /// The bytes that a transaction in parts may take: half of the disk's free space, because a
    /// snapshot will need as much.
    private volatile long growth;

    /// Whether the disk has been without room for a spare since the start.
    private final AtomicBoolean hasLackedSpare = new AtomicBoolean();

    private final AtomicBoolean hasLostPoints = new AtomicBoolean();
    private final AtomicBoolean hasLostMarks = new AtomicBoolean();
    private final AtomicLong appendedBytes = new AtomicLong();
    private final LatencyHistogram syncs = new LatencyHistogram();

    /// The moving average of the duration of a sync.
    private volatile long syncNanos;

    /// The memory of the data when it was last measured.
    private volatile OptionalLong memory = OptionalLong.empty();

    /// The bytes that had been appended then.
    private volatile long appendedAtMemory;

    /// The bytes that had been appended when the housekeeping last looked at the disk.
    private volatile long appendedAtLook;

    // Only the thread that takes a turn uses the rest.

    private Instant nextRoom = Instant.EPOCH;

    /// The bytes that had been appended when a turn last measured the disk.
    private long measuredAt;

    private long changesAtPoint;

    /// @param current the node's current incarnation
    /// @param failed stops the node after a failed write, unless the incarnation has ended
    LogWriter(
            RuntimeOptions options,
            SteadyClock clock,
            Archive archive,
            ClientGateway gateway,
            Supplier<Incarnation> current,
            BiConsumer<Incarnation, Throwable> failed) {
        this.options = options;
        this.clock = clock;
        this.archive = archive;
        this.gateway = gateway;
        this.current = current;
        this.failed = failed;
        housekeeping =
                new ScheduledThreadPoolExecutor(
                        2,
                        Thread.ofPlatform()
                                .daemon()
                                .name(options.thread("housekeeping-"), 0)
                                .uncaughtExceptionHandler(
                                        (_, broken) -> failed.accept(current.get(), broken))
                                .factory()) {
                    // A periodic task ends silently at its first error.
                    @Override
                    protected void afterExecute(Runnable task, @Nullable Throwable none) {
                        if (task instanceof FutureTask<?> done
                                && done.state() == Future.State.FAILED
                                && done.exceptionNow() instanceof Error broken) {
                            failed.accept(current.get(), broken);
                        }
                    }
                };
        always = options.sync() == SyncMode.ALWAYS;
    }

    // --- asked by any thread

    public boolean diskFull() {
        return diskFull || cramped;
    }

    /// What was appended since the start, in bytes.
    public long appendedBytes() {
        return appendedBytes.get();
    }

    /// How long syncs of the log took.
    public LatencyHistogram syncs() {
        return syncs;
    }

    /// The moving average of the time for which a turn waits for its sync.
    long syncNanos() {
        return always ? syncNanos : 0;
    }

    // --- in a turn

    /// Notes the memory of the data, which bounds the size of the next snapshot.
    void noteMemory(long bytes) {
        appendedAtMemory = appendedBytes.get();
        memory = OptionalLong.of(bytes);
    }

    /// The room as an input of the replica. On a full disk a part of it is reserved for removals.
    Input.Room roomInput(long room) {
        var last = diskFull ? removalRoom() : 0;
        return new Input.Room(room, cramped ? room : last, diskFull() ? 0 : growth);
    }

    /// The bytes that the log can take for certain. Waits for a new segment only if a turn may need
    /// more, and the disk may have space.
    long room() throws IOException {
        var incarnation = current.get();
        if (archive.wantsRoomOfSpare()) {
            incarnation.log().giveUpSpare();
        }
        var appended = appendedBytes.get();
        if (appended - measuredAt >= options.segmentBytes() / 32) {
            measuredAt = appended;
            measureGrowth(incarnation, reserve());
            cramped = archive.isCramped(incarnation);
        }
        var room = incarnation.log().room();
        if (needsSpare(incarnation, room) && !clock.now().isBefore(nextRoom)) {
            makeRoom(incarnation);
            if (diskFull) {
                nextRoom = clock.now().plus(RETRY_ROOM);
            }
            room = incarnation.log().room();
        }
        return room;
    }

    /// Whether a turn has to wait for the next segment. It needs room for the largest transaction
    /// and some small ones. Until then the housekeeping has time to write the segment. On a nearly
    /// full disk it asks earlier, so that no update takes the room of removals.
    private boolean needsSpare(Incarnation incarnation, long room) throws IOException {
        var segment = options.segmentBytes();
        var largest = options.transactionBytes();
        var needed = incarnation.replica().waitingBytes() + largest;
        return room < Math.min(needed + largest, segment)
                && (room < needed + segment / 8 || !incarnation.log().canGrow(reserve() + segment));
    }

    /// Writes the transactions of a turn, and syncs them with `log.sync = always`.
    void append(List<Frame> frames) throws IOException {
        if (frames.isEmpty()) {
            return;
        }
        var incarnation = current.get();
        var bytes = 0L;
        for (var frame : frames) {
            bytes += OperationLog.cost(frame);
        }
        if (bytes <= incarnation.log().room()) {
            incarnation.log().append(frames);
        } else {
            // A transaction in parts may need several segments, and one append begins at most one.
            for (var frame : frames) {
                incarnation.log().append(List.of(frame));
            }
        }
        if (always) {
            sync(incarnation);
        }
        appendedBytes.addAndGet(bytes);
    }

    /// Writes the replica's stable point, if one is due. The log must have all its frames.
    void noteStability() {
        var incarnation = current.get();
        var changes = incarnation.replica().changedElements() + (appendedBytes.get() >> 10);
        if (Math.abs(changes - changesAtPoint) >= POINT_EVERY) { // each incarnation counts anew
            changesAtPoint = changes;
            try {
                incarnation.points().add(incarnation.replica().stablePoint());
            } catch (IOException lost) {
                warnOfPoints(lost);
            }
        }
    }

    private void warnOfPoints(IOException lost) {
        if (!hasLostPoints.getAndSet(true)) {
            LOG.warn(
                    "a start after a crash may need more memory, because log/stable can't be written: {}",
                    lost.getMessage());
        }
    }

    /// Writes a mark before its frames, so that a killed process leaves none of them unmarked.
    void mark(TimeMark mark) {
        try {
            current.get().marks().add(mark);
        } catch (IOException lost) {
            warnOfMarks(lost);
        }
    }

    private void warnOfMarks(IOException lost) {
        if (!hasLostMarks.getAndSet(true)) {
            LOG.warn(
                    "after a restart, earlier moments may be inexact, because log/times can't be written: {}",
                    lost.getMessage());
        }
    }

    /// Lets the housekeeping make room for a peer's state of about this size.
    void expectState(long bytes) {
        var incarnation = current.get();
        housekeeping.execute(() ->
                runOrFail(
                        incarnation,
                        () -> archive.expectState(incarnation, gateway.view().stable(), bytes)));
    }

    // --- meanwhile

    void startHousekeeping() {
        lookAfterSpare();
        var _ =
                housekeeping.scheduleWithFixedDelay(
                        () -> archive.prune(current.get(), gateway.view().stable()),
                        PRUNE_EVERY.toMillis(),
                        PRUNE_EVERY.toMillis(),
                        TimeUnit.MILLISECONDS);
        var _ = housekeeping.scheduleWithFixedDelay(this::lookAfterMarks, 1, 1, TimeUnit.SECONDS);
        if (options.sync() == SyncMode.EVERYSEC) {
            var _ = housekeeping.scheduleWithFixedDelay(this::syncNow, 1, 1, TimeUnit.SECONDS);
        }
        if (options.sync() != SyncMode.OS) {
            var _ = housekeeping.scheduleWithFixedDelay(this::syncPoints, 1, 1, TimeUnit.SECONDS);
        }
    }

    private void lookAfterMarks() {
        var incarnation = current.get();
        try {
            incarnation.marks().prune(incarnation.log().replayableFrom());
            if (options.sync() != SyncMode.OS) {
                incarnation.marks().sync();
            }
        } catch (IOException lost) {
            warnOfMarks(lost);
        }
    }

    private void syncPoints() {
        try {
            current.get().points().sync();
        } catch (IOException lost) {
            warnOfPoints(lost);
        }
    }

    private void lookAfterSpare() {
        var appended = appendedBytes.get();
        var grows =
                appended - appendedAtLook > options.segmentBytes() / QUICK_GROWTH && !diskFull();
        appendedAtLook = appended;
        var again = grows ? LOOK_OFTEN : LOOK_SELDOM;
        var _ =
                housekeeping.schedule(
                        () -> {
                            var incarnation = current.get();
                            runOrFail(incarnation, () -> lookAfterRoom(incarnation));
                            lookAfterSpare();
                        },
                        again.toMillis(),
                        TimeUnit.MILLISECONDS);
    }

    /// Deletes old files before the disk is full, and more of them when it is.
    private void lookAfterRoom(Incarnation incarnation) throws IOException {
        var reserve = reserve();
        measureGrowth(incarnation, reserve);
        cramped = archive.isCramped(incarnation);
        if (cramped || !incarnation.log().prepareSpare(reserve)) {
            archive.relieve(incarnation, gateway.view().stable(), appendedBytes.get());
        } else if (!incarnation.log().canGrow(reserve)) {
            archive.press(appendedBytes.get(), options.segmentBytes());
        } else {
            archive.relax();
        }
        makeRoom(incarnation);
    }

    private void measureGrowth(Incarnation incarnation, long reserve) throws IOException {
        growth = Math.max(0, (incarnation.log().free() - reserve) / 2 - options.segmentBytes());
    }

    /// The bytes that must stay free on the disk.
    private long reserve() {
        var appended = appendedBytes.get();
        var measured = memory;
        return archive.reserve(
                appended,
                measured.isPresent()
                        ? measured.getAsLong() + appended - appendedAtMemory
                        : Long.MAX_VALUE);
    }

    private void makeRoom(Incarnation incarnation) throws IOException {
        var full = !incarnation.log().prepareSpare(reserve()) && !restoreSpare(incarnation.log());
        if (full != diskFull) {
            diskFull = full;
            if (full) {
                LOG.warn("the disk is full: updates will be refused; reads and removals go on");
            } else {
                LOG.info("the disk has room again");
            }
        }
    }

    /// A start deletes the spare, which may have been the only room for removals. So the first
    /// spare may take the room of the next snapshot, which gets it back if it needs it.
    private boolean restoreSpare(OperationLog log) throws IOException {
        return !hasLackedSpare.getAndSet(true) && log.room() < removalRoom() && log.prepareSpare();
    }

    /// The bytes of the log that only removals may take on a full disk.
    private long removalRoom() {
        return options.segmentBytes() / 4;
    }

    private void sync(Incarnation incarnation) throws IOException {
        var began = System.nanoTime();
        incarnation.log().sync();
        var took = System.nanoTime() - began;
        syncs.add(took);
        var before = syncNanos;
        syncNanos = before + (took - before) / 16;
    }

    private void syncNow() {
        var incarnation = current.get();
        runOrFail(incarnation, () -> sync(incarnation));
        afterSync.run();
    }

    void afterEachSync(Runnable action) {
        afterSync = action;
    }

    /// Syncs the log in the background, without waiting for the next second.
    void syncSoon() {
        if (!isSyncWanted.getAndSet(true)) {
            housekeeping.execute(() -> {
                isSyncWanted.set(false);
                syncNow();
            });
        }
    }

    private void runOrFail(Incarnation incarnation, Archive.DiskWork work) {
        try {
            work.run();
        } catch (IOException | RuntimeException broken) {
            failed.accept(incarnation, broken);
        }
    }

    // --- the end

    /// Starts no more housekeeping. Running tasks are not interrupted.
    void close() {
        housekeeping.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        housekeeping.shutdown();
    }

    /// Waits until the housekeeping has ended, after [#close].
    void awaitEnd() throws IOException, InterruptedException {
        if (!housekeeping.awaitTermination(
                options.shutdownTimeout().toMillis(), TimeUnit.MILLISECONDS)) {
            throw new IOException("a sync has not ended within shutdown.timeout");
        }
    }
}
