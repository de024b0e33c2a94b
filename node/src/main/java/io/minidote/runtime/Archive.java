package io.minidote.runtime;

import static io.minidote.runtime.NodeLog.LOG;

import io.minidote.base.Bytes;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.VectorClock;
import io.minidote.codec.SavedCodec;
import io.minidote.replica.Action;
import io.minidote.state.LostWrites;
import io.minidote.state.Objects;
import io.minidote.state.SavedState;
import io.minidote.storage.DiskFull;
import io.minidote.storage.OperationLog;
import io.minidote.storage.Retention;
import io.minidote.storage.SnapshotDraft;
import io.minidote.storage.UnsharedUpdates;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/// Limits the space on disk: writes snapshots, and prunes the part of the log that they contain and
/// no member lacks.
///
/// The log shrinks only behind a new snapshot, and that needs room first. So as much as the next
/// snapshot may take stays free. When the disk has no room for more segments beside that, a
/// snapshot is written early, and the log keeps nothing for members that are away. If that does not
/// help, history goes, and the older snapshot, see [#relieve].
///
/// The thread of the loop says when. Snapshots are written by a thread of its own, and [#prune] may
/// be called by any.
///
/// That thread rests for two thirds of the time, because clients need the processors more. It does
/// not rest for `SAVE` or `BGSAVE`, on a nearly full disk, or when the node stops.
public final class Archive {

    private final RuntimeOptions options;
    private final BiConsumer<Incarnation, Throwable> failed;
    private final ExecutorService saving;
    private final SteadyClock clock;
    private final SnapshotPace pace = new SnapshotPace();
    private final SaveRequests requests = new SaveRequests();

    final ReportsWriter reports;

    /// Null unless the files lie in the heap.
    private final @Nullable HeapFiles inHeap;

    private final Retention retention;

    /// Time until the next attempt after a snapshot for which there was no room.
    private static final Duration RETRY_SNAPSHOT = Duration.ofSeconds(5);

    /// After a merge, earlier data of this size is worth a garbage collection.
    private static final long WORTH_COLLECTING = 16 << 20;

    /// The room for clocks and members in the snapshot of a merge.
    private static final int DRAFT_HEADER = 64 << 10;

    private volatile Action.KeepLog keptLog = Action.KeepLog.NOTHING;
    private volatile UnsharedUpdates unshared;
    private volatile boolean capturing;

    /// Whether the disk has no room for more segments, so that a snapshot is due.
    private volatile boolean pressed;

    /// Whether a snapshot was tried since the disk became full.
    private volatile boolean tried;

    /// Whether there was no room for a snapshot, and the prepared segment still exists.
    private final AtomicBoolean lacksRoom = new AtomicBoolean();

    private volatile Instant nextTry = Instant.EPOCH;
    private volatile long bytesAtSnapshot;
    private volatile long newestBytes;

    /// Bytes written of the snapshot in progress.
    private final AtomicLong written = new AtomicLong();

    private volatile long reserve;
    private volatile boolean givesUp;
    private volatile boolean isEnding;

    private volatile Optional<Instant> savedAt = Optional.empty();

    /// Number of transactions in the newest snapshot.
    private volatile long savedTransactions;

    private volatile long snapshotBytes;
    private volatile long heldBack;

    /// The cluster's time of day at the latest step. History ages by it, because this machine's
    /// clock may be ahead.
    private volatile Instant timeOfDay = Instant.EPOCH;

    // Only the thread of the loop knows the rest.

    private CompletableFuture<Void> saver = CompletableFuture.completedFuture(null);
    private Instant nextAt;
    private final SnapshotThreshold threshold;

    /// The replica's number of changed elements at the newest snapshot.
    private long changesAtSnapshot;

    /// The snapshot of the merge in progress. No other snapshot is due meanwhile.
    private @Nullable SnapshotDraft draft;

