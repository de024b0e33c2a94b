package io.minidote.server.time;

import static io.minidote.server.time.MachineClocks.CLOSE;
import static io.minidote.server.time.MachineClocks.isFar;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The clock of one peer's machine, estimated from its reports. All clocks are given as their
/// difference to the steady time, so the estimate keeps running while the peer is silent.
///
/// A slow message makes the sender's clock look late, so the report with the latest clock counts
/// among the recent ones. Reports may even wait for minutes while a node is down, paused or
/// starting. So a clock that looks late is _confirmed_ only when further reports show the same.
final class PeerClock {

    /// Time for which the report with the latest clock counts.
    private static final Duration BEST_FOR = Duration.ofSeconds(5);

    /// Time for which reports must show the same late clock to confirm it.
    private static final Duration CONFIRM_FOR = Duration.ofSeconds(2);

    /// The largest difference between such reports. Reports that have waited in one queue differ by
    /// the second between them.
    private static final Duration SAME = Duration.ofMillis(500);

    /// The first of the consecutive reports that show the same late clock.
    private record Late(Duration ahead, Instant since) {}

    private final Duration maxDrift;

    private Duration ahead;
    private boolean isConfirmed;
    private @Nullable Late late;

    /// The arrival of the report that gave [#ahead].
    private Instant bestAt = Instant.MIN;

    /// Whether the estimate is from before an absence.
    private boolean isSilent;

    /// The time that the peer had from a majority at its latest report.
    private Optional<Duration> agreed = Optional.empty();

    /// The clock of this machine when the peer's clock last agreed with it.
    private @Nullable Duration sharedAt;

    PeerClock(Duration first, Duration maxDrift) {
        ahead = first;
        this.maxDrift = maxDrift;
    }

    /// @param own the clock of this machine
    void heard(Duration reported, Optional<Duration> agreed, Duration own, Instant now) {
        if (isSilent && ahead.compareTo(own) > 0 && reported.compareTo(ahead.minus(CLOSE)) < 0) {
            ahead = own; // it has been set back meanwhile, or this report is late
        }
        // A clock that is corrected to the time of this machine needs no confirmation.
        var confirms =
                confirm(reported, isConfirmed && ahead.compareTo(own) < 0 ? ahead : own, now);
        if (reported.compareTo(ahead) >= 0
                || ahead.minus(reported).compareTo(BEST_FOR) > 0 && !isFar(reported.minus(own))
                || confirms && !now.isBefore(bestAt.plus(BEST_FOR))) {
            ahead = reported;
            bestAt = now;
            isConfirmed = confirms;
        } else {
            isConfirmed |= confirms;
        }
        if (ahead.minus(own).abs().compareTo(maxDrift) <= 0) {
            sharedAt = own;
        }
        this.agreed = agreed;

        isSilent = false;
    }

    /// Notes a report, and returns false if a delay may explain its difference to `expected`.
    private boolean confirm(Duration reported, Duration expected, Instant now) {
        if (reported.plus(CLOSE).compareTo(expected) >= 0) {
            late = null;
            return true;
        }
        if (late == null || reported.minus(late.ahead()).abs().compareTo(SAME) > 0) {
            late = new Late(reported, now);
            return false;
        }
        return !now.isBefore(late.since().plus(CONFIRM_FOR));
    }

    /// The peer is absent.
    ///
    /// A silent clock keeps its estimate, unless it had agreed with this machine's clock and was
    /// then set ahead. That setting stops counting, because it may have been corrected. This
    /// machine's clock must have stayed within `clock.max-drift` since they agreed.
    void absent(Duration own) {
        if (isSilent) {
            return;
        }
        isSilent = true;
        if (sharedAt != null
                && sharedAt.minus(own).abs().compareTo(maxDrift) <= 0
                && ahead.minus(sharedAt).compareTo(maxDrift) > 0
                && ahead.minus(own).compareTo(maxDrift) > 0) {
            ahead = own;
            agreed = Optional.empty();
        }
    }

    Duration ahead() {
        return ahead;
    }

    Optional<Duration> agreed() {
        return agreed;
    }

    /// False while a delay may explain the estimate.
    boolean isConfirmed() {
        return isConfirmed;
    }

    boolean isSilent() {
        return isSilent;
    }
}
