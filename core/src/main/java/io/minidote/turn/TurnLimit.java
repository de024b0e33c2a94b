package io.minidote.turn;

import io.minidote.budget.Shortage.Fate;
import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import io.minidote.replica.StepLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Ends one turn when its time is over, and collects the mail that is left for later turns.
///
/// The time is measured, because the size of a request says little about its work. The messages of
/// peers come first, and then the requests. Each kind has its own time, so neither starves.
/// Transactions that have waited for others and calls on strong keys have their own times, too.
///
/// One command, script or transaction is never divided. Requests that have waited inside the
/// replica, for a clock, a catch-up or a move, run in one step. The cost of short turns is more
/// syncs under expensive pipelines.
public final class TurnLimit implements StepLimit {
    public static final long LEAST_NANOS = 20_000_000;
    private static final long MOST_NANOS = 50_000_000;

    /// Requests get the time of this number of syncs, so that a slow disk keeps its throughput.
    private static final int SYNCS = 8;

    /// Messages get this multiple of the time of requests: they carry the writes of several nodes.
    public static final int FOR_PEERS = 3;

    /// Calls on strong keys get more time, because each of their entries costs a round trip.
    private static final long STRONG_NANOS = 200_000_000;

    /// The time of one kind of work. It begins with the first piece, which is always handled.
    private final class Share {
        private final long nanos;
        private long began;
        private boolean hasBegun;
        private boolean isOver;

        Share(long nanos) {
            this.nanos = nanos;
        }

        boolean admits(boolean lacksRoom) {
            if (hasBegun) {
                isOver = isOver || lacksRoom || clock.getAsLong() - began >= nanos;
            } else {
                hasBegun = true;
                began = clock.getAsLong();
            }
            return !isOver;
        }
    }

    private final List<Mail> mails;
    private final int offset;
    private final LongSupplier clock;
    private final Share peers;
    private final Share clients;
    private final Share deliveries;
    private final Share strongCalls = new Share(STRONG_NANOS);
    private boolean hasMail = true;

    /// The mail that the replica has handled, and the mail that returns to the mailbox.
    public final List<Mail> handled;

    public final List<Mail> left = new ArrayList<>(0);

    private Mail.@Nullable Request latest;

    /// Whether a collection was in vain for that request. Its later updates get no further one.
    private boolean isRefused;

    /// The request in [#left] that waits for memory.
    public @Nullable Mail postponed;

    /// @param mails one for each input of the step from `offset` on
    /// @param syncNanos the usual wait of a turn for the disk
    /// @param clock gives nanoseconds
    public TurnLimit(List<Mail> mails, int offset, long syncNanos, LongSupplier clock) {
        this.mails = mails;
        this.offset = offset;
        this.clock = clock;
        var nanos = Math.clamp(SYNCS * syncNanos, LEAST_NANOS, MOST_NANOS);
        clients = new Share(nanos);
        peers = new Share(FOR_PEERS * nanos);
        deliveries = new Share(FOR_PEERS * nanos);
        handled = new ArrayList<>(mails.size());
    }

    @Override
    public boolean admits(int index, boolean lacksRoom) {
        if (!hasMail || index < offset || index - offset >= mails.size()) {
            return true;
        }
        var mail = mails.get(index - offset);
        var isAdmitted =
                mail.isOfClient()
                        ? clients.admits(lacksRoom)
                        : !mail.isOfPeer() || peers.admits(false);
        (isAdmitted ? handled : left).add(mail);
        if (mail instanceof Mail.Request request) {
            latest = isAdmitted ? request : null;
            isRefused = false;
        }
        return isAdmitted;
    }

    /// A batch that has waited in the replica stays whole: later requests of its client are there,
    /// too.
    @Override
    @SuppressWarnings("ReferenceEquality")
    public boolean cuts(Input.Updates updates, int done, boolean lacksRoom) {
        if (latest == null
                || updates != latest.input()
                || !(updates.id() instanceof PendingCall call)
                || clients.admits(lacksRoom)) {
            return false;
        }
        left.add(rest(updates, call.divide(done, updates.batch().size() - done), done));
        return true;
    }

    private static Mail rest(Input.Updates updates, PendingCall call, int done) {
        var batch = new DividedBatch.Rest(updates.batch(), done);
        var rest = new Input.Updates(call, updates.atLeast(), updates.deadline(), batch);
        return new Mail.Request(rest, batch.size(), false);
    }

    /// A request that has waited in the replica is refused instead.
    @Override
    public Fate postpone(CallId id, int done) {
        if (latest == null
                || !(latest.input().id() instanceof PendingCall call)
                || !call.equals(id)) {
            return Fate.REFUSED;
        }
        isRefused |= done == 0 && call.wasPostponed;
        if (isRefused) {
            return Fate.RELIEVED_IN_VAIN;
        }
        postponed = latest;
        if (done > 0 && latest.input() instanceof Input.Updates updates) {
            call = call.divide(done, updates.batch().size() - done);
            postponed = rest(updates, call, done);
        }
        call.wasPostponed = true;
        left.add(postponed);
        clients.isOver = true; // later requests of its client must not run
        latest = null;
        return Fate.POSTPONED;
    }

    @Override
    public boolean isPostponed(CallId id) {
        return postponed instanceof Mail.Request request && request.input().id().equals(id);
    }

    @Override
    public boolean admitsDelivery() {
        return deliveries.admits(false);
    }

    @Override
    public boolean admitsStrongCall() {
        return strongCalls.admits(false);
    }

    /// The further steps of the turn have no mail.
    public void endMail() {
        hasMail = false;
        latest = null;
    }

    /// Whether work may be left inside the replica.
    public boolean hasInterrupted() {
        return deliveries.isOver || strongCalls.isOver;
    }
}
