package io.minidote.sim;

import io.minidote.sim.checker.PromiseBroken;
import io.minidote.sim.time.Agenda;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/// Runs and counts the events of an [Agenda]. Each wait has a limit in virtual time.
final class Pace {

    /// Maximum number of events at one virtual moment.
    private static final int EVENTS_AT_ONCE = 200_000;

    /// Number of events between two looks at a condition.
    private static final int FEW = 20;

    private final Agenda agenda;
    private final AtomicLong events = new AtomicLong();
    private int eventsAtOnce;

    Pace(Agenda agenda) {
        this.agenda = agenda;
    }

    /// The number of events so far. Any thread may ask.
    long events() {
        return events.get();
    }

    void next() {
        var before = agenda.micros();
        events.incrementAndGet();
        agenda.next();
        eventsAtOnce = agenda.micros() == before ? eventsAtOnce + 1 : 0;
        if (eventsAtOnce == EVENTS_AT_ONCE) {
            throw new PromiseBroken(
                    SimulationResult.RUN_ENDS, "the time stands still at %d µs".formatted(before));
        }
    }

    void runFor(long micros) {
        var until = agenda.micros() + micros;
        while (agenda.micros() < until) {
            next();
        }
    }

    /// @return false if the condition does not hold after `micros`
    boolean runUntil(BooleanSupplier condition, long micros) {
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
