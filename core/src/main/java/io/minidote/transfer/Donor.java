package io.minidote.transfer;

import io.minidote.base.Durations;
import io.minidote.broadcast.ExchangeLimits;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Transit;
import io.minidote.clock.ReplicaId;
import io.minidote.codec.StateChunks;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.replica.Status;
import io.minidote.state.SavedState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;

/// Sends this replica's state to replicas that lack updates which the logs no longer have.
///
/// Each transfer sends one immutable state, even if the replica changes meanwhile. The receiver
/// sets the pace by its acknowledgements; at most a window is sent ahead. The window grows with
/// each acknowledgement, up to half of `limit.window`. A chunk is sent again only if the receiver
/// requests it after [Transit] has shown that the first copy is not on its way.
public final class Donor {

    /// The window in chunks, at the beginning and after a loss. No more are read at a time.
    static final int WINDOW = 16;

    /// Number of intervals without a request after which a transfer ends.
    private static final int IDLE = 10;

    /// @param mark see [Transit#mark]
    private record Sent(long mark, int percent) {}

    private static final class Transfer {
        final long number;
        final String to;
        final SavedState saved;

        /// The chunk requested last. All before it have arrived.
        int asked;

        /// Number of chunks sent.
        int sent;

        /// Maximum chunks that are sent and not yet acknowledged.
        int window = WINDOW;

        /// The chunks that are sent and not yet acknowledged, by their index.
        final NavigableMap<Integer, Sent> inFlight = new TreeMap<>();

        boolean reading;
        boolean ended;
        int percent;
        Instant heard;

        Transfer(long number, String to, SavedState saved, Instant heard) {
            this.number = number;
            this.to = to;
            this.saved = saved;
            this.heard = heard;
        }
    }

    private final int most;
    private final Duration retryAfter;
    private final Duration idleAfter;
    private final int widestWindow;
    private final Transit transit;
    private final TransferOutput out;

    private final Map<ReplicaId, Transfer> transfers = new TreeMap<>();

    /// The replicas that receive the next state.
    private final Set<ReplicaId> wanting = new LinkedHashSet<>();

    /// The replicas that wait for another transfer to end, with the time of their latest request.
    /// The first one is next, unless it has stopped to request a state.
    private final SequencedMap<ReplicaId, Instant> refused = new LinkedHashMap<>();

    private long nextNumber;
    private long bytes;
    private long whole;

    /// @param firstNumber random, so that no transfer has the number of one before a restart.
    ///   Otherwise a receiver that continues an old transfer could get chunks of another state
    public Donor(long firstNumber, ExchangeLimits limits, Transit transit, TransferOutput out) {
        nextNumber = firstNumber;
        most = limits.transfers();
        retryAfter = limits.retryAfter();
        widestWindow = (int) Math.max(WINDOW, limits.windowBytes() / 2 / StateChunks.USUAL_BYTES);
        this.transit = transit;
        idleAfter = Durations.times(retryAfter, IDLE);
        this.out = out;
    }

    /// Handles the request of a replica for a state. If there are too many transfers, it waits for
    /// its turn, and repeats the request meanwhile.
    public void asked(ReplicaId by, PeerMessage.AskForState ask, Instant now) {
        var transfer = transfers.get(by);
        if (ask.transfer() == 0) {
            if (transfer != null && transfer.sent > 0) {
                transfer.heard = now;
                var last = transfer.inFlight.lastEntry();
                if (last == null || transit.mayRepeat(transfer.to, last.getValue().mark())) {
                    end(by, transfer);
                }
            }
            if (!transfers.containsKey(by) && !wanting.contains(by)) {
                refused.put(by, now);
                admit(now);
            }
        } else if (transfer != null && transfer.number == ask.transfer()) {
            transfer.heard = now;
            proceed(by, transfer, ask.from());
            admit(now);
        }
    }

