package io.minidote.transfer;

import io.minidote.base.Decoded;
import io.minidote.base.Durations;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.StateChunk;
import io.minidote.broadcast.Transit;
import io.minidote.clock.ReplicaId;
import io.minidote.codec.SavedCodec;
import io.minidote.codec.StateChunks;
import io.minidote.replica.Action;
import io.minidote.replica.Status;
import io.minidote.state.MemoryLimit;
import io.minidote.state.SavedState;
import io.minidote.store.Layout;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/// Fetches the state of another replica, one at a time, if the logs no longer have the missing
/// updates.
///
/// Chunks are decoded in their order as they arrive, beside the data of this replica. Chunks that
/// arrive early wait, at most a window of them. The state is used when it is complete. A state that
/// does not fit into memory is abandoned as soon as that is certain.
public final class StateFetcher {

    /// Number of requests without an answer after which another donor may be tried.
    private static final int MOST_ATTEMPTS = 6;

    /// Number of requests without an answer after which a new transfer is begun: the donor may have
    /// ended the old one.
    private static final int ATTEMPTS_OF_ONE = 3;

    /// Number of requests that don't count, because the chunks may be queued behind the updates
    /// that arrive from the donor.
    private static final int MOST_EXCUSES = 60;

    /// Number of usual intervals before the next transfer, after a state that did not fit.
    private static final int PATIENCE = 30;

    private static final class Transfer {
        final ReplicaId donor;
        StateChunks.Reader reader;

        /// The number that the donor has given to it, 0 until its first chunk has arrived.
        long number;

        /// The first chunk that has not arrived.
        int next;

        /// The chunk requested last.
        int asked;

        int percent;
        final TreeMap<Integer, StateChunk> ahead = new TreeMap<>();
        Instant askedAt = Instant.MIN;

        /// The requests since the latest chunk: those that the donor has not answered although it
        /// is heard, those while it is silent, and those that don't count.
        int attempts;

        int silences;
        int excuses;
        Instant progressed;

        Transfer(ReplicaId donor, StateChunks.Reader reader, Instant now) {
            this.donor = donor;
            this.reader = reader;
            progressed = now;
        }
    }

    private final Duration retryAfter;
    private final Transit transit;
    private final MemoryLimit memory;
    private final LongSupplier weightHere;
    private final SavedCodec.Known known;
    private final Layout layout;
    private final TransferOutput out;
    private final StateCopy copy;
    private Optional<Transfer> current = Optional.empty();

    /// The reason why the last state did not fit.
    private Optional<String> refusal = Optional.empty();

    /// The donor of the complete state that is being merged. No other is fetched meanwhile.
    private Optional<ReplicaId> merging = Optional.empty();

    private long bytes;
    private long whole;

    /// The earliest time of the next transfer.
    private Instant notBefore = Instant.EPOCH;

    /// @param weightHere the weight of this replica's data
    /// @param known the objects of this replica; equal ones of the state need no memory of their
    ///   own
    /// @param layout the layout of the objects in memory
    public StateFetcher(
            Duration retryAfter,
            Transit transit,
            MemoryLimit memory,
            LongSupplier weightHere,
            SavedCodec.Known known,
            Layout layout,
            TransferOutput out) {
        this.retryAfter = retryAfter;
        this.transit = transit;
        this.memory = memory;
        this.weightHere = weightHere;
        this.known = known;
        this.layout = layout;
        this.out = out;
        copy = new StateCopy(out);
    }

    public StateCopy copy() {
        return copy;
    }

    /// The transfer in progress.
    public Optional<Status.Transfer> transfer() {
        return current.map(transfer -> new Status.Transfer(transfer.donor, transfer.percent))
                .or(() -> merging.map(donor -> new Status.Transfer(donor, 100)));
    }

    /// The state that [#received] has returned is merged or discarded.
    public void done() {
        merging = Optional.empty();
    }

    /// Bytes of states that were received.
    public long bytes() {
        return bytes;
    }

    /// Number of complete states that were received.
    public long whole() {
        return whole;
    }

    /// Whether the last state did not fit.
    public boolean lacksMemory() {
        return refusal.isPresent();
    }

    /// Whether a state is being fetched or merged.
    public boolean isBusy() {
        return current.isPresent() || merging.isPresent();
    }

    /// The peer that was asked for a state and has not sent any of it.
    public Optional<ReplicaId> waitsFor() {
        return current.filter(transfer -> transfer.number == 0).map(transfer -> transfer.donor);
    }

    /// The progress in words, such as `43 % of b's state`, or the reason why the last state did not
    /// fit.
    public Optional<String> progress() {
        return current.isEmpty() ? refusal : percent();
    }

    private Optional<String> percent() {
        return current.filter(transfer -> transfer.number != 0)
                .map(transfer ->
                        "%d %% of %s's state".formatted(transfer.percent, transfer.donor.name()));
    }

    /// Begins to fetch the state of `donor`, unless another transfer is in progress.
    public void begin(ReplicaId donor, Instant now) {
        if (!isBusy() && !now.isBefore(notBefore)) {
            refusal = Optional.empty();
            var transfer = new Transfer(donor, new StateChunks.Reader(known, layout), now);
            current = Optional.of(transfer);
            transit.measure(donor.name());
            ask(transfer, now);
        }
    }

    /// The donor `from` gives no state, and has named another.
    public void redirect(ReplicaId from, ReplicaId donor, Instant now) {
        if (current.isPresent() && current.get().donor.equals(from)) {
            current = Optional.empty();
            begin(donor, now);
        }
    }

