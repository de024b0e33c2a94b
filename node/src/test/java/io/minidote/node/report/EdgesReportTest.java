package io.minidote.node.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.ReplicaId;
import io.minidote.replica.EdgeStatus.Visit;
import java.time.Duration;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class EdgesReportTest {

    @Test
    void ninetySevenEdgesTakeFewLinesAndAreAllNamed() {
        var edges = new TreeMap<ReplicaId, Visit>();
        for (var i = 1; i <= 97; i++) {
            var uplink =
                    Optional.of(new ReplicaId("z" + i % 4, 1))
                            .filter(it -> !it.name().equals("z0"));
            var age = uplink.isPresent() ? Duration.ofSeconds(12) : Duration.ofHours(5);
            edges.put(new ReplicaId("shop" + i, 1), new Visit(uplink, Optional.of(age)));
        }
        var lines = new EdgesReport(edges).lines();
        assertThat(lines).hasSizeLessThan(20).allMatch(line -> line.length() <= 110);
        assertThat(lines.getFirst()).startsWith("73 of 97 online");
        var text = String.join("\n", lines);
        assertThat(text)
                .containsSubsequence(
                        "through z1: shop1 (12 s)", "through z3:", "offline: shop12 (5 h)");
        edges.keySet().forEach(edge -> assertThat(text).containsOnlyOnce(edge.name() + " ("));
    }
}
