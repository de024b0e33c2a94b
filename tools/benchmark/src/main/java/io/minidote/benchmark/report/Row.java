package io.minidote.benchmark.report;

import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;

/// One measurement, and the result of each system in the same rounds.
///
/// @param figures ours first, then those of the systems it is held against
public record Row(String measurement, Quantity quantity, List<Figure> figures) {

    public Row {
        figures = List.copyOf(figures);
    }

    Figure ours() {
        return figures.getFirst();
    }

    List<Figure> theirs() {
        return figures.subList(1, figures.size());
    }

    public boolean has(String system) {
        return figures.stream().anyMatch(figure -> figure.system().equals(system));
    }

    /// The ratios to all other systems.
    public DoubleStream ratios() {
        return theirs().stream().mapToDouble(this::ratio);
    }

    /// The geometric mean of the rows' ratios, and the worst of them. Each ratio is to the best of
    /// the other systems. Empty if there are none.
    public static List<Row> summary(List<Row> rows, Target mean, Target worst) {
        var isMoreBetter = mean instanceof Target.AtLeast;
        var ratios =
                rows.stream()
                        .flatMapToDouble(row ->
                                (isMoreBetter ? row.ratios().min() : row.ratios().max()).stream())
                        .map(Math::log)
                        .summaryStatistics();
        if (ratios.getCount() == 0) {
            return List.of();
        }
        var first = rows.getFirst();
        return List.of(
                first.summary("geometric mean of " + ratios.getCount(), ratios.getAverage(), mean),
                first.summary(
                        "worst of " + ratios.getCount(),
                        isMoreBetter ? ratios.getMin() : ratios.getMax(),
                        worst));
    }

    private Row summary(String work, double logarithm, Target target) {
        var system = ours().system();
        return new Row(
                measurement,
                new Quantity(work, "ratio", Map.of(system, target)),
                List.of(new Figure(system, List.of(Math.exp(logarithm)))));
    }

    /// Ours divided by theirs, of the medians.
    double ratio(Figure theirs) {
        return ours().median() / theirs.median();
    }
}
