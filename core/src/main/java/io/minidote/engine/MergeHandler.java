package io.minidote.engine;

import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.PeerMessage.Phase;
import io.minidote.clock.ReplicaId;
import io.minidote.engine.context.RemovalDecision;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.engine.failover.FailoverHandler;
import io.minidote.engine.write.Evictor;
import io.minidote.execution.MergeRefused;
import io.minidote.execution.StateMerge;
import io.minidote.life.Work;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.replica.Input.FetchFailed.Cause;
import io.minidote.replica.MergePlan.TooLarge;
import io.minidote.state.Objects;
import io.minidote.state.SavedState;
import io.minidote.state.View;
import io.minidote.transfer.StateRetries;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Merges the state of another replica, whose log no longer has the updates that are missing here,
/// or whose updates don't fit one by one.
///
/// With room for both states, a [StateMerge] runs while clients are served. Otherwise a
/// [MergePause] leads to a merge in place.
final class MergeHandler {

    /// A slice of a merge takes objects that weigh as much as this many messages: some thousand
    /// keys.
    private static final long MESSAGES_IN_SLICE = 8;

    /// The intervals without memory for frames after which a state is fetched.
    private static final int STUCK_AFTER = 3;

    /// The same for a full process. Its pauses for collections take seconds, and the dropped frames
    /// must be sent again afterwards.
    private static final int FULL_AND_STUCK_AFTER = 10;

    /// @param drafts whether its objects are written ahead
    /// @param first the number of its first slice
    private record Merging(
            ReplicaId donor, SavedState theirs, StateMerge merge, boolean drafts, long first) {}

    private final ReplicaContext context;
    private final FaultHandler faults;
    private final RemovalHandler removalHandler;
    private final Evictor evictor;
    private final RemoteApplier remoteApplier;

    private @Nullable Merging merging;

    /// The number of the latest slice of any merge.
    private long slices;

    final PauseTurns turns;
    private @Nullable MergePause pause;

    /// By donor.
    private final Map<ReplicaId, TooLarge> tooLarge = new TreeMap<>();

    /// The largest weight of the data since the latest of them, and its time.
    private long heaviest;

    private Instant tooLargeAt = Instant.EPOCH;

    /// The number of other replicas' events here, and the time since which more have lacked memory.
    private long foreign;

    private Instant stuckSince = Instant.EPOCH;

    /// The number of failed transfers before that time.
    private long earlierFailures;

    MergeHandler(
            ReplicaContext context,
            RemovalHandler removalHandler,
            Evictor evictor,
            FaultHandler faults,
            RemoteApplier remoteApplier) {
        this.context = context;
        this.removalHandler = removalHandler;
        this.evictor = evictor;
        this.faults = faults;
        this.remoteApplier = remoteApplier;
        turns = new PauseTurns(context);
    }

    /// Whether updates or a state of peers wait for memory here.
    boolean lacksMemory() {
        return remoteApplier.lacksMemory() || context.stateFetcher.isRefused(Cause.MEMORY);
    }

    /// Fetches a state if frames have no memory: later ones may remove the data that they add.
    void tick() {
        if (!tooLarge.isEmpty()) {
            reviewTooLarge();
        }
        if (!remoteApplier.lacksMemory() && !context.settings.eviction().isProcessFull()) {
            noteProgress();
            return;
        }
        var delivered = context.delivered();
        var refused = remoteApplier.refusedFrames();
        var donors =
                context.antiEntropy().peers().stream()
                        .filter(peer ->
                                peer.connected()
                                        && !delivered.covers(peer.clock())
                                        && (refused.isEmpty()
                                                || refused.stream()
                                                        .anyMatch(peer.clock()::contains))
                                        && mayFetch(peer.replica()))
                        .sorted(Comparator.comparingLong(peer -> -peer.clock().total()))
                        .toList();
        var before = foreign;
        foreign = delivered.total() - delivered.get(context.self);
        var patience = remoteApplier.lacksMemory() ? STUCK_AFTER : FULL_AND_STUCK_AFTER;
        // A refused frame holds back only the updates that follow it.
        if (donors.isEmpty() || (foreign != before && refused.isEmpty())) {
            noteProgress();
        } else if (context.time.steady().isAfter(stuckSince.plus(context.time.retries(patience)))) {
            // One request in each interval. After a failure it goes to the next donor.
            stuckSince = context.time.steady().minus(context.time.retries(patience - 1));
            var failures = context.stateFetcher.failures() - earlierFailures;
            context.stateFetcher.begin(
                    donors.get(Math.floorMod(failures, donors.size())).replica());
        }
    }

