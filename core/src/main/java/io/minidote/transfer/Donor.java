package io.minidote.transfer;

import io.minidote.base.Durations;
import io.minidote.base.Invariant;
import io.minidote.broadcast.ExchangeLimits;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.StateChunk;
import io.minidote.broadcast.Transit;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.replica.Status;
import io.minidote.replica.Status.Transfer.Stage;
import io.minidote.state.SavedState;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Sends this replica's state to replicas that lack updates which the logs no longer have.
///
/// Each transfer has its own snapshot file, which is sent while it is being written. The file
/// outlasts an outage of the receiver, which may continue at any chunk.
///
/// The receiver sets the pace by its acknowledgements; at most a window is sent ahead. The window
/// grows with each acknowledgement, up to half of `limit.window`. A chunk is sent again only if the
/// receiver requests it after [Transit] has shown that the first copy is not on its way.
///
/// An existing snapshot would not do: it lacks the join of the receiver, and may be far behind.
/// With a file, a slow receiver pins no view. The cost is the room of a snapshot at both ends, and
/// a restart of the donor ends the transfer.
public final class Donor {

    /// The window in chunks, at the beginning and after a loss.
    static final int WINDOW = 16;

    /// Number of intervals without a request after which a receiver counts as silent.
    private static final int SILENT = 10;

    /// Number of intervals in which the request for a new transfer gets the file of the last one. A
    /// receiver that has missed the announcement begins again after three silent intervals. A
    /// receiver that had no room returns later than this, and needs a newer state.
    private static final int REUSED = 25;

    /// Number of intervals without a new file after a failed one.
    private static final int AFTER_FAILURE = 10;

    /// @param mark see [Transit#mark]
    /// @param end the bytes of the state up to the end of the chunk
    private record Sent(long mark, long end) {}

    private static final class Transfer {
        final long number;
        final ReplicaId to;
        final VectorClock clock;
        final TransferMeter meter;

        /// The chunk requested last. All before it have arrived.
        int asked;

        /// The next chunk to send, and its highest value so far.
        int next;

        int reached;

        /// The number of chunks; negative until the last one was read.
        int length = -1;

        /// Maximum chunks that are sent and not yet acknowledged.
        int window = WINDOW;

        /// The chunks that are sent and not yet acknowledged, by their index.
        final NavigableMap<Integer, Sent> inFlight = new TreeMap<>();

        long lastMark;
        boolean isReading;
        Instant heard;

        Transfer(long number, ReplicaId to, VectorClock clock, TransferMeter meter, Instant heard) {
            this.number = number;
            this.to = to;
            this.clock = clock;
            this.meter = meter;
            this.heard = heard;
        }
    }

    private final ExchangeLimits limits;
    private final int widestWindow;
    private final Transit transit;
    private final TransferContext context;
    private final KeptLog keptLog;

    private final Map<ReplicaId, Transfer> transfers = new TreeMap<>();

    /// The replicas that receive the next state.
    private final Set<ReplicaId> wanting = new LinkedHashSet<>();

    /// The replicas that wait for another transfer to end, with the time of their latest request.
    /// The first one is next, unless it has stopped to request a state.
    private final SequencedMap<ReplicaId, Instant> queued = new LinkedHashMap<>();

    private long nextNumber;
    private long bytes;
    private long whole;
    private Instant now = Instant.EPOCH;

    /// The latest failure of a file, and the earliest time of the next one.
    private String failure = "";

    private Instant notBefore = Instant.EPOCH;

    /// @param firstNumber random, so that no transfer has the number of one before a restart.
    ///   Otherwise a receiver that continues an old transfer could get chunks of another state
    public Donor(
            long firstNumber, ExchangeLimits limits, Transit transit, TransferContext context) {
        nextNumber = firstNumber;
        this.limits = limits;
        widestWindow =
                Math.clamp(
                        limits.windowBytes() / 2 / StateChunk.USUAL_BYTES,
                        WINDOW,
                        StateFetcher.MOST_UNSTORED / 2);
        this.transit = transit;
        this.context = context;
        keptLog = new KeptLog(context);
    }

    private Duration intervals(int count) {
        return Durations.times(limits.retryAfter(), count);
    }

    private boolean isSilent(Transfer transfer, int count) {
        return transfer.heard.plus(intervals(count)).isBefore(now);
    }

    /// Handles the request of a replica for a state. If there are too many transfers, it waits for
    /// its turn, and repeats the request meanwhile.
    public void asked(ReplicaId by, PeerMessage.AskForState ask) {
        var transfer = transfers.get(by);
        if (ask.transfer() == 0) {
            askedForNew(by);
        } else if (transfer == null || transfer.number != ask.transfer()) {
            if (!ask.cancels()) {
                tell(by, new PeerMessage.StateEnded(ask.transfer(), "it no longer has the file"));
            }
        } else if (ask.cancels()) {
            abandon(transfer, "the receiver has cancelled it");
        } else {
            proceed(transfer, ask.from());
        }
        admit();
        if (queued.containsKey(by)) {
            tell(by, new PeerMessage.StateComing(0, 0));
        }
    }

