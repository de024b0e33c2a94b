package io.minidote.benchmark.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RowTest {

    private static Row row(Double... numbers) {
        return new Row(
                "m",
                new Quantity("w", "u", Map.of()),
                Stream.of(numbers).map(number -> new Figure("s", List.of(number))).toList());
    }

    private static Stream<String> summary(Target target) {
        return Row.summary(List.of(row(8.0, 1.0, 4.0), row(8.0, 16.0, 4.0)), target, target)
                .stream()
                .map(row -> Numbers.ratio(row.ours().median()));
    }

    @Test
    void summaryComparesEachRowWithItsBestPeer() {
        assertThat(summary(new Target.AtLeast(1))).containsExactly("1.00×", "0.50×");
        assertThat(summary(new Target.AtMost(1))).containsExactly("4.00×", "8.00×");
    }
}
