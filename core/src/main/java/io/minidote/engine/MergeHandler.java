package io.minidote.engine;

import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.PeerMessage.Phase;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.DraftCodec;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.engine.write.Evictor;
import io.minidote.execution.StateMerge;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.state.Objects;
import io.minidote.state.SavedState;
import io.minidote.state.View;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/// Merges the state of another replica, whose log no longer has the updates that are missing here.
final class MergeHandler {

    /// A slice of a merge takes objects that weigh as much as this many messages: some thousand
    /// keys.
    private static final long MESSAGES_IN_SLICE = 8;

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

    /// The clock of the latest state, if there was no memory to merge it.
    private VectorClock refusedState = VectorClock.EMPTY;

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
    }

    /// Whether updates or a state of peers wait for memory here.
    boolean lacksMemory() {
        return remoteApplier.lacksMemory()
                || !context.delivered().covers(refusedState)
                || context.stateFetcher.lacksMemory();
    }

    /// A peer's log no longer has the updates that are missing here. Its state has them. The state
    /// of a held origin is not fetched: it contains the result of the bad update.
    void pruned(ReplicaId peer, PeerMessage.Pruned pruned) {
        context.antiEntropy().refused(peer, pruned.origin());
        var taken = context.broadcast.taken().get(pruned.origin());
        if (taken + 1 < pruned.wholeFrom()
                && !context.stateFetcher.isKeptElsewhere(peer, pruned.origin(), taken)
                && context.phase != Phase.EMPTY
                && !pruned.origin().equals(context.self)
                && !faults.heldOrigins.contains(peer)
                && !context.hasEnded) {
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
            case Input.StateLoaded loaded ->
                    fetcher.loaded(loaded).ifPresent(donor -> loaded(donor, loaded));
        }
    }

    private void loaded(ReplicaId donor, Input.StateLoaded loaded) {
        if (!loaded.isWhole()) {
            context.stateFetcher.refuse(
                    "the memory has no room for it beside the data of this node",
                    "run minidote rebuild here, or add memory");
            return;
        }
        if (!context.delivered().isEmpty()) {
            context.stateFetcher
                    .dropFile(); // only a replica without data continues with exactly that state
        }
        beginMerge(donor, loaded.state());
    }

    private void beginMerge(ReplicaId donor, SavedState theirs) {
        var view = theirs.view();
        if (!theirs.isCoherent() || view.membership().cluster() != context.cluster()) {
            context.note("the state of " + donor + " contradicts itself and is not taken");
            context.stateFetcher.done();
            return;
        }
        context.meet(donor, view.clock());
        merging =
                new Merging(
                        donor,
                        theirs,
                        new StateMerge(
                                context.state,
                                view,
                                evictor.fragmentsOfMerge(view.objects().weight())),
                        mayDraft(),
                        slices + 1);
        mergeSlice(merging);
    }

    private boolean mayDraft() {
        return context.isReadable() && context.state.level() >= DraftCodec.LEVEL;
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
        if (context.hasEnded
                || context.leave.isPresent()
                || context.delivered().covers(view.clock())
                || !mayTake(view, current.donor)
                || !faults.accusations.admits(view, current.donor)) {
            current.merge.abandon();
            endMerge(!isFirst);
            return;
        }
        if (isFirst && !context.isReadable()) {
            current.merge.all(context.delivered());
            adopt(current, false);
            return;
        }
        var budget = MESSAGES_IN_SLICE * context.settings.limits().messageBytes();
        var objects = new ArrayList<Objects.Entry<?, ?, ?>>();
        var isComplete =
                current.merge.slice(
                        context.delivered(), budget, current.drafts ? objects::add : _ -> {});
        if (!isFirst || !isComplete) {
            context.outbox.emit(new Action.Draft(slices, objects, context.state.level()));
        }
        if (isComplete) {
            adopt(current, !isFirst);
        }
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
                && context.state.level() >= DraftCodec.LEVEL
                && context.state.answers().size() == view.answers().size()) {
            context.stateFetcher.keepFile();
        }
        endMerge(hasDraft && (tooMuch.isPresent() || !mayDraft()));
        refusedState = tooMuch.isPresent() ? view.clock() : VectorClock.EMPTY;
        if (tooMuch.isPresent()) {
            context.note(
                    "the state of %s is not taken over: the data would weigh %d bytes, more than %s: remove data here, or raise memory.max"
                            .formatted(donor, tooMuch.getAsLong(), context.settings.memory()));
            return;
        }
        context.broadcast.merge(theirs.heads());
        context.outbox.chains.merge(view.clock(), theirs.chains());
        context.stability.merge(view.stable());
        context.state.stabilize(context.stability.stable());
        context.hybridClock.follow(theirs.time(), context.machineClocks.now());
        if (!before.contains(context.self) && context.membership().contains(context.self)) {
            removalHandler.admitted(context.membership().excused(context.self), view.clock());
        }
        context.directDependencies.merged();
        context.watches.merged(context.delivered());
        context.keyChangeFeed.merged(context.delivered());
        context.blockedUpdates.merged();
        context.outbox.countMerge();
        context.changed = true;
        context.outbox.emit(new Action.Adopt(context.saved()));
        context.note("took over the state of " + donor);
        context.broadcast.resume(remoteApplier::deliver);
        evictor.merged(current.merge.fragments());
    }

    /// A state may bring events of a leaving member only if the same events would be accepted from
    /// this donor as single frames. A replica that is admitted by this state accepts it as it is:
    /// the donor holds nothing beyond the cut.
    private boolean mayTake(View theirs, ReplicaId donor) {
        var delivered = context.delivered();
        var membership = context.membership();
        var together = membership.merge(theirs.membership());
        return !membership.remains(context.self)
                || membership.cutOff(theirs.clock()).isEmpty()
                        && together.leaving().keySet().stream()
                                .filter(leaver ->
                                        theirs.clock().get(leaver) > delivered.get(leaver))
                                .allMatch(leaver ->
                                        together.mayTake(
                                                leaver, theirs.clock().get(leaver), donor));
    }
}
