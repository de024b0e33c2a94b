package io.minidote.cli.server;

import com.sun.management.ThreadMXBean;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.RedisDoor;
import io.minidote.memory.MemoryGuard;
import io.minidote.memory.MemoryPlan;
import io.minidote.memory.MemoryUse;
import io.minidote.memory.ProcessMemory;
import io.minidote.replica.ReplicaAccess.Serving;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps this process within its [MemoryPlan], until it ends.
///
/// One thread measures the process for its budget and the [MemoryGuard]. Another one sizes the heap
/// and collects it, which can take seconds.
final class MemoryWatch {

    private static final Logger LOG = LoggerFactory.getLogger(MemoryWatch.class);

    /// A process grows by less than this in a millisecond. So one with much room is measured
    /// rarely.
    private static final long GROWTH = 2 << 20;

    private static final long SHORTEST_REST_MILLIS = 5;
    private static final long LOOK_MILLIS = HeapRoom.LOOK_EVERY.toMillis();

    /// A backup that reads nothing for this time must not keep updates waiting.
    private static final Duration IDLE_BACKUP = Duration.ofSeconds(10);

    /// The rest between two collections, in lengths of the first.
    private static final int REST_TO_WORK = 4;

    private record Served(
            MemoryGuard guard, RedisDoor door, BooleanSupplier isLoading, LongSupplier weight) {}

    private final MemoryPlan plan;
    private final UntunedHeap untuned;
    private final Thread sizer =
            Thread.ofPlatform().daemon().name("minidote-heap").unstarted(this::run);

    /// Null while the node reads its data.
    private volatile @Nullable Served served;

    /// The size that the heap may have.
    private volatile long ceiling = Long.MAX_VALUE;

    private MemoryWatch(MemoryPlan plan) {
        this.plan = plan;
        untuned = new UntunedHeap(plan, this::awaitSnapshot);
    }

    static MemoryWatch start(MemoryPlan plan) {
        var watch = new MemoryWatch(plan);
        ProcessMemory.own(watch.untuned);
        Charges.use(ProcessMemory.BUDGET);
        watch.sizer.start();
        return watch;
    }

    /// The node has read its data.
    void guard(Server server) {
        served =
                new Served(
                        server.node().memoryGuard(),
                        server.redisDoor(),
                        () -> server.node().serving() instanceof Serving.NotYet,
                        () -> server.node().view().objects().weight());
        LockSupport.unpark(sizer);
    }

    private boolean awaitSnapshot() {
        var node = served;
        return node != null && node.guard().awaitSnapshot();
    }

    private void run() {
        LockSupport.parkNanos(
                Duration.ofSeconds(1).toNanos()); // a short start needs the processors
        var heap = G1Heap.ofThisJvm();
        if (heap.isEmpty()) {
            if (plan.total() > 0) {
                LOG.warn(
                        "the process may exceed memory.total: its limit needs the options for G1 in conf/jvm.options");
            }
            return;
        }
        var tuned = new TunedHeap(untuned, heap.get());
        ProcessMemory.BUDGET.use(tuned);
        if (Boolean.getBoolean("minidote.fixed-heap")) {
            LOG.warn(fixedHeapWarning(untuned.largest(), plan));
        }
        if (plan.total() > 0) {
            if (!heap.get().showsWaste()) {
                LOG.warn(
                        "large values may fill the heap unnoticed: add -XX:NewSize=16m to the options of the JVM");
            }
            if (plan.total() < MemoryPlan.LEAST_TOTAL) {
                LOG.warn(
                        "the process may exceed its {} MiB of memory: a node needs 512 MiB",
                        plan.total() >> 20);
            }
            Thread.ofPlatform()
                    .daemon()
                    .name("minidote-budget")
                    .start(() -> persist(() -> measure(tuned)));
        }
        persist(() -> size(heap.get()));
    }

    /// The launcher fixes the size from Java 26 on, where a marking no longer changes it.
    static String fixedHeapWarning(long heap, MemoryPlan plan) {
        var cause =
                "this Java can't resize its heap on request, so the heap has a fixed size of %d MiB. "
                        .formatted(heap >> 20);
        return heap > plan.largestHeap()
                ? cause
                        + "The process may exceed memory.total: use Java 25, or add -Xmx%dm to the options of the JVM"
                                .formatted(plan.total() / 2 >> 20)
                : cause + "With Java 25 the node holds more data, and returns unused memory";
    }

