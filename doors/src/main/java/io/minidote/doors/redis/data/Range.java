package io.minidote.doors.redis.data;

import java.util.Optional;

/// A range of neighbouring elements, never empty.
///
/// @param from the index of the first element, from 0 on
/// @param to the index after the last element
public record Range(long from, long to) {

    /// The range for the arguments `start` and `end` of a command; `end` is included. Negative
    /// numbers count from the end. The range is limited to existing elements.
    public static Optional<Range> of(long start, long end, long size) {
        var first = Math.max(0, start < 0 ? size + start : start);
        var last = Math.min(size - 1, end < 0 ? size + end : end);
        return first > last ? Optional.empty() : Optional.of(new Range(first, last + 1));
    }

    /// The range for commands on bytes and bits, with a peculiarity of Redis: an end before the
    /// first element means the first element, unless the start is after the end.
    static Optional<Range> ofBytes(long start, long end, long size) {
        if (start < 0 && end < 0 && start > end) {
            return Optional.empty();
        }
        return of(start, end < -size ? 0 : end, size);
    }
}