    /// Every chunk that the donor sent before its probe has arrived or is lost.
    public void probed(ReplicaId from, Instant now) {
        current.filter(transfer -> transfer.donor.equals(from))
                .ifPresent(transfer -> ask(transfer, now));
    }

    /// No chunk is queued behind the updates of a new connection.
    public void disconnected(String peer) {
        current.filter(transfer -> transfer.donor.name().equals(peer))
                .ifPresent(transfer -> transfer.excuses = MOST_EXCUSES);
    }

    private void ask(Transfer transfer, Instant now) {
        transfer.askedAt = now;
        transfer.asked = transfer.next;
        out.send(
                transfer.donor.name(), new PeerMessage.AskForState(transfer.number, transfer.next));
    }

    /// Handles a chunk.
    ///
    /// @return the state, if this chunk completes it
    public Optional<SavedState> received(ReplicaId from, PeerMessage.State state, Instant now) {
        if (current.isEmpty() || !current.get().donor.name().equals(from.name())) {
            return Optional.empty();
        }
        if (!current.get().donor.equals(from)) {
            // Requests go to a name. The donor's successor would answer them for ever.
            current = Optional.empty();
            return Optional.empty();
        }
        var transfer = current.get();
        if (transfer.number == 0) {
            transfer.number = state.transfer();
        }
        if (transfer.number != state.transfer()
                || state.index() < transfer.next
                || state.index() >= transfer.next + 2 * Donor.WINDOW) {
            return Optional.empty();
        }
        transfer.ahead.put(state.index(), state.chunk());
        return take(transfer, now);
    }

    private Optional<SavedState> take(Transfer transfer, Instant now) {
        while (transfer.ahead.containsKey(transfer.next)) {
            var chunk = transfer.ahead.pollFirstEntry().getValue();
            bytes += chunk.bytes().length();
            if (transfer.reader.accept(chunk, copy::add)
                    instanceof Decoded.Malformed<Integer> malformed) {
                out.hold(
                        new Action.Note(
                                "the state of %s makes no sense and is not taken: chunk %d, %s"
                                        .formatted(transfer.donor, transfer.next, malformed)));
                current = Optional.empty();
                return Optional.empty();
            }
            if (!fits(transfer.reader.weight())) {
                var why =
                        "it weighs more than memory.max and memory.reserve here (%d + %d bytes)"
                                .formatted(memory.max(), memory.reserve());
                giveUp(transfer, why, "raise memory.max", now);
                return Optional.empty();
            }
            if (!fitsBesideData(transfer.reader.neededWeight())) {
                giveUp(
                        transfer,
                        "the memory has no room for it beside the data of this node",
                        "run minidote rebuild here, or add memory",
                        now);
                return Optional.empty();
            }
            transfer.next++;
            transfer.percent = chunk.percent();
            transfer.progressed = now;
            transfer.attempts = 0;
            transfer.silences = 0;
            transfer.excuses = 0;
            transit.arrived(transfer.donor.name());
            if (chunk.last()) {
                whole++;
                merging = Optional.of(transfer.donor);
                current = Optional.empty();
                ask(
                        transfer,
                        now); // acknowledges the last chunk, so that the donor ends the transfer
                return Optional.of(transfer.reader.finish());
            }
        }
        if (transfer.next >= transfer.asked + Donor.WINDOW / 2
                || !now.isBefore(transfer.askedAt.plus(retryAfter))) {
            ask(transfer, now);
        }
        return Optional.empty();
    }

    /// Whether a state of this weight may be held beside the data. One that weighs no more than the
    /// data always may: a replica at its limit must be able to catch up.
    private boolean fits(long weight) {
        return memory.fits(weight) || weight <= weightHere.getAsLong();
    }

    private boolean fitsBesideData(long weight) {
        var here = weightHere.getAsLong();
        return here == 0 || layout.fits().test(here + weight);
    }

    private void giveUp(Transfer transfer, String reason, String remedy, Instant now) {
        var why = "the state of %s does not fit: %s".formatted(transfer.donor, reason);
        out.hold(new Action.Note(why + "; " + remedy));
        refusal = Optional.of(why);
        current = Optional.empty();
        notBefore = now.plus(Durations.times(retryAfter, PATIENCE));
    }

    public void tick(Instant now) {
        if (current.isEmpty()) {
            copy.drop();
            return;
        }
        var transfer = current.get();
        var donor = transfer.donor.name();
        if (now.isBefore(transfer.progressed.plus(transit.patience(donor)))) {
            return;
        }
        transfer.progressed = now;
        if (!transit.isArrivingInPieces(donor)) {
            countAttempt(transfer);
        }
        if (transfer.attempts + transfer.silences >= MOST_ATTEMPTS) {
            current = Optional.empty();
        } else {
            ask(transfer, now);
        }
    }

    /// A transfer that has begun survives a short outage: the donor keeps it for a while.
    private void countAttempt(Transfer transfer) {
        var donor = transfer.donor.name();
        var hasBegun = transfer.number != 0;
        if (hasBegun && !transit.isHeard(donor)) {
            transfer.silences++;
        } else if (hasBegun && transit.isArriving(donor) && transfer.excuses < MOST_EXCUSES) {
            transfer.excuses++;
        } else if (++transfer.attempts == ATTEMPTS_OF_ONE) {
            transfer.number = 0;
            transfer.next = 0;
            transfer.ahead.clear();
            transfer.reader = new StateChunks.Reader(known, layout);
            transfer.percent = 0;
        }
    }
}
