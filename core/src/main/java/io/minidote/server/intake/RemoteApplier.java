package io.minidote.server.intake;

import io.minidote.broadcast.CausalBroadcast;
import io.minidote.broadcast.CausalBroadcast.Arrival;
import io.minidote.broadcast.CausalBroadcast.Receipt;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.Settings;
import io.minidote.scope.EdgeScope;
import io.minidote.server.data.Contents;
import io.minidote.server.data.Evictor;
import io.minidote.server.data.ExpiryCollector;
import io.minidote.server.data.FrameReservation;
import io.minidote.server.data.Inbox;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.data.Resources;
import io.minidote.server.duties.Lender;
import io.minidote.server.exchange.Exchange;
import io.minidote.server.integrity.FalseHistories;
import io.minidote.server.integrity.HeldOrigins;
import io.minidote.server.integrity.HistoryConflicts;
import io.minidote.server.knowledge.Known;
import io.minidote.server.life.LifeState;
import io.minidote.server.life.UpdateFailed;
import io.minidote.server.life.Work;
import io.minidote.server.members.Admissions;
import io.minidote.server.peers.Presence;
import io.minidote.server.reports.PeerReports;
import io.minidote.server.time.Times;
import io.minidote.strong.StrongHandler;
import io.minidote.transaction.Transaction;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Accepts the updates of other replicas frame by frame. [MergeHandler] accepts whole states.
public final class RemoteApplier {

    /// The keys of more effects would leave the processor's cache before their turn.
    private static final int FETCHED_TOGETHER = 64;

    private final ReplicaId self;
    private final Settings settings;
    private final LifeState life;
    private final Times time;
    private final Contents data;
    private final Exchange exchange;
    private final ReplicaOutput output;
    private final Inbox inbox;
    private final Resources resources;
    private final HistoryConflicts conflicts;
    private final HeldOrigins heldOrigins;
    private final FalseHistories histories;
    private final StrongHandler strong;
    private final Lender lender;
    private final Admissions admissions;
    private final PeerReports peerReports;
    private final Evictor evictor;
    private final ExpiryCollector expiries;
    private final BriefFrames briefs;
    private final SliceApplier slices;
    private final EdgeGate gate;
    public final Overdraft overdraft;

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

    /// The latest transaction of a group of strong keys that depends on another history.
    private @Nullable Dot refusedEntry;

    public RemoteApplier(
            ReplicaId self,
            Settings settings,
            LifeState life,
            Presence peers,
            Times time,
            Known knowledge,
            Contents data,
            Exchange exchange,
            ReplicaOutput output,
            Inbox inbox,
            Resources resources,
            HistoryConflicts conflicts,
            Admissions admissions,
            PeerReports peerReports,
            Evictor evictor,
            ExpiryCollector expiries,
            HeldOrigins heldOrigins,
            FalseHistories histories,
            StrongHandler strong,
            Lender lender) {
        this.heldOrigins = heldOrigins;
        this.histories = histories;
        this.strong = strong;
        this.lender = lender;
        this.evictor = evictor;
        this.expiries = expiries;
        this.self = self;
        this.settings = settings;
        this.life = life;
        this.time = time;
        this.data = data;
        this.exchange = exchange;
        this.output = output;
        this.inbox = inbox;
        this.resources = resources;
        this.conflicts = conflicts;
        this.admissions = admissions;
        this.peerReports = peerReports;
        gate = new EdgeGate(self, knowledge, data, inbox, heldOrigins, output);
        overdraft = new Overdraft(settings.eviction(), peers, time, data, exchange, output);
        inbox.checkTwice(gate::passes);
        slices =
                new SliceApplier(
                        settings.limits(),
                        data,
                        inbox,
                        output,
                        exchange,
                        histories,
                        (from, frame) -> receive(from, from, Arrival.unread(frame)));
        briefs =
                new BriefFrames(
                        settings,
                        data,
                        output,
                        inbox,
                        histories,
                        (from, frame) -> receive(from, from, Arrival.unread(frame)));
    }

    public long briefBytes() {
        return briefs.heldBytes();
    }

    public long dropped() {
        return dropped;
    }

    public long droppedForMemory() {
        return droppedForMemory;
    }

    /// Whether updates of peers wait for memory here.
    boolean lacksMemory() {
        return !refusedFrames().isEmpty() || isFull();
    }

    /// Whether the data has filled `memory.reserve`, and a frame has met that limit.
    boolean isFull() {
        return memoryFull && !evictor.admitsPeers();
    }

    /// Whether neighbours can rely on this replica as an entry.
    public boolean isAccepting() {
        return life.may(Work.TAKE_DUTIES)
                && !exchange.isFetching()
                && !lacksMemory()
                && !time.steady().isBefore(logFullUntil);
    }

    /// The missing frames whose elements had no room.
    Collection<Dot> refusedFrames() {
        if (!refusedFrames.isEmpty()) {
            refusedFrames
                    .values()
                    .removeIf(frame ->
                            data.taken().contains(frame)
                                    || data.membership().retired().containsKey(frame.replica()));
        }
        return refusedFrames.values();
    }