    private void admit(Instant now) {
        while (!refused.isEmpty() && transfers.size() + wanting.size() < most) {
            var next = refused.pollFirstEntry();
            if (!next.getValue().plus(retryAfter).isBefore(now)) {
                wanting.add(next.getKey());
            }
        }
    }

    private void proceed(ReplicaId by, Transfer transfer, int from) {
        var isRepeated = from == transfer.asked;
        var acknowledged = Math.clamp(from, transfer.asked, transfer.sent);
        transfer.window =
                Math.min(widestWindow, transfer.window + (acknowledged - transfer.asked + 1) / 2);
        transfer.asked = acknowledged;
        while (!transfer.inFlight.isEmpty() && transfer.inFlight.firstKey() < acknowledged) {
            transfer.percent = transfer.inFlight.pollFirstEntry().getValue().percent();
        }
        if (transfer.reading || from != acknowledged) {
            return;
        }
        if (from < transfer.sent) {
            var mark = transfer.inFlight.firstEntry().getValue().mark();
            if (isRepeated
                    ? transit.mayRepeat(transfer.to, mark)
                    : transit.hasPassed(transfer.to, mark)) {
                transfer.sent = from;
                transfer.ended = false;
                transfer.window = WINDOW;
                transfer.inFlight.clear();
            }
        }
        if (transfer.ended && from == transfer.sent) {
            whole++;
            end(by, transfer);
        } else {
            read(transfer);
        }
    }

    /// The replicas that receive this replica's state, and how much of it has arrived.
    public List<Status.Transfer> transfers() {
        return transfers.entrySet().stream()
                .map(each -> new Status.Transfer(each.getKey(), each.getValue().percent))
                .toList();
    }

    /// Bytes of states that were sent, repeated ones included.
    public long bytes() {
        return bytes;
    }

    /// Number of complete transfers.
    public long whole() {
        return whole;
    }

    /// True if a replica receives a state or waits for one.
    public boolean isBusy() {
        return !transfers.isEmpty() || !wanting.isEmpty() || !refused.isEmpty();
    }

    /// Whether a replica waits for [#begin].
    public boolean isWanted() {
        return !wanting.isEmpty();
    }

    public Set<ReplicaId> wanting() {
        return Collections.unmodifiableSet(wanting);
    }

    /// Begins to send `saved` to all replicas that wait.
    public void begin(SavedState saved, Instant now) {
        for (var by : wanting) {
            nextNumber += nextNumber == 0 ? 1 : 0; // 0 requests a new transfer
            var transfer = new Transfer(nextNumber++, by.name(), saved, now);
            transfers.put(by, transfer);
            read(transfer);
        }
        wanting.clear();
    }

    private void read(Transfer transfer) {
        var count = Math.min(WINDOW, transfer.asked + transfer.window - transfer.sent);
        if (!transfer.ended && count > 0) {
            transfer.reading = true;
            out.hold(new Action.ReadState(transfer.number, transfer.saved, transfer.sent, count));
        }
    }

    /// Sends the chunks that were read.
    public void read(Input.StateRead read) {
        for (var transfer : transfers.values()) {
            if (transfer.number == read.transfer()) {
                transfer.reading = false;
                for (var chunk : read.chunks()) {
                    out.send(
                            transfer.to,
                            new PeerMessage.State(transfer.number, transfer.sent, chunk));
                    transfer.inFlight.put(
                            transfer.sent++, new Sent(transit.mark(), chunk.percent()));
                    transfer.ended = chunk.last();
                    bytes += chunk.bytes().length();
                }
                read(transfer);
            }
        }
    }

    public void tick(Instant now) {
        for (var each : new ArrayList<>(transfers.entrySet())) {
            if (each.getValue().heard.plus(idleAfter).isBefore(now)) {
                end(each.getKey(), each.getValue());
            }
        }
        admit(now);
    }

    private void end(ReplicaId by, Transfer transfer) {
        transfers.remove(by);
        out.hold(new Action.EndState(transfer.number));
    }
}
