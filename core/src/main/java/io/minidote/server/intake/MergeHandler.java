package io.minidote.server.intake;

import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.PeerMessage.Phase;
import io.minidote.clock.ReplicaId;
import io.minidote.execution.MergeRefused;
import io.minidote.execution.StateMerge;
import io.minidote.membership.Membership;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.replica.Input.FetchFailed.Cause;
import io.minidote.replica.MergePlan.TooLarge;
import io.minidote.replica.Settings;
import io.minidote.server.data.Contents;
import io.minidote.server.data.Evictor;
import io.minidote.server.data.ExpiryCollector;
import io.minidote.server.data.Inbox;
import io.minidote.server.data.Merges;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.data.Resources;
import io.minidote.server.exchange.Exchange;
import io.minidote.server.failover.FailoverHandler;
import io.minidote.server.integrity.Accusations;
import io.minidote.server.integrity.FalseHistories;
import io.minidote.server.integrity.HeldOrigins;
import io.minidote.server.integrity.HistoryConflicts;
import io.minidote.server.integrity.OwnHistory;
import io.minidote.server.life.Life;
import io.minidote.server.life.Work;
import io.minidote.server.members.Admissions;
import io.minidote.server.members.RemovalDecision;
import io.minidote.server.peers.Presence;
import io.minidote.server.time.Times;
import io.minidote.state.Objects;
import io.minidote.state.SavedState;
import io.minidote.state.View;
import io.minidote.transfer.StateRetries;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Merges the state of another replica, whose log no longer has the updates that are missing here,
/// or whose updates don't fit one by one.
///
/// With room for both states, a [StateMerge] runs while clients are served. Otherwise a
/// [MergePause] leads to a merge in place.
public final class MergeHandler {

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

    private final ReplicaId self;
    private final Settings settings;
    private final Life life;
    private final Presence peers;
    private final Times time;
    private final Contents data;
    private final Exchange exchange;
    private final ReplicaOutput output;
    private final Inbox inbox;
    private final Merges merges;
    private final Resources resources;
    private final OwnHistory history;
    private final HistoryConflicts conflicts;
    private final HeldOrigins heldOrigins;
    private final Accusations accusations;
    private final FalseHistories histories;
    private final Admissions admissions;
    private final Evictor evictor;
    private final ExpiryCollector expiries;
    private final RemoteApplier remoteApplier;
    private final UplinkFirst uplinkFirst;

    private @Nullable Merging merging;

    /// The number of the latest slice of any merge.
    private long slices;

    private final PauseTurns turns;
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

    public MergeHandler(
            ReplicaId self,
            Settings settings,
            Life life,
            Presence peers,
            Times time,
            Contents data,
            Exchange exchange,
            ReplicaOutput output,
            Inbox inbox,
            Merges merges,
            Resources resources,
            OwnHistory history,
            HistoryConflicts conflicts,
            Admissions admissions,
            Evictor evictor,
            ExpiryCollector expiries,
            HeldOrigins heldOrigins,
            Accusations accusations,
            FalseHistories histories,
            RemoteApplier remoteApplier) {
        this.self = self;
        this.settings = settings;
        this.life = life;
        this.peers = peers;
        this.time = time;
        this.data = data;
        this.exchange = exchange;
        this.output = output;
        this.inbox = inbox;
        this.merges = merges;
        this.resources = resources;
        this.history = history;
        this.conflicts = conflicts;
        this.admissions = admissions;
        this.evictor = evictor;
        this.expiries = expiries;
        this.heldOrigins = heldOrigins;
        this.accusations = accusations;
        this.histories = histories;
        this.remoteApplier = remoteApplier;
        uplinkFirst = new UplinkFirst(peers, time, exchange.scopes(), output);
        turns = new PauseTurns(self, settings, life, peers, time, exchange, output);
    }

    /// Whether updates or a state of peers wait for memory here.
    public boolean lacksMemory() {
        return remoteApplier.lacksMemory() || exchange.fetcher().isRefused(Cause.MEMORY);
    }

