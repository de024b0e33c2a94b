package io.minidote.engine;

import io.minidote.broadcast.CausalBroadcast;
import io.minidote.broadcast.CausalBroadcast.Arrival;
import io.minidote.broadcast.CausalBroadcast.Receipt;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.engine.context.FrameReservation;
import io.minidote.engine.context.Outbox;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.engine.write.Evictor;
import io.minidote.execution.Parts;
import io.minidote.life.Work;
import io.minidote.transaction.Transaction;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Accepts the updates of other replicas frame by frame. [MergeHandler] accepts whole states.
final class RemoteApplier {

    /// The keys of more effects would leave the processor's cache before their turn.
    private static final int FETCHED_TOGETHER = 64;

    private final ReplicaContext context;
    private final FaultHandler faults;
    private final StrongHandler strong;
    private final Lender lender;
    private final RemovalHandler removalHandler;
    private final PeerReports peerReports;
    private final Evictor evictor;
    private final ExpiryCollector expiries;
    private final BriefFrames briefs;

    /// Number of frames beyond `limit.transaction`. Frames behind a lost message, or without room
    /// for the moment, are normal after a cut or a restart, and don't count.
    private long dropped;

    private long malformed;

    /// Number of frames that were dropped for lack of memory.
    private long droppedForMemory;

    private boolean memoryFull;

    /// Until this time the log counts as full, because a frame had no room.
    private Instant logFullUntil = Instant.MIN;

    /// By origin, a frame whose elements had no room, or that is too long for this edge.
    private final Map<ReplicaId, Dot> refusedFrames = new TreeMap<>();

    /// The same for a first shortage, which a collection may end. It is no lack of memory yet.
    private final Map<ReplicaId, Dot> postponedFrames = new TreeMap<>();

    RemoteApplier(
            ReplicaContext context,
            RemovalHandler removalHandler,
            PeerReports peerReports,
            Evictor evictor,
            ExpiryCollector expiries,
            FaultHandler faults,
            StrongHandler strong,
            Lender lender) {
        this.faults = faults;
        this.strong = strong;
        this.lender = lender;
        this.evictor = evictor;
        this.expiries = expiries;
        this.context = context;
        this.removalHandler = removalHandler;
        this.peerReports = peerReports;
        briefs =
                new BriefFrames(
                        context,
                        faults.histories,
                        (from, frame) -> receive(from, Arrival.unread(frame)));
    }

    long briefBytes() {
        return briefs.heldBytes();
    }

    long dropped() {
        return dropped;
    }

    long droppedForMemory() {
        return droppedForMemory;
    }

    /// Whether updates of peers wait for memory here.
    boolean lacksMemory() {
        return !refusedFrames().isEmpty() || memoryFull && !evictor.admitsPeers();
    }

    /// Whether neighbours can rely on this replica as an entry.
    boolean isAccepting() {
        return context.may(Work.TAKE_DUTIES)
                && !context.stateFetcher.isBusy()
                && !lacksMemory()
                && !context.time.steady().isBefore(logFullUntil);
    }

    /// The missing frames whose elements had no room.
    Collection<Dot> refusedFrames() {
        if (!refusedFrames.isEmpty()) {
            refusedFrames
                    .values()
                    .removeIf(frame ->
                            context.broadcast.taken().contains(frame)
                                    || context.membership().retired().containsKey(frame.replica()));
        }
        return refusedFrames.values();
    }

    long malformed() {
        return malformed + briefs.malformed();
    }

    void updates(ReplicaId from, PeerMessage.Updates updates) {
        if (context.conflicts.contains(from)) {
            return;
        }
        var fresh = false;
        var arrivals = read(updates.frames());
        var isHeld = false;
        var sender = updates.isForwarded() ? updates.origin() : from;
        var fetched = 0;
        for (var i = 0; i < arrivals.size(); i++) {
            if (i == fetched) {
                fetched = fetch(arrivals, i);
            }
            var frame = arrivals.get(i).frame();
            if (briefs.holdBehind(sender, frame, updates.run())) {
                isHeld = true;
            } else if (faults.histories.continues(sender, frame, updates.run())) {
                fresh |= receive(sender, arrivals.get(i));
            } else {
                break;
            }
        }
        if (!fresh && !isHeld && from.equals(updates.origin())) {
            context.transit.arrivedInVain(from.name());
        }
        reportReceived(from, updates.origin(), updates.end(), fresh);
    }

    private List<Arrival<Transaction>> read(List<Frame> frames) {
        try {
            return context.broadcast.read(frames);
        } catch (FrameReservation.Missing missing) {
            dropFor(missing);
            return frames.stream()
                    .takeWhile(frame -> !frame.first().equals(missing.frame))
                    .map(Arrival::<Transaction>unread)
                    .toList();
        }
    }

    /// The frame is requested again. If it still has no room, [MergeHandler] fetches a state.
    private void dropFor(FrameReservation.Missing missing) {
        droppedForMemory++;
        var frame = missing.frame;
        var isFirst = !frame.equals(postponedFrames.put(frame.replica(), frame));
        if (isFirst && context.shortage.mayPass()) {
            return;
        }
        if (!frame.equals(refusedFrames.put(frame.replica(), frame))) {
            context.note("the memory has no room for the elements of the update " + frame);
        }
    }

