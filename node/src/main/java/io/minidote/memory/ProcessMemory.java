package io.minidote.memory;

import io.minidote.budget.Claim;
import io.minidote.budget.Heap;
import io.minidote.budget.MemoryBudget;
import io.minidote.budget.PlainHeap;
import io.minidote.budget.Shortage;
import io.minidote.eviction.Eviction;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// The budget of this JVM, which all its nodes share.
public final class ProcessMemory {

    /// Is set while this thread steps a replica that serves clients.
    public static final ThreadLocal<@Nullable Shortage> WRITER = new ThreadLocal<>();

    public static final MemoryBudget BUDGET =
            new MemoryBudget(
                    new PlainHeap(
                            Runtime.getRuntime().maxMemory(),
                            () ->
                                    Runtime.getRuntime().totalMemory()
                                            - Runtime.getRuntime().freeMemory(),
                            System::gc),
                    WRITER::get);

    /// Freed tables leave the resident memory only after a moment.
    private static final Duration TRIM = Duration.ofMillis(1_200);

    private static boolean isServer;
    private static @Nullable SharedHeap shared;

    /// The heap that a node needs to stop after an [OutOfMemoryError]. It fills whole regions.
    @SuppressWarnings("UnusedVariable") // it only takes room
    private static volatile byte @Nullable [] lastRoom;

    private ProcessMemory() {}

    /// Declares that the heap belongs to a server, which measures and collects it.
    public static synchronized void own(Heap heap) {
        isServer = true;
        BUDGET.use(heap);
    }

    /// The guard for a node that opens; empty in a server.
    public static synchronized Optional<GuestGuard> guest(Eviction eviction) {
        if (isServer) {
            return Optional.empty();
        }
        if (shared == null) {
            shared = new SharedHeap(new JvmHeap(), System::nanoTime);
            BUDGET.use(shared);
        }
        if (lastRoom == null) {
            lastRoom = new byte[Math.clamp(BUDGET.size() / 1024, 1_000_000, 16 << 20)];
        }
        return Optional.of(new GuestGuard(shared, eviction));
    }

    /// Frees some heap for a node that stops after an [OutOfMemoryError].
    public static void releaseLastRoom() {
        lastRoom = null;
    }

    /// Whether the next step of a merge fits while clients are served.
    public static boolean fitsBeside(long bytes) {
        return BUDGET.fits(Claim.MERGE, bytes);
    }

    /// Whether the next step of a merge in place fits. It may wait for a moment.
    public static boolean fitsAlone(long bytes) {
        if (BUDGET.fits(Claim.MERGE_IN_PLACE, bytes)) {
            return true;
        }
        LockSupport.parkNanos(TRIM.toNanos());
        return BUDGET.fits(Claim.MERGE_IN_PLACE, bytes);
    }
}
