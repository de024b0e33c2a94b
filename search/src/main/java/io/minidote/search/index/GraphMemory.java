package io.minidote.search.index;

import io.minidote.budget.Account;
import io.minidote.budget.MemoryBudget;
import io.minidote.memory.ProcessMemory;
import io.minidote.search.schema.Definition;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/// The heap for the graphs that the merges of all indexes build. Lucene keeps a whole graph there
/// until its merge ends.
public final class GraphMemory {

    private final Account account;
    private final LongSupplier freeHeap;
    private final Map<Thread, Long> reserved = new HashMap<>();

    /// @param capacity the maximum for all merges together
    /// @param freeHeap the bytes that the node's budget has free at present
    public GraphMemory(long capacity, LongSupplier freeHeap) {
        account = ProcessMemory.BUDGET.open(MemoryBudget.Holder.SEARCH_GRAPHS, capacity);
        this.freeHeap = freeHeap;
    }

    /// The maximum for one merge. The rest lets small merges continue beside a long one.
    long largest() {
        return account.limit() / 4 * 3;
    }

    /// The bytes that a merge can have now. It leaves half of the free heap to new data.
    synchronized long room() {
        var others = account.held() - reserved.getOrDefault(Thread.currentThread(), 0L);
        return Math.clamp(
                Math.min(account.limit(), freeHeap.getAsLong() / 2) - others, 0, largest());
    }

    /// Reserves memory for the merge of this thread. A repetition reserves no more.
    synchronized boolean reserve(long bytes) {
        if (bytes <= room() && reserved.putIfAbsent(Thread.currentThread(), bytes) == null) {
            account.add(bytes);
        }
        return reserved.containsKey(Thread.currentThread());
    }

    synchronized void release() {
        var bytes = reserved.remove(Thread.currentThread());
        account.add(bytes == null ? 0 : -bytes);
    }

    /// The most that a document takes in the graphs of an index; 0 if the index has none. A vector
    /// has up to twice `M` links, each with a score.
    static long perDocument(Definition definition) {
        return definition.attributes().stream()
                .filter(field -> field.vectors() != null && field.space().hasGraph())
                .mapToLong(field -> 200 + 16L * field.space().links())
                .sum();
    }
}
