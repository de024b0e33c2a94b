package io.minidote.benchmark.report;

import java.util.List;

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

    /// Ours divided by theirs, of the medians.
    double ratio(Figure theirs) {
        return ours().median() / theirs.median();
    }
}
