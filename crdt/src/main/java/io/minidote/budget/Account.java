package io.minidote.budget;

/// The heap that one cache, buffer or kind of job holds of the [MemoryBudget]. For any thread.
public final class Account {

    private final MemoryBudget budget;
    private final MemoryBudget.Holder holder;
    private final long limit;
    private long held;

    Account(MemoryBudget budget, MemoryBudget.Holder holder, long limit) {
        this.budget = budget;
        this.holder = holder;
        this.limit = limit;
    }

    public long limit() {
        return limit;
    }

    public synchronized long held() {
        return held;
    }

    /// @param bytes negative for memory that is free again
    /// @return whether the account is within its limit
    public synchronized boolean add(long bytes) {
        held += bytes;
        budget.count(holder, bytes);
        return held <= limit;
    }

    /// Whether the account may keep its bytes, of which `unallocated` are not in the heap yet. It
    /// may always keep an eighth of its limit, so a full process still does small work.
    public boolean fits(Claim claim, long unallocated) {
        var bytes = held();
        return bytes <= limit / 8 || bytes <= limit && budget.fits(claim, unallocated);
    }

    public synchronized void clear() {
        add(-held);
    }
}
