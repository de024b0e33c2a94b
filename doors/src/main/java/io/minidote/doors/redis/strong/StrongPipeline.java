package io.minidote.doors.redis.strong;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.script.ForeignScripts;
import io.minidote.doors.redis.script.Scripts;
import io.minidote.replica.Batch;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Keeps the order of one client's updates while some of them run at the leader.
///
/// Strong updates are forwarded without waiting for each other, because the replica keeps their
/// order. A local update waits for the results of all earlier ones. Runs on the connection's event
/// loop.
public final class StrongPipeline {

    /// The limits of one request to the replica. A single command may be longer.
    private static final int MOST = 256;

    private static final int MOST_BYTES = 256 << 10;

    private final Asker asker;

    /// The updates that are not sent.
    private final ArrayDeque<PipelineStep> steps = new ArrayDeque<>();

    /// The number of unanswered requests to the replica.
    private int sent;

    /// Whether steps of one of these may return to the queue, so that all later ones must wait.
    private boolean isHeld;

    /// The unknown result that ends the connection. No later update begins.
    private @Nullable Response lost;

    public StrongPipeline(Asker asker) {
        this.asker = asker;
    }

    public boolean isIdle() {
        return sent == 0 && steps.isEmpty();
    }

    /// Takes a batch, unless it can go to the writer as it is.
    ///
    /// @param calls one for each update of the batch; none if all are local
    /// @param answer receives [Response.UpdatedEach]
    public boolean offer(
            Batch batch,
            List<? extends Forwardable> calls,
            Forwarded.Sender sender,
            Consumer<Response> answer) {
        var view = asker.replica().view();
        var strong = view.strong();
        var context = asker.scripts();
        var placements = new Placement[batch.size()];
        var isLocal = true;
        for (var i = 0; i < placements.length; i++) {
            placements[i] =
                    calls.isEmpty()
                            ? Placement.LOCAL
                            : calls.get(i).placement(strong, context, false);
            isLocal &= placements[i].isLocal();
        }
        if (isLocal && isIdle() && calls.stream().noneMatch(call -> call.meetsLife(view))) {
            return false;
        }
        var group = new PipelineStep.Group(batch, answer);
        for (var i = 0; i < placements.length; i++) {
            steps.add(
                    new PipelineStep(
                            group,
                            i,
                            calls.isEmpty() ? null : calls.get(i),
                            sender,
                            placements[i]));
        }
        proceed();
        return true;
    }

    private void proceed() {
        while (!steps.isEmpty() && !isHeld && !asker.hasLeft()) {
            if (lost != null) {
                steps.remove().end(lost, lost);
            } else if (!forward()) {
                if (sent > 0) {
                    return;
                }
                var next = steps.element();
                if (next.placement != Placement.LEADER) {
                    runLocally();
                } else if (next.call().needsTurn()) {
                    runInGroup(steps.remove());
                } else {
                    prepare(next);
                }
            }
        }
    }

    /// Counts a request to the replica, and returns its callback.
    private Consumer<Response> sending(boolean holds, Consumer<Response> then) {
        sent++;
        isHeld = holds;
        asker.flush();
        return asker.onLoop(response -> {
            sent--;
            isHeld &= !holds;
            then.accept(response);
            proceed();
        });
    }

    // --- at the leader

    /// Sends the next steps to the leader, and returns whether there were any.
    private boolean forward() {
        if (sent == 0 && steps.element().placement != Placement.LEADER) {
            return false;
        }
        var run = new ArrayList<PipelineStep>();
        var commands = new ArrayList<Bytes>();
        var hasLocal = false;
        for (var left = forwardable(); left > 0; left--) {
            var step = steps.remove();
            run.add(step);
            commands.add(inScope(step.call().forwarded()).write(step.sender));
            hasLocal |= step.placement.isLocal();
        }
        if (run.isEmpty()) {
            return false;
        }
        asker.replica()
                .strong(
                        asker.seen(),
                        asker.deadline(),
                        commands,
                        sending(hasLocal, response -> forwarded(run, response)));
        return true;
    }

    private Forwarded inScope(Forwarded call) {
        return asker.replica().scope().functions()
                ? call
                : new Forwarded(
                        call.kind(),
                        ForeignScripts.hide(call.requests(), asker.scripts()),
                        call.watched());
    }

    /// The number of steps that can go to the leader now. The last of them is strong.
    private int forwardable() {
        var count = 0;
        var passed = 0;
        var bytes = 0L;
        for (var step : steps) {
            if (++passed > MOST || bytes > MOST_BYTES) {
                break;
            }
            if (step.placement == Placement.LEADER
                    && isPrepared(step)
                    && !step.call().needsTurn()) {
                count = passed;
            } else if (step.placement != Placement.EITHER) {
                break;
            }
            bytes += step.intent.facts().bytes();
        }
        return count;
    }

