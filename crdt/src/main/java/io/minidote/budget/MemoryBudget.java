package io.minidote.budget;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Tells whether the process has memory for a [Claim]. For any thread.
///
/// It measures, because weights show neither garbage, nor free blocks, nor the regions that large
/// values fill. A server measures its whole process. In other programs only the heap is a limit.
/// The queues of the links, the mailbox and the buffers of indexing have fixed limits, and count
/// only as measured heap.
public final class MemoryBudget {

    /// A process grows by less than this between two regular measurements.
    private static final long AMPLE = 1L << 30;

    /// The holders of [accounts][Account].
    public enum Holder {
        SCRIPTS,
        FOLLOWERS,
        TAIL,
        WAITING,
        SEARCH_RESULTS,
        SEARCH_GRAPHS
    }

    private final Supplier<@Nullable Shortage> writer;
    private final long[] held = new long[Holder.values().length];

    /// The bytes that requests were promised, and that no measurement includes yet.
    private long reserved;

    private volatile Heap heap;
    private volatile Supplier<@Nullable Consumer<Runnable>> postponement = () -> null;

    /// A budget for threads that may all wait for a collection.
    public MemoryBudget(Heap heap) {
        this(heap, () -> null);
    }

    /// @param writer gives null unless the calling thread steps a replica. That thread is spared
    ///   all waits, whichever work it does
    public MemoryBudget(Heap heap, Supplier<@Nullable Shortage> writer) {
        this.heap = heap;
        this.writer = writer;
    }

    public Heap heap() {
        return heap;
    }

    /// Replaces the heap when the process turns out to be a server or an embedding program. Caches
    /// and buffers that exist keep their limits.
    public void use(Heap ofProcess) {
        heap = ofProcess;
    }

    /// Whether [#collect] has an effect.
    public boolean collects() {
        return heap.collects();
    }

    /// Lets [#fits] postpone the request that runs on the calling thread, as [#tryReserve] does.
    public void postponeWith(Supplier<@Nullable Consumer<Runnable>> ofThisThread) {
        postponement = ofThisThread;
    }

    /// The largest heap for which the process has memory. Caches and buffers take their limits from
    /// it, because the JVM's limit follows the machine.
    public long size() {
        return heap.size();
    }

    /// The heap that stays free for the collector and for small requests.
    public long reserve() {
        return Headroom.reserve(size());
    }

    public void collect() {
        heap.collect();
    }

    private Headroom headroom() {
        var known = heap.latest();
        return known != null
                ? known
                : new Headroom(
                        heap.largest(), size(), 0, Math.min(size() / 8, 32 << 20), heap.used());
    }

    /// The bytes that a claim may take without a collection.
    public long free(Claim claim) {
        return switch (claim) {
            case REQUEST -> headroom().limit(claim) - heap.used();
            // Only a server can tell new garbage from content.
            case BACKGROUND -> heap.latest() == null ? size() : free(claim, headroom());
            case MERGE, MERGE_IN_PLACE -> {
                var measured = heap.measure();
                yield free(claim, measured == null ? headroom() : measured);
            }
        };
    }

    private static long free(Claim claim, Headroom room) {
        return room.limit(claim) - room.content();
    }

    /// Whether `bytes` more fit. Garbage is collected before a refusal, except for
    /// [Claim#BACKGROUND].
    public boolean fits(Claim claim, long bytes) {
        var known = heap.latest();
        var isAmple = claim == Claim.MERGE && known != null && bytes <= free(claim, known) - AMPLE;
        return isAmple || bytes <= room(claim, bytes, postponement.get());
    }

    /// Promises bytes to a request until their [#release], if they fit beside all other promises.
    ///
    /// @param later gets the collection of the whole heap, if that may help. If it is null, any
    ///   thread but a writer waits for the collection
    public boolean tryReserve(long bytes, @Nullable Consumer<Runnable> later) {
        while (true) {
            var needed = reserved() + bytes;
            if (needed > room(Claim.REQUEST, needed, later)) {
                return false;
            }
            synchronized (this) {
                if (reserved + bytes <= needed) {
                    reserved += bytes;
                    return true;
                }
            }
        }
    }

    public synchronized void release(long bytes) {
        reserved -= bytes;
    }

    public synchronized long reserved() {
        return reserved;
    }

    /// After a collection there must be some more room, or each check would collect.
    private long room(Claim claim, long needed, @Nullable Consumer<Runnable> later) {
        var free = free(claim);
        if (needed <= free || claim == Claim.BACKGROUND) {
            return free;
        }
        var slack = claim == Claim.REQUEST ? reserve() / 2 : headroom().spare() / 4;
        if (needed >= size() - reserve()) {
            return free - slack;
        }
        if (!heap.collects()) {
            return heap.hasRoom(needed) ? needed : free - slack;
        }
        var shortage = writer.get();
        if (later == null && shortage != null) {
            return room(claim, needed, shortage::report);
        }
        // A young collection stops all threads for a moment, whichever of them asks for it.
        if (later != null || claim == Claim.REQUEST && needed <= freeOfSurvivors(claim) - slack) {
            heap.collectYoung();
            free = freeOfSurvivors(claim) - slack;
            if (needed <= free) {
                return free;
            }
        }
        Runnable relief = () -> relieve(claim == Claim.REQUEST ? needed : Long.MAX_VALUE);
        if (later != null) {
            later.accept(relief);
            return free;
        }
        relief.run();
        return freeOfSurvivors(claim) - slack;
    }

    /// Frees all garbage, which may take seconds. A modest request also waits for the snapshot in
    /// progress: beside one, a few updates can copy most leaves of a large collection.
    private void relieve(long needed) {
        collect();
        if (needed <= size() / 4
                && needed > freeOfSurvivors(Claim.REQUEST) - reserve() / 2
                && heap.awaitSnapshot()) {
            collect();
        }
    }

    /// The room without the newest objects. Other threads can fill the heap with garbage again
    /// right after a collection.
    private long freeOfSurvivors(Claim claim) {
        var measured = heap.measure();
        return measured == null ? free(claim) : free(claim, measured);
    }

    /// The room for a whole request whose size is estimated before it begins. An eighth of the heap
    /// needs no measurement, so a program that embeds a node rarely takes a trial.
    ///
    /// @param taken the share of `needed` that the request has allocated already
    public long roomForRequest(long needed, long taken) {
        return Math.max(
                size() / 8,
                needed <= size() / 8 ? 0 : taken + room(Claim.REQUEST, needed - taken, null));
    }

    /// @param limit the most that the account may hold
    public Account open(Holder holder, long limit) {
        return new Account(this, holder, limit);
    }

    synchronized void count(Holder holder, long bytes) {
        held[holder.ordinal()] += bytes;
    }

    public synchronized long heldInAll() {
        return Arrays.stream(held).sum();
    }

    /// The bytes in all accounts.
    public synchronized Map<Holder, Long> held() {
        var all = new EnumMap<Holder, Long>(Holder.class);
        for (var holder : Holder.values()) {
            all.put(holder, held[holder.ordinal()]);
        }
        return all;
    }
}