    private void askedForNew(ReplicaId by) {
        var transfer = transfers.get(by);
        if (transfer != null && !isSilent(transfer, REUSED)) {
            proceed(transfer, 0);
            return;
        }
        for (var earlier : List.copyOf(transfers.values())) {
            if (earlier.to.name().equals(by.name())) {
                abandon(earlier, "the receiver has begun again");
            }
        }
        if (now.isBefore(notBefore)) {
            tell(by, new PeerMessage.StateEnded(0, failure));
        } else if (!wanting.contains(by)) {
            queued.put(by, now);
        }
    }

    private void admit() {
        for (var each = queued.entrySet().iterator(); each.hasNext(); ) {
            var next = each.next();
            if (hasRoomFor(next.getKey())) {
                if (!next.getValue().plus(limits.retryAfter()).isBefore(now)) {
                    wanting.add(next.getKey());
                }
                each.remove();
            }
        }
    }

    /// `limit.transfers` applies to hubs and to edges apart, so no hub waits for an edge.
    private boolean hasRoomFor(ReplicaId receiver) {
        return Stream.concat(transfers.keySet().stream(), wanting.stream())
                        .filter(other -> isAlike(receiver, other))
                        .count()
                < limits.transfers();
    }

    private boolean isAlike(ReplicaId one, ReplicaId other) {
        return context.isEdge(one) == context.isEdge(other);
    }

    private void proceed(Transfer transfer, int from) {
        transfer.heard = now;
        if (from > transfer.reached) {
            return;
        }
        if (from == transfer.length) {
            complete(transfer);
            return;
        }
        var peer = transfer.to.name();
        var isRepeated = from <= transfer.asked;
        if (isRepeated) {
            tellProgress(transfer);
        } else {
            acknowledge(transfer, from);
        }
        var sent = transfer.inFlight.get(from);
        var mark = sent == null ? transfer.lastMark : sent.mark();
        var isLost =
                from < transfer.next
                        && (isRepeated
                                ? transit.mayRepeat(peer, mark)
                                : transit.hasPassed(peer, mark));
        if (isLost || from > transfer.next) {
            transfer.asked = from;
            transfer.next = from;
            transfer.window = WINDOW;
            transfer.inFlight.clear();
            transfer.isReading = false;
        }
        read(transfer);
    }

    private void acknowledge(Transfer transfer, int from) {
        transfer.window = Math.min(widestWindow, transfer.window + (from - transfer.asked + 1) / 2);
        transfer.asked = from;
        while (!transfer.inFlight.isEmpty() && transfer.inFlight.firstKey() < from) {
            transfer.meter.advanceTo(transfer.inFlight.pollFirstEntry().getValue().end());
        }
    }

    private void tellProgress(Transfer transfer) {
        tell(transfer.to, new PeerMessage.StateComing(transfer.number, transfer.meter.total()));
    }

    private void tell(ReplicaId peer, PeerMessage.OfTransfer message) {
        context.send(peer.name(), message);
    }

    /// The replicas that receive this replica's state, and how much of it has arrived.
    public List<Status.Transfer> transfers() {
        return transfers.values().stream().map(this::status).toList();
    }

    private Status.Transfer status(Transfer transfer) {
        var stage =
                transfer.isReading && transfer.inFlight.isEmpty() ? Stage.WAITING : Stage.COPYING;
        return transfer.meter.status(
                transfer.to, isSilent(transfer, SILENT) ? Stage.INTERRUPTED : stage);
    }

    /// Bytes of states that were sent, repeated ones included.
    public long bytes() {
        return bytes;
    }

    /// Number of complete transfers.
    public long whole() {
        return whole;
    }

    /// True if a replica receives a state or waits for one. Silent receivers don't count.
    public boolean isBusy() {
        for (var transfer : transfers.values()) {
            if (!isSilent(transfer, SILENT)) {
                return true;
            }
        }
        return !wanting.isEmpty() || !queued.isEmpty();
    }

    /// Whether a replica waits for [#begin].
    public boolean isWanted() {
        return !wanting.isEmpty();
    }

    public Set<ReplicaId> wanting() {
        return Collections.unmodifiableSet(wanting);
    }

    /// Begins to send `saved` to all replicas that wait.
    public void begin(SavedState saved) {
        for (var by : wanting) {
            nextNumber += nextNumber == 0 ? 1 : 0; // 0 requests a new transfer
            var meter = new TransferMeter(limits, now);
            var transfer = new Transfer(nextNumber++, by, saved.view().clock(), meter, now);
            var earlier = transfers.put(by, transfer);
            Invariant.check(earlier == null, "%s would receive two states at once", by);
            var given = context.stateFor(by, saved);
            if (given.filter().isEmpty()) { // slices need no log
                keptLog.begin(by, saved);
            }
            context.note("sending the state to " + by);
            context.hold(new Action.WriteState(transfer.number, given));
            tellProgress(transfer);
            read(transfer);
        }
        wanting.clear();
    }