    private void noteProgress() {
        stuckSince = context.time.steady();
        earlierFailures = context.stateFetcher.failures();
    }

    private void reviewTooLarge() {
        var weight = context.state.weight();
        tooLarge.keySet().removeIf(context.membership()::isForgotten);
        heaviest = Math.max(heaviest, weight);
        var age = Duration.between(tooLargeAt, context.time.steady());
        if (StateRetries.hasMemoryFailureLapsed(age, context.time.retries(1), weight, heaviest)) {
            tooLarge.clear();
        }
    }

    private boolean mayFetch(ReplicaId peer) {
        return context.life.phase() != Phase.EMPTY
                && !faults.heldOrigins.contains(peer)
                && !context.conflicts.contains(peer)
                && !context.life.hasEnded();
    }

    /// A peer's log no longer has the updates that are missing here. Its state has them, and so may
    /// the log of the last donor. The state of a held origin is not fetched: it contains the result
    /// of the bad update. During a merge it is not yet known which updates are missing.
    void pruned(ReplicaId peer, PeerMessage.Pruned pruned) {
        context.antiEntropy().puller().refused(peer, pruned.origin());
        var origin = pruned.origin();
        var taken = context.broadcast.taken();
        if (taken.get(origin) + 1 >= pruned.wholeFrom()
                || origin.equals(context.self)
                || merging != null
                || pause != null) {
            return;
        }
        context.stateFetcher.giveUpLogOf(peer);
        var donor = context.stateFetcher.donorWithLog(origin, taken.get(origin));
        if (donor.isPresent()) {
            context.antiEntropy().puller().pullNow(donor.get(), origin, taken);
        } else if (mayFetch(peer)) {
            context.stateFetcher.begin(peer);
        }
    }

    void handle(Input.OfTransfer result) {
        var fetcher = context.stateFetcher;
        switch (result) {
            case Input.StateRead read -> context.donor.read(read);
            case Input.SendFailed failed -> context.donor.failed(failed);
            case Input.DonorDown(var donor) -> fetcher.donorDown(donor);
            case Input.StateFound found -> fetcher.found(found);
            case Input.StateStored stored -> fetcher.stored(stored);
            case Input.FetchFailed failed -> fetcher.failed(failed);
            case Input.NotAdopted(var donor, var clock, var why, var took) ->
                    fetcher.refused(donor, clock, why, Cause.DISK_FULL, took);
            case Input.StateLoaded loaded ->
                    fetcher.loaded(loaded).ifPresent(donor -> loaded(donor, loaded));
        }
    }

    private void loaded(ReplicaId donor, Input.StateLoaded loaded) {
        var theirs = loaded.state();
        var view = theirs.view();
        if (!theirs.isCoherent() || view.membership().cluster() != context.cluster()) {
            context.note("the state of " + donor + " contradicts itself and is not taken");
            context.stateFetcher.done();
            return;
        }
        context.meet(donor, view.clock());
        if (!loaded.isWhole()) {
            faults.histories.compareAgain(donor); // the header has no runs
            beginPause(donor, theirs);
            return;
        }
        merging =
                new Merging(
                        donor,
                        theirs,
                        new StateMerge(
                                context.state,
                                view,
                                evictor.fragmentsOfMerge(view.objects().weight()),
                                () ->
                                        context.state
                                                .folds()
                                                .ofMerge(
                                                        context.stability.stable(), view.stable())),
                        mayDraft(),
                        slices + 1);
        mergeSlice(merging);
    }

    private boolean mayDraft() {
        return context.may(Work.TAKE_REQUESTS) && !context.membership().members().isEmpty();
    }

    void drafted(long slice) {
        if (merging != null && slice == slices) {
            mergeSlice(merging);
        }
    }

