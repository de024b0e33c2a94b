package io.minidote.search.query;

import io.minidote.budget.Account;
import io.minidote.budget.Claim;
import io.minidote.budget.MemoryBudget;
import io.minidote.budget.Price;
import io.minidote.budget.Reservation;
import io.minidote.memory.ProcessMemory;
import io.minidote.search.schema.SearchException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// The processor time and memory that one request may take. For one thread at a time.
public final class SearchBudget extends Reservation implements AutoCloseable {

    private static final int STEPS_PER_CHECK = 128;

    /// Memory is taken from the shared pool in portions up to this size.
    private static final long PORTION = 64 << 10;

    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private final Account memory;
    private long limit = Long.MAX_VALUE;
    private long began;
    private long processorBegan;
    private int steps;

    /// @param memory of all requests together
    public SearchBudget(Account memory) {
        super(0);
        this.memory = memory;
    }

    /// An account for the results of searches in this process.
    public static Account account(long limit) {
        return ProcessMemory.BUDGET.open(MemoryBudget.Holder.SEARCH_RESULTS, limit);
    }

    /// Starts the clock on the current thread.
    ///
    /// @param time zero for no limit
    public void allow(Duration time) {
        limit = time.isZero() ? Long.MAX_VALUE : TimeUnit.NANOSECONDS.convert(time);
        began = System.nanoTime();
        processorBegan = THREADS.getCurrentThreadCpuTime();
    }

    /// The time that is left for a continuation on another thread; zero for no limit.
    public Duration remaining() {
        var spent =
                processorBegan < 0
                        ? System.nanoTime() - began
                        : THREADS.getCurrentThreadCpuTime() - processorBegan;
        return Duration.ofNanos(limit == Long.MAX_VALUE ? 0 : Math.max(1, limit - spent));
    }

    /// Counts work of some microseconds at most.
    public void step() {
        if (++steps % STEPS_PER_CHECK == 0) {
            check();
        }
    }

    /// Only processor time counts, so that a busy machine or a pause does not fail a short search.
    public void check() {
        if (System.nanoTime() - began > limit
                && (processorBegan < 0
                        || THREADS.getCurrentThreadCpuTime() - processorBegan > limit)) {
            throw new SearchException(SearchException.Reason.LIMIT, "Timeout limit was reached");
        }
    }

    /// @param bytes negative for memory that is free again
    public void hold(long bytes) {
        charge(Price.COPY, 0, bytes);
    }

    @Override
    protected long grant(long step) {
        var more = total - granted + Math.min(total, PORTION);
        granted += more;
        if (!memory.add(more)) {
            throw new SearchException(
                    SearchException.Reason.LIMIT,
                    "The results exceed search.memory; use LIMIT, fewer fields or fewer clauses, or raise the setting");
        }
        if (!memory.fits(Claim.REQUEST, more)) {
            throw new SearchException(
                    SearchException.Reason.LIMIT,
                    "The results exceed the free memory of the node; use LIMIT, fewer fields or fewer clauses, or add memory");
        }
        return granted;
    }

    /// Precedes a copy whose owner will [hold][#hold] it.
    public void reserve(long bytes) {
        hold(bytes);
        hold(-bytes);
    }

    /// Whether a cache of this size is small beside the free memory.
    public boolean hasPlenty(long cached) {
        return 4 * cached < memory.limit() - memory.held();
    }

    /// Gives back the memory that is no longer held, and returns the rest.
    public long trim() {
        memory.add(total - granted);
        granted = total;
        return total;
    }

    /// Moves the held memory to a new owner that outlives this request.
    public SearchBudget transfer() {
        var heir = new SearchBudget(memory);
        heir.total = total;
        heir.granted = granted;
        total = 0;
        granted = 0;
        return heir;
    }

    /// Gives the memory back.
    @Override
    public void close() {
        memory.add(-granted);
        granted = 0;
        total = 0;
    }
}
