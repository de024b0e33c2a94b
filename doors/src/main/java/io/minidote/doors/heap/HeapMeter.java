package io.minidote.doors.heap;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/// Measures the allocations of a loop, and throws [HeapFull] before they fill the heap. For one
/// thread at a time.
public final class HeapMeter {

    private static final ThreadMXBean THREADS =
            ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

    /// The number of small steps between two measurements.
    private static final int STEPS = 16;

    private int steps;

    /// The thread of the latest measurement, and its result.
    private long thread;

    private long measured;

    private long taken;

    /// The part of [#taken] for which the heap was checked.
    private long checked;

    /// The bytes that this thread has allocated; negative for a virtual thread.
    static long allocated() {
        return THREADS.getCurrentThreadAllocatedBytes();
    }

    /// Precedes a small step, such as the look-up of a key.
    public void step() {
        if (++steps % STEPS == 0) {
            check();
        }
    }

    /// Precedes a step of any size, such as a command.
    public void check() {
        var now = allocated();
        var current = Thread.currentThread().threadId();
        taken += now < 0 ? FreeHeap.LARGE : current == thread ? now - measured : 0;
        thread = current;
        measured = now;
        if (taken - checked >= FreeHeap.LARGE) {
            checked = taken;
            FreeHeap.toContinue(taken);
        }
    }
}
