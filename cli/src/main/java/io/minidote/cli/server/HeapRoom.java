package io.minidote.cli.server;

import java.time.Duration;

/// Keeps as much room in the heap as the node has allocated in the last ten seconds, up to the
/// [YoungGeneration] and a share of the old objects.
///
/// G1 sizes the heap in proportion to its content. That leaves a busy node with little data no room
/// for a young generation, and lets a calm node with much data hold memory that it does not use.
final class HeapRoom {

    static final Duration LOOK_EVERY = Duration.ofMillis(250);

    /// Allocations count for this number of looks.
    static final int LOOKS = 40;

    /// The heap shrinks this number of looks later, when the end of a load no longer counts.
    static final int SETTLING = 6;

    /// A small heap keeps its size for this number of further looks. Shrinking and growing again
    /// take about ten markings, and slow the next burst of requests.
    static final int KEEPING = 6 * LOOKS;

    static final long LEAST_ROOM = 8 << 20;

    /// With less in these looks, a node counts as idle.
    private static final long ACTIVE = 16 << 20;

    /// With as much, the load is not modest, and leaves much garbage among the old objects.
    private static final long HEAVY = 2L << 30;

    /// Up to this size, more room costs little memory and saves many markings.
    private static final long SMALL = 128 << 20;

    /// G1 frees the garbage that a marking has found within this number of young collections.
    private static final int COLLECTIONS_TO_FREE = 10;

    /// `InitiatingHeapOccupancyPercent` in jvm.options.
    private static final int MARKED_PERCENT = 86;

    private static final int MOST_COMPACTIONS = 6;

    /// G1 collects an idle heap this number of times. Old versions of data need several of them.
    static final int IDLE_COLLECTIONS = 6;

    /// The time between them grows by one interval with each such part of the content.
    private static final long CONTENT_PER_INTERVAL = 64 << 20;

    /// The heap as its collector shows and resizes it. Sizes are bytes.
    interface Resizable {
        long size();

        /// The objects that have survived a collection, garbage included.
        long content();

        /// The buffers outside the heap.
        long outside();

        /// A number that changes with each marking, also with those that G1 begins.
        long markings();

        /// The number of young collections so far.
        long collections();

        /// Their time.
        long pausedMillis();

        /// The time of the compilers so far.
        long compiledMillis();

        /// `G1PeriodicGCInterval` in jvm.options.
        long idleIntervalMillis();

        /// Sets the time without a collection after which G1 begins one; 0 for never.
        void collectAfter(long millis);

        /// Sets the bounds of the free share, in percent, for the markings that others begin.
        void keepFree(int least, int most);

        /// Returns after a marking, which brings the size within these bounds if the content
        /// allows.
        void mark(long least, long most) throws InterruptedException;

        /// Frees the regions that a marking has found partly empty.
        ///
        /// @param isUrgent whether the pauses may follow each other without rests
        void compact(boolean isUrgent) throws InterruptedException;
    }

    private final Resizable heap;
    private final YoungGeneration generation;
    private final Idleness idleness = new Idleness();

    /// The size that the young generation should have.
    private long young;

    // The sums at the latest look.
    private long allocated;
    private long lookedAt;
    private long collections;
    private long pausedMillis;
    private long compiledMillis;

    private boolean isBusy;
    private boolean isLoading;
    private boolean isFull;
    private long weight;

    private long markings = -1;
    private long totalAtMarking;

    /// The least content since the latest marking.
    private long lowest;

    /// The content after the garbage of a marking was freed. The content at a marking is no
    /// measure: a larger heap holds more garbage by then, and would grow again.
    private long live = Long.MAX_VALUE;

    private int looksUntilShrinking = LOOKS;
    private int looksToKeep;

    /// Until then the latest heavy load counts.
    private long heavyUntil;

    /// The time of the latest attempt to shrink, if it has failed; else 0.
    private long stuckAt;

    /// The time of the latest [#relieve], and the bytes beyond the limit that it has left.
    private long relievedAt;

    private long excessLeft;

    /// The size at which the heap last refused to grow, as it does at `-Xmx`.
    private long largest;

    /// Whether the heap has shrunk, and has not got its young generation back. It has no garbage to
    /// wait for then.
    private boolean isCompact;