    private interface Task {
        void run() throws InterruptedException;
    }

    /// Begins a task again after a failure. Without it, a pause of updates would never end.
    private static void persist(Task task) {
        while (true) {
            try {
                task.run();
            } catch (InterruptedException _) {
                return;
            } catch (RuntimeException failed) {
                LOG.warn("the memory could not be measured or sized", failed);
                LockSupport.parkNanos(Duration.ofSeconds(5).toNanos());
            }
        }
    }

    private void measure(TunedHeap heap) {
        while (true) {
            var use = heap.use();
            var headroom = plan.headroom(use);
            ceiling = headroom.ceiling();
            heap.report(headroom);
            var node = served;
            if (node != null) {
                node.door().trimCaches();
                report(node, use);
            }
            var isScarce = node != null && node.guard().isScarce();
            if (isScarce || use.heap() > ceiling) {
                LockSupport.unpark(sizer);
            }
            var room = isScarce ? 0 : ceiling - use.content();
            LockSupport.parkNanos(
                    Duration.ofMillis(
                                    Math.clamp(
                                            room / GROWTH / 2, SHORTEST_REST_MILLIS, LOOK_MILLIS))
                            .toNanos());
        }
    }

    private static void report(Served node, MemoryUse use) {
        var hasBackups = node.door().hasBackups();
        node.guard().reportProcess(use, hasBackups, System.nanoTime());
        if (node.guard().isMerging()) {
            node.door().endFollowers("a merge in place or a reload needs its memory");
        }
        if (hasBackups && node.guard().isMerging() && node.door().endBackups() > 0) {
            LOG.warn("ended a backup: a merge in place or a reload needs its memory");
        }
        if (hasBackups && node.guard().isPaused() && node.door().endIdleBackups(IDLE_BACKUP) > 0) {
            LOG.warn(
                    "ended a backup that has read nothing for {} s: updates need its memory",
                    IDLE_BACKUP.toSeconds());
        }
    }

    private void size(G1Heap heap) throws InterruptedException {
        var threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        var runtime = ManagementFactory.getRuntimeMXBean();
        var smallest = Long.parseLong(heap.option("MinHeapSize"));
        var room = new HeapRoom(heap, Long.parseLong(heap.option("MaxNewSize")), smallest);
        var free = plan.spare(Runtime.getRuntime().maxMemory());
        var nextLook = 0L;
        var relievedAt = 0L;
        var reliefMillis = 0L;
        var leastContent = 0L; // since the latest relief
        while (true) {
            var now = runtime.getUptime();
            room.limitTo(Math.max(free, ceiling - free / 2));
            if (now >= nextLook) {
                var known = served;
                room.setLoading(known == null || known.isLoading().getAsBoolean());
                room.setFull(known != null && known.guard().isFull());
                room.setWeight(known == null ? 0 : known.weight().getAsLong());
                room.look(
                        threads.getTotalThreadAllocatedBytes()
                                - threads.getCurrentThreadAllocatedBytes(),
                        now);
                nextLook = runtime.getUptime() + LOOK_MILLIS;
            }
            var node = served;
            leastContent = Math.min(leastContent, heap.content());
            // G1's own marking begins too late for a heap that can't grow.
            var isFilling =
                    node != null
                            && node.guard().isHeapTight()
                            && heap.content() > leastContent + free;
            var isWanted =
                    isFilling
                            || heap.size() > Math.max(ceiling, smallest) && room.mayRelieveMore()
                            || node != null && node.guard().isScarce();
            // While a reader keeps the memory, collections free little, and take its processor.
            var isUrgent = node != null && node.guard().awaitsCollection();
            if (isUrgent || isWanted && now - relievedAt >= REST_TO_WORK * reliefMillis) {
                room.relieve(node == null || node.guard().isHeapTight());
                if (node != null) {
                    node.guard().reportCollection();
                }
                leastContent = heap.content();
                relievedAt = runtime.getUptime();
                reliefMillis = relievedAt - now;
            }
            LockSupport.parkNanos(HeapRoom.LOOK_EVERY.toNanos());
        }
    }
}
