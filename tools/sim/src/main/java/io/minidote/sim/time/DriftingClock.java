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

    /// The time for which the machine has slept, and the begin of a sleep that lasts.
    private long sleptMicros;

    private long asleepSince = Long.MAX_VALUE;

    public DriftingClock(Agenda agenda, long partsPerMillion, Duration offset) {
        this.agenda = agenda;
        this.partsPerMillion = partsPerMillion;
        this.offset = offset;
    }

    /// The time for waiting and deadlines, which does not jump. It leaves out sleep.
    public Instant now() {
        return at(Math.min(agenda.micros(), asleepSince) - sleptMicros);
    }

    private Instant at(long virtualMicros) {
        var micros = virtualMicros + virtualMicros * partsPerMillion / 1_000_000;
        return BEGINNING.plus(offset).plusNanos(micros * 1_000);
    }

    public Instant timeOfDay() {
        return at(agenda.micros()).plus(jumped).plus(skew);
    }

    public void sleep() {
        asleepSince = agenda.micros();
    }

    /// Ends a sleep, if there is one.
    public void wake() {
        sleptMicros += Math.max(0, agenda.micros() - asleepSince);
        asleepSince = Long.MAX_VALUE;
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