    /// The size below which the heap does not shrink.
    private final long smallest;

    private long ceiling = Long.MAX_VALUE;

    HeapRoom(Resizable heap, long mostYoung, long smallest) {
        this.heap = heap;
        generation = new YoungGeneration(mostYoung);
        this.smallest = smallest;
    }

    /// Sets the size that the heap should not exceed.
    void limitTo(long bytes) {
        ceiling = bytes;
    }

    /// While a node reads its data, nearly all old objects stay alive.
    void setLoading(boolean isLoading) {
        this.isLoading = isLoading;
    }

    /// A full node seems idle, because it refuses writes. Only a collection shows that it has room
    /// again, as it may when clients have left.
    void setFull(boolean isFull) {
        this.isFull = isFull;
    }

    /// Notes the weight of the node's data.
    void setWeight(long bytes) {
        weight = bytes;
    }

    /// Whether [#relieve] may return memory that an earlier call has left.
    boolean mayRelieveMore() {
        return heap.size() - ceiling > excessLeft + LEAST_ROOM
                || idleness.allowsRetry(relievedAt, lookedAt);
    }

    /// Collects the whole heap, and returns the memory beyond its limit.
    ///
    /// @param compacts whether the garbage between live objects must go, too
    void relieve(boolean compacts) throws InterruptedException {
        var size = Math.min(heap.size(), ceiling);
        heap.mark(0, size);
        if (compacts) {
            heap.compact(true);
            live = heap.content();
            if (heap.size() > ceiling) {
                heap.mark(0, size);
            }
        }
        relievedAt = lookedAt;
        excessLeft = heap.size() - ceiling;
        largest = 0;
        aim(allocated, generation.recent());
    }

    /// @param total the bytes that the node has allocated since its start
    /// @param millis the time since then
    void look(long total, long millis) throws InterruptedException {
        // Busy compilers make pauses long for some seconds, and a larger heap would stay.
        var compiled = heap.compiledMillis();
        var isCompiling = compiled - compiledMillis > (millis - lookedAt) / 4;
        compiledMillis = compiled;
        generation.look(
                total - allocated,
                millis - lookedAt,
                isCompiling ? 0 : heap.collections() - collections,
                heap.pausedMillis() - pausedMillis);
        allocated = total;
        lookedAt = millis;
        var recent = measureLoad();
        idleness.look(generation.recent() >= ACTIVE, weight, millis);
        if (generation.recent() >= HEAVY) {
            heavyUntil = millis + Idleness.PAUSE_MILLIS;
        }
        spaceIdleCollections();

        var wasBusy = isBusy;
        isBusy = recent >= young;
        looksUntilShrinking = wasBusy && !isBusy ? SETTLING : Math.max(0, looksUntilShrinking - 1);
        var room = aim(total, recent);
        var size = heap.size();
        var free = size - heap.content();
        if (free < Math.min(recent, young) * 3 / 4) {
            if (size != largest
                    && size < ceiling - LEAST_ROOM
                    && (isCompact || isFreed(total) && !marksItself())) {
                isCompact &= !isBusy;
                // G1 frees regions before it applies the bounds, so a tight one would shrink the
                // heap.
                var most = Math.max(size, live + room);
                var slack = live > SMALL ? 0 : SMALL / 2; // a large heap would keep a higher peak
                heap.mark(live + room, Math.max(most, Math.min(ceiling - SMALL, most + slack)));
                largest = heap.size() == size && size < live + room / 2 ? size : 0;
            }
        } else if (looksUntilShrinking == 0
                && isTooLarge(size, room)
                && !waitsForLoad(size)
                && idleness.allowsRetry(stuckAt, millis)) {
            shrink(total, recent, room);
        }
        // The collections of this method are no cost of the load.
        collections = heap.collections();
        pausedMillis = heap.pausedMillis();
    }

    private void spaceIdleCollections() {
        var interval = heap.idleIntervalMillis() * (1 + heap.content() / CONTENT_PER_INTERVAL);
        var isOver = !isFull && idleness.millis(lookedAt) > IDLE_COLLECTIONS * interval;
        heap.collectAfter(isOver ? 0 : interval);
    }

