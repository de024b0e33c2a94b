package io.minidote.node;

import static io.minidote.runtime.NodeLog.LOG;

import io.minidote.clock.ReplicaId;
import io.minidote.memory.MemoryGuard;
import io.minidote.reissue.ArchivedWrites;
import io.minidote.reissue.ReissueProgress;
import io.minidote.reissue.Return;
import io.minidote.reissue.Return.Step;
import io.minidote.replica.Response;
import io.minidote.storage.NodeStorage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Semaphore;

/// Drives the [Return] of a node, on a thread of its own until that is interrupted.
final class UpdateReissuer implements Runnable, ArchivedWrites.Reissuer {

    private static final Duration LOOK_AGAIN = Duration.ofMillis(200);
    private static final Duration RETRY = Duration.ofSeconds(5);
    private static final Duration WARN_EVERY = Duration.ofMinutes(1);
    private static final Duration LOG_EVERY = Duration.ofSeconds(5);

    private static final int BATCH_UPDATES = 1 << 10;

    private final NodeStorage storage;
    private final NodeRuntime replica;
    private final MemoryGuard memory;
    private final Return machine;

    /// Gets a permit for each new archive.
    private final Semaphore archived = new Semaphore(0);

    private long nextWarning = System.nanoTime();
    private long nextLog = System.nanoTime() + LOG_EVERY.toNanos();

    UpdateReissuer(NodeStorage storage, NodeRuntime replica, MemoryGuard memory)
            throws IOException {
        this.memory = memory;
        this.storage = storage;
        this.replica = replica;
        machine = new Return(storage, BATCH_UPDATES, Return.Listener.NONE);
    }

    @Override
    public void begin() {
        machine.begin();
        archived.release();
    }

    @Override
    public boolean isFinished() {
        return machine.isFinished();
    }

    @Override
    public Optional<String> obstacle() {
        return machine.obstacle();
    }

    /// The progress with each archived replica since the start.
    List<ReissueProgress> progress() {
        return machine.progress();
    }

    @Override
    public void run() {
        try (machine) {
            while (true) {
                stepDespiteFailures();
            }
        } catch (InterruptedException | IOException _) {
            // The node stops. The next start continues.
        }
    }

    private void stepDespiteFailures() throws InterruptedException {
        try {
            try {
                carryOut(machine.next(replica.view(), replica.log()));
            } catch (OutOfMemoryError _) {
                machine.close();
                pause(machine.lackOfMemory(true));
            } catch (RuntimeException broken) {
                if (isWarningDue()) {
                    LOG.error("archived updates can't be repeated", broken);
                }
                machine.abandon(broken);
                Thread.sleep(RETRY);
            }
        } catch (IOException _) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            pause(new Step.Wait(true)); // the obstacle names it
        }
    }

    private void carryOut(Step step) throws InterruptedException, IOException {
        switch (step) {
            case Step.Reissue batch -> reissue(batch);
            case Step.Forget forget -> {
                replica.ask(_ -> {}, forget::request);
                Thread.sleep(LOOK_AGAIN);
            }
            case Step.Wait wait -> pause(wait);
            case Step.Finished(var progress) ->
                    LOG.info(
                            "recovered updates that only {} had: {}; details in {}",
                            progress.of(),
                            progress.summary(),
                            storage.notesOn(progress.of()).path(Return.NOTES));
            case Step.Idle() -> {
                eraseArchives();
                archived.acquire();
            }
        }
    }

    /// The archives of an edge with a scope may have keys of an earlier, wider one.
    private void eraseArchives() throws IOException {
        var self = storage.replica();
        var finished = storage.setAside();
        if (!finished.isEmpty()
                && isFinished(finished.getLast())
                && !replica.view().membership().scope(self).isAll()) {
            try {
                storage.eraseArchives(finished);
            } catch (IOException failed) {
                LOG.warn("the data in aside/ could not be deleted: {}", failed.toString());
            }
        }
    }

    /// The mark of the newest archive stands for all.
    private boolean isFinished(ReplicaId newest) throws IOException {
        return storage.notesOn(newest).list().contains(Return.NOTES);
    }

    /// Sends the batch if there is memory for it.
    ///
    /// A node that starts over reissues nothing before it is a member, so a request from before it
    /// became another replica is not carried out by that one.
    private void reissue(Step.Reissue batch) throws InterruptedException {
        if (batch.longestFrame() >= MemoryGuard.LARGE
                && !memory.announce(batch.longestFrame(), System.nanoTime())) {
            pause(machine.lackOfMemory(true));
        } else if (memory.isPaused()) {
            pause(machine.lackOfMemory(false));
        } else {
            logProgress();
            var answer = new ArrayBlockingQueue<Response>(1);
            replica.ask(answer::add, batch::request);
            machine.answered(answer.take());
        }
    }

    private void logProgress() {
        var now = machine.unfinished().filter(it -> it.reissued() + it.putAside() > 0);
        if (now.isEmpty()) {
            nextLog = System.nanoTime() + LOG_EVERY.toNanos();
        } else if (System.nanoTime() - nextLog >= 0) {
            nextLog = System.nanoTime() + LOG_EVERY.toNanos();
            LOG.info(
                    "repeating the updates that only {} had: {} changes are repeated, {} are listed, and {} are left",
                    now.get().of(),
                    now.get().reissued(),
                    now.get().putAside(),
                    machine.changesLeft());
        }
    }

    private void pause(Step.Wait wait) throws InterruptedException {
        var of = machine.unfinished().map(ReissueProgress::of);
        var missing = machine.obstacle();
        if (wait.isLong() && of.isPresent() && missing.isPresent() && isWarningDue()) {
            LOG.warn("the updates that only {} had wait for {}", of.get(), missing.get());
        }
        Thread.sleep(wait.isLong() ? RETRY : LOOK_AGAIN);
    }

    private boolean isWarningDue() {
        var isDue = System.nanoTime() - nextWarning >= 0;
        if (isDue) {
            nextWarning = System.nanoTime() + WARN_EVERY.toNanos();
        }
        return isDue;
    }
}
