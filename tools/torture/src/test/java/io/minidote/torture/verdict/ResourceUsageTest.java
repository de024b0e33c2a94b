package io.minidote.torture.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.torture.environment.NodeNames;
import io.minidote.torture.verdict.ResourceUsage.Resource;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResourceUsageTest {
    private static final long MIB = 1 << 20;

    /// Both functions take the second of the run.
    private static ResourceUsage run(
            int minutes, Resource resource, LongUnaryOperator used, LongUnaryOperator data) {
        var usage = new ResourceUsage(Duration.ofMinutes(minutes), 512 * MIB);
        for (var second = 0; second < 60 * minutes; second++) {
            usage.add("n1", resource, Duration.ofSeconds(second), used.applyAsLong(second));
            usage.addData(Duration.ofSeconds(second), data.applyAsLong(second));
        }
        return usage;
    }

    @ParameterizedTest
    @CsvSource({
        "MEMORY, 8000000, true",
        "DISK, 4000000, true",
        "THREADS, 2, false",
        "FILES, 3, false"
    })
    void steadyGrowthFailsUnlessTheDataExplainsIt(
            Resource resource, long perMinute, boolean followsData) {
        LongUnaryOperator leak = second -> perMinute * second / 60;
        var report = new Report(NodeNames.of(3), Set.of());
        report.add(run(30, resource, leak, _ -> 100 * MIB));
        assertThat(report.held()).isFalse();
        assertThat(report.text())
                .containsPattern("P11 bounded +BROKEN")
                .containsPattern("n1: .*: from \\d+ to \\d+, with 0 MiB");
        assertThat(run(30, resource, leak, second -> second * MIB / 30).judge().held())
                .isEqualTo(followsData);
    }

    @Test
    void warmUpRestartsAndPeaksAreNoGrowth() {
        for (var mebibytes :
                List.<LongUnaryOperator>of(
                        second -> Math.min(second, 400),
                        second -> 100 + second % 333,
                        second -> second > 1_600 ? 500 : 200)) {
            var verdict =
                    run(30, Resource.MEMORY, mebibytes.andThen(used -> used * MIB), _ -> MIB)
                            .judge();
            assertThat(verdict.findings()).isEmpty();
            assertThat(verdict.looks()).isOne();
        }
    }

    @Test
    void aShortRunShowsGrowthWithoutJudgingIt() {
        var usage = run(5, Resource.THREADS, second -> second, _ -> MIB);
        assertThat(usage.judge().unseen()).isTrue();
        assertThat(usage.table()).containsPattern("n1 +threads +15 +45 .* 285 \\| +299");
    }

    @Test
    void oneSampleAboveTheMemoryLimitFails() {
        assertThat(
                        run(1, Resource.MEMORY, second -> second == 7 ? 513 * MIB : MIB, _ -> MIB)
                                .judge()
                                .findings())
                .containsExactly("n1 used 513 MiB of memory, but may use only 512");
    }
}
