package io.minidote.cli;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;

/// Returns the free part of the heap to the system while the node is idle.
///
/// Under load up to half of the heap is free, so that collections are rare. The JVM keeps that
/// share also when nothing happens.
final class IdleHeap {
    private static final Duration LOOK_EVERY = Duration.ofSeconds(1);

    /// The node is idle after this number of quiet looks in a row.
    static final int QUIET_LOOKS = 15;

    /// A look is quiet if fewer bytes were allocated since the one before.
    static final long QUIET_BYTES = 2 << 20;

    private static final int HALF = 50;

    /// The bounds of the free share of the heap after a collection, in percent.
    record FreeShare(int least, int most) {
        static final FreeShare IDLE = new FreeShare(0, 10);
    }

    interface Heap {
        void set(FreeShare share);

        /// Returns after a collection, which adapts the size of the heap.
        void collect();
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
                Thread.sleep(LOOK_EVERY);
            }
        } catch (InterruptedException | IllegalArgumentException _) {
            // The process ends, or this JVM lacks the options. The heap keeps its size.
        }
    }

    /// @param total the bytes that were allocated since the start
    void look(long total) {
        var isQuiet = total - allocated < QUIET_BYTES;
        allocated = total;
        if (!isQuiet) {
            if (quietLooks == QUIET_LOOKS) {
                grow();
            }
            quietLooks = 0;
        } else if (quietLooks < QUIET_LOOKS && ++quietLooks == QUIET_LOOKS) {
            heap.set(FreeShare.IDLE);
            heap.collect();
        }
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
    }
}
