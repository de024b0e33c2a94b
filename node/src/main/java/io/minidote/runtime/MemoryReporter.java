package io.minidote.runtime;

import io.minidote.memory.MemoryGuard;
import io.minidote.replica.Status;

/// Reports the tables to the guard of the memory after a turn, and frees old versions while memory
/// is scarce.
final class MemoryReporter {

    private static final long EVERY_NANOS = 2_000_000;

    private final Lifecycle node;
    private long reportedAt = System.nanoTime();
    private boolean hasReader;

    MemoryReporter(Lifecycle node) {
        this.node = node;
    }

    void inspected(Status status) {

        // New transactions may follow each other for ever, and removals must get their turn.
        hasReader =
                status.openTransactions() > 0 && !node.options.memory().isOverdue(System.nanoTime())
                        || status.states().isActive();
    }

    void afterTurn(long now) {
        if (now - reportedAt < EVERY_NANOS) {
            return;
        }
        reportedAt = now;
        var guard = node.options.memory();
        var objects = node.gateway.view().objects();
        var tables = objects.tables();
        if (guard.isScarce()) {
            node.archive.hurry();
            tables.reclaim();
        }
        guard.reportData(
                new MemoryGuard.Data(
                        objects.weight(), tables.oldBytes(), node.archive.isSaving() || hasReader),
                now);
    }
}
