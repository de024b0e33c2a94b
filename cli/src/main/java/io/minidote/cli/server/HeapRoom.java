package io.minidote.cli.server;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.ThreadMXBean;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.CompilationMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Keeps as much room in the heap as the node has allocated in the last ten seconds, up to the
/// [YoungGeneration] and a share of the old objects.
///
/// G1 sizes the heap in proportion to its content. That leaves a busy node with little data no room
/// for a young generation, and lets a calm node with much data hold memory that it does not use.
final class HeapRoom {

    private static final Duration LOOK_EVERY = Duration.ofMillis(250);

    /// Allocations count for this number of looks.
    static final int LOOKS = 40;

    /// The heap shrinks this number of looks later, when the end of a load no longer counts.
    static final int SETTLING = 6;

    private static final long LEAST_ROOM = 8 << 20;

    /// G1 frees the garbage that a marking has found within this number of young collections.
    private static final int COLLECTIONS_TO_FREE = 10;

    private static final int MOST_COMPACTIONS = 6;

    /// Sizes are bytes.
    interface Heap {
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

        /// Sets the bounds of the free share, in percent, for the markings that others begin.
        void keepFree(int least, int most);

        /// Returns after a marking, which brings the size within these bounds if the content
        /// allows.
        void mark(long least, long most) throws InterruptedException;

        /// Frees the regions that a marking has found partly empty.
        void compact();
    }

    private final Heap heap;
    private final YoungGeneration generation;

    /// The size that the young generation should have.
    private long young;

    // The sums at the latest look.
    private long allocated;
    private long lookedAt;
    private long collections;
    private long pausedMillis;
    private long compiledMillis;

    private boolean isBusy;

    private long markings = -1;
    private long totalAtMarking;

    /// The least content since the latest marking.
    private long lowest;

    /// The content after the garbage of a marking was freed. The content at a marking is no
    /// measure: a larger heap holds more garbage by then, and would grow again.
    private long live = Long.MAX_VALUE;

    private int looksUntilShrinking = LOOKS;

    /// The size at which the heap last refused to grow, as it does at `-Xmx`.
    private long largest;

    /// Whether the heap has shrunk, and has not got its young generation back. It has no garbage to
    /// wait for then.
    private boolean isCompact;

    /// The size below which the heap does not shrink.
    private final long smallest;

    HeapRoom(Heap heap, long mostYoung, long smallest) {
        this.heap = heap;
        generation = new YoungGeneration(mostYoung);
        this.smallest = smallest;
    }

    /// Watches this JVM until it ends.
    static void start() {
        Thread.ofPlatform().daemon().name("minidote-heap").start(HeapRoom::watch);
    }

    private static void watch() {
        try {
            Thread.sleep(Duration.ofSeconds(1)); // the first requests need the processors
            var jvm = new G1Heap();
            // If the operator has chosen the collector, a marking might stop the node.
            if (!jvm.option("ExplicitGCInvokesConcurrent").equals("true")) {
                return;
            }
            var threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
            var runtime = ManagementFactory.getRuntimeMXBean();
            var room =
                    new HeapRoom(
                            jvm,
                            Long.parseLong(jvm.option("MaxNewSize")),
                            Long.parseLong(jvm.option("MinHeapSize")));
            while (true) {
                room.look(
                        threads.getTotalThreadAllocatedBytes()
                                - threads.getCurrentThreadAllocatedBytes(),
                        runtime.getUptime());
                Thread.sleep(LOOK_EVERY);
            }
        } catch (InterruptedException | IllegalArgumentException _) {
            // The process ends, or this JVM has no G1.
        }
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
        young = generation.size(Math.min(live, heap.content()) + heap.outside());
        var recent = generation.recent();
        var wasBusy = isBusy;
        isBusy = recent >= young;
        looksUntilShrinking = wasBusy && !isBusy ? SETTLING : Math.max(0, looksUntilShrinking - 1);
        var room = aim(total, recent);
        var size = heap.size();
        var free = size - heap.content();
        if (free < Math.min(recent, young) * 3 / 4) {
            if (size != largest && (isCompact || isFreed(total))) {
                isCompact &= !isBusy;
                heap.mark(live + room, Math.max(size, live + room));
                largest = heap.size() == size && size < live + room / 2 ? size : 0;
            }
        } else if (looksUntilShrinking == 0 && isTooLarge(size, room)) {
            shrink(total, recent, room);
        }
        // The collections of this method are no cost of the load.
        collections = heap.collections();
        pausedMillis = heap.pausedMillis();
    }