    /// Each read waits for a turn of this replica and its sync. So a read takes up to half of the
    /// window, or a busy donor would send slowly.
    private void read(Transfer transfer) {
        var most = Math.max(WINDOW, transfer.window / 2);
        var count = Math.min(most, transfer.asked + transfer.window - transfer.next);
        if (!transfer.isReading
                && transfer.next != transfer.length
                && count > 0
                && transit.maySend(transfer.to.name())) {
            transfer.isReading = true;
            context.hold(new Action.ReadState(transfer.number, transfer.next, count));
        }
    }

    private Optional<Transfer> find(long number) {
        return transfers.values().stream().filter(each -> each.number == number).findFirst();
    }

    /// Sends the chunks that were read, unless the receiver has asked for others meanwhile.
    public void read(Input.StateRead read) {
        find(read.transfer())
                .filter(transfer -> transfer.isReading && transfer.next == read.from())
                .ifPresent(transfer -> send(transfer, read));
    }

    private void send(Transfer transfer, Input.StateRead read) {
        transfer.isReading = false;
        if (read.total() != transfer.meter.total() || transfer.inFlight.isEmpty()) {
            transfer.meter.expect(read.total());
            tellProgress(transfer);
        }
        var end = read.offset();
        transfer.lastMark = transit.mark();
        for (var chunk : read.chunks()) {
            Invariant.check(
                    transfer.next != transfer.length,
                    "a chunk follows the end of the state for %s",
                    transfer.to);
            context.send(
                    transfer.to.name(),
                    new PeerMessage.State(transfer.number, transfer.next, chunk));
            end += chunk.bytes().length();
            bytes += chunk.bytes().length();
            transfer.inFlight.put(transfer.next++, new Sent(transfer.lastMark, end));
            if (chunk.last()) {
                transfer.length = transfer.next;
            }
        }
        transfer.reached = Math.max(transfer.reached, transfer.next);
        read(transfer);
    }

    /// The file of a transfer can't be written or read.
    public void failed(Input.SendFailed failed) {
        find(failed.transfer())
                .ifPresent(transfer -> {
                    failure = failed.why();
                    notBefore = now.plus(intervals(AFTER_FAILURE));
                    tell(transfer.to, new PeerMessage.StateEnded(transfer.number, failure));
                    abandon(transfer, failure);
                });
    }

    public void tick(Instant now) {
        this.now = now;
        if (!transfers.isEmpty()) {
            queued.values().removeIf(asked -> asked.plus(intervals(SILENT)).isBefore(now));
            List.copyOf(transfers.values()).forEach(this::tick);
        }
        keptLog.tick(now);
        admit();
    }

    private void tick(Transfer transfer) {
        var isCovered =
                isSilent(transfer, 1) && context.reportedBy(transfer.to).covers(transfer.clock);
        if (isCovered && transfer.length >= 0) {
            complete(transfer); // the last acknowledgement was lost
        } else if (context.isForgotten(transfer.to)) {
            abandon(transfer, "the receiver is no longer a member");
        } else if (isSilent(transfer, isCovered ? SILENT : patience(transfer))) {
            abandon(transfer, "the receiver is silent");
        } else if (transfer.meter.tick(now)) {
            context.note(
                    "sending the state to %s: %s".formatted(transfer.to, status(transfer).text()));
        }
    }

    /// The number of intervals for which the file of a silent receiver is kept.
    private int patience(Transfer transfer) {
        var isAwaited = queued.keySet().stream().anyMatch(next -> isAlike(next, transfer.to));
        if (context.isDiskFull() || isAwaited && transfer.meter.isCheapToRepeat()) {
            return SILENT;
        }
        return isAwaited ? TransferMeter.OUTAGE : kept(transfer);
    }

    private int kept(Transfer transfer) {
        return TransferMeter.kept(context.isEdge(transfer.to));
    }

    private void complete(Transfer transfer) {
        whole++;
        transfer.meter.advanceTo(transfer.meter.total());
        context.note(
                "sent the state to %s: %s".formatted(transfer.to, transfer.meter.summary(now)));
        keptLog.sent(transfer.to, now.plus(intervals(kept(transfer))));
        end(transfer);
    }

    private void abandon(Transfer transfer, String why) {
        context.note(
                "the transfer to %s has ended after %s: %s"
                        .formatted(transfer.to, transfer.meter.summary(now), why));
        keptLog.abandon(transfer.to);
        end(transfer);
    }

    private void end(Transfer transfer) {
        transfers.remove(transfer.to);
        context.hold(new Action.EndState(transfer.number));
    }

    /// Checks the windows of the transfers.
    public void audit() {
        for (var it : transfers.values()) {
            Invariant.check(
                    it.asked <= it.next
                            && it.next <= it.reached
                            && (it.length < 0 || it.reached == it.length),
                    "%s has asked for chunk %s; %s is next, %s were read, and the state has %s",
                    it.to,
                    it.asked,
                    it.next,
                    it.reached,
                    it.length);
            Invariant.check(
                    it.inFlight.size() == it.next - it.asked && it.inFlight.size() <= widestWindow,
                    "the chunks %s are on their way to %s, instead of %s up to %s",
                    it.inFlight.keySet(),
                    it.to,
                    it.asked,
                    it.next);
        }
    }
}
