package io.minidote.cli;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.ref.WeakReference;
import java.time.Duration;

/// Keeps as much room in the heap as the node has allocated in the last ten seconds, up to the
/// young generation and a share of the old objects.
///
/// G1 sizes the heap in proportion to its content. That leaves a busy node with little data no room
/// for a young generation, and lets a calm node with much data hold memory that it does not use.
final class HeapRoom {

    private static final Duration LOOK_EVERY = Duration.ofMillis(250);

    /// Allocations count for this number of looks.
    static final int LOOKS = 40;

    private static final long LEAST_ROOM = 8 << 20;

    /// Sizes are bytes.
    interface Heap {
        long size();

        /// The objects that have survived a collection, garbage included.
        long content();

        /// Sets the bounds of the free share, in percent, for all later markings.
        void keepFree(int least, int most);

        /// Returns after a marking, which adapts the size.
        void mark();

        /// Frees the regions that a marking has found partly empty.
        void compact();
    }

    private final Heap heap;
    private final long young;

    /// A ring of the allocated bytes at the latest looks.
    private final long[] totals = new long[LOOKS];

    private int oldest;
    private long looksSinceShrinking;

    /// The size at which the heap last refused to grow, as it does at `-Xmx`.
    private long largest;

    /// The size below which the heap does not shrink.
    private final long smallest;

    HeapRoom(Heap heap, long young, long smallest) {
        this.heap = heap;
        this.young = young;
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
            var room =
                    new HeapRoom(
                            jvm,
                            Long.parseLong(jvm.option("MaxNewSize")),
                            Long.parseLong(jvm.option("MinHeapSize")));
            while (true) {
                room.look(
                        threads.getTotalThreadAllocatedBytes()
                                - threads.getCurrentThreadAllocatedBytes());
                Thread.sleep(LOOK_EVERY);
            }
        } catch (InterruptedException | IllegalArgumentException _) {
            // The process ends, or this JVM has no G1.
        }
    }

    /// @param total the bytes that the node has allocated since its start
    void look(long total) {
        var recent = total - totals[oldest];
        totals[oldest] = total;
        oldest = (oldest + 1) % LOOKS;
        var room = aim(recent);
        looksSinceShrinking++;
        var size = heap.size();
        var free = size - heap.content();
        if (free < Math.min(recent, young) * 2 / 3 && size != largest) {
            heap.mark();
            largest = heap.size() == size ? size : 0;

        } else if (recent < young
                && looksSinceShrinking > LOOKS
                && free > 2 * room
                && size > smallest + room) {
            heap.mark();
            // G1 leaves a twentieth of the heap unfreed, so a second round frees more.
            for (var round = 0; round < 2; round++) {
                heap.compact();
                aim(recent);
                heap.mark();
            }

            largest = 0;
            looksSinceShrinking = 0;
        }
    }

    /// @return the room that the next marking leaves
    private long aim(long recent) {
        var content = heap.content();
        var room = Math.max(LEAST_ROOM + content / 32, Math.min(recent, young + content / 2));
        // The upper bound of a busy node is loose: memory that comes back costs page faults.
        var most = recent < young ? room : 2 * room;
        heap.keepFree((int) (100 * room / (content + room)), (int) (100 * most / (content + most)));
        return room;
    }

    private static final class G1Heap implements Heap {

        private static final int MOST_COLLECTIONS = 16;
        private static final int GARBAGE = 128 << 10;
        private static final int MOST_ARRAYS = 1 << 15;

        private final HotSpotDiagnosticMXBean options =
                ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        private final MemoryPoolMXBean old = pool("G1 Old Gen");
        private final MemoryPoolMXBean survivors = pool("G1 Survivor Space");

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
        public void keepFree(int least, int most) {
            if (least != this.least || most != this.most) {
                this.least = least;
                this.most = most;
                options.setVMOption("MinHeapFreeRatio", "0"); // the JVM refuses bounds that cross
                options.setVMOption("MaxHeapFreeRatio", Integer.toString(most));
                options.setVMOption("MinHeapFreeRatio", Integer.toString(least));
            }
        }

        @Override
        public void mark() {
            System.gc();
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
