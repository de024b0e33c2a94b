package io.minidote.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.sim.options.SimulationOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class CampaignTest {

    private final StringBuilder out = new StringBuilder();

    private static SimulationOptions brief(long seed) {
        return new SimulationOptions(seed, 2, 100);
    }

    private boolean run(Subject.Maker maker, boolean keepsGoing) throws IOException {
        return new Campaign(maker, Duration.ofMinutes(2), keepsGoing, out)
                .run(CampaignTest::brief, 1, 3);
    }

    @Test
    void itEndsWithTheCountsAndTheSharesOfJudgedRuns() throws IOException {
        assertThat(run(Subject::real, false)).as(out::toString).isTrue();
        assertThat(out)
                .contains("disk wiped", "3 seeds held")
                .containsPattern("checks of P4 converge +judged in 100 %")
                .containsPattern("checks of P14 linearizable +judged in +0 %");
    }

    @Test
    void itStopsAtTheFirstFailureWithItsReport() throws IOException {
        assertThat(run(CampaignTest::throwing, false)).isFalse();
        assertThat(out)
                .contains("seed 1 broke no promise", "CampaignTest.throwing", "see it again")
                .doesNotContain("seed 2");
    }

    @Test
    void itCanGoOnAndSumUpTheFailures() throws IOException {
        assertThat(run(CampaignTest::throwing, true)).isFalse();
        assertThat(out)
                .contains(
                        "seed 2 broke no promise, but: java.lang.OutOfMemoryError: planted",
                        "3 seeds broke no promise, but: 1 2 3",
                        "minidote simulate --seed 1 ",
                        "0 seeds held, 3 failed");
    }

    private static Subject throwing(Object self, Object settings, Object saved) {
        throw new OutOfMemoryError("planted at %s with %s and %s".formatted(self, settings, saved));
    }

    @Test
    void anEventThatNeverEndsIsAFailure() throws IOException {
        var end = new Semaphore(0);
        var isFirst = new AtomicBoolean(true);
        Subject.Maker hanging =
                (self, settings, saved) -> {
                    if (isFirst.getAndSet(false)) {
                        end.acquireUninterruptibly();
                    }
                    return Subject.real(self, settings, saved);
                };
        try {
            new Campaign(hanging, Duration.ofMillis(300), true, out).run(CampaignTest::brief, 1, 1);
        } finally {
            end.release();
        }
        assertThat(out).contains("1 seed broke a run ends: 1", "does not end");
    }
}