    private boolean isPrepared(PipelineStep step) {
        if (!step.isPrepared && !step.call().awaitsWriter()) {
            var context = asker.scripts();
            step.isPrepared = true;
            for (var request : step.call().forwarded().requests()) {
                step.isPrepared &= Scripts.prepareForLeader(request, context);
            }
        }
        return step.isPrepared;
    }

    /// Waits for the writer, which gives the step's scripts to all replicas.
    private void prepare(PipelineStep step) {
        step.isPrepared = true;
        var requests = step.call().forwarded().requests();
        Intent share =
                writing -> {
                    requests.forEach(request -> Scripts.share(writing, request));
                    return new Intent.Outcome.Done(Answer.OK);
                };
        asker.replica()
                .update(
                        asker.seen(),
                        asker.deadline(),
                        share.withoutCopies(),
                        sending(true, _ -> {}));
    }

    /// Local steps run here after all if the group has refused them and all steps behind them.
    private void forwarded(List<PipelineStep> run, Response response) {
        var results = new ArrayList<>();
        for (var step : run) {
            results.add(LeaderReply.read(response, results.size(), step.sender));
        }
        var refusedFrom = run.size();
        while (refusedFrom > 0 && isRefused(results.get(refusedFrom - 1))) {
            refusedFrom--;
        }
        var again = new ArrayList<PipelineStep>();
        for (var i = 0; i < run.size(); i++) {
            var step = run.get(i);
            var result = results.get(i);
            if (i >= refusedFrom && step.placement.isLocal()) {
                step.placement = Placement.LOCAL;
                again.add(step);
                continue;
            }
            if (result instanceof Answer answer) {
                step.call().ranAtLeader(answer);
            } else if (result instanceof Response.Unknown unknown && step.sender.id().isEmpty()) {
                lost = unknown;
            }
            step.end(response, result);
        }
        again.reversed().forEach(steps::addFirst);
    }

    private static boolean isRefused(Object result) {
        return result instanceof Response.NoQuorum || result instanceof Response.NoReplicas;
    }

    // --- at this replica

    private void runLocally() {
        var run = new ArrayList<PipelineStep>();
        var group = steps.element().group;
        while (!steps.isEmpty()
                && steps.element().group == group
                && steps.element().placement != Placement.LEADER) {
            run.add(steps.remove());
        }
        var batch = new LocalRun(run);
        asker.replica()
                .updateEach(
                        asker.seen(),
                        asker.deadline(),
                        batch,
                        sending(true, response -> ranLocally(run, batch, response)));
    }

    /// Outside a batch, the replica can hand a step to the group, and run it itself if the group is
    /// silent. A forwarded command would have an unknown result then.
    private void runAlone(PipelineStep step, Intent intent) {
        asker.replica()
                .update(
                        asker.seen(),
                        asker.deadline(),
                        intent,
                        sending(true, response -> ranAlone(step, response)));
    }

    /// It skips the trial at this replica, which would leave its client and commands as the authors
    /// of the next local write.
    private void runInGroup(PipelineStep step) {
        runAlone(
                step,
                step.intent.instead(writing -> {
                    var conditions = writing.conditions();
                    conditions.requireStrong();
                    return conditions.wantsGroup() && !conditions.isStrong()
                            ? new Intent.Outcome.Refused("it needs the group of strong keys")
                            : step.intent.on(writing);
                }));
    }

    private void ranAlone(PipelineStep step, Response response) {
        if (response instanceof Response.Updated(var clock, var result)) {
            step.end(new Response.UpdatedEach(clock, List.of(result)), result);
            return;
        }
        if (response instanceof Response.Unknown && step.sender.id().isEmpty()) {
            lost = response;
        }
        step.end(response, response);
    }

    private void ranLocally(List<PipelineStep> run, LocalRun batch, Response response) {
        if (response instanceof Response.Unknown && run.getFirst().sender.id().isEmpty()) {
            lost = response;
            run.forEach(step -> step.end(response, response));
            return;
        }
        var completed = batch.completed();
        for (var i = 0; i < completed; i++) {
            run.get(i)
                    .end(
                            response,
                            response instanceof Response.UpdatedEach each
                                    ? each.results().get(i)
                                    : response);
        }
        if (batch.wantsGroup()) {
            run.subList(completed + 1, run.size()).reversed().forEach(steps::addFirst);
            runAlone(run.get(completed), run.get(completed).intent);
        } else if (completed < run.size()) {
            var diverted = run.get(completed);
            diverted.placement =
                    diverted.call()
                            .placement(asker.replica().view().strong(), asker.scripts(), true);
            run.subList(completed, run.size()).reversed().forEach(steps::addFirst);
        }
    }
}