    /// A replica without clients merges all at once.
    private void mergeSlice(Merging current) {
        var view = current.theirs.view();
        var isFirst = ++slices == current.first;
        if (!isWanted(current.theirs, true, current.donor) || startsOverAtCut(view)) {
            current.merge.abandon();
            discard(view);
            endMerge(!isFirst);
            return;
        }
        var budget = MESSAGES_IN_SLICE * context.settings.limits().messageBytes();
        var objects = new ArrayList<Objects.Entry<?, ?, ?>>();
        var isComplete = true;
        try {
            if (isFirst && !context.may(Work.TAKE_REQUESTS)) {
                current.merge.all(context.delivered());
            } else {
                current.merge.mayPass = context.shortage::mayPass;
                isComplete =
                        current.merge.slice(
                                context.delivered(),
                                budget,
                                current.drafts ? objects::add : _ -> {});
            }
        } catch (MergeRefused _) {
            current.merge.abandon();
            merging = null;
            context.outbox.emit(new Action.DropDraft());
            beginPause(current.donor, current.theirs);
            return;
        }
        if (!isFirst || !isComplete) {
            context.outbox.emit(new Action.Draft(slices, objects));
        }
        if (isComplete) {
            adopt(current, !isFirst);
        }
    }

    /// Whether a state has news that this replica may accept. Own events are no such news: they
    /// show that the disk was restored, and a merge would hide that from the check of identity.
    private boolean isWanted(SavedState state, boolean isWhole, ReplicaId donor) {
        var theirs = state.view();
        return !context.life.hasEnded()
                && context.may(Work.ACCEPT_PEERS)
                && !context.delivered().covers(theirs.clock())
                && theirs.clock().get(context.self) <= context.delivered().get(context.self)
                && mayTake(theirs, donor)
                && faults.accusations.admits(theirs, donor)
                && faults.histories.admits(state, isWhole, donor);
    }

    private void discard(View theirs) {
        context.stateFetcher.discard(
                context.delivered().covers(theirs.clock())
                        ? "its updates have arrived meanwhile"
                        : "it does not match the members or the history here");
    }

    private void endMerge(boolean dropsDraft) {
        merging = null;
        context.stateFetcher.done();
        if (dropsDraft) {
            context.outbox.emit(new Action.DropDraft());
        }
    }

    /// Continues with the merged state. It counts as one append, so that nothing which could have
    /// seen it leaves before it is on disk.
    private void adopt(Merging current, boolean hasDraft) {
        var donor = current.donor;
        var theirs = current.theirs;
        var view = theirs.view();
        var before = context.membership();
        var tooMuch = current.merge.finish(evictor.limitOfMerge());
        if (tooMuch.isEmpty()
                && context.delivered().isEmpty()
                && context.state.answers().size() == view.answers().size()) {
            context.stateFetcher.keepFile();
        }
        if (tooMuch.isPresent()) {
            context.stateFetcher.refuse(
                    MergeRefused.ofWeight(context.settings.memory()).why(), Cause.MEMORY);
        }
        endMerge(hasDraft && (tooMuch.isPresent() || !mayDraft()));
        if (tooMuch.isPresent()) {
            return;
        }
        context.broadcast.merge(theirs.heads());
        context.outbox.chains.merge(view.clock(), theirs.chains());
        context.stability.merge(view.stable());
        context.state.stabilize(context.stability.stable());
        context.time.hybrid().follow(theirs.time(), context.time.ofDay());
        if (!before.contains(context.self) && context.membership().contains(context.self)) {
            removalHandler.admitted(context.membership().excused(context.self), view.clock());
        }
        // The members could not fetch these events from the log, nor a state after the
        // announcement.
        context.life.leave().ifPresent(leave -> leave.needed = context.delivered());
        context.directDependencies.merged();
        context.watches.merged(context.delivered());
        context.keyChangeFeed.merged();
        context.blockedUpdates.retryAll();
        context.outbox.countMerge();
        context.changed = true;
        context.outbox.emit(new Action.Adopt(context.saved()));
        context.note("took over the state of " + donor);
        context.broadcast.resume(remoteApplier::deliver);
        evictor.merged(current.merge.fragments());
    }

