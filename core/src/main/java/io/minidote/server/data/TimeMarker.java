package io.minidote.server.data;

import io.minidote.clock.HybridTime;
import io.minidote.replica.Action;
import io.minidote.server.time.MachineClocks;
import io.minidote.state.TimeMark;
import java.time.Instant;

/// Emits the [TimeMark]s of the log. Timestamps nearly always tell when a frame was appended, so
/// only the other steps get a mark. All times are milliseconds since 1970.
final class TimeMarker {

    /// A clock that is further ahead than this is wrong.
    private static final long AHEAD = MachineClocks.CLOSE.toMillis();

    /// Without a mark, a frame may count as shown this long before it was.
    private static final long LATE = 250;

    private static final long NONE = -1;

    private final Outbox outbox;

    /// The time of day. It goes back only at a break.
    private long now = NONE;

    /// How far the time of day is ahead of the steady time.
    private long offset;

    private long nextReading;

    /// The time that marks and timestamps give to the latest frame.
    private long implied;

    /// The first and the latest timestamp of the current step.
    private long firstStamp = NONE;

    private long latestStamp = NONE;

    /// The frames of the latest step that has appended any.
    private long from;

    private long to;

    /// The time of that step, if it has no mark.
    private long unmarkedAt = NONE;

    TimeMarker(Outbox outbox) {
        this.outbox = outbox;
    }

    void tick(Instant timeOfDay, Instant steadyTime) {
        endStep();
        var time = Math.max(0, timeOfDay.toEpochMilli());
        var jump = time - steadyTime.toEpochMilli() - offset;
        offset += jump;
        if (now == NONE || Math.abs(jump) > AHEAD || time < now - AHEAD) {
            if (now != NONE) {
                emit(TimeMark.reading(to, Math.max(now, time - jump)));
            }
            now = time;
            implied = time;
            to = outbox.appended();
            unmarkedAt = NONE;
            emit(new TimeMark(to, to, now, true));
        }
        now = Math.max(now, time);
        if (now >= nextReading) {
            emit(TimeMark.reading(to, now));
        }
    }

    /// A frame with this timestamp was appended.
    void appended(HybridTime stamp) {
        firstStamp = firstStamp == NONE ? stamp.millis() : firstStamp;
        latestStamp = Math.max(latestStamp, stamp.millis());
    }

    void endStep() {
        if (now == NONE || to == outbox.appended()) {
            return;
        }
        from = to;
        to = outbox.appended();
        if (latestStamp > now + AHEAD || Math.max(implied, firstStamp) < now - LATE) {
            emit(new TimeMark(from, to, now, false));
            implied = now;
            unmarkedAt = NONE;
        } else {
            implied = Math.max(implied, latestStamp);
            unmarkedAt = now;
        }
        firstStamp = NONE;
        latestStamp = NONE;
    }

    /// Marks the latest frames in any case, because a snapshot lacks most timestamps. The reading
    /// tells when a replica stopped.
    void beforeSnapshot() {
        endStep();
        if (unmarkedAt != NONE) {
            emit(new TimeMark(from, to, unmarkedAt, false));
            implied = unmarkedAt;
            unmarkedAt = NONE;
        }
        if (now != NONE) {
            emit(TimeMark.reading(to, now));
        }
    }

    /// Marks the state that a merge in place is about to append.
    void beforeMergeInPlace() {
        endStep();
        emit(new TimeMark(to, to + 1, now, false));
    }

    private void emit(TimeMark mark) {
        nextReading = now + TimeMark.EVERY.toMillis();
        outbox.emit(new Action.MarkTime(mark));
    }
}