    /// @param failed receives errors that stop the node, with the incarnation in which they
    ///   occurred
    Archive(
            RuntimeOptions options,
            boolean isInHeap,
            SteadyClock clock,
            BiConsumer<Incarnation, Throwable> failed) {
        this.options = options;
        this.clock = clock;
        unshared = UnsharedUpdates.allOf(options.node(), options.isEdge() && !isInHeap);
        this.failed = failed;
        inHeap = isInHeap ? new HeapFiles(options.memory().guest()) : null;
        retention = isInHeap ? HeapFiles.retention(options.retention()) : options.retention();
        threshold =
                new SnapshotThreshold(
                        options.snapshotLogBytes(), options.scalesSnapshotLog(), clock.now());
        saving =
                Executors.newSingleThreadExecutor(
                        Thread.ofPlatform().daemon().name(options.thread("snapshot")).factory());
        nextAt = clock.now().plus(options.snapshotEvery());
        reports = new ReportsWriter(options.thread("reports"));
    }

    // --- asked by any thread

    /// When the newest snapshot was written, if one was since the start.
    public Optional<Instant> savedAt() {
        return savedAt;
    }

    /// Number of transactions in the newest snapshot written since the start.
    public long savedTransactions() {
        return savedTransactions;
    }

    /// Size of the newest snapshot; 0 if there is none.
    public long newestBytes() {
        return newestBytes;
    }

    /// Whether a snapshot is being written, or has been asked for.
    public boolean isSaving() {
        return requests.areWaiting() || capturing;
    }

    /// Asks for a snapshot of all updates so far. The result completes when it is on disk.
    CompletableFuture<Void> request() {
        var done = requests.add();
        pace.hurry();
        return done;
    }

    /// Bytes of the snapshots on disk.
    public long snapshotBytes() {
        return snapshotBytes;
    }

    /// Bytes of the log that are kept only because a member lacks some of their updates.
    public long heldBack() {
        return heldBack;
    }

    // --- when

    /// An incarnation begins.
    ///
    /// @param appended how many bytes have been appended in all incarnations
    void begin(Incarnation incarnation, long appended) throws IOException {
        bytesAtSnapshot = appended - incarnation.replayedBytes();
        changesAtSnapshot = 0;
        countSnapshots(incarnation);
        keptLog = Action.KeepLog.NOTHING;
        warnOfSmallDisk(incarnation.log());
    }

    /// Where the log's files leave no room for data, deletions can't help once the disk is full.
    private void warnOfSmallDisk(OperationLog log) {
        var room = largestSnapshot(log);
        if (room.isPresent() && room.getAsLong() < options.transactionBytes()) {
            LOG.warn(
                    "the disk has room for {} of data, less than one transaction may have, beside the"
                            + " log with files of {}: updates will be refused. Give the disk more"
                            + " room, or set log.segment.bytes to less",
                    Readable.bytes(room.getAsLong()),
                    Readable.bytes(options.segmentBytes()));
        }
    }

    private void countSnapshots(Incarnation incarnation) throws IOException {
        snapshotBytes = incarnation.snapshots().bytes();
        newestBytes = incarnation.snapshots().newestBytes();
        savedTransactions = incarnation.snapshots().newestIndex();
    }

    /// Whether anything was appended that no snapshot has.
    boolean lacks(long appended) {
        return appended > bytesAtSnapshot;
    }

    void noteWeight(long bytes) {
        if (inHeap != null) {
            inHeap.noteWeight(bytes);
        }
    }

    /// Whether a snapshot is due. A node in memory waits here if it writes faster than its
    /// snapshot.
    boolean due(Incarnation incarnation, long appended, Instant now) {
        var changes = incarnation.replica().changedElements() - changesAtSnapshot;
        var much = threshold.isReached(appended - bytesAtSnapshot, changes, newestBytes, now);
        var late = lacks(appended) && !now.isBefore(nextAt);
        var early = lacks(appended) && pressed;
        var isAsked = requests.areWaiting();
        var isDue = (much || late || early) && !now.isBefore(nextTry);
        if (inHeap != null) {
            var log = appended - bytesAtSnapshot;
            if (capturing && inHeap.isOutrun(log)) {
                var _ = options.memory().awaitSnapshot();
            }
            isDue = !capturing && inHeap.admits(isDue, !now.isBefore(nextTry), newestBytes, log);
        }
        if (capturing || draft != null || !(isAsked || isDue)) {
            return false;
        }
        capturing = true;
        requests.begin();
        if (!early && !isAsked && inHeap == null) {
            pace.relax();
        }
        pressed = false;
        nextAt = now.plus(options.snapshotEvery());
        return true;
    }

    // --- snapshots

