package io.minidote.memory;

import io.minidote.budget.Claim;
import io.minidote.budget.MemoryBudget;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Decides when updates must wait for memory.
///
/// They wait while tables have too many old versions, or while the heap is nearly as full as the
/// budget allows. A garbage collection or the end of a reader cures both. If neither helps, the
/// data itself takes the memory. Then it may not grow, and updates continue, so that clients can
/// remove keys.
///
/// Data stops growing before the heap is full, because an equal node needs room to load a copy.
///
/// The writer reports its tables, and a server reports the process. Without a server's reports no
/// update waits, and a [GuestGuard] limits the node instead. Times are those of [System#nanoTime].
public final class MemoryGuard {

    /// Updates are refused when a pause has lasted this long.
    public static final Duration PATIENCE = Duration.ofSeconds(30);

    /// A pause without a known reader ends after this time and [#COLLECTIONS].
    private static final long FUTILE_NANOS = Duration.ofSeconds(3).toNanos();

    /// The first may have begun before the pause, and a table frees some records only after two.
    private static final int COLLECTIONS = 3;

    private static final long MIB = 1 << 20;

    /// An update is large from this size on.
    public static final long LARGE = 2 * MIB;

    /// A large update is copied for the log, for the peers, and for a snapshot.
    static final int COPIES = 3;

    /// The room for these copies stays free for this time.
    private static final long LARGE_NANOS = Duration.ofSeconds(10).toNanos();

    private static final int SNAPSHOT_SECONDS = 10;

    private record Snapshot(Future<?> end, Runnable hurry) {}

    private final MemoryPlan plan;
    private final long oldRoom;
    private final LongConsumer limitData;
    private final BooleanSupplier evicts;
    private volatile @Nullable GuestGuard guest;

    private volatile @Nullable MemoryUse use;
    private final AtomicReference<@Nullable Snapshot> snapshot = new AtomicReference<>();
    private volatile boolean isPaused;
    private volatile boolean isScarce;
    private volatile boolean isExhausted;
    private volatile boolean isHeapTight;
    private volatile boolean needsRoom;
    private volatile long pausedAt;
    private long pausedNanos;

    private Data data = new Data(0, 0, 0, 0, false);
    private volatile boolean isMerging;

    private boolean clientReads;
    private boolean isFull;

    /// The least weight since the heap last had room for more data.
    private long weightWithRoom;

    /// The old versions, and the lack of heap, that a pause could not cure.
    private long toleratedOld;

    private long toleratedLack;

    /// The begin of the pause, the end of its last reader, or the latest shrinking of the tables.
    private long hopefulAt;

    private long tablesThen;

    /// The collections since then.
    private int collections;

    /// The size of the largest recent update, and its time.
    private long largest;

    private long largestAt;

    private @Nullable String brokenInvariant;

    /// @param oldRoom the room for old versions in tables
    /// @param limitData receives the weight beyond which the data may not grow, or [Long#MAX_VALUE]
    /// @param evicts whether the node evicts keys beyond that weight
    public MemoryGuard(
            MemoryPlan plan, long oldRoom, LongConsumer limitData, BooleanSupplier evicts) {
        this.evicts = evicts;
        this.plan = plan;
        this.oldRoom = oldRoom;
        this.limitData = limitData;
    }

    /// Sets the guard of a node that is embedded in a program.
    public void shareHeap(GuestGuard guard) {
        guest = guard;
    }

    /// Empty in a server.
    public Optional<GuestGuard> guest() {
        return Optional.ofNullable(guest);
    }

    /// The state of the writer.
    ///
    /// @param weight of the data
    /// @param old the bytes of replaced records in tables
    /// @param free the bytes of free blocks in tables
    /// @param returning the bytes of tables that collections will return to the system
    /// @param hasReader whether a snapshot, a state transfer or a transaction keeps old versions
    public record Data(long weight, long old, long free, long returning, boolean hasReader) {}

    /// Reports the begin of a snapshot.
    ///
    /// @param hurry ends its rests
    public void reportSnapshot(Future<?> end, Runnable hurry) {
        snapshot.set(new Snapshot(end, hurry));
    }

    /// Waits for the snapshot in progress, and returns whether one has ended since the last call.
    /// Only the first caller waits for a slow one.
    public boolean awaitSnapshot() {
        var awaited = snapshot.get();
        if (awaited == null) {
            return false;
        }
        awaited.hurry().run();
        try {
            var _ = awaited.end().get(SNAPSHOT_SECONDS, TimeUnit.SECONDS);
            return true;
        } catch (ExecutionException | TimeoutException _) {
            return false;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            snapshot.compareAndSet(awaited, null);
        }
    }