    /// The hubs write without regard to the limit of an edge, so [MergeHandler] fetches a state.
    private void dropOversized(Frame frame) {
        dropped++;
        var first = frame.first();
        if (context.settings.isEdge()
                && !context.broadcast.taken().contains(first)
                && refusedFrames.putIfAbsent(first.replica(), first) == null) {
            context.note(
                    "the update %s takes %d bytes, more than limit.transaction: this edge fetches all data instead. Raise limit.value and the heap here"
                            .formatted(first, frame.bytes().length()));
        }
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
        var fresh = briefs.receive(from, brief);
        reportReceived(from, brief.origin(), false, fresh);
    }

    /// Whether transactions of `origin` have arrived and wait for those of another.
    boolean waits(ReplicaId origin) {
        return context.broadcast.waits(origin) || briefs.waits(origin);
    }

    boolean hasDeliverable() {
        return (context.broadcast.hasDeliverable() || briefs.isInterrupted())
                && context.may(Work.ACCEPT_PEERS);
    }

    /// Continues with the transactions for which an earlier step had no time.
    void resumeDelivery() {
        if (hasDeliverable()) {
            context.broadcast.deliverWaiting(this::deliver);
            briefs.retry();
            evictor.afterPeers();
        }
    }

    void probed(ReplicaId from, PeerMessage.Probe probe) {
        if (context.membership().contains(from)) {
            var pushed = context.antiEntropy().puller().pushedBy(from, context.broadcast.taken());
            context.send(from.name(), new PeerMessage.Taken(pushed));
        }
        context.send(from.name(), new PeerMessage.Echo(probe.number()));
        context.antiEntropy().puller().probed(from, context.broadcast.taken());
        context.stateFetcher.probed(from);
    }

    private void reportReceived(ReplicaId from, ReplicaId origin, boolean end, boolean fresh) {
        if (!briefs.isInterrupted()) {
            briefs.retry();
        }
        evictor.afterPeers();
        context.antiEntropy().received(from, origin, end, fresh, context.broadcast.taken());
    }

    /// @return whether the frame was new, and is delivered or waits for others
    private boolean receive(ReplicaId from, Arrival<Transaction> arrival) {
        var frame = arrival.frame();
        if (!context.may(Work.ACCEPT_PEERS)
                || context.conflicts.contains(from)
                || !mayTake(from, frame)) {
            return false;
        }
        var bytes = frame.bytes().length();
        if (bytes > context.settings.limits().transactionBytes()) {
            dropOversized(frame);
            return false;
        }
        if (!context.fits(bytes)) {
            logFullUntil = context.time.steady().plus(context.time.retries(3));
            return false;
        }
        if (frame.first().replica().equals(context.self)) {
            return false;
        }
        if (!hasMemory()) {
            droppedForMemory++;
            return false;
        }
        Receipt receipt;
        try {
            receipt = context.broadcast.receive(afterExpiries(arrival), mayWait(), this::deliver);
        } catch (FrameReservation.Missing missing) {
            dropFor(missing);
            return false;
        }
        switch (receipt) {
            case DELIVERED, WAITING -> {
                peerReports.countReceived(bytes);
                context.antiEntropy().taken(frame);
            }
            case DUPLICATE, REFUSED, GAP, NO_ROOM -> {}
            case UNSEEN_STABLE -> faults.histories.unseen(from, frame);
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

    /// Decodes an arrival, and removes the content that has to go before its transaction.
    private Arrival<Transaction> afterExpiries(Arrival<Transaction> arrival) {
        var decoded =
                arrival.read().isPresent()
                        ? arrival
                        : context.broadcast.read(List.of(arrival.frame())).getFirst();
        decoded.read().ifPresent(read -> expiries.makeWayFor(read.tagged()));
        return decoded;
    }

    /// Maximum bytes of waiting transactions. Leaves room for the transactions that they wait for,
    /// and half of the room for updates of this replica.
    private long mayWait() {
        var room = context.outbox.room();
        var besides = 2 * Outbox.FRAME_OVERHEAD + context.settings.limits().transactionBytes();
        return Math.min(context.waitingLimit(), Math.min(room / 2, room - besides));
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
    /// waiting transaction of a member that has or will have a say has seen them. Other replicas
    /// may have events beyond the cut. That also holds once this replica is leaving itself: its
    /// report still counts, and members may not know of its leave.
    private boolean mayTake(ReplicaId from, Frame frame) {
        var membership = context.membership();
        var origin = frame.first().replica();
        if (!membership.isForgotten(origin) || !membership.contains(context.self)) {
            return true;
        }
        return membership.mayTake(origin, frame.last(), from)
                || frame.last()
                        <= context.broadcast.needed(
                                origin, other -> membership.vouchesFor(other, origin));
    }

    void deliver(CausalBroadcast.Delivery<Transaction> delivery) {
        try {
            apply(delivery);
        } catch (RuntimeException | StackOverflowError thrown) {
            throw new UpdateFailed(delivery.frame().first(), thrown);
        }
    }

    private void apply(CausalBroadcast.Delivery<Transaction> delivery) {
        var tagged = Parts.assemble(context.state, delivery.tagged());
        if (tagged.payload() instanceof Transaction.Joined(var replica, _, _)
                && replica.equals(context.self)) {
            var donor = tagged.first().replica();
            removalHandler.admitted(context.membership().excusedBy(donor), tagged.after());
        }
        context.time.hybrid().follow(tagged.time(), context.time.ofDay());
        context.apply(tagged, evictor::apply);
        faults.heldOrigins.checkPoison(tagged);
        context.watches.delivered(tagged, context.changedObjects.build());
        context.directDependencies.delivered(tagged);
        lender.delivered(tagged);
        strong.applied(tagged);
        context.outbox.append(delivery.frame());
        context.count(tagged.payload());
        context.changed = true;
    }
}
