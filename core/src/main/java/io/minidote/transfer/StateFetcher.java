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
import io.minidote.replica.Input.FetchFailed.Cause;
import io.minidote.replica.Status;
import io.minidote.state.MemoryLimit;
import io.minidote.store.Layout;
import io.minidote.transfer.Fetch.Step;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Fetches the state of another replica, one at a time, if the logs no longer have the missing
/// updates.
///
/// Chunks go to a file in their order, and a [StateLoader] decodes that file while it grows. The
/// transfer continues at the end of the file after a pause, an outage or a restart.
///
/// A state that weighs more than `memory.max` and `memory.reserve` is abandoned while it arrives.
/// Only the incoming state is weighed: removals that are known here may shrink the result, and a
/// replica at its limit must still be able to catch up.
///
/// A silent donor is replaced after [TransferMeter#OUTAGE] if another member is reachable, and
/// after 15 s if its process has ended.
public final class StateFetcher {

    /// Number of chunks on their way to the disk from which on no more are requested.
    private static final int LAGGING = 64;

    /// The same from which on further chunks are dropped.
    static final int MOST_UNSTORED = 1024;

    /// Number of ignored requests after which an unannounced transfer has probably ended.
    private static final int FIRST_TOLERANCE = 3;

    private static final String OCCUPIED = "serves other nodes first (limit.transfers)";

    private final ExchangeLimits limits;
    private final Transit transit;
    private final MemoryLimit memory;
    private final Layout layout;
    private final TransferContext context;
    private final FetchPauses pauses;
    private @Nullable Fetch current;

    /// A state that did not fit. It lapses when its updates have arrived as frames, or its donor is
    /// forgotten.
    private record Misfit(ReplicaId donor, VectorClock clock, Cause cause, String why) {}

    private Optional<Misfit> refusal = Optional.empty();

    private Instant attemptBegan = Instant.EPOCH;

    /// The reason why the latest attempt has ended early, and its number at the donor.
    private Optional<String> failure = Optional.empty();

    private long cancelled;

    /// A slow donor is silent, too. So this number doubles with each attempt that it ends.
    private int tolerance = FIRST_TOLERANCE;

    /// The donor of the latest complete state.
    private Optional<ReplicaId> lastDonor = Optional.empty();

    private long attempts;
    private long failures;
    private long bytes;
    private long whole;
    private Instant now = Instant.EPOCH;

    /// Until then the next attempt is expected to follow a failed one.
    private Instant retriesUntil = Instant.EPOCH;

    /// Until then the last donor keeps its log.
    private Instant logKeptUntil = Instant.EPOCH;

    /// @param layout the layout of the objects in memory
    public StateFetcher(
            ExchangeLimits limits,
            Transit transit,
            MemoryLimit memory,
            Layout layout,
            TransferContext context) {
        this.limits = limits;
        this.transit = transit;
        this.memory = memory;
        this.layout = layout;
        this.context = context;
        pauses = new FetchPauses(limits.retryAfter());
    }

    private Duration intervals(int count) {
        return Durations.times(limits.retryAfter(), count);
    }

    // --- the status

    /// The transfer in progress.
    public Optional<Status.Transfer> transfer() {
        return Optional.ofNullable(current).filter(it -> it.step != Step.FOUND).map(Fetch::status);
    }

    /// Bytes of the current state that have arrived.
    public long fileBytes() {
        return current == null ? 0 : current.meter.bytes();
    }

    /// Bytes of states that were received.
    public long bytes() {
        return bytes;
    }

    /// Number of complete states that were received.
    public long whole() {
        return whole;
    }

    /// Number of attempts that have ended early.
    public long failures() {
        return failures;
    }

    /// The reason for the latest of them.
    public Optional<String> failure() {
        return failure;
    }

    /// Whether the last state was refused for this cause.
    public boolean isRefused(Cause cause) {
        return refusal.isPresent() && refusal.get().cause == cause;
    }

    /// The cause for which the last state did not fit, while that state is still needed.
    public Optional<Cause> refusal() {
        return refusal.map(Misfit::cause);
    }

    /// Whether a state is being fetched or merged. An interrupted transfer does not count.
    public boolean isBusy() {
        return current != null && !current.isInterrupted();
    }

    /// Whether the donor has lately sent chunks or said that it is working, or the state is being
    /// loaded or merged.
    public boolean isAdvancing() {
        return now.isBefore(retriesUntil) || takesState();
    }

    /// The same without the time between two attempts.
    public boolean takesState() {
        return current != null && isBusy() && current.isAnswered();
    }

