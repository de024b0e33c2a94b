package io.minidote.sim.time;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/// Runs and counts the events of an [Agenda]. Each wait has a limit in virtual time.
public final class Pace {

    /// Maximum number of events at one virtual moment.
    private static final int EVENTS_AT_ONCE = 200_000;

    /// Number of events between two looks at a condition.
    private static final int FEW = 20;

    private final Agenda agenda;
    private final AtomicLong events = new AtomicLong();
    private int eventsAtOnce;

    public Pace(Agenda agenda) {
        this.agenda = agenda;
    }

    /// The number of events so far. Any thread may ask.
    public long events() {
        return events.get();
    }

    public void next() {
        var before = agenda.micros();
        events.incrementAndGet();
        agenda.next();
        eventsAtOnce = agenda.micros() == before ? eventsAtOnce + 1 : 0;
        if (eventsAtOnce == EVENTS_AT_ONCE) {
            throw new IllegalStateException("the time stands still at %d µs".formatted(before));
        }
    }

    public void runFor(long micros) {
        var until = agenda.micros() + micros;
        while (agenda.micros() < until) {
            next();
        }
    }

    /// @return false if the condition does not hold after `micros`
    public boolean runUntil(BooleanSupplier condition, long micros) {
        var until = agenda.micros() + micros;
        while (!condition.getAsBoolean()) {
            if (agenda.micros() >= until) {
                return false;
            }
            for (var i = 0; i < FEW; i++) {
                next();
            }
        }
        return true;
    }
}
