package io.minidote.cli.server;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.CompilationMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.management.JMException;
import javax.management.ObjectName;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// The heap of this JVM.
final class G1Heap implements HeapRoom.Resizable {

    private static final int MOST_COLLECTIONS = 16;
    private static final long LONGEST_REST_MILLIS = 200;
    private static final int GARBAGE = 128 << 10;
    private static final int MOST_ARRAYS = 1 << 15;
    private static final int LEAST_FREE_PERCENT = 4;
    private static final long ENOUGH_TO_EVACUATE = 128 << 20;
    private static final Duration ADJUST_EVERY = Duration.ofMillis(10);

    private final HotSpotDiagnosticMXBean options =
            ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    private final @Nullable CompilationMXBean compilers = ManagementFactory.getCompilationMXBean();
    private final MemoryPoolMXBean old = pool("G1 Old Gen");
    private final MemoryPoolMXBean eden = pool("G1 Eden Space");
    private final long leastYoung = Long.parseLong(option("NewSize"));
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

    private final long idleMillis = Long.parseLong(option("G1PeriodicGCInterval"));
    private long spacedMillis = idleMillis;
    private int least = -1;
    private int most = -1;

    /// The content after a full collection, while the heap stays nearly full.
    private long afterFullCollection;

    /// The unused ends of regions, and the number of the collection that has shown them.
    private volatile long waste;

    private volatile long wasteAt;

    private G1Heap() {}

    /// Empty with another JVM or collector, and if a marking would stop the node.
    static Optional<G1Heap> ofThisJvm() {
        try {
            return Optional.of(new G1Heap())
                    .filter(heap -> heap.option("ExplicitGCInvokesConcurrent").equals("true"));
        } catch (RuntimeException | LinkageError _) {
            return Optional.empty();
        }
    }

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
    public long idleIntervalMillis() {
        return idleMillis;
    }

    @Override
    public void collectAfter(long millis) {
        if (millis != spacedMillis) {
            spacedMillis = millis;
            options.setVMOption("G1PeriodicGCInterval", Long.toString(millis));
        }
    }

    @Override
    public long size() {
        return Runtime.getRuntime().totalMemory();
    }

    /// Before the first collection the pools know nothing of the node's objects.
    @Override
    public long content() {
        return Math.max(
                HeapRoom.LEAST_ROOM, old.getUsage().getUsed() + survivors.getUsage().getUsed());
    }

    /// Whether the young generation has the minimum that [#occupied] needs.
    boolean showsWaste() {
        return options.getVMOption("NewSize").getOrigin() != VMOption.Origin.DEFAULT;
    }

    /// The content with the unused ends of its regions, as far as they show. Only two values of 360
    /// kB fit a region, and no pool counts the rest. But G1 lets the young generation fall below
    /// its minimum only if no other region is free.
    long occupied() {
        var collections = collections();
        if (collections != wasteAt) { // only a young collection sizes that generation
            var forNew = eden.getUsage().getCommitted();
            var isCramped = forNew + survivors.getUsage().getCommitted() < leastYoung;
            waste = isCramped ? Math.clamp(size() - forNew - content(), 0, content() / 2) : 0;
            wasteAt = collections;
        }
        return content() + waste;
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

    /// G1 applies its shares near the end of the marking, to the regions in use without eden. No
    /// pool shows those regions, so the shares follow all memory in use meanwhile. That errs
    /// towards a smaller heap, which the next look enlarges. A larger one could exceed
    /// `memory.total`.
    @Override
    public synchronized void mark(long leastSize, long mostSize) throws InterruptedException {
        var marking = Thread.ofPlatform().daemon().name("minidote-mark").start(System::gc);
        do {
            // The heap may grow between the two calls.
            var used = Math.max(HeapRoom.LEAST_ROOM, size() - Runtime.getRuntime().freeMemory());
            keepFree(
                    freePercent(used, leastSize),
                    Math.max(LEAST_FREE_PERCENT, freePercent(used, mostSize)));
        } while (!marking.join(ADJUST_EVERY));
    }

    /// Frees the garbage between live objects, too. Markings alone never would: each cancels the
    /// collections that follow the one before.
    synchronized void collect() {
        System.gc();
        try {
            compact(true);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    void collectYoung() {
        var _ = fillYoung(MOST_ARRAYS);
    }

    /// Makes garbage until a young collection has run, and returns the number of its arrays.
    private int fillYoung(int mostArrays) {
        var before = collections();
        var arrays = 0;
        for (; collections() == before && arrays < mostArrays; arrays++) {
            garbage = new byte[GARBAGE];
        }
        return arrays;
    }

    private static int freePercent(long used, long size) {
        return size <= used ? 0 : (int) (100 * (size - used) / size);
    }

    @Override
    public void compact(boolean isUrgent) throws InterruptedException {
        if (isUrgent) {
            compactAtOnce();
        } else {
            evacuate(false);
        }
    }

    /// G1 needs free regions to empty others. A heap without any stays full of garbage, unless a
    /// collection stops the node.
    private synchronized void compactAtOnce() throws InterruptedException {
        evacuate(true);
        var limit = Runtime.getRuntime().maxMemory();
        if (content() < limit - Math.min(limit / 6, ENOUGH_TO_EVACUATE)) {
            afterFullCollection = 0;
        } else if (content() > afterFullCollection + HeapRoom.LEAST_ROOM) {
            collectFully();
            afterFullCollection = content();
        }
    }

    /// A histogram begins with such a collection, whereas [System#gc] only marks.
    private static void collectFully() {
        try {
            ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "gcClassHistogram",
                            new Object[] {new String[0]},
                            new String[] {String[].class.getName()});
        } catch (JMException unsupported) {
            LoggerFactory.getLogger(G1Heap.class).debug("no full collection", unsupported);
        }
    }

    /// G1 empties such regions only in the young collections that follow, and a calm node has few.
    /// So this makes garbage until they free no more.
    private void evacuate(boolean isUrgent) throws InterruptedException {
        var arrays = 0;
        var lowest = Long.MAX_VALUE;
        var useless = 0;
        for (var i = 0; i < MOST_COLLECTIONS && useless < 2; i++) {
            var paused = pausedMillis();
            arrays += fillYoung(MOST_ARRAYS - arrays);
            useless = content() < lowest - (1 << 20) ? 0 : useless + 1;
            lowest = Math.min(lowest, content());
            if (!isUrgent) {
                Thread.sleep(Math.min(2 * (pausedMillis() - paused), LONGEST_REST_MILLIS));
            }
        }
    }
}
