package io.minidote.memory;

import io.minidote.budget.Claim;
import io.minidote.budget.MemoryBudget;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/// The budget of this JVM, which all its nodes share.
public final class ProcessMemory {

    public static final MemoryBudget BUDGET =
            new MemoryBudget(
                    Runtime.getRuntime().maxMemory(),
                    () -> Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory(),
                    System::gc);

    /// Freed tables leave the resident memory only after a moment.
    private static final Duration TRIM = Duration.ofMillis(1_200);

    private ProcessMemory() {}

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
