package io.minidote.benchmark.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EfficiencyTest {

    private static Row cost(String work, Figure... figures) {
        return new Row("m", new Quantity(work, "µs", Map.of()), List.of(figures));
    }

    private static Figure rounds(Double... micros) {
        return new Figure("s", List.of(micros));
    }

    @Test
    void summaryComparesEachRoundWithTheCheapestPeerAndLeavesOutRowsWithoutOne() {
        var costs =
                List.of(
                        cost("set", rounds(2.0, 2.0, 2.0), rounds(2.0, 8.0, 2.0)),
                        cost("own", rounds(1.0, 1.0, 1.0)),
                        cost(
                                "queue",
                                rounds(4.0, 4.0, 16.0),
                                rounds(9.0, 9.0, 0.5),
                                rounds(1.0, 1.0, 1.0)));
        assertThat(Efficiency.summary("all", costs, new Target.None(), new Target.None()))
                .map(row -> row.quantity().work() + " " + Numbers.of(row.ours()))
                .containsExactly(
                        "all: geometric mean of 2 0.500 (0.250–1.00)",
                        "lowest: queue 0.250 (0.063–0.250)",
                        "highest: set 1.00 (1.00–4.00)");
    }
}
