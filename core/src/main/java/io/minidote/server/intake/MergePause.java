package io.minidote.server.intake;

import io.minidote.base.Durations;
import io.minidote.broadcast.HashChains;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.Action;
import io.minidote.replica.MergePlan;
import io.minidote.replica.Settings;
import io.minidote.server.data.Contents;
import io.minidote.server.data.Evictor;
import io.minidote.server.data.Merges;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.exchange.Exchange;
import io.minidote.server.failover.FailoverHandler;
import io.minidote.server.integrity.OwnHistory;
import io.minidote.server.life.Life;
import io.minidote.server.life.Work;
import io.minidote.server.peers.Presence;
import io.minidote.server.time.Times;
import io.minidote.state.Objects;
import io.minidote.state.RememberedReplies;
import io.minidote.state.SavedState;
import io.minidote.state.View;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;

/// Ends the replica for an [io.minidote.execution.InPlaceMerge]. It serves until it has its turn
/// among the members. Then it drains as for a stop, and lets the node merge.
final class MergePause {

    /// The intervals for which it waits for its turn, beside one for each [#WEIGHT_IN_INTERVAL] of
    /// data that another member may be merging.
    private static final int PATIENCE = 30;

    private static final long WEIGHT_IN_INTERVAL = 4 << 20;

    private enum Step {
        WAITING,
        /// The node holds its clients, and their accepted requests run.
        SETTLING,
        SETTLED,
        DRAINING,
        DRAINED,
        OVER
    }

    final ReplicaId donor;

    /// The donor's state without objects.
    final SavedState theirs;

    private final Settings settings;
    private final Life life;
    private final Presence peers;
    private final Times time;
    private final Contents data;
    private final Exchange exchange;
    private final ReplicaOutput output;
    private final Merges merges;
    private final Evictor evictor;
    private final Duration patience;

    /// The most members that were ahead of this one.
    private int ahead;

    private Step step = Step.WAITING;
    private final Instant until;
    private Instant drainDeadline = Instant.MIN;

    MergePause(
            Settings settings,
            Life life,
            Presence peers,
            Times time,
            Contents data,
            Exchange exchange,
            ReplicaOutput output,
            Merges merges,
            Evictor evictor,
            ReplicaId donor,
            SavedState theirs) {
        this.settings = settings;
        this.life = life;
        this.peers = peers;
        this.time = time;
        this.data = data;
        this.exchange = exchange;
        this.output = output;
        this.merges = merges;
        this.evictor = evictor;
        this.donor = donor;
        var view = theirs.view();
        this.theirs =
                new SavedState(
                        theirs.appends(),
                        new View(
                                view.clock(),
                                view.stable(),
                                view.time(),
                                Objects.NONE,
                                view.membership(),
                                RememberedReplies.NONE),
                        theirs.heads(),
                        theirs.time(),
                        theirs.chains());
        patience = time.retries(PATIENCE + (int) (data.weight() / WEIGHT_IN_INTERVAL));
        until = time.steady().plus(patience);
    }

    boolean isOver() {
        return step == Step.OVER;
    }

    /// Whether the replica has not ended yet.
    boolean isWaiting() {
        return step.compareTo(Step.DRAINING) < 0;
    }

    /// The state is no longer wanted.
    void cancel() {
        if (step != Step.WAITING) {
            output.emit(new Action.HoldClients(false));
        }
    }

    void clientsHeld(Instant deadline) {
        if (step == Step.SETTLING) {
            step = Step.SETTLED;
            drainDeadline = deadline;
        }
    }

    /// Continues at the end of a step, when all its transactions are appended.
    void advance(
            PauseTurns turns,
            FailoverHandler failover,
            OwnHistory history,
            Map<ReplicaId, MergePlan.TooLarge> tooLarge) {
        switch (step) {
            case WAITING -> {
                if (!hasTurn(turns)) {
                    return;
                }
                if (failover.hasMovableClients()) {
                    step = Step.SETTLING;
                    output.emit(new Action.HoldClients(true));
                } else {
                    step = Step.DRAINED;
                    pause();
                }
            }
            case SETTLED -> {
                step = Step.DRAINING;
                pause();
                failover.drainForMerge(drainDeadline, () -> step = Step.DRAINED);
            }
            case DRAINED -> {
                step = Step.OVER;
                var own = merges.handOver(theirs);
                output.hold(
                        new Action.MergeInPlace(
                                own, plan(own, history.isRunAnnounced(), tooLarge)));
            }
            case SETTLING, DRAINING, OVER -> {}
        }
    }

    private boolean hasTurn(PauseTurns turns) {
        // With equal limits, all members that wait for a silent one would pause together.
        ahead = Math.max(ahead, turns.ahead());
        var isLate = time.steady().isAfter(until.plus(Durations.times(patience, ahead)));
        return ((turns.ask() && !exchange.isDonating()) || isLate) && !servesAlone();
    }

    private void pause() {
        life.pause(donor);
    }

    /// The clients of a replica that is cut off have no other one.
    private boolean servesAlone() {
        return life.may(Work.TAKE_REQUESTS) && peers.isCutOff();
    }

    private MergePlan plan(
            SavedState own, boolean isRunAnnounced, Map<ReplicaId, MergePlan.TooLarge> tooLarge) {
        var mine = own.view();
        var other = theirs.view();
        var heads = new TreeMap<>(own.heads());
        theirs.heads()
                .forEach((origin, head) ->
                        heads.merge(
                                origin,
                                head,
                                (here, there) -> there.counter() > here.counter() ? there : here));
        var chains = new HashChains();
        chains.merge(mine.clock(), own.chains());
        chains.merge(other.clock(), theirs.chains());
        var clock = mine.clock();
        var view =
                new View(
                        clock.join(other.clock()),
                        mine.stable().join(other.stable()),
                        own.time(),
                        Objects.NONE,
                        mine.membership().merge(other.membership()),
                        mine.answers());
        var limit = evictor.limitOfMerge();
        return new MergePlan(
                donor,
                clock,
                other.clock(),
                exchange.fetcher().fileBytes(),
                isRunAnnounced,
                merges.commonRuns(other.clock()),
                data.folds().ofMerge(mine.stable(), other.stable()),
                new SavedState(own.appends() + 1, view, heads, own.time(), chains.ends()),
                settings,
                Math.max(data.weight(), limit.max() + limit.reserve()),
                merges.lostWritesAt(clock),
                evictor.fragmentsOfMerge(limit.max()),
                new TreeMap<>(tooLarge));
    }
}
