package io.minidote.runtime;

import static io.minidote.runtime.NodeLog.LOG;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.minidote.store.Chunks;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.List;

/// Chunks outside the heap until the JVM refuses one, and in the heap from then on. Before each
/// refusal the JVM collects garbage and waits for half a second, so it is not asked again.
final class OutsideChunks implements Chunks {

    private static final long LEFT = 64 << 20;

    private final Chunks outside;
    private volatile boolean wasRefused;

    /// A class of its own, so that a node without tables does not ask the JVM.
    private static final class Jvm {
        /// 0 if the option is not set.
        static final long LIMIT = limit();

        private static long limit() {
            try {
                return Long.parseLong(
                        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                                .getVMOption("MaxDirectMemorySize")
                                .getValue());
            } catch (RuntimeException | LinkageError _) { // another JVM
                return 0;
            }
        }

        private static final List<BufferPoolMXBean> DIRECT =
                ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                        .filter(pool -> pool.getName().equals("direct"))
                        .toList();

        static long used() {
            return DIRECT.stream().mapToLong(BufferPoolMXBean::getTotalCapacity).sum();
        }
    }

    /// Leaves a part of `-XX:MaxDirectMemorySize` to sockets, and to the program around the node.
    OutsideChunks() {
        this(bytes ->
                (Jvm.LIMIT == 0 || Jvm.used() + bytes <= Jvm.LIMIT - Math.min(Jvm.LIMIT / 2, LEFT)
                                ? OUTSIDE
                                : IN_HEAP)
                        .take(bytes));
    }

    OutsideChunks(Chunks outside) {
        this.outside = outside;
    }

    @Override
    public ByteBuffer take(int bytes) {
        if (wasRefused) {
            return IN_HEAP.take(bytes);
        }
        var chunk = outside.take(bytes);
        if (!chunk.isDirect()) {
            noteRefusal();
        }
        return chunk;
    }

    private synchronized void noteRefusal() {
        if (!wasRefused) {
            wasRefused = true;
            LOG.warn(
                    "-XX:MaxDirectMemorySize has no room for tables: further data is kept in the heap");
        }
    }
}
