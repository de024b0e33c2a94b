package io.minidote.memory;

import io.minidote.budget.Headroom;
import java.util.OptionalLong;

/// The division of a process's memory. All sizes are bytes.
///
/// @param total `memory.total`; 0 if it is unknown, as in a program that embeds a node
/// @param base the size that shares in settings refer to
/// @param data the default of `memory.max`
public record MemoryPlan(long total, long base, long data) {

    private static final long MIB = 1 << 20;

    /// A process needs this much with any total.
    public static final long LEAST_TOTAL = 512 * MIB;

    /// The memory of the container or the machine, as the launcher has found it; otherwise 0.
    public static long machine() {
        return Long.getLong("minidote.memory", 0);
    }

    /// The plan of this JVM.
    ///
    /// @param wanted `memory.total`, if it is set
    public static MemoryPlan of(OptionalLong wanted) {
        return of(
                wanted,
                machine(),
                Runtime.getRuntime().maxMemory(),
                Boolean.getBoolean("minidote.elastic-heap"));
    }

    /// @param isElastic whether the launcher has chosen the heap's maximum. It is an upper bound
    ///   then, of which the heap gets the part that the tables leave
    static MemoryPlan of(OptionalLong wanted, long machine, long heap, boolean isElastic) {
        var total = wanted.orElse(machine);
        if (machine > 0) {
            total = Math.min(total, machine);
        }
        if (total == 0 || !isElastic && wanted.isEmpty()) {
            return new MemoryPlan(total, heap, half(heap));
        }
        var base = Math.min(heap, total / 2);
        // The JVM and the copies of large values take a greater part of a small total.
        var left = Math.max(total / 2 - 384 * MIB, total - 1920 * MIB);
        // The merge of one huge key needs almost half of its size again.
        var data = Math.clamp(left, total / 4, total / 2);
        return new MemoryPlan(
                total,
                base,
                Math.min(Math.ceilDiv(data, MIB) * MIB, isElastic ? heap - base / 8 : half(heap)));
    }

    /// The default of `memory.max` beside an operator's `memory.reserve`. Both must fit into the
    /// heap.
    public long dataBeside(long reserve, long heap) {
        return Math.min(data, Math.max(half(base), Math.min(heap, largestHeap()) - reserve));
    }

    /// Rounded as the share `50 %` is.
    private static long half(long bytes) {
        return bytes / 100 * 50;
    }

    private long budget() {
        return Math.max(total, LEAST_TOTAL);
    }

    /// The size at which the process stops growing.
    public long aim() {
        return budget() / 100 * 90 - margin();
    }

    /// The room for the work that has begun when updates are paused.
    public long margin() {
        return 16 * MIB + budget() / 64;
    }

    /// The largest heap that fits into the total.
    public long largestHeap() {
        return total == 0 ? Long.MAX_VALUE : aim() - jvm(0);
    }

    /// The part of the heap that stays free for new objects.
    ///
    /// @param largestHeap the JVM's limit
    public long spare(long largestHeap) {
        var heap = Math.min(largestHeap, aim());
        return Math.min(heap / 8, Math.clamp(heap / 24, 32 * MIB, 512 * MIB));
    }

    /// The limits of the heap in a measured process.
    public Headroom headroom(MemoryUse use) {
        return new Headroom(
                use.largestHeap(),
                aim() - use.jvm() - use.tables() - use.buffers(),
                margin(),
                spare(use.largestHeap()),
                use.content());
    }

    /// An estimate of the JVM's own memory: code, classes, threads and the collector's tables.
    public static long jvm(long heap) {
        return 112 * MIB + heap / 32;
    }

    /// The room for replaced records in tables. The room for `memory.max` and for the work in the
    /// heap is not available to them.
    public long oldVersions(long memoryMax) {
        var work = 96 * MIB + budget() / 12;
        return Math.max(budget() / 16, aim() - jvm(budget()) - memoryMax - work);
    }
}
