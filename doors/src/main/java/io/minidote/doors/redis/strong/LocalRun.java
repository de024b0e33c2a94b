package io.minidote.doors.redis.strong;

import io.minidote.replica.Batch;
import io.minidote.replica.Intent;
import io.minidote.replica.Writing;
import java.util.List;

/// Steps of one group that run at their own replica, until one of them turns out to be strong.
final class LocalRun implements Batch {

    private final List<PipelineStep> steps;
    private final Batch whole;
    private volatile int completed;
    private volatile boolean wantsGroup;

    LocalRun(List<PipelineStep> steps) {
        this.steps = steps;
        whole = steps.getFirst().group.batch;
        completed = steps.size();
    }

    /// The number of steps before the one that has used a strong key.
    int completed() {
        return completed;
    }

    /// Whether that step is local by its words, but the writer has found that it wants the group.
    boolean wantsGroup() {
        return wantsGroup;
    }

    @Override
    public int size() {
        return steps.size();
    }

    @Override
    public boolean isBrief() {
        return whole.isBrief();
    }

    @Override
    public long bytes() {
        return whole.bytes();
    }

    @Override
    public void pause() {
        whole.pause();
    }

    @Override
    public Intent intent(int index) {
        return steps.get(index).intent.instead(writing -> run(index, writing));
    }

    private Intent.Outcome run(int index, Writing writing) {
        if (index == 0) {
            pause();
        } else if (index >= completed) {
            return Intent.Outcome.DROPPED;
        }
        var step = steps.get(index);
        try {
            var outcome =
                    step.intent.on(
                            step.placement == Placement.TRIED
                                    ? LocalAttempt.diverting(writing)
                                    : writing);
            if (!writing.conditions().wantsGroup()) {
                return outcome;
            }
            wantsGroup = true;
        } catch (LocalAttempt.Diverted _) {
            // It runs at the leader.
        }
        completed = index;
        return Intent.Outcome.DROPPED;
    }
}
