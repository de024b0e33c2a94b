package io.minidote.state;

import io.minidote.clock.HybridTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The times from which on a replica showed the frames of its log. An immutable value.
///
/// The time of a frame is its timestamp, unless a [TimeMark] covers it.
///
/// The replica's own clock may have been wrong, too. Starts and jumps divide its readings into
/// _periods_, and the newest one counts as right. A right period continues the earlier one that
/// ends nearest to its beginning, or one whose jump it takes back. The periods between the two must
/// fit into that gap. They were wrong, and so was one that began later: they are moved so that they
/// end at that beginning.
///
/// Across a restart, an error may go unnoticed if it is small beside the downtime, or beside the
/// length of its period.
public final class LogTimes {

    /// For a log without marks.
    public static final LogTimes NONE = of(List.of());

    /// Number of earlier periods among which a period looks for the one that it continues. It looks
    /// further if none of them ends within [#NEAR_MILLIS], as after a crash loop with a wrong
    /// clock.
    public static final int CANDIDATES = 16;

    private static final long NEAR_MILLIS = 600_000;

    /// Two jumps that differ by at most this cancel each other.
    private static final long SAME_MILLIS = 1_000;

    private static final long ENDLESS = Long.MAX_VALUE / 2;

    /// The readings of the clock between two breaks, in milliseconds since 1970.
    private static final class Period {
        final long from;
        final long begin;
        long end;

        /// The marks with frames, by their first frame.
        final NavigableMap<Long, TimeMark> marks = new TreeMap<>();

        // The correction of its readings, and the bounds of the result.
        long shift;
        long earliest;
        long latest = ENDLESS;

        Period(long from, long begin) {
            this.from = from;
            this.begin = begin;
            end = begin;
        }

        long corrected(long reading) {
            return Math.clamp(reading + shift, earliest, latest);
        }

        long reading(long index, long stamp) {
            var before = marks.floorEntry(index);
            var least = before == null ? begin : before.getValue().millis();
            // A mark may be missing: old logs have none, and a power loss takes some.
            var isImpossible = stamp > Math.max(latest - shift, end) + TimeMark.EVERY.toMillis();
            if (isImpossible || before != null && index < before.getValue().to()) {
                return least;
            }
            var after = marks.higherEntry(index);
            return Math.max(
                    least, after == null ? stamp : Math.min(stamp, after.getValue().millis()));
        }
    }

    /// By their first frame. The period of the frames before all marks begins in 1970.
    private final NavigableMap<Long, Period> periods = new TreeMap<>();

    private LogTimes(Period unmarked, List<Period> marked) {
        periods.put(unmarked.from, unmarked);
        marked.forEach(period -> periods.put(period.from, period));
    }

    /// @param marks in the order in which they were made
    public static LogTimes of(List<TimeMark> marks) {
        var periods = new ArrayList<Period>();
        for (var mark : marks) {
            if (mark.isAfterBreak() || periods.isEmpty()) {
                periods.add(new Period(mark.from(), mark.millis()));
            }
            var period = periods.getLast();
            period.end = Math.max(period.end, mark.millis());
            if (mark.hasFrames()) {
                period.marks.put(mark.from(), mark);
            }
        }
        var unmarked = new Period(0, 0);
        unmarked.latest = periods.isEmpty() ? ENDLESS : correct(periods);
        return new LogTimes(unmarked, periods);
    }

    /// @return the corrected beginning of the first period
    private static long correct(List<Period> periods) {
        var right = periods.size() - 1;
        var next = periods.get(right).begin;
        while (right > 0) {
            var continued = continued(periods, right, next);
            var earliest = Math.min(periods.get(continued).end, next);
            for (var i = right - 1; i >= continued; i--) {
                var period = periods.get(i);
                period.latest = next;
                period.shift = i > continued || period.begin > next ? next - period.end : 0;
                period.earliest = i > continued ? earliest : 0;
                next = period.corrected(period.begin);
            }
            right = continued;
        }
        return next;
    }

    /// The position of the period that the one at `right` continues.
    private static int continued(List<Period> periods, int right, long begin) {
        var nearest = right - 1;
        var least = Long.MAX_VALUE;
        // A restart adds its downtime. Only a step back can't be a downtime itself.
        var latestEnd = periods.get(right - 1).end;
        var tolerance = Math.max(SAME_MILLIS, (latestEnd - begin) / 10);
        var between = 0L;
        for (var i = right - 1; i >= 0 && (i >= right - CANDIDATES || least > NEAR_MILLIS); i--) {
            var period = periods.get(i);
            var distance = Math.abs(period.end - begin);
            var unexplained = Math.abs(period.end + between - begin);
            if (unexplained <= tolerance) {
                distance = Math.min(distance, unexplained);
            }
            // The periods after it must fit into the gap. So many that they exceed the candidates
            // count as one crash loop, with its downtimes.
            var span = i < right - CANDIDATES ? latestEnd - periods.get(i + 1).begin : 0;
            var room = begin - period.end + Math.max(NEAR_MILLIS, tolerance);
            var fits = i == right - 1 || Math.max(between, span) <= room;
            between += period.end - period.begin;
            if (fits && distance < least) {
                nearest = i;
                least = distance;
            }
        }
        return nearest;
    }

    /// The time from which on a frame was shown, if the frames before it were.
    ///
    /// @param index its position in the log, from 0
    public Instant shownAt(long index, HybridTime stamp) {
        var period = periods.floorEntry(index).getValue();
        return Instant.ofEpochMilli(period.corrected(period.reading(index, stamp.millis())));
    }

    /// The time from which on all frames of a saved state were shown.
    public Instant shownAt(SavedState saved) {
        return saved.heads().values().stream()
                .map(head -> shownAt(Math.max(0, saved.appends() - 1), head.time()))
                .max(Instant::compareTo)
                .orElse(Instant.EPOCH);
    }
}
