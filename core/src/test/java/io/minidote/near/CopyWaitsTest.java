package io.minidote.near;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class CopyWaitsTest {

    private static final ReplicaId A = new ReplicaId("a", 1);
    private static final long SECOND = 1_000_000_000;

    private final CopyWaits waits = new CopyWaits();

    /// The numbers of the answered writes; negative for an unknown result.
    private final List<Integer> replies = new ArrayList<>();

    private long now;

    private void write(int number) {
        waits.add(
                new Dot(A, number),
                now,
                isConfirmed -> replies.add(isConfirmed ? number : -number));
    }

    private void step(boolean serves, String... followers) {
        var clocks = new TreeMap<String, VectorClock>();
        List.of(followers).forEach(name -> clocks.put(name, VectorClock.EMPTY));
        waits.step(clocks, serves, now);
    }

    private static VectorClock upTo(int number) {
        return VectorClock.upTo(new Dot(A, number));
    }

    @Test
    void withoutAFollowerNothingWaits() {
        step(true);
        write(1);
        assertThat(waits.isActive()).isFalse();
        assertThat(replies).containsExactly(1);
        assertThat(waits.uncopied()).isZero();
    }

    @Test
    void oneCopyAtAnyFollowerIsEnough() {
        step(true, "b", "c");
        write(1);
        write(2);
        write(3);
        waits.copied("stranger", upTo(3));
        assertThat(replies).isEmpty();

        waits.copied("c", upTo(2));
        assertThat(replies).containsExactly(1, 2);
        waits.copied("b", upTo(3));
        assertThat(replies).containsExactly(1, 2, 3);
        assertThat(waits.isEmpty()).isTrue();
    }

    @Test
    void theFirstFollowerToConfirmIsTheFastestUntilAHandOver() {
        step(true, "b", "c");
        write(1);
        assertThat(waits.fastest()).isEmpty();
        waits.copied("c", upTo(1));
        write(2);
        waits.copied("b", upTo(1));
        assertThat(waits.fastest()).contains("c");

        waits.copied("b", upTo(2));
        assertThat(waits.fastest()).contains("b");
        step(false, "b", "c");
        assertThat(waits.fastest()).isEmpty();
    }

    @Test
    void aCopyMayPrecedeItsWaitAndAnOlderGreeting() {
        step(true, "b");
        waits.copied("b", upTo(1));
        step(true, "b");
        write(1);
        assertThat(replies).containsExactly(1);
    }

    @Test
    void aGreetingReplacesALostConfirmation() {
        step(true, "b");
        write(1);
        var greeted = new TreeMap<String, VectorClock>();
        greeted.put("b", upTo(1));
        waits.step(greeted, true, now);
        assertThat(replies).containsExactly(1);
    }

    @Test
    void theWaitsEndWithTheLastFollower() {
        step(true, "b", "c");
        write(1);
        step(true, "b");
        assertThat(replies).isEmpty();
        step(true);
        assertThat(replies).containsExactly(1);
    }

    @Test
    void aLaggingFollowerCountsAgainWhenItHasCaughtUp() {
        step(true, "b");
        write(1);
        now += 3 * SECOND - 1;
        write(2);
        step(true, "b");
        assertThat(replies).isEmpty();

        now++;
        step(true, "b");
        write(3);
        assertThat(replies).containsExactly(1, 2, 3);
        assertThat(waits.uncopied()).isEqualTo(3);

        waits.copied("b", upTo(3));
        write(4);
        assertThat(waits.isEmpty()).isFalse();
    }

    @Test
    void aResignationAlsoRefusesTheWritesThatHadBegun() {
        step(true, "b");
        write(1);
        waits.resign(now);
        step(false);
        assertThat(waits.isActive()).isTrue();
        write(2);
        assertThat(replies).containsExactly(-1, -2);

        now += SECOND;
        step(false);
        assertThat(waits.isActive()).isFalse();
    }

    @Test
    void aNodeThatServesAgainRefusesNothing() {
        waits.resign(now);
        step(true);
        write(1);
        assertThat(replies).containsExactly(1);
    }
}