    /// Reports the begin or the end of a merge in place, or of a reload.
    public void reportMerge(boolean isRunning) {
        isMerging = isRunning;
    }

    /// Whether the node drops its data for a merge in place or a reload. All readers must end.
    public boolean isMerging() {
        return isMerging;
    }

    public synchronized void reportData(Data reported, long now) {
        data = reported;
        var embedded = guest;
        if (embedded != null) {
            embedded.reportData(reported.weight());
        }
        decide(now);
    }

    /// @param hasReader whether a backup keeps old versions
    public synchronized void reportProcess(MemoryUse measured, boolean hasReader, long now) {
        use = measured;
        clientReads = hasReader;
        decide(now);
    }

    /// Announces a [large][#LARGE] update, which may begin a pause.
    ///
    /// @return false if it does not fit, and no pause would change that
    public synchronized boolean announce(long bytes, long now) {
        var embedded = guest;
        if (embedded != null && use == null) {
            return embedded.hasRoom(COPIES * bytes);
        }
        if (bytes >= largest) {
            largest = bytes;
            largestAt = now;
            decide(now);
        }
        var measured = use;
        return measured == null || isPaused || !isFull || fits(bytes, measured, 0);
    }

    private boolean fits(long update, MemoryUse measured, long spare) {
        return measured.content() + 2 * update + spare < plan.headroom(measured).utmost();
    }

    /// Reports the end of a collection of the whole heap.
    public synchronized void reportCollection() {
        collections++;
    }

    /// Sets all flags from the latest reports. [#checkInvariants] states their relations.
    private void decide(long now) {
        var measured = use;
        if (measured == null) {
            return;
        }
        var room = plan.headroom(measured);
        var free = room.spare();
        var ceiling = room.ceiling();
        if (now - largestAt > LARGE_NANOS) {
            largest = 0;
        }
        var needed = measured.content() + Math.max(free, free / 2 + COPIES * largest);
        var lack = Math.max(needed, measured.heap() - plan.margin() / 2) - ceiling;
        var old = data.old();
        // Caches and background jobs give way to data.
        var forData =
                room.limit(Claim.MERGE) - measured.content() + ProcessMemory.BUDGET.heldInAll();
        // The content tells little beside a reader, so the growth is only slowed then.
        var hasWaited = isPaused && hasReader() && now - pausedAt >= FUTILE_NANOS;
        weightWithRoom =
                forData >= 0 || hasWaited ? data.weight() : Math.min(weightWithRoom, data.weight());
        // The content includes a large update that waits.
        var hasOutgrown =
                !isFull && data.weight() > weightWithRoom + free / 8 && largest <= free / 2;

        if (!isPaused || hasReader() || measured.tables() < tablesThen - MIB) {
            tablesThen = measured.tables();
            hopefulAt = now;
            collections = 0;
        } else if (collections >= COLLECTIONS && now - hopefulAt >= FUTILE_NANOS) {
            // The room for the copies of one large update is no reason to limit the data.
            var fitsAlone = largest > free / 2 && fits(largest, measured, free / 2);
            // A cache keeps its weight while its new values take more heap.
            var mustShrink =
                    evicts.getAsBoolean()
                            && largest <= free / 2
                            && measured.content() + free > ceiling;
            tolerate(old, lack, free, fitsAlone, mustShrink);
        }
        toleratedOld = Math.min(toleratedOld, old);
        toleratedLack = Math.min(toleratedLack, Math.max(0, lack) + free / 2);
        if (isFull && needed + free < ceiling && forData > free / 2) {
            isFull = false;
            toleratedLack = 0;
            limitData.accept(Long.MAX_VALUE);
        }
        // A pause ends only with some room, or the next one would begin at once.
        var spare = isPaused && needed + free / 4 > ceiling + toleratedLack;
        pause(
                old - toleratedOld > oldRoom
                        || lack > toleratedLack
                        || spare
                        || hasOutgrown && !isFull,
                now);
        needsRoom = needed + 2 * free > ceiling;
        isScarce =
                isPaused
                        || old - toleratedOld > oldRoom / 2
                        || needsRoom && data.returning() > free / 8;
        // The budget has a margin above the ceiling, but the JVM's limit has none.
        var mostContent = Math.min(ceiling, measured.largestHeap() - free);
        isExhausted = isFull && measured.content() > mostContent;
        isHeapTight = needed + free > ceiling || hasOutgrown;
        checkInvariants(lack);
    }

