package io.minidote.doors.heap;

import com.sun.management.ThreadMXBean;
import io.minidote.budget.HeapFull;
import io.minidote.budget.MemoryBudget;
import io.minidote.budget.PlainHeap;
import io.minidote.budget.Price;
import io.minidote.budget.Reservation;
import io.minidote.replica.Writing;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The reservation of the Redis request that runs on this thread. Its refusal is [HeapFull].
///
/// A large step is reported before it allocates, and stays reserved until it is measured. A loop
/// reports only its elements: the allocations of the thread give their price. Outside of a request,
/// each large step is checked alone.
public final class Charges extends Reservation implements AutoCloseable {

    /// The bytes that a request may take at first, and between two checks.
    private static final int FREE = 1 << 20;

    /// The number of elements between two measurements.
    private static final int STEPS = 16;

    /// A list outside of a request is checked at each multiple of this size.
    private static final int STRIDE = 1 << 14;

    /// Results that allocate less are bounded by their number.
    private static final int SMALL_RESULT = 4 << 10;

    private static final ThreadLocal<@Nullable Charges> CURRENT = new ThreadLocal<>();
    private static final ThreadMXBean THREADS =
            ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

    /// Without a server, as in a tool, only the heap is a limit.
    private static volatile MemoryBudget budget =
            new MemoryBudget(
                    new PlainHeap(
                            Runtime.getRuntime().maxMemory(),
                            () ->
                                    Runtime.getRuntime().totalMemory()
                                            - Runtime.getRuntime().freeMemory(),
                            System::gc));

    private final MemoryBudget source = budget;

    /// Null unless the writer runs the request. A script may continue it on another thread.
    private final @Nullable Writing writer;

    private @Nullable Reruns runs;

    private int depth;
    private int steps;
    private long reserved;

    /// The thread of the latest measurement, and its result.
    private long thread;

    private long measured;

    /// The measured bytes that no step has reserved.
    private long grown;

    private Charges(@Nullable Writing writer) {
        super(FREE);
        this.writer = writer;
    }

    /// Makes all doors ask the budget of a server, before the first one opens.
    public static void use(MemoryBudget ofServer) {
        ofServer.postponeWith(() -> current().postponement());
        budget = ofServer;
    }

    public static MemoryBudget budget() {
        return budget;
    }

    public static Charges current() {
        var current = CURRENT.get();
        return current == null ? new Charges(null) : current;
    }

    /// Begins a request, or continues the one that runs.
    public static Charges open() {
        return current().enter();
    }

    /// The same on the writer, which repeats a request instead of waiting for a collection.
    public static Charges open(Writing writer) {
        var current = CURRENT.get();
        return (current == null ? new Charges(writer) : current).enter();
    }

    /// The same for one of the runs of a request.
    public static Charges open(Writing writer, Reruns runs) {
        var charges = open(writer);
        charges.runs = runs;
        runs.begin();
        return charges;
    }

    /// Whether monitors get the next command: no other run of the request shows it.
    public static boolean shows() {
        var current = CURRENT.get();
        return current == null || current.runs == null || current.runs.shows();
    }

    /// The same for the statistics.
    public static boolean counts() {
        var current = CURRENT.get();
        return current == null || current.runs == null || current.runs.counts();
    }

    /// Continues the request on this thread, until [#close].
    public Charges enter() {
        depth++;
        CURRENT.set(this);
        return this;
    }

    @Override
    public void close() {
        if (--depth == 0) {
            CURRENT.set(null);
            release(reserved);
        }
    }

    /// Runs work that concerns other clients, and so must not end with a refusal.
    public static void without(Runnable work) {
        var current = CURRENT.get();
        CURRENT.set(null);
        try {
            work.run();
        } finally {
            CURRENT.set(current);
        }
    }

    /// Runs a command with an effect outside the data. It is not refused for memory, and later runs
    /// of the request get the same result.
    public static <T> T once(List<?> words, Supplier<Reruns.Done<T>> step) {
        var runs = Objects.requireNonNullElseGet(current().runs, Reruns::new);
        var result = new AtomicReference<T>();
        without(() -> result.set(runs.once(words, step)));
        return Objects.requireNonNull(result.get());
    }

    public static void report(Price price, long elements, long bytes) {
        current().charge(price, elements, bytes);
    }

    /// Precedes the allocation of arrays.
    public static void bytes(long bytes) {
        report(Price.COPY, 0, bytes);
    }

    /// Follows each addition to a list of unknown size, also outside of a request.
    public static void listed(int size) {
        if (size % STRIDE == 0) {
            report(Price.LIST, size, 0);
        }
    }

    /// Precedes a small step of a loop, such as the read of a key or an element of a reply.
    public static void element() {
        var current = CURRENT.get();
        if (current != null) {
            current.step();
        }
    }

    public void step() {
        if (++steps % STEPS == 0) {
            measure();
        }
    }

    /// Precedes a step of unknown size, such as a command.
    public void measure() {
        var now = THREADS.getCurrentThreadAllocatedBytes(); // negative for a virtual thread
        var current = Thread.currentThread().threadId();
        var more = now < 0 ? FREE : current == thread ? now - measured : 0;
        thread = current;
        measured = now;
        var before = grown;
        grown += Math.max(0, more - reserved);
        release(Math.min(more, reserved));
        if (grown / FREE > before / FREE) {
            continueAfter(grown);
        }
    }

    /// The next step may take as much as the work so far, but most of a large amount is garbage.
    public void continueAfter(long taken) {
        if (taken >= FREE) {
            var next = Math.min(taken, 3 * source.reserve());
            reserve(next);
            release(next);
        }
    }

    /// Runs work whose result stays in memory, and adds its allocations to `held`.
    public static <T> T holding(AtomicLong held, Supplier<T> work) {
        var before = THREADS.getCurrentThreadAllocatedBytes();
        var result = work.get();
        var bytes = THREADS.getCurrentThreadAllocatedBytes() - before;
        if (bytes >= SMALL_RESULT) {
            held.addAndGet(bytes);
        }
        return result;
    }

    /// The same if the heap has room beside the earlier results.
    public static <T> T behind(AtomicLong held, Supplier<T> work) {
        current().continueAfter(held.get());
        return holding(held, work);
    }

    @Override
    protected long grant(long step) {
        release(reserved); // the budget measures the earlier steps
        reserve(Math.max(step, FREE));
        release(depth == 0 ? reserved : 0);
        return total + FREE;
    }

    private void reserve(long bytes) {
        if (!source.tryReserve(bytes, postponement())) {
            throw new HeapFull();
        }
        reserved += bytes;
    }

    private @Nullable Consumer<Runnable> postponement() {
        var writing = writer;
        return writing == null
                ? null
                : relief -> {
                    if (writing.conditions().repeatAfter(relief) && runs != null) {
                        runs.isWithdrawn = true;
                    }
                };
    }

    private void release(long bytes) {
        if (bytes > 0) {
            reserved -= bytes;
            source.release(bytes);
        }
    }
}
