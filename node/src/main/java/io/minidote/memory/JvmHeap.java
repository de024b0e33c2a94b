package io.minidote.memory;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.List;

/// The heap of this JVM, with any collector.
final class JvmHeap implements SharedHeap.Meter {

    /// The pools that receive new objects.
    private final List<MemoryPoolMXBean> young = new ArrayList<>();

    private final List<MemoryPoolMXBean> others = new ArrayList<>();

    JvmHeap() {
        for (var pool : ManagementFactory.getMemoryPoolMXBeans()) {
            if (pool.getType() == MemoryType.HEAP) {
                var isYoung = pool.getName().contains("Eden") || pool.getName().contains("Young");
                (isYoung ? young : others).add(pool);
            }
        }
    }

    @Override
    public long max() {
        return Runtime.getRuntime().maxMemory();
    }

    @Override
    public long used() {
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    @Override
    public long content() {
        try {
            var content = 0L;
            for (var pool : young) {
                var collected = pool.getCollectionUsage();
                content += (collected == null ? pool.getUsage() : collected).getUsed();
            }
            for (var pool : others) {
                content += pool.getUsage().getUsed();
            }
            return content;
        } catch (IllegalArgumentException | InternalError _) {
            return used(); // a pool has changed while it was read
        }
    }

    @Override
    public SoftReference<byte[]> allocate(int bytes) {
        return new SoftReference<>(new byte[bytes]);
    }
}
