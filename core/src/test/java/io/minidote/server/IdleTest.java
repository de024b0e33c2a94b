package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.VectorClock;
import io.minidote.replica.Input;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// A replica says when it need not be told the time until something comes in.
class IdleTest extends ExpiringScenario {

    private static final Duration SOON = Duration.ofMillis(250);

    @Test
    void itIsIdleOnceAllHaveConfirmedWhatWasWritten() {
        cluster.settle();
        assertThat(a.replica.isIdle(SOON)).isTrue();
        a.update(add("x"));
        assertThat(a.replica.isIdle(SOON)).isFalse();
        cluster.settle();
        assertThat(a.replica.isIdle(SOON)).isTrue();
        assertThat(b.replica.isIdle(SOON)).isTrue();
    }

    @Test
    void itIsNotIdleShortlyBeforeAKeyExpiresAndUntilItIsRemoved() {
        a.update(add("x"), expireIn(60_000));
        cluster.settle();
        assertThat(a.replica.isIdle(SOON)).isTrue();
        pass(49_900);
        assertThat(a.replica.isIdle(SOON)).isFalse();
        pass(1_000);
        everybodySees(SET, "[]");
        assertThat(a.replica.isIdle(SOON)).isFalse();
        cluster.settle();
        cluster.settle();
        assertThat(a.replica.isIdle(SOON)).isTrue();
    }

    @Test
    void itIsNotIdleWhileARequestWaitsForItsClock() {
        cluster.settle();
        var unseen = VectorClock.EMPTY.with(b.id, 1_000);
        a.step(new Input.Await(new Cluster.Asked("await"), unseen, cluster.now.plusSeconds(5)));
        assertThat(a.replica.isIdle(SOON)).isFalse();
        pass(5_000);
        cluster.settle();
        assertThat(a.replica.isIdle(SOON)).isTrue();
    }

    @Test
    void anAbsentMemberKeepsNoReplicaAwake() {
        cluster.cutOff("c");
        a.step(new Input.Disconnected("c"));
        a.update(add("x"));
        cluster.settle();
        assertThat(a.replica.isIdle(SOON)).isTrue();
    }
}