    /// Chooses the young generation, and returns the allocated bytes that need room.
    private long measureLoad() {
        var wanted = generation.size(Math.min(live, heap.content()) + heap.outside());
        var recent = generation.recent();
        looksToKeep =
                recent >= wanted ? KEEPING : heap.size() > SMALL ? 0 : Math.max(0, looksToKeep - 1);
        if (recent < wanted && looksToKeep > 0) {
            return heap.size();
        }
        young = wanted;
        return recent;
    }

    /// Whether G1 has begun a long marking. A requested one would follow it, and cancel the
    /// collections that free its garbage.
    private boolean marksItself() {
        return live > SMALL && heap.content() > heap.size() / 100 * MARKED_PERCENT;
    }

    private boolean isTooLarge(long size, long room) {
        var spare = isBusy ? Math.max(room / 4, YoungGeneration.LEAST) : room;
        return size > Math.max(live + room, smallest) + Math.max(spare, leastGain());
    }

    /// A marking takes time in proportion to the data, so it must return a share of the process.
    private long leastGain() {
        return leastGain(generation.recent() >= ACTIVE);
    }

    private long leastGain(boolean isActive) {
        return (live + heap.outside()) / (isActive ? 8 : 32);
    }

    /// Whether a modest load pauses, and would not shrink a heap of this size. Shrinking and
    /// growing again take seconds with much data.
    private boolean waitsForLoad(long size) {
        var room = leastActiveRoom();
        return idleness.isPause(lookedAt)
                && lookedAt >= heavyUntil
                && size <= live + room + Math.max(room, leastGain(true));
    }

    /// A fuller heap would be marked at each collection.
    private long leastActiveRoom() {
        return Math.min(live / 3, live / 5 + SMALL / 2);
    }

    private boolean isFreed(long total) {
        return total - totalAtMarking
                > COLLECTIONS_TO_FREE * Math.min(young, heap.size() - heap.content());
    }

    /// G1 leaves a share of the heap unfreed, so a further round on the smaller heap frees more. A
    /// busy node has no time for that.
    private void shrink(long total, long recent, long firstRoom) throws InterruptedException {
        var begin = heap.size();
        heap.mark(0, heap.content() + 2 * firstRoom);
        for (var round = 0; round < MOST_COMPACTIONS; round++) {
            var before = heap.size();
            heap.compact(false);
            live = heap.content();
            var room = aim(total, recent);
            heap.mark(live + room, live + room);
            if (isBusy || before - heap.size() < Math.max(room / 2, leastGain())) {
                break;
            }
        }
        largest = 0;
        idleness.endPause();
        isCompact = true;
        var hasShrunk = heap.size() < begin - 2 * LEAST_ROOM;
        var isStuck = !hasShrunk && (!isBusy || isTooLarge(heap.size(), firstRoom));
        stuckAt = isStuck ? lookedAt : 0;
        looksUntilShrinking = isStuck ? 6 * LOOKS : isBusy ? LOOKS : SETTLING;
    }

    /// @return the room that the next marking leaves above the live objects
    private long aim(long total, long recent) {
        var content = heap.content();

        if (markings != heap.markings()) {
            markings = heap.markings();
            totalAtMarking = total;
            lowest = content;
        }
        lowest = Math.min(lowest, content);
        live = isLoading || isFreed(total) ? lowest : Math.min(live, lowest);
        var forOld =
                isLoading
                        ? Math.min(live, SMALL + live / 4)
                        : Math.min(live / 2, (live + 3 * SMALL) / 8);
        var room = Math.max(LEAST_ROOM + live / 32, Math.min(recent, young + forOld));
        if (recent >= ACTIVE) {
            room = Math.max(room, leastActiveRoom());
        }
        var allowed = Math.max(LEAST_ROOM, ceiling - live);
        room = Math.min(room, allowed);
        var least = Math.max(0, live + room - content);
        if (live + 2 * room > ceiling) {
            least = 0; // G1 counts new objects as used, and would grow beyond the limit
        }
        // The upper bound of a busy node is loose: memory that comes back costs page faults.
        var most = Math.min(isBusy ? room + Math.min(room, SMALL) : room, allowed);
        heap.keepFree((int) (100 * least / (live + room)), (int) (100 * most / (live + most)));
        return room;
    }
}
