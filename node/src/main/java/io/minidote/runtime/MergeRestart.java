package io.minidote.runtime;

import static io.minidote.runtime.NodeLog.LOG;

import io.minidote.budget.MemoryBudget;
import io.minidote.execution.InPlaceMerge;
import io.minidote.execution.MergeRefused;
import io.minidote.memory.ProcessMemory;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.replica.MergePlan;
import io.minidote.state.SavedState;
import io.minidote.storage.CorruptFile;
import io.minidote.storage.DiskFull;
import io.minidote.storage.MergeFiles;
import io.minidote.store.Layout;
import io.minidote.store.Tables;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Carries out [Action.MergeInPlace] between two incarnations: drops the data, merges the files,
/// and begins the next incarnation with the result. If the merge fails, it begins with the node's
/// own data.
final class MergeRestart {

    /// The longest wait for readers that still hold the dropped data.
    private static final Duration READERS = Duration.ofSeconds(15);

    /// The time for reads that were admitted before the pause to take their view.
    private static final Duration LAST_READS = Duration.ofMillis(100);

    private static final Duration LOOK_AGAIN = Duration.ofMillis(500);

    private final Lifecycle node;
    private final MergePlan plan;
    private final MemoryBudget budget = ProcessMemory.BUDGET;
    private final Layout layout;
    private final String progress;
    private @Nullable SavedState own;

    /// Every version of the data refers to this object.
    private final WeakReference<Tables> data;

    MergeRestart(Lifecycle node, Action.MergeInPlace action) {
        this.node = node;
        own = action.own();
        plan = action.plan();
        layout = action.own().view().objects().layout();
        data = new WeakReference<>(action.own().view().objects().tables());
        progress = "merging the state of %s in place".formatted(plan.donor().name());
    }

    /// No caller may hold a view or an action of the incarnation.
    ///
    /// @return the result, for the first step of the next incarnation
    Input run() throws IOException {
        var began = node.clock.now();
        node.options.memory().reportMerge(true);
        node.endForMerge(progress);
        try {
            String why;
            var lacksMemory = false;
            try {
                return merge();
            } catch (MergeRefused refused) {
                why = refused.why();
                lacksMemory = refused.kind() != MergeRefused.Kind.INPUT;
            } catch (NotMerged failed) {
                why = String.valueOf(failed.getMessage());
            }
            budget.collect();
            node.gateway.shut("reading the data directory");
            node.incarnation().log().close();
            node.recover();
            return new Input.NotMerged(
                    plan, why, lacksMemory, Duration.between(began, node.clock.now()));
        } finally {
            node.options.memory().reportMerge(false);
        }
    }

    /// A failure of the disk that has left the node's own data intact.
    private static final class NotMerged extends Exception {
        private static final long serialVersionUID = 1;

        NotMerged(String why) {
            super(why);
        }
    }

    private Input merge() throws IOException, NotMerged {
        var ended = node.incarnation();
        InPlaceMerge.Result result;
        try (var files =
                new MergeFiles(ended.snapshots(), ended.log(), this::show, budget::collect)) {
            try {
                saveOwn();
            } finally {
                dropData();
            }
            result = files.merge(plan, layout, ProcessMemory::fitsAlone);
        } catch (DiskFull | CorruptFile failed) {
            throw new NotMerged(String.valueOf(failed.getMessage()));
        }
        node.gateway.shut(progress + ": writing a snapshot");
        if (!node.archive.adopt(ended, result.state(), node.writer.appendedBytes())) {
            throw new NotMerged("the disk has no room for the merged data");
        }
        node.archive.giveUp(); // waits until the earlier snapshots are deleted
        ended.log().close();
        node.continueWith(result.state());
        LOG.info(
                "merged the state of {} in place, {}",
                plan.donor(),
                result.isReplayed() ? "with the log of this node" : "key by key");
        return result.input();
    }

    private void saveOwn() throws IOException {
        node.incarnation().log().sync();
        if (own != null && !plan.needsOnlyTheirs()) {
            node.archive.write(node.incarnation(), own);
        }
    }

    private void dropData() {
        own = null;
        LockSupport.parkNanos(LAST_READS.toNanos());
        node.gateway.dropData(progress);
        var until = node.clock.now().plus(READERS);
        budget.collect();
        while (!data.refersTo(null) && node.clock.now().isBefore(until)) {
            LockSupport.parkNanos(LOOK_AGAIN.toNanos());
            budget.collect();
        }
        if (!data.refersTo(null)) {
            LOG.warn("a reader still holds the earlier data, so the merge has less memory");
        }
    }

    private void show(long bytes, long ofBytes) {
        node.gateway.shut("%s: %d %%".formatted(progress, 100 * bytes / Math.max(1, ofBytes)));
    }
}
