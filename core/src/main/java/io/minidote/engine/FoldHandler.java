package io.minidote.engine;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.engine.write.Writer;
import io.minidote.execution.FoldPass;
import io.minidote.life.Work;
import io.minidote.membership.Member;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;

/// Issues the [fold marks][Folds] of retired replicas. When a mark is stable, it drops the data
/// that this replica has kept only for the retired one, and runs a [FoldPass].
final class FoldHandler {

    /// A step of a pass takes up to about a thousand keys, in a millisecond or two.
    private static final int STEP_WEIGHT = 256 << 10;

    /// The time between two steps.
    private static final Duration PAUSE = Duration.ofMillis(20);

    private final ReplicaContext context;
    private final Writer writer;
    private final FoldPass pass;

    /// The number of merges that the working state had when the latest pass began.
    private long merges;

    /// The stable clock at the latest search for marks.
    private VectorClock searched = VectorClock.EMPTY;

    /// The time from which on missing marks are looked for again.
    private Instant nextIssue = Instant.MIN;

    private Instant nextStep = Instant.MIN;

    FoldHandler(ReplicaContext context, Writer writer) {
        this.context = context;
        this.writer = writer;
        pass = new FoldPass(context.state, STEP_WEIGHT);
    }

    void step() {
        var retired = context.membership().retired().size();
        if (retired == 0 || context.life.hasEnded()) {
            return; // nearly always
        }
        if (merges != context.state.merges()) {
            merges = context.state.merges();
            begin();
        }
        if (pass.origins().size() < retired && !context.time.steady().isBefore(nextIssue)) {
            nextIssue = context.time.steady().plus(context.time.reports(1));
            issue();
        }
        if (pass.origins().size() < retired && !context.stability.stable().equals(searched)) {
            searched = context.stability.stable();
            if (context.state.folds().within(searched).size() > pass.origins().size()) {
                begin();
            }
        }
        // A merge would have to visit each folded key again.
        if (!pass.isDone()
                && !context.time.steady().isBefore(nextStep)
                && !context.stateFetcher.isBusy()) {
            nextStep = context.time.steady().plus(PAUSE);
            writer.endShared();
            context.changed |= pass.step(context.stability.stable());
        }
    }

    boolean isIdle() {
        return pass.isDone();
    }

    /// The first of the reachable hubs issues the marks.
    private void issue() {
        var due = context.state.folds().due(context.membership(), context.stability.stable());
        if (due.isEmpty()
                || !context.may(Work.MAINTAIN)
                || context.peers.isEdge()
                || context.peers.turn() > 0) {
            return;
        }
        for (var retired : due) {
            if (writer.issue(context.state.folds().mark(retired, context.nextDot())).isPresent()) {
                return;
            }
        }
    }

    private void begin() {
        var origins = context.state.folds().within(context.stability.stable());
        origins.forEach(context.outbox.chains::remove);
        origins.forEach(context.broadcast::dropDependencies);
        writer.endShared();
        context.changed |= pass.begin(origins);
    }

    /// The same members, with the retired ones last and in the order of their retirements.
    List<Member> inOrder(List<Member> members) {
        var places = new HashMap<ReplicaId, Integer>(); // never iterated
        context.state
                .folds()
                .inOrder(context.membership())
                .forEach(replica -> places.put(replica, places.size()));
        return members.stream()
                .sorted(Comparator.comparingInt(each -> places.getOrDefault(each.replica(), -1)))
                .toList();
    }
}