    /// The peer that was asked for a state and has not sent any of it.
    public Optional<ReplicaId> waitsFor() {
        return Optional.ofNullable(current).filter(it -> it.number == 0).map(it -> it.donor);
    }

    /// The progress in words, such as `43 % of b's state (…)`, or the reason why the last state did
    /// not fit.
    public Optional<String> progress() {
        if (current == null) {
            return refusal.map(Misfit::why);
        }
        if (current.isQueued) {
            return Optional.of(
                    "waiting for the state of %s, which %s"
                            .formatted(current.donor.name(), OCCUPIED));
        }
        return !current.isAnswered()
                ? Optional.empty()
                : transfer()
                        .map(it ->
                                "%d %% of %s's state (%s)"
                                        .formatted(it.percent(), it.peer().name(), it.text()));
    }

    // --- the beginning

    /// The last donor, if it can send the updates of `origin` that another peer has pruned: it
    /// keeps more of its log than other members.
    public Optional<ReplicaId> donorWithLog(ReplicaId origin, long taken) {
        return lastDonor
                .filter(_ -> now.isBefore(logKeptUntil))
                .filter(donor -> transit.isHeard(donor.name()))
                .filter(donor -> context.reportedBy(donor).get(origin) > taken);
    }

    /// A peer can't send the missing updates from its log: it has pruned them, or has forgotten
    /// this replica.
    public void giveUpLogOf(ReplicaId peer) {
        lastDonor = lastDonor.filter(donor -> !donor.equals(peer));
    }

    /// Begins to fetch the state of `donor`, unless another transfer is worth continuing.
    public void begin(ReplicaId donor) {
        if (!context.takesStateOf(donor) || pauses.holds(donor, now)) {
            return;
        }
        var earlier = current;
        if (earlier != null && earlier.isInterrupted()) {
            var isOther = !earlier.donor.equals(donor);
            if (isOther && earlier.donor.name().equals(donor.name())) {
                fail(earlier, "the donor was replaced");
            } else if (earlier.step == Step.FOUND) {
                earlier.step = Step.CHECKING;
                open(earlier, true);
            } else if (isOther && (earlier.yields() || staysAway(earlier.donor, donor))) {
                fail(earlier, "the donor is silent, and %s is reachable".formatted(donor));
            }
        }
        if (current == null && !pauses.holdsAll(now)) {
            refusal = Optional.empty();
            transit.measure(donor.name());
            ask(attempt(donor));
        }
    }

    /// Whether a silent donor is not worth a wait, although `next` is reachable. An edge keeps its
    /// new uplink, and a hub waits for no edge.
    private boolean staysAway(ReplicaId silent, ReplicaId next) {
        return context.isEdge()
                ? !context.isEdge(silent) && !context.isEdge(next)
                : context.isEdge(silent);
    }

    private Fetch attempt(ReplicaId donor) {
        Invariant.check(current == null, "the state of %s would be fetched beside another", donor);
        attemptBegan = now;
        current = new Fetch(++attempts, donor, new TransferMeter(limits, now), now);
        return current;
    }

    /// The disk has a transfer from before the start. It continues as soon as a state is needed.
    public void found(Input.StateFound found) {
        if (current == null) {
            var fetch = attempt(found.donor());
            fetch.step = Step.FOUND;
            fetch.number = found.transfer();
            fetch.announced = found.transfer();
            fetch.clock = Optional.of(found.clock());
            fetch.hasFile = true;
            tick(now);
        }
    }

    private void open(Fetch fetch, boolean resumes) {
        fetch.hasFile = true;
        var number = fetch.isResumable() ? fetch.number : 0;
        context.emit(
                new Action.OpenState(fetch.attempt, fetch.donor, number, resumes, memory, layout));
    }

    // --- messages

    /// The attempt that expects chunks of this peer.
    private Optional<Fetch> receiving(ReplicaId from) {
        var fetch = current;
        if (fetch == null
                || fetch.step != Step.RECEIVING
                || !fetch.donor.name().equals(from.name())) {
            return Optional.empty();
        }
        if (!fetch.donor.equals(from)) {
            // Requests go to a name. The donor's successor would answer them for ever.
            fail(fetch, "the donor was replaced");
            return Optional.empty();
        }
        return Optional.of(fetch);
    }

    /// The donor `from` gives no state, and has named another.
    public void redirect(ReplicaId from, ReplicaId donor) {
        receiving(from)
                .ifPresent(fetch -> {
                    fail(fetch, "the donor's data differs from that of most members");
                    begin(donor);
                });
    }

