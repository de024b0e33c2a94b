package io.minidote.comparison;

import io.minidote.broadcast.ComparisonMessage;
import io.minidote.broadcast.ComparisonMessage.Answer;
import io.minidote.broadcast.ComparisonMessage.End;
import io.minidote.broadcast.ComparisonMessage.Hold;
import io.minidote.broadcast.ComparisonMessage.Range;
import io.minidote.broadcast.Findings;
import io.minidote.broadcast.Findings.Difference;
import io.minidote.broadcast.KeyName;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.state.View;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// One comparison of all data, at its coordinator.
///
/// The keys are compared in slices, because a view that is held for long keeps old versions in
/// memory. Keys that the round of a slice has skipped get further rounds.
public final class Comparison {

    /// The replica around the comparison.
    public interface Host {
        View published();

        /// The members that are reachable, this one included.
        SortedSet<ReplicaId> reachable();

        /// Whether this replica sends or fetches a state.
        boolean isTransferring();

        /// One more than the last result.
        long nextRound();

        /// The keys that this replica has skipped in its own current round.
        Set<KeyName> skipped();

        void send(ReplicaId to, ComparisonMessage message);
    }

    private static final int MOST_SLICE_BITS = 20;
    private static final int ROUNDS_OF_SLICE = 3;

    /// A participant is left out after this number of unanswered requests.
    private static final int MOST_REQUESTS = 20;

    /// The comparison fails after this number of failed rounds in a row.
    private static final int MOST_FAILURES = 10;

    private final Host host;
    private final ReplicaId self;
    private final Duration retryAfter;
    private final Duration pause;

    /// Behind its pause a slice waits for this number of changes and for the end of transfers, but
    /// at most for this time.
    private final long changesForSlice;

    private final Duration rest;

    private final SortedSet<ReplicaId> participants;
    private final Differences differences;
    private final int sliceBits;

    /// The keys that were known to differ at the beginning, and have not been skipped.
    private final Set<KeyName> rechecked;

    private int slice;
    private int roundsOfSlice;
    private @Nullable Round round;
    private Set<KeyName> skippedInSlice = Collections.emptySet();

    /// The time at which the open request is repeated, or the next round begins.
    private Instant due = Instant.MIN;

    /// The number of published events that ends the rest before the next slice; 0 without a rest.
    private long awaitedEvents;

    private int requests;
    private int failures;
    private long keys;
    private long skipped;
    private Optional<String> failure = Optional.empty();

    /// @param isUrgent whether it makes no pauses; none does after it has found a difference
    /// @param known the keys that are known to differ
    public Comparison(
            Host host,
            ReplicaId self,
            ComparisonSettings settings,
            Duration retryAfter,
            boolean isUrgent,
            Set<KeyName> known) {
        this.host = host;
        this.self = self;
        this.retryAfter = retryAfter;
        rechecked = new TreeSet<>(known);
        participants = new TreeSet<>(host.reachable());
        differences = new Differences(host.published().membership().hubs());
        var weight = host.published().objects().weight();
        sliceBits =
                Math.min(
                        MOST_SLICE_BITS,
                        Long.SIZE - Long.numberOfLeadingZeros(weight / settings.sliceBytes()));
        pause = isUrgent ? Duration.ZERO : settings.pauseAfter(weight >> sliceBits);
        changesForSlice = (weight >> sliceBits) / settings.bytesPerChange();
        rest = settings.restAfter(pause);
    }

    /// The time between two slices. It also follows the last one.
    public Duration pause() {
        return pause;
    }

    public int percent() {
        return 100 * slice >> sliceBits;
    }

    public boolean isComplete() {
        return slice == 1 << sliceBits;
    }

    /// The reason why it can't be completed.
    public Optional<String> failure() {
        return failure;
    }

