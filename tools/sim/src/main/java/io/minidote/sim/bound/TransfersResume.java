package io.minidote.sim.bound;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.sim.checker.Checker;
import io.minidote.sim.checker.Event;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A pause or an outage costs no received byte of a state.
///
/// A running receiver never requests a chunk that it has acknowledged. It cancels a transfer only
/// for a cause other than silence, or after the documented number of requests.
public final class TransfersResume extends Checker {

    /// The requests for one chunk before a receiver may give up.
    private static final int OUTAGE = 74;

    /// The same if it has received few bytes.
    private static final int INTERRUPTION = 5;

    private static final int FEW_BYTES = 8 << 10;

    private static final class Transfer {
        final ReplicaId donor;

        /// The lengths of the chunks that have arrived, by their index.
        final NavigableMap<Integer, Integer> chunks = new TreeMap<>();

        int acknowledged;

        /// The requests since [#acknowledged] has grown.
        int requests;

        boolean mayEnd;
        boolean isResumable;

        Transfer(ReplicaId donor) {
            this.donor = donor;
        }

        long bytesBefore(int index) {
            return chunks.headMap(index).values().stream().mapToLong(length -> length).sum();
        }
    }

    private static final class Receiver {
        /// By their number.
        final Map<Long, Transfer> transfers = new TreeMap<>();

        @Nullable Transfer current;

        void allowEnd(Predicate<ReplicaId> donors) {
            transfers.values().forEach(each -> each.mayEnd |= donors.test(each.donor));
        }
    }

    private final Map<ReplicaId, Receiver> receivers = new TreeMap<>();

    public TransfersResume() {
        super("transfers resume");
    }

    private Receiver receiver(ReplicaId at) {
        return receivers.computeIfAbsent(at, _ -> new Receiver());
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Started started -> receivers.remove(started.at());

            case Event.StateFileEnded(var at) -> receiver(at).allowEnd(_ -> true);
            case Event.Received(var at, var envelope, _) ->
                    received(receiver(at), envelope.from(), envelope.message());
            case Event.Sent(var at, var envelope)
                    when envelope.message() instanceof PeerMessage.AskForState ask ->
                    asked(at, ask);
            default -> {}
        }
    }

    private static void received(Receiver receiver, ReplicaId from, PeerMessage message) {
        receiver.allowEnd(donor -> donor.name().equals(from.name()) && !donor.equals(from));
        var transfers = receiver.transfers;
        switch (message) {
            case PeerMessage.StateComing(var number, _) ->
                    transfers.computeIfAbsent(number, _ -> new Transfer(from)).isResumable = true;
            case PeerMessage.StateEnded(var number, _) ->
                    transfers.computeIfAbsent(number, _ -> new Transfer(from)).mayEnd = true;
            case PeerMessage.State(var number, var index, var chunk) -> {
                var transfer = transfers.computeIfAbsent(number, _ -> new Transfer(from));
                transfer.chunks.put(index, chunk.bytes().length());
            }
            default -> {}
        }
    }

    private void asked(ReplicaId at, PeerMessage.AskForState ask) {
        var receiver = receiver(at);
        var transfer = receiver.transfers.get(ask.transfer());
        var current = receiver.current;
        if (ask.transfer() == 0 || ask.cancels()) {
            if (current != null && (ask.transfer() == 0 || transfer == current)) {
                if (ask.cancels()) {
                    cancelled(at, current);
                }
                current.acknowledged = 0;
                receiver.current = null;
            }
        } else if (transfer != null && transfer.isResumable) {
            check(
                    ask.from() >= transfer.acknowledged,
                    "%s requests chunk %d from %s after chunk %d",
                    at,
                    ask.from(),
                    transfer.donor,
                    transfer.acknowledged);
            transfer.requests = ask.from() > transfer.acknowledged ? 1 : transfer.requests + 1;
            transfer.acknowledged = ask.from();
            receiver.current = transfer;
        }
    }

    private void cancelled(ReplicaId at, Transfer transfer) {
        var bytes = transfer.bytesBefore(transfer.acknowledged);
        var least = bytes >= FEW_BYTES ? OUTAGE : INTERRUPTION;
        check(
                transfer.requests >= least || transfer.mayEnd,
                "%s has dropped %d bytes of the state of %s after %d requests instead of %d",
                at,
                bytes,
                transfer.donor,
                transfer.requests,
                least);
    }
}