    private void checkInvariants(long lack) {
        check(isPaused || lack <= toleratedLack, "updates run only within the tolerated lack");
        check(
                isPaused || data.old() - toleratedOld <= oldRoom,
                "updates run only while old versions have room");
        check(!isPaused || isScarce, "a pause asks for the collections that end it");
        check(!isExhausted || isFull, "clients are limited before peers are");
        check(toleratedOld <= data.old(), "only existing old versions are tolerated");
        check(toleratedLack >= 0, "a tolerance never causes a pause");
        check(weightWithRoom <= data.weight(), "growth counts from the least weight");
    }

    /// Only logs the first violation: no data depends on these flags, and each report renews them.
    private void check(boolean holds, String invariant) {
        if (!holds && brokenInvariant == null) {
            brokenInvariant = invariant;
            LoggerFactory.getLogger(MemoryGuard.class)
                    .warn("please report this broken invariant: {} ({}, {})", invariant, data, use);
        }
    }

    synchronized Optional<String> brokenInvariant() {
        return Optional.ofNullable(brokenInvariant);
    }

    private boolean hasReader() {
        return data.hasReader() || isMerging || clientReads;
    }

    private void tolerate(long old, long lack, long free, boolean mayGrow, boolean mustShrink) {
        if (old - toleratedOld > oldRoom) {
            toleratedOld = old - oldRoom / 4;
            return;
        }
        toleratedLack = lack < -free / 4 ? 0 : Math.max(0, lack) + free / 2;
        if ((!isFull || mustShrink) && !mayGrow) {
            isFull = true;
            limitData.accept(Math.max(MIB, data.weight() - (mustShrink ? data.weight() / 4 : 0)));
        }
    }

    private void pause(boolean wanted, long now) {
        if (wanted && !isPaused) {
            pausedAt = now;
            isPaused = true;
        } else if (!wanted && isPaused) {
            pausedNanos += now - pausedAt;
            isPaused = false;
        }
    }

    /// Whether updates wait for nothing but a garbage collection.
    public synchronized boolean awaitsCollection() {
        return isPaused && !hasReader() && collections < COLLECTIONS;
    }

    /// Whether the data may not grow, because the process has no room.
    public synchronized boolean isFull() {
        return isFull;
    }

    /// Whether the updates of clients wait.
    public boolean isPaused() {
        return isPaused;
    }

    /// Whether they have waited for longer than [#PATIENCE].
    public boolean isOverdue(long now) {
        return hasPausedFor(PATIENCE, now);
    }

    public boolean hasPausedFor(Duration time, long now) {
        return isPaused && now - pausedAt > time.toNanos();
    }

    /// Whether the updates of peers are dropped. Their origins send them again.
    public boolean holdsBackPeers() {
        var embedded = guest;
        return isPaused || isExhausted || embedded != null && embedded.holdsBackPeers();
    }

    /// Whether the heap has room for a client's update behind `queued` bytes of others.
    public boolean admitsClient(long queued) {
        var embedded = guest;
        return embedded == null || embedded.admitsClient(queued);
    }

    /// Whether the heap has room for more updates of peers behind `queued` bytes of them. Queued
    /// updates are applied even during a pause, and a long value can take twice its size in the
    /// heap.
    public boolean hasRoomBehind(long queued) {
        var embedded = guest;
        if (embedded != null && !embedded.admitsPeer(queued)) {
            return false;
        }
        var measured = use;
        return queued < LARGE
                || measured == null
                || measured.content() + COPIES * queued
                        < plan.headroom(measured).limit(Claim.BACKGROUND);
    }

    /// Whether readers should hurry, and garbage should be collected.
    public boolean isScarce() {
        return isScarce;
    }

    /// Whether tables and buffers should return memory, before updates have to wait for it.
    public boolean needsRoom() {
        var embedded = guest;
        return needsRoom || embedded != null && embedded.needsRoom();
    }

    /// Whether the garbage between live objects must be freed, too.
    public boolean isHeapTight() {
        return isHeapTight;
    }

    /// Empty unless a server measures the process.
    public synchronized Optional<Report> report(long now) {
        var paused = Duration.ofNanos(pausedNanos + (isPaused ? now - pausedAt : 0));
        return Optional.ofNullable(use)
                .map(measured ->
                        new Report(
                                plan.total(),
                                measured,
                                data.old(),
                                data.free(),
                                ProcessMemory.BUDGET.held(),
                                paused,
                                isFull));
    }

    /// @param oldVersions the bytes of replaced records in tables
    /// @param freeBlocks the bytes of free blocks in tables
    /// @param held the bytes of the heap in accounts
    /// @param paused the time for which updates have waited since the start
    /// @param isFull whether the data may not grow, because the process has no room
    public record Report(
            long total,
            MemoryUse use,
            long oldVersions,
            long freeBlocks,
            Map<MemoryBudget.Holder, Long> held,
            Duration paused,
            boolean isFull) {}
}
