package io.minidote.sim.time;

import java.time.Duration;
import java.time.Instant;

/// The clock of a node. It runs a little fast or slow, and its time of day jumps.
public final class DriftingClock {

    public static final Instant BEGINNING = Instant.parse("2026-01-01T00:00:00Z");

    private final Agenda agenda;

    /// Its deviation from virtual time, in millionths.
    private final long partsPerMillion;

    private final Duration offset;

    /// The sum of the jumps of its time of day.
    private Duration jumped = Duration.ZERO;

    /// An error of its time of day that [#correct] leaves.
    private Duration skew = Duration.ZERO;

    public DriftingClock(Agenda agenda, long partsPerMillion, Duration offset) {
        this.agenda = agenda;
        this.partsPerMillion = partsPerMillion;
        this.offset = offset;
    }

    /// The time for waiting and deadlines, which does not jump.
    public Instant now() {
        var micros = agenda.micros() + agenda.micros() * partsPerMillion / 1_000_000;
        return BEGINNING.plus(offset).plusNanos(micros * 1_000);
    }

    public Instant timeOfDay() {
        return now().plus(jumped).plus(skew);
    }

    public void setSkew(Duration skew) {
        this.skew = skew;
    }

    public void jump(Duration by) {
        jumped = jumped.plus(by);
    }

    public boolean hasJumped() {
        return !jumped.isZero();
    }

    /// Takes back all jumps.
    public void correct() {
        jumped = Duration.ZERO;
    }
}