    /// Fetches a state if frames have no memory: later ones may remove the data that they add.
    public void tick() {
        remoteApplier.overdraft.tick(remoteApplier.isFull());
        if (!tooLarge.isEmpty()) {
            reviewTooLarge();
        }
        if (!remoteApplier.lacksMemory() && !settings.eviction().isProcessFull()) {
            noteProgress();
            return;
        }
        var delivered = data.delivered();
        var refused = remoteApplier.refusedFrames();
        var donors =
                exchange.peers().stream()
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
        foreign = delivered.total() - delivered.get(self);
        var patience = remoteApplier.lacksMemory() ? STUCK_AFTER : FULL_AND_STUCK_AFTER;
        // A refused frame holds back only the updates that follow it.
        if (donors.isEmpty() || (foreign != before && refused.isEmpty())) {
            noteProgress();
        } else if (time.steady().isAfter(stuckSince.plus(time.retries(patience)))) {
            // One request in each interval. After a failure it goes to the next donor.
            stuckSince = time.steady().minus(time.retries(patience - 1));
            var failures = exchange.fetcher().failures() - earlierFailures;
            exchange.fetcher().begin(donors.get(Math.floorMod(failures, donors.size())).replica());
        }
    }

    private void noteProgress() {
        stuckSince = time.steady();
        earlierFailures = exchange.fetcher().failures();
    }

    private void reviewTooLarge() {
        var weight = data.weight();
        tooLarge.keySet().removeIf(data.membership()::isForgotten);
        heaviest = Math.max(heaviest, weight);
        var age = Duration.between(tooLargeAt, time.steady());
        if (StateRetries.hasMemoryFailureLapsed(age, time.retries(1), weight, heaviest)) {
            tooLarge.clear();
        }
    }

    private boolean mayFetch(ReplicaId peer) {
        return life.phase() != Phase.EMPTY
                && exchange.scopes().takesState(peer)
                && !heldOrigins.contains(peer)
                && !conflicts.contains(peer)
                && !life.hasEnded();
    }

    /// A peer's log no longer has the updates that are missing here. Its state has them, and so may
    /// the log of the last donor. The state of a held origin is not fetched: it contains the result
    /// of the bad update. During a merge it is not yet known which updates are missing.
    public void pruned(ReplicaId peer, PeerMessage.Pruned pruned) {
        exchange.feeds().puller().refused(peer, pruned.origin());
        var origin = pruned.origin();
        var taken = data.taken();
        if (taken.get(origin) + 1 >= pruned.wholeFrom()
                || origin.equals(self)
                || merging != null
                || pause != null
                || uplinkFirst.asksFor(peer, pruned)) {
            return;
        }
        exchange.fetcher().giveUpLogOf(peer);
        var donor = exchange.fetcher().donorWithLog(origin, taken.get(origin));
        if (donor.isPresent() && exchange.scopes().takesFrames(donor.get(), origin)) {
            exchange.feeds().puller().pullNow(donor.get(), origin, taken);
        } else if (mayFetch(peer)) {
            exchange.fetcher().begin(peer);
        }
    }