    public long malformed() {
        return malformed + briefs.malformed() + slices.malformed();
    }

    public void updates(ReplicaId from, PeerMessage.Updates updates) {
        if (conflicts.contains(from) || !takesFrames(from, updates.origin())) {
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
            } else if (histories.continues(sender, frame.first(), updates.run())) {
                fresh |= receive(sender, from, arrivals.get(i));
            } else {
                break;
            }
        }
        if (!fresh && !isHeld && from.equals(updates.origin())) {
            exchange.transit().arrivedInVain(from.name());
        }
        reportReceived(from, updates.origin(), updates.end(), fresh);
    }

    /// Takes the transactions of a committed entry of strong keys.
    ///
    /// @return false if they depend on another history
    public boolean committed(PeerMessage.Updates entry) {
        updates(self, entry);
        return !entry.frames().getFirst().first().equals(refusedEntry);
    }

    private boolean takesFrames(ReplicaId from, ReplicaId origin) {
        if (exchange.scopes().isScoped() && !life.isComplete()) {
            admissions.offered(from, EdgeScope.ALL);
        }
        return exchange.scopes().takesFrames(from, origin);
    }

    public void slice(ReplicaId from, PeerMessage.Slice slice) {
        var scopes = exchange.scopes();
        slice.scope().ifPresent(scope -> admissions.offered(from, scope));
        if (scopes.isScoped()
                && scopes.serves(from)
                && slice.scope().map(data.scope()::equals).orElse(true)
                && !conflicts.contains(from)) {
            var before = data.delivered();
            slices.receive(from, slice);
            if (!data.delivered().equals(before)) {
                exchange.transit().arrived(from.name());
            }
            evictor.afterPeers();
        }
    }

    private List<Arrival<Transaction>> read(List<Frame> frames) {
        try {
            return inbox.read(frames);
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
        if (isFirst && resources.shortage().mayPass()) {
            return;
        }
        if (!frame.equals(refusedFrames.put(frame.replica(), frame))) {
            output.note("the memory has no room for the elements of the update " + frame);
        }
    }

    /// The hubs write without regard to the limit of an edge, so [MergeHandler] fetches a state.
    private void dropOversized(Frame frame) {
        dropped++;
        var first = frame.first();
        if (settings.isEdge()
                && !data.taken().contains(first)
                && refusedFrames.putIfAbsent(first.replica(), first) == null) {
            output.note(
                    "the update %s takes %d bytes, more than limit.transaction: this edge fetches all data instead. Raise limit.value and the heap here"
                            .formatted(first, frame.bytes().length()));
        }
    }

    /// Loads the keys of the next transactions, and returns the index behind them.
    private int fetch(List<Arrival<Transaction>> arrivals, int from) {
        var next = from;
        for (var dots = 0; dots < FETCHED_TOGETHER && next < arrivals.size(); next++) {
            dots += arrivals.get(next).frame().dots();
            arrivals.get(next).read().ifPresent(read -> inbox.expect(read.tagged().payload()));
        }
        inbox.fetch();
        return next;
    }

    public void brief(ReplicaId from, PeerMessage.Brief brief) {
        if (!takesFrames(from, brief.origin())) {
            return;
        }
        var fresh = briefs.receive(from, brief);
        reportReceived(from, brief.origin(), false, fresh);
    }

    /// Whether transactions of `origin` have arrived and wait for those of another.
    public boolean waits(ReplicaId origin) {
        return inbox.waits(origin) || briefs.waits(origin);
    }

    public boolean hasDeliverable() {
        return (inbox.hasDeliverable() || briefs.isInterrupted()) && life.may(Work.ACCEPT_PEERS);
    }

    /// Continues with the transactions for which an earlier step had no time.
    public void resumeDelivery() {
        if (hasDeliverable()) {
            inbox.deliverWaiting(this::deliver);
            briefs.retry();
            evictor.afterPeers();
        }
    }

    public void probed(ReplicaId from, PeerMessage.Probe probe) {
        if (data.membership().contains(from)) {
            var pushed =
                    exchange.scopes().isScoped()
                            ? data.taken()
                            : exchange.feeds().puller().pushedBy(from, data.taken());
            output.send(from.name(), new PeerMessage.Taken(pushed));
        }
        output.send(from.name(), new PeerMessage.Echo(probe.number()));
        exchange.feeds().puller().probed(from, data.taken());
        exchange.fetcher().probed(from);
    }

    private void reportReceived(ReplicaId from, ReplicaId origin, boolean end, boolean fresh) {
        if (!briefs.isInterrupted()) {
            briefs.retry();
        }
        evictor.afterPeers();
        exchange.feeds().received(from, origin, end, fresh, data.taken());
    }

    /// @param via the peer that has passed it on for `from`, or `from` itself
    /// @return whether the frame was new, and is delivered or waits for others
    private boolean receive(ReplicaId from, ReplicaId via, Arrival<Transaction> arrival) {
        var frame = arrival.frame();
        if (!life.may(Work.ACCEPT_PEERS) || conflicts.contains(from) || !mayTake(from, frame)) {
            return false;
        }
        var bytes = frame.bytes().length();
        if (bytes > settings.limits().transactionBytes()) {
            dropOversized(frame);
            return false;
        }
        if (!data.fits(bytes)) {
            return dropForRoom();
        }
        if (frame.first().replica().equals(self)) {
            return false;
        }
        if (!hasMemory() && !overdraft.admits(frame)) {
            droppedForMemory++;
            return false;
        }
        Receipt receipt;
        try {
            var decoded = decode(arrival);
            if (!makeWayFor(decoded)) {
                return dropForRoom();
            }
            gate.arrives(via, frame);
            receipt =
                    gate.contradictsReport(via, decoded)
                            ? Receipt.UNSEEN_STABLE
                            : inbox.receive(decoded, this::deliver);
        } catch (FrameReservation.Missing missing) {
            dropFor(missing);
            return false;
        }
        switch (receipt) {
            case DELIVERED, WAITING -> {
                peerReports.countReceived(bytes);
                exchange.feeds().taken(frame);
            }
            case DUPLICATE, REFUSED, GAP -> {}
            case NO_ROOM -> exchange.feeds().puller().dropped(frame.first());
            case UNSEEN_STABLE -> histories.unseen(from, frame);
            case OTHER_PAST -> refuseOtherPast(from, frame.first());
            case MALFORMED -> {
                heldOrigins.malformed(frame.first().replica());
                if (malformed++ == 0) {
                    output.note("a frame made no sense and was dropped: " + inbox.malformed());
                }
            }
        }
        return receipt == Receipt.DELIVERED || receipt == Receipt.WAITING;
    }

    /// The mark does not tell whose history differs. A group is never retired, so a hold of it
    /// would not end: its participant advises a restart instead.
    private void refuseOtherPast(ReplicaId from, Dot update) {
        if (data.strong().origins().contains(update.replica())) {
            refusedEntry = update;
        } else {
            heldOrigins.otherPast(update);
        }
        if (!from.equals(self)) {
            histories.compareAgain(from);
        }
    }

    /// The frame is requested again.
    private boolean dropForRoom() {
        logFullUntil = time.steady().plus(time.retries(3));
        return false;
    }

    private Arrival<Transaction> decode(Arrival<Transaction> arrival) {
        return arrival.read().isPresent()
                ? arrival
                : inbox.read(List.of(arrival.frame())).getFirst();
    }

    /// Removes the content that has to go before a transaction.
    ///
    /// @return whether the log has room for both
    private boolean makeWayFor(Arrival<Transaction> arrival) {
        return arrival.read().isEmpty()
                || expiries.makeWayFor(arrival.read().get().tagged())
                        && data.fits(arrival.frame().bytes().length());
    }

    /// Whether there is memory for updates of other replicas. Logs a message when that changes.
    private boolean hasMemory() {
        var memory = settings.memory();
        var has = evictor.admitsPeers();
        if (has == memoryFull) {
            memoryFull = !has;
            output.note(
                    has
                            ? "there is memory again: what other replicas did is taken in"
                            : "the data weighs %d bytes, more than %s: what other replicas did is dropped and asked for again until data is removed here, or memory.max is raised"
                                    .formatted(data.weight(), memory));
        }
        return has;
    }

    /// Whether to accept a frame. When this replica has reported how many events of a leaving
    /// member it has, it accepts more of them only from members that have a say in the cut, or if a
    /// waiting transaction of a member that has or will have a say has seen them. Other replicas
    /// may have events beyond the cut. That also holds once this replica is leaving itself: its
    /// report still counts, and members may not know of its leave.
    private boolean mayTake(ReplicaId from, Frame frame) {
        var membership = data.membership();
        var origin = frame.first().replica();
        if (!membership.isForgotten(origin) || !membership.contains(self)) {
            return true;
        }
        if (exchange.scopes().isScoped() && !membership.isOrWasEdge(from)) {
            return !membership.retired().containsKey(origin); // it has no say in cuts
        }
        return membership.mayTake(origin, frame.last(), from)
                || frame.last()
                        <= inbox.needed(origin, other -> membership.vouchesFor(other, origin));
    }

    void deliver(CausalBroadcast.Delivery<Transaction> delivery) {
        try {
            apply(delivery);
        } catch (RuntimeException | StackOverflowError thrown) {
            throw new UpdateFailed(delivery.frame().first(), thrown);
        }
    }

    private void apply(CausalBroadcast.Delivery<Transaction> delivery) {
        var tagged = inbox.assemble(delivery.tagged());
        if (tagged.payload() instanceof Transaction.Joined(var replica, _, _)
                && replica.equals(self)) {
            var donor = tagged.first().replica();
            admissions.admitted(data.membership().excusedBy(donor), tagged.after());
        }
        inbox.apply(tagged, evictor::apply);
        heldOrigins.checkPoison(tagged);

        lender.delivered(tagged);
        strong.applied(tagged);
        inbox.append(tagged, delivery);
    }
}
