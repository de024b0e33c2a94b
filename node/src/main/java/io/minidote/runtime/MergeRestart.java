package io.minidote.runtime;

import static io.minidote.runtime.NodeLog.LOG;

import io.minidote.budget.MemoryBudget;
import io.minidote.execution.InPlaceMerge;
import io.minidote.execution.MergeRefused;
import io.minidote.memory.ProcessMemory;
import io.minidote.replica.Input;
import io.minidote.replica.Input.FetchFailed.Cause;
import io.minidote.replica.MergePlan;
import io.minidote.server.life.Ending;
import io.minidote.server.life.NodeLife;
import io.minidote.state.SavedState;
import io.minidote.storage.CorruptFile;
import io.minidote.storage.DiskFull;
import io.minidote.storage.MergeFiles;
import io.minidote.store.Layout;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Carries out an [Ending.Merge] between two incarnations: drops the data, merges the files, and
/// begins the next incarnation with the result. If the merge fails, it begins with the node's own
/// data.
final class MergeRestart {

    private final Lifecycle node;
    private final MergePlan plan;
    private final MemoryBudget budget = ProcessMemory.BUDGET;
    private final Layout layout;
    private final String progress;
    private @Nullable SavedState own;

    private final DataRelease release;

    MergeRestart(Lifecycle node, Ending.Merge ending) {
        this.node = node;
        var action = ending.action();
        own = action.own();
        plan = action.plan();
        layout = action.own().view().objects().layout();
        release = new DataRelease(node, action.own().view());
        progress = ending.progress();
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
            Cause cause;
            try {
                return merge();
            } catch (MergeRefused refused) {
                why = refused.why();
                cause = refused.reason();
            } catch (NotMerged failed) {
                why = String.valueOf(failed.getMessage());
                cause = failed.reason;
            }
            budget.collect();
            node.gateway.shut("reading the data directory");
            node.incarnation().log().close();
            node.recover();
            return new Input.NotMerged(plan, why, cause, Duration.between(began, node.clock.now()));
        } finally {
            node.options.memory().reportMerge(false);
        }
    }

    /// A failure of the disk that has left the node's own data intact.
    private static final class NotMerged extends Exception {
        private static final long serialVersionUID = 1;

        private final Cause reason;

        NotMerged(Cause reason, String why) {
            super(why);
            this.reason = reason;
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
                own = null;
                release.run(progress);
            }
            result = files.merge(plan, layout, ProcessMemory::fitsAlone);
        } catch (DiskFull | CorruptFile failed) {
            throw new NotMerged(
                    failed instanceof DiskFull ? Cause.DISK_FULL : Cause.DAMAGE,
                    String.valueOf(failed.getMessage()));
        }
        node.gateway.shut(progress + ": writing a snapshot");
        var lost = result.input().lost().saved(result.state().view().clock());
        if (!node.archive.adopt(ended, result.state(), lost, node.writer.appendedBytes())) {
            throw new NotMerged(Cause.DISK_FULL, NodeLife.NO_ROOM);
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
            LostList.store(node.incarnation().logFolder(), plan.lost().saved(own.view().clock()));
            node.archive.write(node.incarnation(), own);
        }
    }

    private void show(long bytes, long ofBytes) {
        node.gateway.shut("%s: %d %%".formatted(progress, 100 * bytes / Math.max(1, ofBytes)));
    }
}
