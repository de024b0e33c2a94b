package io.minidote.benchmark.report;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/// The processor time of the cheapest peer divided by ours, round by round.
public final class Efficiency {

    private static final String UNIT = "efficiency";

    private Efficiency() {}

    /// @param cost processor times
    /// @return empty without a peer
    public static Optional<Row> of(Row cost, Target target) {
        var ours = cost.ours().rounds();
        return cost.theirs().stream()
                .min(Comparator.comparingDouble(Figure::median))
                .map(peer ->
                        IntStream.range(0, ours.size())
                                .mapToObj(i -> peer.rounds().get(i) / ours.get(i))
                                .toList())
                .map(rounds -> row(cost, cost.quantity().work(), rounds, target));
    }

    /// The geometric mean of each round, and the rows with the lowest and the highest median.
    public static List<Row> summary(String work, List<Row> costs, Target mean, Target lowest) {
        var rows =
                costs.stream()
                        .flatMap(cost -> of(cost, lowest).stream())
                        .sorted(Comparator.comparingDouble(row -> row.ours().median()))
                        .toList();
        if (rows.isEmpty()) {
            return List.of();
        }
        var first = rows.getFirst();
        var means =
                IntStream.range(0, first.ours().rounds().size())
                        .mapToObj(round -> geometricMean(rows, round))
                        .toList();
        return List.of(
                row(first, "%s: geometric mean of %d".formatted(work, rows.size()), means, mean),
                named("lowest", first, lowest),
                named("highest", rows.getLast(), new Target.None()));
    }

    private static double geometricMean(List<Row> rows, int round) {
        return Math.exp(
                rows.stream()
                        .mapToDouble(row -> Math.log(row.ours().rounds().get(round)))
                        .average()
                        .orElseThrow());
    }

    private static Row named(String rank, Row row, Target target) {
        return row(row, rank + ": " + row.quantity().work(), row.ours().rounds(), target);
    }

    private static Row row(Row like, String work, List<Double> rounds, Target target) {
        var system = like.ours().system();
        return new Row(
                like.measurement(),
                new Quantity(work, UNIT, Map.of(system, target)),
                List.of(new Figure(system, rounds)));
    }
}
