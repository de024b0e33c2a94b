package io.minidote.migration.move;

import java.time.Duration;

/// The end of a wait that a flag limits.
///
/// @param began by [System#nanoTime]
record Deadline(String flag, Duration length, long began) {

    Deadline(String flag, Duration length) {
        this(flag, length, System.nanoTime());
    }

    Duration passed() {
        return Duration.ofNanos(System.nanoTime() - began);
    }

    Duration left() {
        var left = length.minus(passed());
        return left.isNegative() ? Duration.ZERO : left;
    }

    boolean isOver() {
        return left().isZero();
    }

    @Override
    public String toString() {
        return flag.isEmpty()
                ? length.toMillis() + " ms"
                : "%s (%d ms)".formatted(flag, length.toMillis());
    }
}