    public void handle(Input.OfTransfer result) {
        var fetcher = exchange.fetcher();
        switch (result) {
            case Input.StateRead read -> exchange.donor().read(read);
            case Input.SendFailed failed -> exchange.donor().failed(failed);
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
        if (!hasOwnScope(donor, view.membership())) {
            exchange.fetcher().discard("it is for another scope than the data here");
            return;
        }
        if (!theirs.isCoherent() || view.membership().cluster() != data.cluster()) {
            output.note("the state of " + donor + " contradicts itself and is not taken");
            exchange.fetcher().done();
            return;
        }
        history.meet(donor, view.clock());
        if (!loaded.isWhole()) {
            histories.compareAgain(donor); // the header has no runs
            beginPause(donor, theirs);
            return;
        }
        merging =
                new Merging(
                        donor,
                        theirs,
                        merges.begin(view, evictor.fragmentsOfMerge(view.objects().weight())),
                        mayDraft(),
                        slices + 1);
        mergeSlice(merging);
    }

    /// A merge would take the keys that only one side's scope has for removed ones.
    private boolean hasOwnScope(ReplicaId donor, Membership theirs) {
        if (data.delivered().isEmpty()) {
            return true;
        }
        var scope = theirs.scope(self);
        if (theirs.contains(self)) {
            admissions.offered(donor, scope);
        }
        return scope.equals(data.scope())
                && (!theirs.isScoped(donor) || theirs.scope(donor).equals(scope));
    }

    private boolean mayDraft() {
        return life.may(Work.TAKE_REQUESTS) && !data.membership().members().isEmpty();
    }

    public void drafted(long slice) {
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
        var budget = MESSAGES_IN_SLICE * settings.limits().messageBytes();
        var objects = new ArrayList<Objects.Entry<?, ?, ?>>();
        var isComplete = true;
        try {
            if (isFirst && !life.may(Work.TAKE_REQUESTS)) {
                current.merge.all(data.delivered());
            } else {
                current.merge.mayPass = resources.shortage()::mayPass;
                current.merge.now = time.expiry();
                current.merge.confirmed = expiries::confirmedBy;
                isComplete =
                        current.merge.slice(
                                data.delivered(), budget, current.drafts ? objects::add : _ -> {});
            }
        } catch (MergeRefused _) {
            current.merge.abandon();
            merging = null;
            output.emit(new Action.DropDraft());
            beginPause(current.donor, current.theirs);
            return;
        }
        if (!isFirst || !isComplete) {
            output.emit(new Action.Draft(slices, objects));
        }
        if (isComplete) {
            adopt(current, !isFirst);
        } else {
            expiries.makeWayFor(current.merge.displaced());
        }
    }

    /// Whether a state has news that this replica may accept. Own events are no such news: they
    /// show that the disk was restored, and a merge would hide that from the check of identity.
    private boolean isWanted(SavedState state, boolean isWhole, ReplicaId donor) {
        var theirs = state.view();
        return !life.hasEnded()
                && life.may(Work.ACCEPT_PEERS)
                && !data.delivered().covers(theirs.clock())
                && theirs.clock().get(self) <= data.delivered().get(self)
                && mayTake(theirs, donor)
                && accusations.admits(theirs, donor)
                && histories.admits(state, isWhole, donor);
    }

    private void discard(View theirs) {
        if (data.delivered().covers(theirs.clock())) {
            exchange.fetcher().discard("its updates have arrived meanwhile");
        } else {
            exchange.fetcher().discardMismatch();
        }
    }

    private void endMerge(boolean dropsDraft) {
        merging = null;
        exchange.fetcher().done();
        if (dropsDraft) {
            output.emit(new Action.DropDraft());
        }
    }

    /// Continues with the merged state. It counts as one append, so that nothing which could have
    /// seen it leaves before it is on disk.
    private void adopt(Merging current, boolean hasDraft) {
        var donor = current.donor;
        var theirs = current.theirs;
        var view = theirs.view();
        var before = data.membership();
        var tooMuch = current.merge.finish(evictor.limitOfMerge());
        if (tooMuch.isEmpty()
                && data.delivered().isEmpty()
                && data.answers().size() == view.answers().size()) {
            exchange.fetcher().keepFile();
        }
        if (tooMuch.isPresent()) {
            exchange.fetcher().refuse(MergeRefused.ofWeight(settings.memory()).why(), Cause.MEMORY);
        }
        endMerge(hasDraft && (tooMuch.isPresent() || !mayDraft()));
        if (tooMuch.isPresent()) {
            return;
        }
        exchange.fetcher().matched();
        merges.adopt(theirs);
        if (!before.contains(self) && data.membership().contains(self)) {
            admissions.admitted(data.membership().excused(self), view.clock());
        }
        // The members could not fetch these events from the log, nor a state after the
        // announcement.
        life.leave().ifPresent(leave -> leave.needed = data.delivered());

        output.note("took over the state of " + donor);
        inbox.resume(remoteApplier::deliver);
        evictor.merged(current.merge.fragments());
    }

    private void beginPause(ReplicaId donor, SavedState theirs) {
        var ofDonor = tooLarge.get(donor);
        for (var known : ofDonor == null ? tooLarge.values() : List.of(ofDonor)) {
            if (!StateRetries.mayFitMemory(
                    known, theirs.view().clock(), exchange.fetcher().fileBytes())) {
                exchange.fetcher().refuse(known.why(), Cause.MEMORY);
                return;
            }
        }
        output.note(
                "the state of %s has no room beside the data: this node will pause to merge it"
                        .formatted(donor));
        pause =
                new MergePause(
                        settings, life, peers, time, data, exchange, output, merges, evictor, donor,
                        theirs);
        turns.want(true);
    }

    /// Continues towards a merge in place, at the end of a step.
    public void advancePause(FailoverHandler failover) {
        var current = pause;
        if (current == null) {
            return;
        }
        var view = current.theirs.view();
        if (current.isWaiting()
                && (life.isLeaving()
                        || !isWanted(current.theirs, false, current.donor)
                        || startsOverAtCut(view)
                        || startsOverBy(view))) {
            current.cancel();
            pause = null;
            turns.want(false);
            discard(view);
        } else if (!current.isWaiting() || !histories.awaitsAnswerOf(current.donor)) {
            current.advance(turns, failover, history, tooLarge);
        }
    }

    public void received(ReplicaId from, PeerMessage.OfPause turn) {
        turns.received(from, turn);
    }

    public void clientsHeld(Instant deadline) {
        if (pause != null) {
            pause.clientsHeld(deadline);
        }
    }

    /// Starts over if the merged state would have events beyond a cut. Such states are not merged,
    /// because their folded totals may sum different increments.
    private boolean startsOverAtCut(View theirs) {
        var together = data.membership().merge(theirs.membership());
        var clock = data.delivered().join(theirs.clock());
        if (life.isLeaving() || together.cutOff(clock).isEmpty()) {
            return false;
        }
        life.startOver(admissions.whyStartOver(together, clock).orElseThrow());
        return true;
    }

    /// Reports a state that admits this replica, if the data here has events that it must not
    /// bring.
    private boolean startsOverBy(View theirs) {
        if (data.membership().contains(self) || !theirs.membership().contains(self)) {
            return false;
        }
        var excused = theirs.membership().excused(self);
        var hasTooMuch =
                RemovalDecision.tookTooMuch(excused, theirs.clock(), data.delivered()).isPresent();
        if (hasTooMuch) {
            admissions.admitted(excused, theirs.clock());
        }
        return hasTooMuch;
    }

    /// Whether the node has this replica's last state for a merge in place.
    public boolean hasHandedOver() {
        return pause != null && pause.isOver();
    }

    public void merged(Input.MergedInPlace merged) {
        if (merged.isRunAnnounced()) {
            history.continueRun();
        }
        merges.mergedInPlace(merged.lost());
        evictor.merged(merged.fragments());
        exchange.fetcher().mergedInPlace(merged.donor());
    }

    public void notMerged(Input.NotMerged failed) {
        var plan = failed.plan();
        if (plan.isRunAnnounced()) {
            history.continueRun();
        }
        exchange.fetcher()
                .refused(plan.donor(), plan.theirs(), failed.why(), failed.cause(), failed.pause());
        if (failed.cause() == Cause.MEMORY) {
            tooLarge.putAll(plan.tooLarge());
            tooLarge.put(
                    plan.donor(),
                    new TooLarge(plan.mine(), plan.theirs(), plan.theirBytes(), failed.why()));
            heaviest = data.weight();
            tooLargeAt = time.steady();
        }
    }

    /// A state may bring events of a leaving member only if the same events would be accepted from
    /// this donor as single frames. A replica that is admitted by this state accepts it as it is:
    /// the donor holds nothing beyond the cut.
    private boolean mayTake(View theirs, ReplicaId donor) {
        var delivered = data.delivered();
        var membership = data.membership();
        var together = membership.merge(theirs.membership());
        return !membership.contains(self)
                || membership.cutOff(theirs.clock()).isEmpty()
                        && together.leaving().keySet().stream()
                                .filter(leaver ->
                                        theirs.clock().get(leaver) > delivered.get(leaver))
                                .allMatch(leaver ->
                                        together.mayTake(
                                                leaver, theirs.clock().get(leaver), donor));
    }
}
