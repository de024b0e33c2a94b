package io.minidote.transfer;

import io.minidote.broadcast.StateChunk;
import io.minidote.broadcast.Transit;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Status;
import io.minidote.replica.Status.Transfer.Stage;
import java.time.Instant;
import java.util.Optional;
import java.util.TreeMap;

/// The progress of one attempt of the [StateFetcher].
final class Fetch {

    /// Number of requests without an answer after which the transfer counts as interrupted.
    static final int MOST_REQUESTS = 6;

    /// Number of requests that don't count, because the chunks may be queued behind the updates
    /// that arrive from the donor.
    private static final int MOST_EXCUSES = 60;

    /// Number of offers of another donor that are declined in any case; about one comes in each
    /// interval.
    private static final int FIRST_OFFERS = 6;

    enum Step {
        /// Its file is from before a restart, and no state has been needed since.
        FOUND,
        /// That file is being checked.
        CHECKING,
        RECEIVING,
        LOADING,
        MERGING
    }

    final long attempt;
    final ReplicaId donor;
    final TransferMeter meter;
    Step step = Step.RECEIVING;

    /// The number that the donor has given to the transfer, 0 until its first chunk has arrived.
    long number;

    /// The latest number of a [PeerMessage.StateComing]. It may have been lost.
    long announced;

    /// Whether the donor has said that other receivers come first.
    boolean isQueued;

    boolean hasFile;
    boolean isDonorDown;

    /// The clock of the state, once its header has arrived.
    Optional<VectorClock> clock = Optional.empty();

    /// The first chunk that has not arrived, the first that is not in the file, and the chunk
    /// requested last.
    int next;

    int stored;
    int asked;

    /// The bytes of the unit that the latest chunk belongs to, unless it has ended.
    long unitBytes;

    /// Chunks that have overtaken the next one.
    final TreeMap<Integer, StateChunk> ahead = new TreeMap<>();

    Instant askedAt = Instant.MIN;

    /// The latest chunk, or repetition of the request.
    Instant waitsSince;

    /// The repeated requests since the latest chunk.
    int repetitions;

    /// The requests since the latest answer: those while the donor is heard, those while it is
    /// silent, and those that don't count.
    int ignored;

    private int silences;
    private int excuses;

    /// The times that another donor was available during this interruption.
    private int offers;

    Fetch(long attempt, ReplicaId donor, TransferMeter meter, Instant now) {
        this.attempt = attempt;
        this.donor = donor;
        this.meter = meter;
        waitsSince = now;
    }

    /// Whether the donor keeps its file during outages, and reports the end of the transfer.
    boolean isResumable() {
        return announced != 0;
    }

    boolean isAnswered() {
        return number != 0 || isResumable() || isQueued;
    }

    void answered() {
        isQueued = false;
        ignored = 0;
        silences = 0;
        excuses = 0;
        offers = 0;
        isDonorDown = false;
    }

    /// No chunk is queued behind the updates of a new connection.
    void disconnected() {
        excuses = MOST_EXCUSES;
    }

    void countRepetition(Transit transit) {
        if (transit.isArrivingInPieces(donor.name())) {
            return;
        }
        repetitions++;
        if (number != 0 && !transit.isHeard(donor.name())) {
            silences++;
        } else if (number != 0 && transit.isArriving(donor.name()) && excuses < MOST_EXCUSES) {
            excuses++;
        } else {
            ignored++;
        }
    }

    boolean isInterrupted() {
        return step == Step.FOUND || ignored + silences >= MOST_REQUESTS;
    }

    /// Counts the offer of another donor, and tells whether to accept it. After an outage of this
    /// replica, the first offers may come just before the donor's return.
    boolean yields() {
        offers++;
        return meter.isCheapToRepeat()
                || !isResumable()
                || offers > FIRST_OFFERS
                        && (isDonorDown || ignored + silences >= TransferMeter.OUTAGE);
    }

    Status.Transfer status() {
        return meter.status(donor, isInterrupted() ? Stage.INTERRUPTED : stage());
    }

    private Stage stage() {
        return switch (step) {
            case FOUND, CHECKING, LOADING -> Stage.LOADING;
            case RECEIVING -> number == 0 || repetitions > 1 ? Stage.WAITING : Stage.COPYING;
            case MERGING -> Stage.MERGING;
        };
    }
}
