package io.minidote.server.peers;

import io.minidote.base.Durations;
import io.minidote.broadcast.ExchangeLimits;
import java.time.Duration;

/// The lengths of a peer's silence that rules depend on, in greetings.
///
/// A peer at the [quiet pace][Uplinks] leaves out most greetings. Only [#LOST] applies to it, and
/// the other limits count from the end of that pace.
///
/// The limits differ because mistakes have different costs: a wrong route costs bytes, and a wrong
/// removal ends a replica.
public enum Silence {
    /// Its report is overdue, so other members are asked for it.
    LATE(2),

    /// It is no source of updates and no voter of strong keys, and no client waits for its answer.
    UNREACHABLE(3),

    /// It is absent: its greeting and its clock lapse, and it may be forgotten.
    ABSENT(5),

    /// A quiet link has ended, although its connection is still reported.
    LOST(90);

    private final int greetings;

    Silence(int greetings) {
        this.greetings = greetings;
    }

    public Duration length(ExchangeLimits limits) {
        return Durations.times(limits.helloEvery(), greetings);
    }
}
