package io.minidote.runtime;

import io.minidote.budget.Account;
import io.minidote.budget.MemoryBudget;
import io.minidote.budget.Shortage;
import io.minidote.memory.MemoryGuard;
import io.minidote.memory.ProcessMemory;
import io.minidote.replica.Status;
import io.minidote.turn.Mail;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Reports the tables to the guard of the memory after a turn, and runs the [TableCompactor].
final class MemoryReporter {

    private static final long EVERY_NANOS = 2_000_000;

    /// Fewer bytes of tables return with the next collection that runs anyway.
    private static final long WORTH_COLLECTING = 16 << 20;

    /// Updates wait this long for the memory of a half received state. Its donor may be gone.
    private static final Duration WAIT_FOR_DONOR = Duration.ofSeconds(2);

    private final Lifecycle node;
    private final TableCompactor compactor = new TableCompactor();
    private final Account tail =
            ProcessMemory.BUDGET.open(MemoryBudget.Holder.TAIL, Long.MAX_VALUE);
    private final Account waiting =
            ProcessMemory.BUDGET.open(MemoryBudget.Holder.WAITING, Long.MAX_VALUE);

    /// Collects for requests, so that the writer need not wait. Its thread ends when it is idle.
    private final ThreadPoolExecutor reliefs =
            new ThreadPoolExecutor(
                    0,
                    1,
                    1,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(),
                    Thread.ofPlatform().daemon().name("minidote-relief").factory());

    private volatile CompletableFuture<?> relieved = CompletableFuture.completedFuture(true);
    private long reportedAt = System.nanoTime();
    private boolean hasReader;

    MemoryReporter(Lifecycle node) {
        this.node = node;
    }

    void inspected(Status status) {
        if (status.states().fetching().isPresent()
                && node.options.memory().hasPausedFor(WAIT_FOR_DONOR, System.nanoTime())) {
            node.transfers.dropDecoded();
        }

        // New transactions may follow each other for ever, and removals must get their turn.
        hasReader =
                status.openTransactions() > 0 && !node.options.memory().isOverdue(System.nanoTime())
                        || holdsData(status.states());
    }

    /// The end of a transfer that only waits, or only copies a file, would free nothing.
    private boolean holdsData(Status.States states) {
        return node.transfers.holdsData()
                || states.fetching()
                        .filter(it -> it.stage() == Status.Transfer.Stage.MERGING)
                        .isPresent();
    }

    void afterTurn(long now) {
        if (now - reportedAt < EVERY_NANOS) {
            return;
        }
        reportedAt = now;
        tail.add(node.incarnation().replica().tailBytes() - tail.held());
        waiting.add(node.incarnation().replica().waitingMemory() - waiting.held());
        var guard = node.options.memory();
        var objects = node.gateway.view().objects();
        var tables = objects.tables();
        node.archive.noteWeight(objects.weight());
        if (guard.isScarce()) {
            node.archive.hurry();
        }
        var isRead = node.archive.isSaving() || hasReader;
        compactor.run(tables, guard.isScarce(), guard.needsRoom(), isRead, now);
        // A collection takes time in proportion to the data.
        if (compactor.returning() > Math.max(WORTH_COLLECTING, objects.weight() / 16)) {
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

    /// Frees memory on another thread. The client of a postponed request waits until then.
    void relieve(Shortage shortage, @Nullable Mail postponed) {
        var relief = shortage.relief;
        shortage.relief = null;
        if (relief != null && (postponed != null || reliefs.getQueue().isEmpty())) {
            relieved = CompletableFuture.runAsync(relief, reliefs);
        }
        shortage.isRelieving = !relieved.isDone();
        if (postponed != null) {
            node.mailbox.pause(postponed, true);
            afterRelief(() -> node.mailbox.pause(postponed, false));
        }
    }

    /// For any thread.
    void afterRelief(Runnable next) {
        var _ = relieved.whenComplete((_, _) -> next.run());
    }

    /// Whether the next turn may wait.
    boolean mayRest() {
        return !compactor.hasWork() && !node.options.memory().isScarce();
    }

    /// Follows the last turn.
    void close() {
        tail.clear();
        waiting.clear();
    }
}
