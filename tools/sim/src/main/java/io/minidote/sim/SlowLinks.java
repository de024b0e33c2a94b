package io.minidote.sim;

import io.minidote.broadcast.Envelope;
import io.minidote.replica.Input;
import io.minidote.sim.checker.Event;
import io.minidote.sim.link.Line;
import io.minidote.sim.random.Chance;
import io.minidote.sim.tally.Count;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/// The [Line]s between distant sites, and their faults: a speed that drops and returns, a
/// connection that stalls without closing, and connections that break again and again.
final class SlowLinks {

    /// In Mbit/s, ascending.
    private static final List<Double> SPEEDS = List.of(0.5, 2.0, 20.0, 100.0);

    private static final List<Long> ROUND_TRIP_MILLIS = List.of(20L, 150L, 600L);

    private final Run run;
    private final Chance chance;
    private final BiConsumer<String, Input> hint;
    private double speed;
    private final long delayMicros;

    /// Whether the first two nodes have the slowest link, regardless of the other links.
    private boolean hasSlowPair;

    /// By the names of sender and receiver.
    private final Map<List<String>, Line> lines = new LinkedHashMap<>();

    private boolean isCalm;

    /// @param hint passes an input to the node of a name
    SlowLinks(Run run, Chance chance, BiConsumer<String, Input> hint) {
        this.run = run;
        this.chance = chance;
        this.hint = hint;
        speed = chance.pick(SPEEDS);
        delayMicros = chance.pick(ROUND_TRIP_MILLIS) * Line.SECOND_MICROS / 2_000;
        hasSlowPair = chance.percent(50);
        if (chance.percent(70)) {
            disturbLater();
        }
        if (chance.percent(50)) {
            breakLater(chance.between(3, 13) * Line.SECOND_MICROS);
        }
    }

    long roundTripMicros() {
        return 2 * delayMicros;
    }

    /// @param arrive runs when the whole message has arrived
    void carry(String from, String to, Envelope envelope, int length, Runnable arrive) {
        Runnable passed =
                () -> {
                    run.tell(new Event.Dequeued(to, envelope));
                    arrive.run();
                };
        Runnable dropped = () -> run.tell(new Event.Dropped(to, envelope));
        if (line(from, to).offer(envelope.message(), length, passed, dropped)) {
            run.tally.add(Count.MESSAGE_QUEUED);
            run.tell(new Event.Queued(to, envelope));
        } else {
            run.tally.add(Count.MESSAGE_LOST);
        }
    }

    private Line line(String from, String to) {
        var first = lines.isEmpty() ? List.of(from, to) : lines.keySet().iterator().next();
        var isSlow = hasSlowPair && first.contains(from) && first.contains(to);
        return lines.computeIfAbsent(
                List.of(from, to),
                _ ->
                        new Line(
                                run.agenda,
                                isSlow ? SPEEDS.getFirst() : speed,
                                delayMicros,
                                () -> hint.accept(to, new Input.Arriving(from)),
                                () -> hint.accept(from, new Input.Lost(to)),
                                () -> run.tally.add(Count.MESSAGE_RESUMED)));
    }

    private void disturbLater() {
        run.agenda.in(
                chance.between(2, 10) * Line.SECOND_MICROS,
                () -> {
                    if (!isCalm) {
                        disturb();
                        disturbLater();
                    }
                });
    }

    private void disturb() {
        if (lines.isEmpty()) {
            return;
        }
        var line = chance.pick(List.copyOf(lines.values()));
        var micros = chance.between(Line.SECOND_MICROS, 8 * Line.SECOND_MICROS);
        if (chance.percent(50)) {
            run.tally.add(Count.LINK_STALLED);
            run.tell(new Event.Stalled());
            line.stalledUntil = run.agenda.micros() + micros;
        } else if (line.speed > SPEEDS.getFirst()) {
            run.tally.add(Count.SPEED_DROPPED);
            var before = line.speed;
            line.speed = SPEEDS.getFirst();
            run.agenda.in(micros, () -> line.speed = Math.max(line.speed, before));
        }
    }

    /// At the lowest speed, the briefest connections carry no whole message of the largest size.
    private void breakLater(long periodMicros) {
        run.agenda.in(
                periodMicros,
                () -> {
                    if (!isCalm) {
                        lines.keySet().stream().findFirst().ifPresent(this::breakBothWays);
                        breakLater(periodMicros);
                    }
                });
    }

    private void breakBothWays(List<String> pair) {
        var micros = chance.between(Line.SECOND_MICROS / 10, Line.SECOND_MICROS);
        run.tell(new Event.Stalled());
        for (var ends : List.of(pair, pair.reversed())) {
            var from = ends.getFirst();
            var to = ends.getLast();
            if (line(from, to).breakFor(micros)) {
                hint.accept(from, new Input.Interrupted(to));
            }
            hint.accept(from, new Input.Lost(to));
            hint.accept(from, new Input.Disconnected(to));
            run.agenda.in(micros, () -> hint.accept(from, new Input.Connected(to)));
        }
    }

    /// Ends the faults. In a run that draws its faults, the low speed is one of them.
    void calm() {
        isCalm = true;
        if (run.is(Setup.Kind.DRAWN)) {
            speed = SPEEDS.getLast();
            hasSlowPair = false;
            lines.values().forEach(line -> line.speed = speed);
        }
    }
}
