package io.minidote.runtime;

import io.minidote.replica.Input;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/// Reads the machine's clock for the replica, and gives the cluster's time of day to readers.
///
/// Between two turns that time advances with the [SteadyClock]. So a jump of the machine's clock
/// hides no key before the replica has decided whether to follow it.
final class ClusterClock {

    private final InstantSource steady;
    private final InstantSource machine;

    /// How far the cluster's time is ahead of the steady time.
    private volatile Duration ahead = Duration.ZERO;

    ClusterClock(InstantSource steady, InstantSource machine) {
        this.steady = steady;
        this.machine = machine;
    }

    /// The machine's clock is read first. Otherwise a pause between the two reads would look like a
    /// jump ahead that the uptime confirms, and [Suspensions] would report a sleep.
    Input.Tick tick() {
        var clock = machine.instant();
        return new Input.Tick(steady.instant(), clock);
    }

    /// Takes [io.minidote.server.Replica#dayAheadOfTimer] after a step.
    void follow(Duration aheadOfSteady) {
        ahead = aheadOfSteady;
    }

    /// For any thread.
    Instant now() {
        return steady.instant().plus(ahead);
    }
}
