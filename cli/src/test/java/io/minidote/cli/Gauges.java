package io.minidote.cli;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Amounts that are measured again and again, and that must level off.
///
/// Faults and snapshots make single samples jump, and buffers fill in the first quarter of a run.
/// So an amount has grown if all samples of the last quarter exceed all of the second.
final class Gauges {

    static final int LEAST_ROUNDS = 8;

    /// @param tolerance the growth that is allowed
    /// @param samples by round; a round without a sample counts as 0
    private record Gauge(long tolerance, Map<Integer, Long> samples) {

        List<Long> between(int from, int to) {
            var found = new ArrayList<Long>();
            for (var round = from; round < to; round++) {
                found.add(samples.getOrDefault(round, 0L));
            }
            return found;
        }
    }

    private final Map<String, Gauge> gauges = new TreeMap<>();
    private int rounds;

    void add(String name, long tolerance, long amount) {
        gauges.computeIfAbsent(name, _ -> new Gauge(tolerance, new TreeMap<>()))
                .samples()
                .merge(rounds, amount, Long::sum);
    }

    void endRound() {
        rounds++;
    }

    int rounds() {
        return rounds;
    }

    /// A line for each amount that has grown, with all its samples.
    List<String> grown() {
        var grown = new ArrayList<String>();
        gauges.forEach((name, gauge) -> {
            long early = Collections.max(gauge.between(rounds / 4, rounds / 2));
            long late = Collections.min(gauge.between(rounds - rounds / 4, rounds));
            if (late - early > gauge.tolerance()) {
                grown.add(name + " " + gauge.between(0, rounds));
            }
        });
        return grown;
    }
}