    private boolean isTooLarge(long size, long room) {
        var spare = isBusy ? room / 4 : room;
        return size > Math.max(live + room, smallest) + spare;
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
            heap.compact();
            live = heap.content();
            var room = aim(total, recent);
            heap.mark(live + room, live + room);
            if (isBusy || before - heap.size() < room / 2) {
                break;
            }
        }
        largest = 0;
        isCompact = true;
        var hasShrunk = heap.size() < begin - 2 * LEAST_ROOM;
        var isStuck = !hasShrunk && (!isBusy || isTooLarge(heap.size(), firstRoom));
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
        live = isFreed(total) ? lowest : Math.min(live, lowest);
        var room = Math.max(LEAST_ROOM + live / 32, Math.min(recent, young + live / 2));
        var least = Math.max(0, live + room - content);
        // The upper bound of a busy node is loose: memory that comes back costs page faults.
        var most = isBusy ? 2 * room : room;
        heap.keepFree((int) (100 * least / (live + room)), (int) (100 * most / (live + most)));
        return room;
    }

    private static final class G1Heap implements Heap {

        private static final int MOST_COLLECTIONS = 16;
        private static final int GARBAGE = 128 << 10;
        private static final int MOST_ARRAYS = 1 << 15;
        private static final int LEAST_FREE_PERCENT = 4;
        private static final Duration ADJUST_EVERY = Duration.ofMillis(10);

        private final HotSpotDiagnosticMXBean options =
                ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        private final @Nullable CompilationMXBean compilers =
                ManagementFactory.getCompilationMXBean();
        private final MemoryPoolMXBean old = pool("G1 Old Gen");
        private final MemoryPoolMXBean survivors = pool("G1 Survivor Space");
        private final List<BufferPoolMXBean> buffers =
                ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class);
        private final List<GarbageCollectorMXBean> markers =
                ManagementFactory.getGarbageCollectorMXBeans().stream()
                        .filter(each -> !each.getName().contains("Young"))
                        .toList();

        private final GarbageCollectorMXBean collector =
                ManagementFactory.getGarbageCollectorMXBeans().stream()
                        .filter(each -> !markers.contains(each))
                        .findFirst()
                        .orElseThrow(() -> new IllegalArgumentException("no young collector"));

        @SuppressWarnings("UnusedVariable") // the compiler must not remove the allocation
        private volatile byte[] garbage = {};

        private int least = -1;
        private int most = -1;

        private static MemoryPoolMXBean pool(String name) {
            return ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(pool -> pool.getName().equals(name))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("no pool " + name));
        }

        String option(String name) {
            return options.getVMOption(name).getValue();
        }

        @Override
        public long size() {
            return Runtime.getRuntime().totalMemory();
        }

        /// Before the first collection the pools know nothing of the node's objects.
        @Override
        public long content() {
            return Math.max(LEAST_ROOM, old.getUsage().getUsed() + survivors.getUsage().getUsed());
        }

        @Override
        public long outside() {
            return buffers.stream()
                    .filter(pool -> pool.getName().equals("direct"))
                    .mapToLong(BufferPoolMXBean::getMemoryUsed)
                    .sum();
        }

        @Override
        public long markings() {
            return markers.stream().mapToLong(GarbageCollectorMXBean::getCollectionCount).sum();
        }

        @Override
        public long collections() {
            return collector.getCollectionCount();
        }

        @Override
        public long pausedMillis() {
            return collector.getCollectionTime();
        }

        @Override
        public long compiledMillis() {
            return compilers == null ? 0 : compilers.getTotalCompilationTime();
        }

        @Override
        public void keepFree(int least, int most) {
            if (least != this.least || most != this.most) {
                this.least = least;
                this.most = most;
                options.setVMOption("MinHeapFreeRatio", "0"); // the JVM refuses bounds that cross
                options.setVMOption("MaxHeapFreeRatio", Integer.toString(most));
                options.setVMOption("MinHeapFreeRatio", Integer.toString(least));
            }
        }

        /// G1 applies its shares to the memory in use near the end of the marking, new objects
        /// included. So the shares follow that memory meanwhile.
        @Override
        public void mark(long leastSize, long mostSize) throws InterruptedException {
            var marking = Thread.ofPlatform().daemon().name("minidote-mark").start(System::gc);
            do {
                var used = size() - Runtime.getRuntime().freeMemory();
                keepFree(
                        freePercent(used, leastSize),
                        Math.max(LEAST_FREE_PERCENT, freePercent(used, mostSize)));
            } while (!marking.join(ADJUST_EVERY));
        }

        private static int freePercent(long used, long size) {
            return size <= used ? 0 : (int) (100 * (size - used) / size);
        }

        /// G1 empties such regions only in the young collections that follow, and a calm node has
        /// few. So this makes garbage until they free no more.
        @Override
        public void compact() {
            var arrays = 0;
            var lowest = Long.MAX_VALUE;
            var useless = 0;
            for (var i = 0; i < MOST_COLLECTIONS && useless < 2; i++) {
                var canary = new WeakReference<>(new Object());
                while (!canary.refersTo(null) && arrays++ < MOST_ARRAYS) {
                    garbage = new byte[GARBAGE];
                }
                useless = content() < lowest - (1 << 20) ? 0 : useless + 1;
                lowest = Math.min(lowest, content());
            }
        }
    }
}
