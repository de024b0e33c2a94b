package io.minidote.server.time;

import static io.minidote.server.time.MachineClocks.isFar;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The time of day at an edge, which follows its uplink. Times are given as their difference to the
/// steady time, as in [MachineClocks], so they keep running without a link.
///
/// Until an uplink has reported in this run, the edge uses the clock of its machine. That clock may
/// have lost its date with the power, so the time is never before the _floor_: the last time of an
/// uplink, plus the running time since. The node stores the floor.
///
/// A stored positive correction would cover the time without power, too. But it would end lives
/// early once the clock is set.
final class UplinkTime {

    /// Time for which reports must show the same earlier time. A single one may have been delayed.
    private static final Duration CONFIRM_FOR = Duration.ofSeconds(2);

    /// The first of the consecutive reports that show the same earlier time.
    private record Early(Duration ahead, Instant since) {}

    private final Duration maxDrift;
    private @Nullable Duration floor;
    private @Nullable Early early;

    /// Whether the floor stems from a report of this run. Then it is the time.
    private boolean follows;

    UplinkTime(Duration maxDrift) {
        this.maxDrift = maxDrift;
    }

    /// @param stored the floor of an earlier run
    void recovered(Duration stored) {
        if (!follows) {
            floor = stored;
        }
    }

    /// Handles the time of a hub. The first report needs no confirmation if it shows that the
    /// machine's clock is far ahead, because that clock ends lives early.
    ///
    /// @param used the time that the edge has used so far
    void heard(Duration reported, Duration used, Instant now) {
        var isEarlier = reported.compareTo(used) < 0 && isFar(used.minus(reported));
        if (isEarlier && (follows || used.minus(reported).compareTo(maxDrift) <= 0)) {
            if (early == null || isFar(reported.minus(early.ahead()))) {
                early = new Early(reported, now);
            }
            if (now.isBefore(early.since().plus(CONFIRM_FOR))) {
                floor = follows ? floor : reported;
                return;
            }
        }
        early = null;
        floor = reported;
        follows = true;
    }

    /// @param own the clock of this machine
    /// @param correction the [StoredCorrection] of that clock
    Duration time(Duration own, Duration correction) {
        var corrected = own.plus(correction);
        if (floor == null) {
            return corrected;
        }
        if (follows) {
            return floor;
        }
        // A corrected time before the floor shows that the clock has been set since.
        var guess = corrected.plus(maxDrift).compareTo(floor) >= 0 ? corrected : own;
        return guess.compareTo(floor) > 0 ? guess : floor;
    }

    boolean follows() {
        return follows;
    }

    Optional<Duration> floor() {
        return Optional.ofNullable(floor);
    }
}
