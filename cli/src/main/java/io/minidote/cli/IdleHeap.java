package io.minidote.cli;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.function.LongSupplier;

/// Returns the free part of the heap to the system while the node is idle.
///
/// Under load up to half of the heap is free, so that collections are rare. The JVM keeps that
/// share also when nothing happens.
final class IdleHeap {
    private static final Duration LOOK_EVERY = Duration.ofSeconds(1);

    /// A heap that has shrunk is checked this often between two looks. Under load it would collect
    /// without a pause.
    private static final int CHECKS = 5;

    /// The node is idle after this number of quiet looks in a row. Growing again slows the first
    /// requests, so a pause between two bursts must not count.
    static final int QUIET_LOOKS = 30;

    /// A look is quiet if fewer bytes were allocated since the one before.
    static final long QUIET_BYTES = 2 << 20;

    /// G1 leaves a twentieth of the heap unfreed, so a second round on the smaller heap frees more.
    static final int COMPACTIONS = 2;

    private static final int HALF = 50;

    /// The bounds of the free share of the heap after a collection, in percent.
    record FreeShare(int least, int most) {
        static final FreeShare IDLE = new FreeShare(0, 5);
    }

    interface Heap {
        void set(FreeShare share);

        /// Returns after a collection, which adapts the size of the heap.
        void collect();

        /// Frees the regions of the heap that a collection has found partly empty.
        ///
        /// @return the bytes that it has allocated
        long compact();
    }

    private final Heap heap;
    private final FreeShare usual;
    private long allocated;
    private int quietLooks;

    IdleHeap(Heap heap, FreeShare usual) {
        this.heap = heap;
        this.usual = usual;
    }

    /// Watches this JVM until it ends.
    static void start() {
        Thread.ofPlatform().daemon().name("minidote-idle-heap").start(IdleHeap::watch);
    }

    private static void watch() {
        try {
            Thread.sleep(LOOK_EVERY); // the first requests need the processors
            var jvm =
                    new JvmHeap(ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class));
            if (!jvm.collectsConcurrently()) {
                return;
            }
            var threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
            var idle = new IdleHeap(jvm, jvm.share());
            while (true) {
                idle.look(threads.getTotalThreadAllocatedBytes());
                idle.awaitLook(threads::getTotalThreadAllocatedBytes, Thread::sleep);
            }
        } catch (InterruptedException | IllegalArgumentException _) {
            // The process ends, or this JVM lacks the options. The heap keeps its size.
        }
    }

    interface Sleep {
        void of(Duration time) throws InterruptedException;
    }

    /// Waits until the next look is due, or until a heap that has shrunk is no longer quiet.
    ///
    /// @param total the bytes that were allocated since the start
    void awaitLook(LongSupplier total, Sleep sleep) throws InterruptedException {
        if (!hasShrunk()) {
            sleep.of(LOOK_EVERY);
            return;
        }
        for (var i = 0; i < CHECKS && isQuiet(total.getAsLong()); i++) {
            sleep.of(LOOK_EVERY.dividedBy(CHECKS));
        }
    }

    private boolean isQuiet(long total) {
        return total - allocated < QUIET_BYTES;
    }

    /// @param total the bytes that were allocated since the start
    void look(long total) {
        var isQuiet = isQuiet(total);
        allocated = total;
        if (!isQuiet) {
            if (hasShrunk()) {
                grow();
            }
            quietLooks = 0;
        } else if (quietLooks < QUIET_LOOKS && ++quietLooks == QUIET_LOOKS) {
            heap.set(FreeShare.IDLE);
            heap.collect();
            for (var round = 0; round < COMPACTIONS; round++) {
                allocated += heap.compact();
                heap.collect();
            }
        }
    }

    private boolean hasShrunk() {
        return quietLooks == QUIET_LOOKS;
    }

    /// By itself the heap would grow only with its content.
    private void grow() {
        heap.set(
                new FreeShare(Math.max(usual.least(), Math.min(usual.most(), HALF)), usual.most()));
        heap.collect();
        heap.set(usual);
    }

    private record JvmHeap(HotSpotDiagnosticMXBean options) implements Heap {
        private static final String LEAST = "MinHeapFreeRatio";
        private static final String MOST = "MaxHeapFreeRatio";

        private static final int MOST_COLLECTIONS = 16;
        private static final long MOST_GARBAGE = 4L << 30;
        private static final int GARBAGE = 128 << 10;

        /// A field, so that the compiler does not remove the allocation.
        private static volatile byte[] garbage = {};

        /// False if the operator has chosen a collector: a collection might stop the node then.
        boolean collectsConcurrently() {
            return option("ExplicitGCInvokesConcurrent").equals("true");
        }

        FreeShare share() {
            return new FreeShare(Integer.parseInt(option(LEAST)), Integer.parseInt(option(MOST)));
        }

        private String option(String name) {
            return options.getVMOption(name).getValue();
        }

        @Override
        public void set(FreeShare share) {
            options.setVMOption(LEAST, "0"); // the JVM refuses bounds that cross
            options.setVMOption(MOST, Integer.toString(share.most()));
            options.setVMOption(LEAST, Integer.toString(share.least()));
        }

        @Override
        public void collect() {
            System.gc();
        }

        /// G1 empties such regions only in the young collections that follow, and an idle node has
        /// none. So this makes garbage until they free no more.
        @Override
        public long compact() {
            var allocated = 0L;
            var least = Long.MAX_VALUE;
            var useless = 0;
            for (var i = 0; i < MOST_COLLECTIONS && useless < 2; i++) {
                var canary = new WeakReference<>(new Object());
                while (!canary.refersTo(null) && allocated < MOST_GARBAGE) {
                    garbage = new byte[GARBAGE];
                    allocated += garbage.length;
                }
                var used = Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
                useless = used < least - QUIET_BYTES / 2 ? 0 : useless + 1;
                least = Math.min(least, used);
            }
            return allocated;
        }
    }
}
