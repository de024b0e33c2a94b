package io.minidote.engine;

import io.minidote.broadcast.CausalBroadcast;
import io.minidote.broadcast.CausalBroadcast.Arrival;
import io.minidote.broadcast.CausalBroadcast.Receipt;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.PeerMessage.Phase;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.DraftCodec;
import io.minidote.engine.context.Outbox;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.engine.write.Evictor;
import io.minidote.execution.Parts;
import io.minidote.execution.StateMerge;
import io.minidote.replica.Action;
import io.minidote.state.Objects;
import io.minidote.state.SavedState;
import io.minidote.state.View;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Accepts the updates of other replicas: frame by frame, or, if logs no longer have the frames, as
/// a state.
final class RemoteApplier {

    /// The keys of more effects would leave the processor's cache before their turn.
    private static final int FETCHED_TOGETHER = 64;

    /// A slice of a merge takes objects that weigh as much as this many messages: some thousand
    /// keys.
    private static final long MESSAGES_IN_SLICE = 8;

    /// @param drafts whether its objects are written ahead
    /// @param first the number of its first slice
    private record Merging(
            ReplicaId donor, SavedState theirs, StateMerge merge, boolean drafts, long first) {}

    private final ReplicaContext context;
    private final FaultHandler faults;
    private final StrongHandler strong;
    private final Lender lender;
    private final RemovalHandler removalHandler;
    private final PeerReports peerReports;
    private final Evictor evictor;
    private final BriefFrames briefs;

    /// Number of frames beyond `limit.transaction`. Frames behind a lost message, or without room
    /// for the moment, are normal after a cut or a restart, and don't count.
    private long dropped;

    private long malformed;

    /// Number of frames that were dropped for lack of memory.
    private long droppedForMemory;

    private boolean memoryFull;

    private @Nullable Merging merging;

    /// The number of the latest slice of any merge.
    private long slices;

    /// The clock of the latest state, if there was no memory to merge it.
    private VectorClock refusedState = VectorClock.EMPTY;

    RemoteApplier(
            ReplicaContext context,
            RemovalHandler removalHandler,
            PeerReports peerReports,
            Evictor evictor,
            FaultHandler faults,
            StrongHandler strong,
            Lender lender) {
        this.faults = faults;
        this.strong = strong;
        this.lender = lender;
        this.evictor = evictor;
        this.context = context;
        this.removalHandler = removalHandler;
        this.peerReports = peerReports;
        briefs = new BriefFrames(context, (from, frame) -> receive(from, Arrival.unread(frame)));
    }

    long dropped() {
        return dropped;
    }

    long droppedForMemory() {
        return droppedForMemory;
    }

    /// Whether updates of peers wait for memory here.
    boolean lacksMemory() {
        return memoryFull && !evictor.admitsPeers()
                || !context.delivered().covers(refusedState)
                || context.stateFetcher.lacksMemory();
    }

    long malformed() {
        return malformed + briefs.malformed();
    }

    void updates(ReplicaId from, PeerMessage.Updates updates) {
        var fresh = false;
        var arrivals = context.broadcast.read(updates.frames());
        var fetched = 0;
        for (var i = 0; i < arrivals.size(); i++) {
            if (i == fetched) {
                fetched = fetch(arrivals, i);
            }
            fresh |= receive(from, arrivals.get(i));
        }
        if (!fresh && from.equals(updates.origin())) {
            context.transit.arrivedInVain(from.name());
        }
        reportReceived(from, updates.origin(), updates.end(), fresh);
    }

    /// Loads the keys of the next transactions, and returns the index behind them.
    private int fetch(List<Arrival<Transaction>> arrivals, int from) {
        var next = from;
        for (var dots = 0; dots < FETCHED_TOGETHER && next < arrivals.size(); next++) {
            dots += arrivals.get(next).frame().dots();
            arrivals.get(next)
                    .read()
                    .ifPresent(read -> context.state.expect(read.tagged().payload()));
        }
        context.state.fetch();
        return next;
    }

    void brief(ReplicaId from, PeerMessage.Brief brief) {
        var fresh = briefs.receive(from, brief.frames());
        reportReceived(from, brief.origin(), false, fresh);
    }

    /// Whether transactions of `origin` have arrived and wait for those of another.
    boolean waits(ReplicaId origin) {
        return context.broadcast.waits(origin) || briefs.waits(origin);
    }

    void probed(ReplicaId from, PeerMessage.Probe probe) {
        context.send(from.name(), new PeerMessage.Echo(probe.number()));
        context.antiEntropy().probed(from, context.broadcast.taken());
        context.stateFetcher.probed(from, context.steadyTime);
    }

    private void reportReceived(ReplicaId from, ReplicaId origin, boolean end, boolean fresh) {
        briefs.retry();
        evictor.afterPeers();
        context.antiEntropy().received(from, origin, end, fresh, context.broadcast.taken());
    }

