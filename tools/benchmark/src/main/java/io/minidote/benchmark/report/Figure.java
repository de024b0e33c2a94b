package io.minidote.benchmark.report;

import java.util.List;

/// The result of one system in one measurement: a number from each round.
///
/// @param rounds in the order in which they were run, at least one
public record Figure(String system, List<Double> rounds) {

    public Figure {
        if (rounds.isEmpty()) {
            throw new IllegalArgumentException("a figure of %s without a round".formatted(system));
        }
        rounds = List.copyOf(rounds);
    }

    /// The one in the middle, or what is halfway between the two in the middle.
    public double median() {
        var sorted = rounds.stream().sorted().toList();
        var middle = sorted.size() / 2;
        return sorted.size() % 2 == 1
                ? sorted.get(middle)
                : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
    }

    double least() {
        return rounds.stream().mapToDouble(Double::doubleValue).min().orElseThrow();
    }

    double most() {
        return rounds.stream().mapToDouble(Double::doubleValue).max().orElseThrow();
    }
}