    /// Every chunk that the donor sent before its probe has arrived or is lost.
    public void probed(ReplicaId from) {
        receiving(from).ifPresent(this::ask);
    }

    public void disconnected(String peer) {
        if (current != null && current.donor.name().equals(peer)) {
            current.disconnected();
        }
    }

    public void donorDown(ReplicaId donor) {
        receiving(donor).ifPresent(fetch -> fetch.isDonorDown = true);
    }

    private void ask(Fetch fetch) {
        if (!isLagging(fetch) || fetch.step != Step.RECEIVING) {
            fetch.askedAt = now;
            fetch.asked = fetch.next;
            context.send(fetch.donor.name(), new PeerMessage.AskForState(fetch.number, fetch.next));
        }
    }

    private static boolean isLagging(Fetch fetch) {
        return fetch.next - fetch.stored >= LAGGING;
    }

    private void askIfDue(Fetch fetch) {
        if (fetch.next >= fetch.asked + Donor.WINDOW / 2
                || !now.isBefore(fetch.askedAt.plus(limits.retryAfter()))) {
            ask(fetch);
        }
    }

    public void received(ReplicaId from, PeerMessage.OfTransfer message) {
        var fetch = receiving(from).orElse(null);
        if (fetch == null) {
            return;
        }
        switch (message) {
            case PeerMessage.StateComing(var number, var total) -> {
                if (belongs(fetch, number)) {
                    fetch.announced = number;
                    fetch.meter.expect(total);
                    answered(fetch);
                } else if (number == 0 && fetch.number == 0) {
                    fetch.isQueued =
                            true; // its requests still count as ignored: another donor may be free
                }
            }
            case PeerMessage.StateEnded(var number, var why) -> {
                if (number == fetch.number || fetch.number == 0 && number == fetch.announced) {
                    fail(fetch, "the donor reports: " + why);
                }
            }
        }
    }

    /// Whether a message is part of an attempt. A donor that has missed a cancellation is told
    /// again.
    private boolean belongs(Fetch fetch, long number) {
        if (number == cancelled && number != 0) {
            context.send(fetch.donor.name(), PeerMessage.AskForState.cancel(number));
            return false;
        }
        return number != 0 && (fetch.number == 0 || fetch.number == number);
    }

    private void answered(Fetch fetch) {
        if (fetch.isInterrupted()) {
            noteResumed(fetch);
        }
        fetch.answered();
    }

    public void received(ReplicaId from, PeerMessage.State state) {
        var fetch = receiving(from).orElse(null);
        if (fetch == null || !belongs(fetch, state.transfer())) {
            return;
        }
        if (fetch.number == 0) {
            if (fetch.isResumable() && state.transfer() != fetch.announced) {
                return; // the announcement has overtaken the chunks of an earlier transfer
            }
            fetch.number = state.transfer();
            attemptBegan = now; // the wait for the donor was no work, and earns no rest
            context.note("fetching the state of " + from);
            open(fetch, false);
        }
        if (state.index() < fetch.next
                || state.index() >= fetch.next + 2 * Donor.WINDOW
                || state.index() >= fetch.stored + MOST_UNSTORED) {
            return;
        }
        fetch.ahead.put(state.index(), state.chunk());
        while (fetch.ahead.containsKey(fetch.next)) {
            Invariant.check(
                    fetch.hasFile && fetch.ahead.firstKey() == fetch.next,
                    "a chunk of %s has no place in the file",
                    from);
            var chunk = fetch.ahead.pollFirstEntry().getValue();
            fetch.unitBytes =
                    chunk.end() == StateChunk.End.NOTHING
                            ? fetch.unitBytes + chunk.bytes().length()
                            : 0;
            if (!memory.fits(fetch.unitBytes) && fetch.unitBytes > context.weight()) {
                failed(
                        new Input.FetchFailed(
                                fetch.attempt, Cause.MEMORY, StateLoader.tooHeavy(memory)));
                return;
            }
            take(fetch, chunk);
            if (chunk.last()) {
                arrived(fetch);
                return;
            }
        }
        askIfDue(fetch);
    }

