package io.minidote.storage;

import io.minidote.clock.VectorClock;
import io.minidote.replica.Action;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// The rules for deleting old parts of the log and old snapshots.
///
/// - Frames that a snapshot lacks are always kept.
/// - Frames that a member lacks are kept for it, but no more than [#bytes] and no longer than
///   [#time]. After that it gets the whole state instead.
/// - [#time] spares the [UnsharedUpdates]. [#bytes] and a full disk don't, because the survivor of
///   two nodes must keep writing. An edge keeps them in any case, and refuses writes instead.
/// - The history that [#historyBytes] and [#historyTime] ask for is kept in any case, with a
///   snapshot before it and some within it.
///
/// Only whole segments are pruned, the oldest first. The header of the oldest segment then says
/// what was pruned, and nothing else needs a mark.
///
/// @param bytes maximum size of the log for members that lack something, `log.retention.bytes`
/// @param time maximum time for which frames are kept for them, `log.retention.time`
/// @param historyBytes size of the log that is kept as history, `log.history.bytes`
/// @param historyTime time for which frames are kept as history, `log.history.time`
/// @param transfers the frames that are kept beyond `bytes` and `time` for receivers of a state
/// @param unshared the updates that are kept beyond `time`
public record Retention(
        long bytes,
        Duration time,
        long historyBytes,
        Duration historyTime,
        Action.KeepLog transfers,
        UnsharedUpdates unshared) {

    public Retention(long bytes, Duration time, long historyBytes, Duration historyTime) {
        this(bytes, time, historyBytes, historyTime, Action.KeepLog.NOTHING, UnsharedUpdates.NONE);
    }

    /// Minimum number of snapshots, so that a start survives a damaged one.
    private static final int NEWEST = 2;

    /// Maximum part of the history that a view of an earlier moment replays.
    private static final double STEP = 0.25;

    /// A part of the log that can be deleted as a whole: a segment that is not the last.
    ///
    /// @param end the index after its last frame
    /// @param clock the clock of the log there
    /// @param ended its end: none of its frames is younger
    record Stretch(long end, VectorClock clock, Instant ended, long bytes) {}

    /// The segments that may be deleted.
    ///
    /// @param stretches the number of the oldest ones
    /// @param heldBack the bytes of later ones that are kept only because a member lacks some of
    ///   their updates
    record Verdict(int stretches, long heldBack) {}

    /// @param stretches the oldest first
    /// @param total the size of the whole log, in bytes
    /// @param atMost the size of the log for which the disk has room: what exceeds it is kept
    ///   neither for members nor as history
    /// @param inSnapshots the number of frames that all kept snapshots contain
    /// @param stable the events that no member lacks
    Verdict judge(
            List<Stretch> stretches,
            long total,
            long atMost,
            long inSnapshots,
            VectorClock stable,
            Instant now) {
        var left = total;
        var expendable = 0;
        var heldBack = 0L;
        for (var stretch : stretches) {
            var fits = left <= atMost;
            if (stretch.end > inSnapshots || fits && isHistory(stretch, left, now)) {
                break;
            }
            var lacking =
                    !stable.covers(stretch.clock)
                            && (fits && isKeptForMembers(stretch, left, stable, now)
                                    || unshared.arePinned()
                                            && unshared.areIn(stretch.clock, stable));
            if (lacking || heldBack > 0) {
                heldBack += stretch.bytes;
            } else {
                expendable++;
            }
            left -= stretch.bytes;
        }
        return new Verdict(expendable, heldBack);
    }

    private boolean isKeptForMembers(Stretch stretch, long left, VectorClock stable, Instant now) {
        return stretch.end > transfers.from()
                ? left - transfers.bytes() <= bytes
                : left <= bytes
                        && (!stretch.ended.isBefore(now.minus(time))
                                || unshared.areIn(stretch.clock, stable));
    }

    private boolean isHistory(Stretch stretch, long left, Instant now) {
        return left - stretch.bytes < historyBytes
                || !historyTime.isZero() && stretch.ended.isAfter(now.minus(historyTime));
    }

    /// The same rules without history.
    public Retention withoutHistory() {
        return new Retention(bytes, time, 0, Duration.ZERO, transfers, unshared);
    }

    /// The same rules during these transfers.
    public Retention during(Action.KeepLog kept) {
        return new Retention(bytes, time, historyBytes, historyTime, kept, unshared);
    }

    /// The same rules while no other member has these updates.
    public Retention sparing(UnsharedUpdates updates) {
        return new Retention(bytes, time, historyBytes, historyTime, transfers, updates);
    }

    /// A snapshot with which a view of an earlier moment can begin.
    ///
    /// @param logIndex the number of frames that it contains
    /// @param latest the time of its latest event
    /// @param behind the bytes of the log after it
    record Milestone(long logIndex, Instant latest, long behind) {}

    /// The decisions about snapshots.
    ///
    /// @param expendable the log indexes of the snapshots that may be deleted
    /// @param logFrom the index from which on the log is needed, for a start or for history
    record Milestones(List<Long> expendable, long logFrom) {}

    /// Keeps the newest snapshots, one from before the history, and some within it.
    ///
    /// @param all the oldest first
    Milestones judge(List<Milestone> all, Instant now) {
        if (all.isEmpty()) {
            return new Milestones(List.of(), 0);
        }
        var first = 0;
        while (first + 1 < all.size() && age(all.get(first + 1), now) >= 1) {
            first++;
        }
        first = Math.min(first, Math.max(0, all.size() - NEWEST));
        var expendable = new ArrayList<Long>();
        all.subList(0, first).forEach(each -> expendable.add(each.logIndex));
        var kept = all.get(first);
        for (var i = first + 1; i < all.size() - NEWEST; i++) {
            if (age(kept, now) - age(all.get(i + 1), now) <= STEP) {
                expendable.add(all.get(i).logIndex);
            } else {
                kept = all.get(i);
            }
        }
        var oldest = all.get(first);
        return new Milestones(expendable, age(oldest, now) >= 1 ? oldest.logIndex : 0);
    }

    /// The part of the wanted history that lies after a snapshot: 1 for all of it.
    private double age(Milestone milestone, Instant now) {
        var byTime =
                historyTime.isZero()
                        ? Double.POSITIVE_INFINITY
                        : (double) Duration.between(milestone.latest, now).toMillis()
                                / historyTime.toMillis();
        var byBytes =
                historyBytes == 0
                        ? Double.POSITIVE_INFINITY
                        : (double) milestone.behind / historyBytes;
        return Math.min(byTime, byBytes);
    }
}
