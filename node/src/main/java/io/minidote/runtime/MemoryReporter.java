package io.minidote.runtime;

import io.minidote.memory.MemoryGuard;
import io.minidote.replica.Status;

/// Reports the tables to the guard of the memory after a turn, and runs the [TableCompactor].
final class MemoryReporter {

    private static final long EVERY_NANOS = 2_000_000;

    private final Lifecycle node;
    private final TableCompactor compactor = new TableCompactor();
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
        }
        var isRead = node.archive.isSaving() || hasReader;
        compactor.run(tables, guard.isScarce(), guard.needsRoom(), isRead, now);
        // A collection takes time in proportion to the data.
        if (compactor.returning() > objects.weight() / 16) {
            OldVersions.collect();
        }
        guard.reportData(
                new MemoryGuard.Data(
                        objects.weight(),
                        tables.oldBytes(),
                        compactor.free(),
                        compactor.returning(),
                        isRead),
                now);
    }

    /// Whether the next turn may wait.
    boolean mayRest() {
        return !compactor.hasWork() && !node.options.memory().isScarce();
    }
}
