package io.minidote.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class SnapshotPaceTest {
    private static final long HOUR = Duration.ofHours(1).toNanos();
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private final SnapshotPace pace = new SnapshotPace();

    private Thread restAfterAnHour() {
        return Thread.ofPlatform().daemon().start(() -> pace.restAfter(HOUR, HOUR));
    }

    @Test
    void anUrgentSnapshotHasNoRests() throws InterruptedException {
        assertThat(restAfterAnHour().join(PATIENCE)).isTrue();
    }

    @Test
    void aRestIsTwiceAsLongAsTheWork() {
        pace.relax();
        var began = System.nanoTime();
        pace.restAfter(20_000_000, 20_000_000);
        assertThat(System.nanoTime() - began).isGreaterThanOrEqualTo(40_000_000);
    }

    @Test
    void aRestEndsWhenTheSnapshotBecomesUrgent() throws InterruptedException {
        pace.relax();
        var resting = restAfterAnHour();
        await().atMost(PATIENCE).until(() -> resting.getState() == Thread.State.TIMED_WAITING);
        pace.hurry();
        assertThat(resting.join(PATIENCE)).isTrue();
        assertThat(restAfterAnHour().join(PATIENCE)).isTrue();
    }

    @Test
    void aWaitCountsAsRest() throws InterruptedException {
        pace.relax();
        assertThat(
                        Thread.ofPlatform()
                                .daemon()
                                .start(() -> pace.restAfter(HOUR, 3 * HOUR))
                                .join(PATIENCE))
                .isTrue();
    }
}