    /// Lets the snapshot in progress continue without rests.
    void hurry() {
        pace.hurry();
    }

    void save(Incarnation incarnation, SavedState saved, long appended) throws IOException {
        if (inHeap != null) {
            incarnation.log().endSegment();
        }
        var before = bytesAtSnapshot;
        var lost = incarnation.replica().lostWrites();
        changesAtSnapshot = incarnation.replica().changedElements();
        bytesAtSnapshot = appended;
        saver =
                CompletableFuture.runAsync(
                        () -> {
                            try {
                                incarnation.log().sync();
                                LostList.store(incarnation.logFolder(), lost);
                                write(incarnation, saved);
                                LOG.atLevel(inHeap == null ? Level.INFO : Level.DEBUG)
                                        .log(
                                                "wrote a snapshot of the first {} frames",
                                                saved.appends());
                                tried = true;
                                if (inHeap != null
                                        && retention.equals(retention.withoutHistory())) {
                                    var _ = incarnation.snapshots().keepNewest();
                                }
                                prune(incarnation, saved.view().stable());
                                requests.end(null);
                                if (!incarnation.log().prepareSpare(reserve)) {
                                    makeRoom(incarnation, saved.view().stable(), reserve);
                                }
                            } catch (DiskFull full) {
                                LOG.warn("no room for a snapshot: {}", full.getMessage());
                                lacksRoom.set(true);
                                requests.end(full);
                                bytesAtSnapshot = before;
                                nextTry = clock.now().plus(RETRY_SNAPSHOT);
                            } catch (CancellationException givenUp) {
                                if (isEnding) {
                                    LOG.warn("gave up a snapshot: shutdown.timeout is over");
                                } else {
                                    LOG.info("gave up a snapshot that is no longer needed");
                                }
                            } catch (Throwable broken) { // the node must hear of anything
                                failed.accept(incarnation, broken);
                            } finally {
                                tried = true;
                                pace.hurry();
                                capturing = false;
                            }
                        },
                        saving);
        options.memory().reportSnapshot(saver, pace::hurry);
        saving.execute(this::requestCollection);
    }

    /// Until the view of a snapshot is known to be gone, updates take a quarter longer.
    private void requestCollection() {
        if (!isEnding) {
            OldVersions.collect();
        }
    }

    void write(Incarnation incarnation, SavedState saved) throws IOException {
        var began = clock.now();
        var worked = SnapshotPace.workNanos();
        try {
            incarnation
                    .snapshots()
                    .write(saved.appends(), file -> SavedCodec.write(saved, abortable(file)));
            threshold.wrote(
                    began, clock.now(), Duration.ofNanos(SnapshotPace.workNanos() - worked));
            wrote(incarnation);
        } finally {
            written.set(0);
        }
    }

    private void wrote(Incarnation incarnation) throws IOException {
        countSnapshots(incarnation);
        savedAt = Optional.of(Instant.now());
    }

    private SavedCodec.Sink abortable(SavedCodec.Sink file) {
        return new SavedCodec.Sink() {
            private long workBegan = System.nanoTime();
            private long worked = SnapshotPace.workNanos();

            @Override
            public void chunk(Bytes chunk) {
                rest();
                written.addAndGet(chunk.length());
                file.chunk(chunk);
            }

            @Override
            public void early(ByteBuffer piece) {
                rest();
                written.addAndGet(piece.remaining());
                file.early(piece);
            }

            private void rest() {
                // The work includes writing the chunk before.
                pace.restAfter(SnapshotPace.workNanos() - worked, System.nanoTime() - workBegan);
                if (givesUp) {
                    throw new CancellationException();
                }
                workBegan = System.nanoTime();
                worked = SnapshotPace.workNanos();
            }
        };
    }

    /// Writes objects of a merged state in the background, and then runs `done`.
    void draft(Incarnation incarnation, List<Objects.Entry<?, ?, ?>> objects, Runnable done) {
        var open = openDraft(incarnation);
        later(
                incarnation,
                () -> {
                    open.add(objects);
                    done.run();
                });
    }

    /// Takes a received state as the snapshot of the next [#adopt].
    void keep(SnapshotDraft received) {
        draft = received;
    }

    private SnapshotDraft openDraft(Incarnation incarnation) {
        if (draft == null) {
            pace.hurry();
            draft = new SnapshotDraft(incarnation.snapshots(), DRAFT_HEADER);
        }
        return draft;
    }

