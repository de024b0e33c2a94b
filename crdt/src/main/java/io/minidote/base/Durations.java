package io.minidote.base;

import java.time.Duration;

/// Arithmetic of durations that are not negative. [Duration] computes with `BigDecimal`, and the
/// first use of that class takes a twentieth of a node's start.
public final class Durations {

    private static final long NANOS_OF_SECOND = 1_000_000_000;

    private Durations() {}

    public static Duration times(Duration duration, int factor) {
        return Duration.ofSeconds(
                Math.multiplyExact(duration.getSeconds(), factor),
                (long) duration.getNano() * factor);
    }

    /// The duration divided by a number, rounded down.
    public static Duration fraction(Duration duration, int divisor) {
        var rest = duration.getSeconds() % divisor * NANOS_OF_SECOND + duration.getNano();
        return Duration.ofSeconds(duration.getSeconds() / divisor, rest / divisor);
    }
}
