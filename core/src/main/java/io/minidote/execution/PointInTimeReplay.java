package io.minidote.execution;

import io.minidote.base.Decoded;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.FrameCodec;
import io.minidote.membership.Release;
import io.minidote.state.DedupWindow;
import io.minidote.state.LogTimes;
import io.minidote.state.PointInTime;
import io.minidote.state.SavedState;
import io.minidote.state.Scope;
import io.minidote.state.View;
import io.minidote.transaction.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Makes the view of an earlier moment from a snapshot before it and the log after that.
///
/// If the moment is a clock, the events that it covers are applied in the order of the log, and
/// others are left out. At another replica the order may have been different, with the same values,
/// because concurrent effects commute. Metadata that the snapshot lacks was stable, so no later
/// event needs it.
public final class PointInTimeReplay {

    /// The view of an earlier moment has no answers to requests.
    private static final DedupWindow NOTHING = new DedupWindow(Duration.ZERO, 0);

    private final PointInTime then;
    private final Scope scope;
    private final LogTimes times;
    private final WorkingState state;
    private final VectorClock stable;

    /// The latest applied transaction of each origin.
    private final Map<ReplicaId, Head> heads;

    private VectorClock clock;

    /// The time of the latest applied event.
    private HybridTime latest = HybridTime.ZERO;

    /// The position of the next frame in the log.
    private long next;

    /// Whether an event after the moment was reached, so that the rest of the log is not needed.
    private boolean over;

    private Optional<String> refusal = Optional.empty();

    /// @param from a state that `then` [PointInTime#follows], with the objects of `scope` at least
    public PointInTimeReplay(SavedState from, PointInTime then, Scope scope, LogTimes times) {
        this.then = then;
        this.scope = scope;
        state = new WorkingState(from.view(), NOTHING, Release.ANNOUNCED);
        stable = from.view().stable();
        heads = new TreeMap<>(from.heads());
        clock = from.view().clock();
        this.times = times;
        next = from.appends();
        var shownAt = times.shownAt(from);
        heads.values().forEach(head -> note(head.time(), shownAt));
    }

    /// An event did not happen after it was shown, even if its timestamp says so.
    private void note(HybridTime stamp, Instant shownAt) {
        latest = latest.max(stamp.instant().isAfter(shownAt) ? HybridTime.at(shownAt) : stamp);
    }

    /// Whether nothing more of the log is needed.
    public boolean isDone() {
        return over
                || refusal.isPresent()
                || then instanceof PointInTime.Had(var goal) && clock.covers(goal);
    }

    /// The reason why there was no such moment, if there was none.
    public Optional<String> refusal() {
        return refusal;
    }

    /// The events of the moment that have not been read yet.
    public VectorClock lacking() {
        return clock.lacking(then.atLeast());
    }

    /// Estimated memory of the objects.
    public long weight() {
        return state.weight();
    }

    /// Reads the next frame of the log.
    ///
    /// @return whether it belongs to the moment, or why it is malformed
    public Decoded<Boolean> accept(Frame frame) {
        var index = next++;
        if (isDone()
                || then instanceof PointInTime.Had(var goal) && !goal.contains(frame.first())) {
            return new Decoded.Value<>(false);
        }
        var before = heads.getOrDefault(frame.first().replica(), Head.START);
        return switch (FrameCodec.read(frame, before)) {
            case Decoded.Malformed<Tagged<Transaction>>(var offset, var expected, var found) ->
                    new Decoded.Malformed<>(offset, expected, found);
            case Decoded.Value<Tagged<Transaction>>(var tagged) ->
                    new Decoded.Value<>(happened(tagged, times.shownAt(index, tagged.time())));
        };
    }

    private boolean happened(Tagged<Transaction> tagged, Instant shownAt) {
        switch (then) {
            case PointInTime.Had(var goal) -> refusal = refuse(goal, tagged);
            case PointInTime.At(var time, var strict) -> {
                over = shownAt.isAfter(time);
                if (over && clock.isEmpty() && strict) {
                    refusal =
                            Optional.of(
                                    "there was no data at %s: the first update is of %s"
                                            .formatted(time, shownAt));
                }
            }
        }
        if (over || refusal.isPresent()) {
            return false;
        }
        state.apply(
                tagged.with(
                        Parts.assemble(state, tagged)
                                .payload()
                                .only(each -> scope.needs(each.key()))));
        heads.put(tagged.first().replica(), Head.of(tagged));
        clock = clock.with(tagged.last());
        note(tagged.time(), shownAt);
        return true;
    }

    private static Optional<String> refuse(VectorClock goal, Tagged<Transaction> tagged) {
        if (!goal.contains(tagged.last())) {
            return Optional.of(
                    "the clock ends at %s:%d, in the middle of the transaction from %s to %s: no replica gave it out"
                            .formatted(
                                    tagged.first().replica(),
                                    goal.get(tagged.first().replica()),
                                    tagged.first(),
                                    tagged.last()));
        }
        if (!goal.covers(tagged.after())) {
            return Optional.of(
                    "the clock has %s, but not %s, which that follows: no replica gave it out"
                            .formatted(tagged.first(), goal.lacking(tagged.after())));
        }
        return Optional.empty();
    }

    /// The view, once [#isDone] is true or the log has ended. It hides content that had expired at
    /// the moment; for a clock, at the time of its latest event.
    public View view() {
        var time = then instanceof PointInTime.At(var instant, _) ? HybridTime.at(instant) : latest;
        return state.view(clock, stable, time);
    }
}