    interface DiskWork {
        void run() throws IOException;
    }

    private void later(Incarnation incarnation, DiskWork work) {
        saver =
                CompletableFuture.runAsync(
                        () -> {
                            try {
                                work.run();
                            } catch (Throwable broken) { // the node must hear of anything
                                failed.accept(incarnation, broken);
                            }
                        },
                        saving);
    }

    void dropDraft() {
        var open = draft;
        draft = null;
        if (open != null) {
            saver =
                    CompletableFuture.runAsync(
                            () -> {
                                try {
                                    open.drop();
                                } catch (IOException left) {
                                    LOG.warn(
                                            "the next start deletes the file of an abandoned merge: {}",
                                            left.getMessage());
                                }
                            },
                            saving);
        }
    }

    /// Writes a state that was merged with another replica's, and drops a snapshot in progress: the
    /// log continues from the merged state only.
    ///
    /// @return whether there was room; if not, the log and the snapshots are as they were
    boolean adopt(Incarnation incarnation, SavedState saved, LostWrites.Saved lost, long appended)
            throws IOException {
        stopSaving();
        var earlierBytes = newestBytes + appended - bytesAtSnapshot;
        incarnation.log().sync();
        try {
            if (!incarnation.log().prepareSpare()) {
                LOG.warn("no room for the log behind the state of another node");
                return false;
            }
            if (draft != null && draft.complete(saved)) {
                wrote(incarnation);
            } else {
                write(incarnation, saved);
            }
            draft = null;
        } catch (DiskFull full) {
            LOG.warn("no room for the state of another node: {}", full.getMessage());
            return false;
        }
        LostList.store(incarnation.logFolder(), lost);
        incarnation.log().adopt(saved.appends(), saved.view().clock());
        later(incarnation, () -> incarnation.snapshots().deleteBefore(saved.appends()));
        bytesAtSnapshot = appended;
        changesAtSnapshot = incarnation.replica().changedElements();
        if (earlierBytes >= WORTH_COLLECTING) {
            OldVersions.collectSoon();
        }
        LOG.info("put the state of another node on disk, merged with what was here");
        return true;
    }

    // --- room

    /// Bytes that must stay free on the disk for the next snapshot.
    ///
    /// @param data bytes of the data in memory, which are more than those of its snapshot
    long reserve(long appended, long data) {
        var grown = newestBytes + appended - bytesAtSnapshot;
        reserve = Math.max(0, Math.min(data, grown) - written.get()) + margin();
        return reserve;
    }

    /// Room for small files, for the file system itself, and for appends between two checks.
    private long margin() {
        return options.segmentBytes() / 16;
    }

    /// Whether the data must not grow: its next two snapshots would not fit beside the shortest
    /// log.
    boolean isCramped(Incarnation incarnation) throws IOException {
        var log = incarnation.log();
        var snapshots = snapshotBytes + written.get();
        // Data in the room of a missing spare could leave the log without a next segment for good.
        // A disk that never has room for two segments can only fill the first.
        var besideTwoSegments = log.affordable(0) + snapshots;
        var available = log.free() + snapshots;
        if (besideTwoSegments > 0) {
            available = Math.min(available, besideTwoSegments);
        }
        return available < reserve + Math.max(reserve, newestBytes);
    }

    /// The largest snapshot for which the disk has room, beside its successor and the last two
    /// segments of the log. Updates are accepted up to that size.
    ///
    /// @return empty if the disk has no known limit
    public OptionalLong largestSnapshot(OperationLog log) {
        try {
            var both = log.affordable(2 * margin()) + snapshotBytes + written.get();
            return log.free() >= OperationLog.UNLIMITED
                    ? OptionalLong.empty()
                    : OptionalLong.of(Math.max(0, both / 2));
        } catch (IOException unknown) {
            return OptionalLong.empty();
        }
    }

    /// The report of this node's room to its peers.
    PeerMessage.Capacity capacity(OperationLog log, long memory) {
        return new PeerMessage.Capacity(memory, largestSnapshot(log).orElse(Long.MAX_VALUE));
    }

    /// Whether the next snapshot needs the room of the prepared segment. True only once.
    boolean wantsRoomOfSpare() {
        return lacksRoom.get() && lacksRoom.getAndSet(false);
    }

