package io.minidote.state;

import java.time.Duration;

/// The time at which a replica appended some frames to its log. [LogTimes] uses it in place of
/// their timestamps. A mark without frames is only a reading of the clock.
///
/// @param from the index of the first frame
/// @param to the index after the last one
/// @param millis the replica's time of day, since 1970
/// @param isAfterBreak whether the replica has just started, or its clock has jumped
public record TimeMark(long from, long to, long millis, boolean isAfterBreak) {

    /// The maximum time between two marks of a running replica.
    public static final Duration EVERY = Duration.ofMinutes(1);

    public static TimeMark reading(long appended, long millis) {
        return new TimeMark(appended, appended, millis, false);
    }

    public boolean hasFrames() {
        return from < to;
    }

    /// The same for a log that ends after `appended` frames.
    public TimeMark cutTo(long appended) {
        return new TimeMark(Math.min(from, appended), Math.min(to, appended), millis, isAfterBreak);
    }
}