    /// @return whether the frame was new, and is delivered or waits for others
    private boolean receive(ReplicaId from, Arrival<Transaction> arrival) {
        var frame = arrival.frame();
        if (context.leave.isPresent() || !mayTake(from, frame)) {
            return false;
        }
        var bytes = frame.bytes().length();
        if (bytes > context.settings.limits().transactionBytes()) {
            dropped++;
            return false;
        }
        if (!context.fits(bytes) || frame.first().replica().equals(context.self)) {
            return false;
        }
        if (!hasMemory()) {
            droppedForMemory++;
            return false;
        }
        var receipt = context.broadcast.receive(arrival, mayWait(), this::deliver);
        switch (receipt) {
            case DELIVERED, WAITING -> peerReports.countReceived(bytes);
            case DUPLICATE, REFUSED, GAP, NO_ROOM -> {}
            case MALFORMED -> {
                faults.heldOrigins.malformed(frame.first().replica());
                if (malformed++ == 0) {
                    context.note(
                            "a frame made no sense and was dropped: "
                                    + context.broadcast.malformed());
                }
            }
        }
        return receipt == Receipt.DELIVERED || receipt == Receipt.WAITING;
    }

    /// Maximum bytes of waiting transactions. Leaves room for the transactions that they wait for,
    /// and half of the room for updates of this replica.
    private long mayWait() {
        var room = context.outbox.room();
        var besides = 2 * Outbox.FRAME_OVERHEAD + context.settings.limits().transactionBytes();
        return Math.min(room / 2, room - besides);
    }

    /// Whether there is memory for updates of other replicas. Logs a message when that changes.
    private boolean hasMemory() {
        var memory = context.settings.memory();
        var has = evictor.admitsPeers();
        if (has == memoryFull) {
            memoryFull = !has;
            context.note(
                    has
                            ? "there is memory again: what other replicas did is taken in"
                            : "the data weighs %d bytes, more than %s: what other replicas did is dropped and asked for again until data is removed here, or memory.max is raised"
                                    .formatted(context.state.weight(), memory));
        }
        return has;
    }

    /// Whether to accept a frame. When this replica has reported how many events of a leaving
    /// member it has, it accepts more of them only from members that have a say in the cut, or if a
    /// waiting transaction of such a member has seen them. Other replicas may have events beyond
    /// the cut.
    private boolean mayTake(ReplicaId from, Frame frame) {
        var membership = context.membership();
        var origin = frame.first().replica();
        if (!membership.isForgotten(origin) || !membership.remains(context.self)) {
            return true;
        }
        return membership.mayTake(origin, frame.last(), from)
                || frame.last()
                        <= context.broadcast.needed(
                                origin, other -> membership.hasSay(other, origin));
    }

    private void deliver(CausalBroadcast.Delivery<Transaction> delivery) {
        try {
            apply(delivery);
        } catch (RuntimeException | StackOverflowError thrown) {
            throw new UpdateFailed(delivery.frame().first(), thrown);
        }
    }

    private void apply(CausalBroadcast.Delivery<Transaction> delivery) {
        var tagged = Parts.assemble(context.state, delivery.tagged());
        if (tagged.payload() instanceof Transaction.Joined(var replica, _)
                && replica.equals(context.self)) {
            var donor = tagged.first().replica();
            removalHandler.admitted(context.membership().excusedBy(donor), tagged.after());
        }
        context.hybridClock.follow(tagged.time(), context.machineClocks.now());
        context.apply(tagged, evictor::apply);
        faults.heldOrigins.checkPoison(tagged);
        context.watches.delivered(tagged, context.changedObjects.build());
        context.directDependencies.delivered(tagged);
        lender.delivered(tagged);
        strong.applied(tagged);
        context.outbox.append(delivery.frame());
        context.changed = true;
    }

    /// A peer's log no longer has the updates that are missing here. Its state has them. The state
    /// of a held origin is not fetched: it contains the result of the bad update.
    void pruned(ReplicaId peer, PeerMessage.Pruned pruned) {
        context.antiEntropy().refused(peer, pruned.origin());
        var lacking = context.broadcast.taken().get(pruned.origin()) + 1 < pruned.wholeFrom();
        if (lacking
                && context.phase != Phase.EMPTY
                && !pruned.origin().equals(context.self)
                && !faults.heldOrigins.contains(peer)
                && !context.hasEnded) {
            context.stateFetcher.begin(peer, context.steadyTime);
        }
    }

    void state(ReplicaId from, PeerMessage.State chunk) {
        context.stateFetcher.copy().want(context.delivered().isEmpty());
        context.stateFetcher
                .received(from, chunk, context.steadyTime)
                .ifPresent(theirs -> beginMerge(from, theirs));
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
        context.stateFetcher.copy().drop();
        var budget = MESSAGES_IN_SLICE * context.settings.limits().messageBytes();
        var objects = new ArrayList<Objects.Entry<?, ?, ?>>();
        var isComplete =
                current.merge.slice(
                        context.delivered(), budget, current.drafts ? objects::add : _ -> {});
        if (!isFirst || !isComplete) {
            context.outbox.emit(new Action.Draft(slices, objects));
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
        if (context.state.level() >= DraftCodec.LEVEL
                && context.state.answers().size() == view.answers().size()) {
            context.stateFetcher.copy().keep();
        } else {
            context.stateFetcher.copy().drop();
        }
        context.outbox.emit(new Action.Adopt(context.saved()));
        context.note("took over the state of " + donor);
        context.broadcast.resume(this::deliver);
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