    /// Begins the next round, or repeats a request, if that is due.
    public void step(Instant now) {
        if (now.isBefore(due) || isComplete() || failure.isPresent()) {
            return;
        }
        if (awaitedEvents > 0
                && (host.isTransferring() || host.published().clock().total() < awaitedEvents)
                && now.isBefore(due.plus(rest))) {
            return;
        }
        awaitedEvents = 0;
        var hasLost = participants.retainAll(host.reachable());
        if (round == null) {
            beginRound(now);
        } else if (hasLost) {
            failRound(now);
        } else if (requests >= MOST_REQUESTS) {
            participants.removeAll(round.awaited());
            failRound(now);
        } else {
            request(round, now);
        }
    }

    private void beginRound(Instant now) {
        if (!participants.contains(self)) {
            failure = Optional.of("this replica lacks updates that the other members have");
        } else if (participants.size() == 1
                && participants.equals(host.published().membership().hubs())) {
            // Edges need not take part, so the only hub has nothing more to compare.
            rechecked.clear();
            slice = 1 << sliceBits;
        } else if (participants.size() == 1) {
            failure = Optional.of("no other member is reachable and has caught up");
        } else {
            var hold =
                    new Hold(
                            host.nextRound(),
                            host.published().clock(),
                            Range.ALL.subrange(slice, sliceBits),
                            roundsOfSlice > 0);
            round = new Round(hold, participants, differences);
            requests = 0;
            request(round, now);
        }
    }

    private void request(Round open, Instant now) {
        requests++;
        due = now.plus(retryAfter);
        // Participants that have answered keep their views as long as they get requests.
        participants.forEach(each ->
                host.send(each, open.awaited().contains(each) ? open.request() : open.hold));
    }

    public void answered(ReplicaId by, Answer answer, Instant now) {
        var open = round;
        if (open == null) {
            return;
        }
        switch (open.answered(by, answer)) {
            case NONE -> {}
            case WORKING -> requests = 0;
            case NEXT -> {
                requests = 0;
                request(open, now);
            }
            case FAILED -> failRound(now);
            case DONE -> {
                keys += open.compared();
                skippedInSlice = host.skipped();
                if (skippedInSlice.isEmpty() || ++roundsOfSlice == ROUNDS_OF_SLICE) {
                    endSlice(now);
                } else {
                    beginRound(now);
                }
            }
        }
    }

    private void failRound(Instant now) {
        if (roundsOfSlice > 0) {
            endSlice(now);
            return;
        }
        endRound();
        due = now.plus(retryAfter).plus(pause);
        if (++failures == MOST_FAILURES) {
            failure =
                    Optional.of(
                            "the members are further apart than limit.watch-history reaches: try again when they have caught up");
        }
    }

    private void endSlice(Instant now) {
        endRound();
        skipped += skippedInSlice.size();
        skippedInSlice.forEach(name -> rechecked.remove(name.shortened()));
        slice++;
        roundsOfSlice = 0;
        failures = 0;
        due = differences.named.isEmpty() ? now.plus(pause) : now;
        awaitedEvents =
                changesForSlice > 0 && differences.named.isEmpty()
                        ? host.published().clock().total() + changesForSlice
                        : 0;
    }

    /// Lets the participants drop their views.
    public void endRound() {
        if (round != null) {
            var end = new End(round.hold.round());
            participants.forEach(each -> host.send(each, end));
            round = null;
        }
    }

    /// The result of the complete comparison.
    ///
    /// @param known the differences of earlier findings. Each stays unless this comparison could
    ///   have found it again
    public Findings findings(HybridTime time, SortedMap<KeyName, Difference> known) {
        known.forEach((name, before) -> {
            var now = differences.named.get(name);
            var wasJudged =
                    rechecked.contains(name)
                            && participants.containsAll(before.members())
                            && (!before.hasMajority() || differences.isMajority(participants));
            if (now == null ? !wasJudged : before.hasMajority() && !now.hasMajority()) {
                differences.add(name, before);
            }
        });
        return new Findings(
                time, participants, keys, skipped, differences.named, differences.hasMore);
    }
}
