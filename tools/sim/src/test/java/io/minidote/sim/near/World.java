package io.minidote.sim.near;

import io.minidote.sim.random.Chance;
import io.minidote.sim.time.Agenda;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/// One run: virtual time, its hubs in one or two groups, and the rules that they have broken.
final class World {

    /// The microseconds of a millisecond.
    static final long MS = 1_000;

    final Chance chance;
    final Flaw flaw;
    final List<Hub> hubs = new ArrayList<>();
    final List<Group> groups = new ArrayList<>();
    final Network network = new Network(this);

    /// The first breach of each rule.
    final Map<Rule, String> breaches = new EnumMap<>(Rule.class);

    /// The faults so far, with their times.
    final List<String> faults = new ArrayList<>();

    /// Whether load delays all messages and steps. No round trip is then short enough.
    boolean isLoaded;

    private final Agenda agenda = new Agenda();
    private long faultAt;

    World(long seed, Flaw flaw) {
        chance = new Chance(seed);
        this.flaw = flaw;
    }

    long micros() {
        return agenda.micros();
    }

    /// Like `System.nanoTime`, it may overflow.
    long nanos() {
        return Long.MAX_VALUE - 8_000_000_000L + agenda.micros() * 1_000;
    }

    void in(long micros, Runnable event) {
        agenda.in(micros, event);
    }

    void run(long millis) {
        var end = micros() + millis * MS;
        in(millis * MS, () -> {});
        while (micros() < end) {
            agenda.next();
        }
    }

    void run(long leastMillis, long mostMillis) {
        run(chance.between(leastMillis, mostMillis));
    }

    void runUntil(BooleanSupplier condition) {
        for (var millis = 0; !condition.getAsBoolean(); millis += 5) {
            if (millis > 60_000) {
                throw new AssertionError("no end after " + faults);
            }
            run(5);
        }
    }

    Hub hub(String name) {
        return hubs.get(name.charAt(0) - 'a');
    }

    void fault(String words) {
        faultAt = micros();
        faults.add(micros() / MS + " " + words);
    }

    long faultAt() {
        return faultAt;
    }

    void check(boolean holds, Rule rule, Object subject) {
        if (!holds) {
            breaches.computeIfAbsent(rule, _ -> "at %d ms: %s".formatted(micros() / MS, subject));
        }
    }
}