    private void beginPause(ReplicaId donor, SavedState theirs) {
        var ofDonor = tooLarge.get(donor);
        for (var known : ofDonor == null ? tooLarge.values() : List.of(ofDonor)) {
            if (!StateRetries.mayFitMemory(
                    known, theirs.view().clock(), context.stateFetcher.fileBytes())) {
                context.stateFetcher.refuse(known.why(), Cause.MEMORY);
                return;
            }
        }
        context.note(
                "the state of %s has no room beside the data: this node will pause to merge it"
                        .formatted(donor));
        pause = new MergePause(context, evictor, donor, theirs);
        turns.want(true);
    }

    /// Continues towards a merge in place, at the end of a step.
    void advancePause(FailoverHandler failover) {
        var current = pause;
        if (current == null) {
            return;
        }
        var view = current.theirs.view();
        if (current.isWaiting()
                && (context.life.isLeaving()
                        || !isWanted(current.theirs, false, current.donor)
                        || startsOverAtCut(view)
                        || startsOverBy(view))) {
            current.cancel();
            pause = null;
            turns.want(false);
            discard(view);
        } else if (!current.isWaiting() || !faults.histories.awaitsAnswerOf(current.donor)) {
            current.advance(turns, failover, tooLarge);
        }
    }

    void clientsHeld(Instant deadline) {
        if (pause != null) {
            pause.clientsHeld(deadline);
        }
    }

    /// Starts over if the merged state would have events beyond a cut. Such states are not merged,
    /// because their folded totals may sum different increments.
    private boolean startsOverAtCut(View theirs) {
        var together = context.membership().merge(theirs.membership());
        var clock = context.delivered().join(theirs.clock());
        if (context.life.isLeaving() || together.cutOff(clock).isEmpty()) {
            return false;
        }
        context.life.startOver(context.removalDecision.whyStartOver(together, clock).orElseThrow());
        return true;
    }

    /// Reports a state that admits this replica, if the data here has events that it must not
    /// bring.
    private boolean startsOverBy(View theirs) {
        if (context.membership().contains(context.self)
                || !theirs.membership().contains(context.self)) {
            return false;
        }
        var excused = theirs.membership().excused(context.self);
        var hasTooMuch =
                RemovalDecision.tookTooMuch(excused, theirs.clock(), context.delivered())
                        .isPresent();
        if (hasTooMuch) {
            removalHandler.admitted(excused, theirs.clock());
        }
        return hasTooMuch;
    }

    /// Whether the node has this replica's last state for a merge in place.
    boolean hasHandedOver() {
        return pause != null && pause.isOver();
    }

    void merged(Input.MergedInPlace merged) {
        context.lostWrites.addAll(merged.lost());
        evictor.merged(merged.fragments());
        context.stateFetcher.mergedInPlace(merged.donor());
    }

    void notMerged(Input.NotMerged failed) {
        var plan = failed.plan();
        context.stateFetcher.refused(
                plan.donor(), plan.theirs(), failed.why(), failed.cause(), failed.pause());
        if (failed.cause() == Cause.MEMORY) {
            tooLarge.putAll(plan.tooLarge());
            tooLarge.put(
                    plan.donor(),
                    new TooLarge(plan.mine(), plan.theirs(), plan.theirBytes(), failed.why()));
            heaviest = context.state.weight();
            tooLargeAt = context.time.steady();
        }
    }

    /// A state may bring events of a leaving member only if the same events would be accepted from
    /// this donor as single frames. A replica that is admitted by this state accepts it as it is:
    /// the donor holds nothing beyond the cut.
    private boolean mayTake(View theirs, ReplicaId donor) {
        var delivered = context.delivered();
        var membership = context.membership();
        var together = membership.merge(theirs.membership());
        return !membership.contains(context.self)
                || membership.cutOff(theirs.clock()).isEmpty()
                        && together.leaving().keySet().stream()
                                .filter(leaver ->
                                        theirs.clock().get(leaver) > delivered.get(leaver))
                                .allMatch(leaver ->
                                        together.mayTake(
                                                leaver, theirs.clock().get(leaver), donor));
    }
}