    private void take(Fetch fetch, StateChunk chunk) {
        if (fetch.next++ == 0) {
            fetch.clock = StateLoader.header(chunk.bytes()).map(header -> header.view().clock());
        }
        answered(fetch);
        bytes += chunk.bytes().length();
        fetch.meter.advanceTo(fetch.meter.bytes() + chunk.bytes().length());
        if (!fetch.isResumable() && chunk.percent() > 0) {
            fetch.meter.expect(100 * fetch.meter.bytes() / chunk.percent());
        }
        fetch.waitsSince = now;
        fetch.repetitions = 0;
        transit.arrived(fetch.donor.name());
        context.emit(new Action.StoreState(chunk));
    }

    private void arrived(Fetch fetch) {
        fetch.step = Step.LOADING;
        fetch.meter.expect(fetch.meter.bytes());
        context.note(
                "fetched the state of %s: %s".formatted(fetch.donor, fetch.meter.summary(now)));
        if (!fetch.isResumable()) {
            ask(fetch); // such a donor holds a view until the last chunk is acknowledged
        }
    }

    // --- the file

    public void stored(Input.StateStored stored) {
        var fetch = current;
        if (fetch == null || fetch.attempt != stored.attempt()) {
            return;
        }
        fetch.stored = stored.chunks();
        if (fetch.step == Step.CHECKING) {
            fetch.step = Step.RECEIVING;
            fetch.next = stored.chunks();
            fetch.waitsSince = now;
            fetch.meter.resumeAt(stored.bytes());
            noteResumed(fetch);
            if (stored.isComplete()) {
                arrived(fetch);
            }
        }
        if (fetch.step == Step.RECEIVING) {
            askIfDue(fetch);
        } else if (stored.isComplete() && fetch.isResumable()) {
            ask(fetch); // the donor may delete its file
        }
    }

    /// The state has been read. Its merge must end by [#done] or [#refuse].
    ///
    /// @return its donor; empty if the attempt has ended meanwhile
    public Optional<ReplicaId> loaded(Input.StateLoaded loaded) {
        var fetch = current;
        if (fetch == null || fetch.attempt != loaded.attempt()) {
            return Optional.empty();
        }
        fetch.step = Step.MERGING;
        whole++;
        pauses.loaded();
        tolerance = FIRST_TOLERANCE;
        lastDonor = Optional.of(fetch.donor).filter(_ -> fetch.isResumable());
        logKeptUntil = now.plus(intervals(TransferMeter.kept(context.isEdge())));
        return Optional.of(fetch.donor);
    }

    /// The incarnation before this one has fetched a state of `donor`.
    public void mergedInPlace(ReplicaId donor) {
        whole++;
        lastDonor = Optional.of(donor);
        logKeptUntil = now.plus(intervals(TransferMeter.kept(context.isEdge())));
    }

    public void failed(Input.FetchFailed failed) {
        if (current != null && current.attempt == failed.attempt()) {
            switch (failed.cause()) {
                case DAMAGE -> {
                    fail(current, failed.why());
                    pauses.damaged(now);
                }
                case MEMORY -> refuse(failed.why() + "; raise memory.max", Cause.MEMORY);
                case DISK_FULL -> refuse(failed.why(), Cause.DISK_FULL);
            }
        }
    }

    /// Makes the file, unless it was dropped, the snapshot of the [Action.Adopt] that follows.
    public void keepFile() {
        releaseFile(new Action.KeepState());
    }

    private void releaseFile(Action action) {
        if (current != null && current.hasFile) {
            current.hasFile = false;
            context.emit(action);
        }
    }

    // --- the end

    /// The state is merged or discarded.
    public void done() {
        releaseFile(new Action.DropState());
        current = null;
        retriesUntil = now;
    }

    /// A state is merged, so that earlier mismatches no longer count.
    public void matched() {
        pauses.matched();
    }

    /// Ends the attempt because the complete state may not be merged.
    public void discard(String reason) {
        if (current != null) {
            context.note("the state of %s is not merged: %s".formatted(current.donor, reason));
        }
        done();
    }

    /// The same for a state that does not match. Its donor is asked again after growing pauses.
    public void discardMismatch() {
        if (current != null) {
            pauses.mismatched(current.donor, Duration.between(attemptBegan, now), now);
        }
        discard("it does not match the members or the history here");
    }

    /// Ends the attempt because the state does not fit, and postpones the next one.
    ///
    /// @param reason for memory, with its remedy
    public void refuse(String reason, Cause cause) {
        var fetch = current;
        if (fetch != null) {
            refused(
                    fetch.donor,
                    fetch.clock.orElseGet(() -> context.reportedBy(fetch.donor)),
                    reason,
                    cause,
                    Duration.between(attemptBegan, now));
            cancel(fetch);
        }
    }