    /// The log is running out of room. A snapshot is due, unless one has just been written.
    void press(long appended, long segmentBytes) {
        pressed = appended - bytesAtSnapshot >= segmentBytes / 2;
    }

    /// The disk has room.
    void relax() {
        pressed = false;
        tried = false;
        lacksRoom.set(false);
    }

    /// Makes room on a full disk. A snapshot is due in any case, and may be enough.
    void relieve(Incarnation incarnation, VectorClock stable, long appended) throws IOException {
        pressed = true;
        prune(incarnation, stable);
        if (!capturing && (tried || !lacks(appended)) && !incarnation.log().canGrow(reserve)) {
            makeRoom(incarnation, stable, reserve);
        }
    }

    /// Makes room for the file of a peer's state, and for the snapshot of its merge.
    void expectState(Incarnation incarnation, VectorClock stable, long bytes) throws IOException {
        var needed = bytes + Math.max(bytes, reserve);
        if (!incarnation.log().canGrow(needed)) {
            prune(incarnation, stable, retention, needed);
        }
        if (incarnation.log().free() < needed) {
            makeRoom(incarnation, stable, needed);
        }
    }

    /// Deletes history first, and then every snapshot but the newest.
    ///
    /// @param needed the bytes that are to be free
    private void makeRoom(Incarnation incarnation, VectorClock stable, long needed)
            throws IOException {
        prune(incarnation, stable, retention.withoutHistory(), needed);
        if (!incarnation.log().canGrow(needed) && incarnation.snapshots().keepNewest()) {
            LOG.info("the disk is nearly full: only the newest snapshot is kept");
            prune(incarnation, stable, retention, needed);
            nextTry = Instant.EPOCH;
        }
    }

    // --- pruning

    void noteTime(Instant timeOfDay) {
        this.timeOfDay = timeOfDay;
    }

    void keep(Action.KeepLog log) {
        keptLog = log;
    }

    void keep(UnsharedUpdates updates) {
        unshared = unshared.then(updates);
    }

    /// Deletes unneeded snapshots, and the part of the log that all members have, or that has
    /// exceeded its limits.
    void prune(Incarnation incarnation, VectorClock stable) {
        prune(incarnation, stable, retention, reserve);
    }

    private void prune(Incarnation incarnation, VectorClock stable, Retention kept, long needed) {
        if (options.memory().isMerging()) {
            return; // it reads the log
        }
        try {
            var from =
                    incarnation
                            .snapshots()
                            .prune(
                                    kept,
                                    incarnation.log()::bytesFrom,
                                    incarnation.marks().times(),
                                    timeOfDay);
            countSnapshots(incarnation);
            var atMost = incarnation.log().affordable(needed);
            var pruned =
                    incarnation
                            .log()
                            .prune(kept.during(keptLog).sparing(unshared), from, stable, atMost);
            heldBack = pruned.heldBack();
            if (pruned.segments() > 0 && inHeap == null) {
                LOG.info("pruned {} segments of the log", pruned.segments());
            }
        } catch (IOException | RuntimeException broken) {
            failed.accept(incarnation, broken);
        }
    }

    // --- the end

    /// Abandons the snapshot in progress.
    void giveUp() {
        dropDraft();
        stopSaving();
        reports.await();
    }

    private void stopSaving() {
        givesUp = true;
        pace.hurry();
        saver.join();
        givesUp = false;
        requests.postpone();
        capturing = false;
    }

    /// Waits until the snapshot in progress is finished, at most for this time. The node stops.
    void await(Duration atMost) throws InterruptedException {
        isEnding = true;
        var until = clock.now().plus(atMost);
        reports.await(atMost);
        dropDraft();
        pace.hurry();
        try {
            saver.get(
                    Math.max(0, Duration.between(clock.now(), until).toMillis()),
                    TimeUnit.MILLISECONDS);
        } catch (TimeoutException tooLong) {
            giveUp();
        } catch (ExecutionException broken) {
            throw new IllegalStateException(broken.getCause());
        }
    }

    /// Abandons the snapshot in progress, and writes no more.
    void close() {
        dropDraft();
        givesUp = true;
        pace.hurry();
        saving.shutdown();
        requests.close();
    }
}