    /// The same for an attempt that is over, and has taken this long.
    public void refused(
            ReplicaId donor, VectorClock clock, String reason, Cause cause, Duration took) {
        var remedy = cause == Cause.DISK_FULL ? "; give the disk more room" : "";
        var why = "the state of %s does not fit: %s%s".formatted(donor, reason, remedy);
        context.note(why);
        failures++;
        failure = Optional.of(why);
        refusal = Optional.of(new Misfit(donor, clock, cause, why));
        pauses.refused(took, now);
    }

    private void fail(Fetch fetch, String reason) {
        var until =
                fetch.isQueued || fetch.number != 0 && !fetch.isInterrupted()
                        ? now.plus(intervals(Fetch.MOST_REQUESTS))
                        : retriesUntil;
        end(
                fetch,
                "the transfer from %s has ended at %s: %s"
                        .formatted(fetch.donor, Status.Transfer.size(fetch.meter.bytes()), reason));
        retriesUntil = until;
    }

    private void end(Fetch fetch, String why) {
        if (fetch.number != 0 || !failure.equals(Optional.of(why))) {
            context.note(why);
        }
        failures++;
        failure = Optional.of(why);
        cancel(fetch);
    }

    private void cancel(Fetch fetch) {
        if (fetch.isResumable()) {
            cancelled = fetch.announced;
            context.send(fetch.donor.name(), PeerMessage.AskForState.cancel(cancelled));
        }
        done();
    }

    public void tick(Instant now) {
        this.now = now;
        if (refusal.isPresent()
                && (context.delivered().covers(refusal.get().clock)
                        || context.isForgotten(refusal.get().donor))) {
            refusal = Optional.empty();
        }
        var fetch = current;
        if (fetch == null) {
            return;
        }
        if (fetch.isInterrupted() && fetch.clock.filter(context.delivered()::covers).isPresent()) {
            context.note("the state of %s is no longer needed".formatted(fetch.donor));
            done();
        } else if (fetch.step == Step.FOUND) {
            if (now.isAfter(
                    fetch.waitsSince.plus(intervals(TransferMeter.kept(context.isEdge()))))) {
                done();
            }
        } else {
            if (fetch.meter.tick(now)) {
                context.note(
                        "fetching the state of %s: %s"
                                .formatted(fetch.donor, fetch.status().text()));
            }
            if (fetch.step == Step.RECEIVING
                    && !isLagging(fetch)
                    && !now.isBefore(fetch.waitsSince.plus(transit.patience(fetch.donor.name())))) {
                repeat(fetch);
            }
        }
    }

    private void repeat(Fetch fetch) {
        fetch.waitsSince = now;
        fetch.countRepetition(transit);
        if (fetch.isInterrupted() && context.isForgotten(fetch.donor)) {
            fail(fetch, "the donor is no longer a member");
        } else if (fetch.repetitions >= TransferMeter.kept(context.isEdge())) {
            fail(fetch, "%d requests have brought no chunk".formatted(fetch.repetitions));
        } else if (fetch.ignored >= mostIgnored(fetch)) {
            if (fetch.number != 0 && !fetch.isResumable()) {
                tolerance = Math.min(2 * tolerance, TransferMeter.kept(context.isEdge()));
            }
            fail(
                    fetch,
                    fetch.isQueued
                            ? "the donor " + OCCUPIED
                            : "the donor has not answered %d requests".formatted(fetch.ignored));
        } else {
            ask(fetch);
        }
    }

    private int mostIgnored(Fetch fetch) {
        if (fetch.number == 0) {
            return Fetch.MOST_REQUESTS;
        }
        if (!fetch.isResumable()) {
            return tolerance;
        }
        return fetch.meter.isCheapToRepeat() ? 2 * Fetch.MOST_REQUESTS : TransferMeter.OUTAGE;
    }

    private void noteResumed(Fetch fetch) {
        context.note(
                "the transfer from %s continues at %s"
                        .formatted(fetch.donor, Status.Transfer.size(fetch.meter.bytes())));
    }

    /// Checks that the file has no more chunks than have arrived, and that few wait for it.
    public void audit() {
        var it = current;
        if (it != null && it.step == Step.RECEIVING) {
            Invariant.check(
                    it.stored <= it.next
                            && it.next - it.stored <= MOST_UNSTORED
                            && it.ahead.size() < 2 * Donor.WINDOW,
                    "%s chunks of %s have arrived, %s are stored, and %s are early",
                    it.next,
                    it.donor,
                    it.stored,
                    it.ahead.size());
        }
    }
}
