package io.minidote.near;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class NearnessTest {

    private static final long MS = 1_000_000;
    private static final long MINUTE = 60_000 * MS;
    private static final List<String> HUBS = List.of("b", "c", "d");

    private final Nearness nearness = new Nearness("a", Duration.ofMillis(5), List.of());
    private long now = Long.MAX_VALUE - MINUTE;

    @BeforeEach
    void connect() {
        nearness.hubs(HUBS, _ -> true, now);
    }

    private void echo(String hub, long millis, boolean isMember) {
        nearness.echoed(hub, new NearMessage.Echo(now - millis * MS, true, isMember, hub, 0), now);
    }

    private void echoApart(String hub) {
        nearness.echoed(hub, new NearMessage.Echo(now, false, false, "", 0), now);
    }

    private boolean awaits(String hub) {
        return nearness.isMeasuring(now, other -> !other.equals(hub));
    }

    @Test
    void oneShortRoundTripIsEnough() {
        echo("b", 6, false);
        assertThat(nearness.group()).isEmpty();
        assertThat(awaits("b")).isTrue();

        echo("b", 5, false);
        assertThat(nearness.group()).containsExactly("b");
        assertThat(awaits("b")).isFalse();
    }

    @Test
    void storedHubsAreNearFromTheStart() {
        echo("b", 5, false);
        echo("c", 80, false);
        echoApart("b");
        var restarted = new Nearness("a", Duration.ofMillis(5), nearness.toStore().orElseThrow());
        restarted.hubs(List.of(), _ -> false, now);
        assertThat(restarted.toStore()).isEmpty();

        restarted.hubs(HUBS, _ -> false, now);
        assertThat(restarted.group()).containsExactly("b");
        assertThat(restarted.toStore()).contains(List.of("b"));
    }

    @Test
    void twentyLongRoundTripsMakeAHubDistantUntilAShortOne() {
        for (var i = 0; i < 20; i++) {
            assertThat(awaits("b")).isTrue();
            echo("b", 80, false);
        }
        assertThat(awaits("b")).isFalse();
        assertThat(nearness.distant()).containsExactly(entry("b", "b"));

        echo("b", 1, false);
        assertThat(nearness.group()).containsExactly("b");
        assertThat(nearness.distant()).isEmpty();
    }

    /// Takes round trips that vary by 40 ms above a shortest one.
    private void echoUnderLoad(String hub, int count, long shortest) {
        for (var i = 0; i < count; i++) {
            echo(hub, shortest + i % 5 * 10, false);
        }
    }

    private boolean isProbedOften(String hub) {
        now += 10_000 * MS;
        nearness.takeDue(now);
        return nearness.takeDue(now + 15 * MS).contains(hub);
    }

    @Test
    void aHubWhoseRoundTripsMayBeInflatedIsAwaitedAndProbedOften() {
        echoUnderLoad("b", 100, 8);
        assertThat(awaits("b")).isTrue();
        assertThat(isProbedOften("b")).isTrue();
        assertThat(awaits("b")).as("after three seconds").isFalse();

        echoUnderLoad("b", 4_000, 8);
        assertThat(isProbedOften("b")).isFalse();
        assertThat(nearness.distant()).containsOnlyKeys("b");
    }

    @Test
    void neitherLoadNorASlowStartCastsDoubtOnALongDistance() {
        echoUnderLoad("b", 20, 80);
        for (var i = 0; i < 20; i++) {
            echo("c", i < 5 ? 900 : 10, false);
        }
        for (var hub : List.of("b", "c")) {
            assertThat(awaits(hub)).isFalse();
        }
        for (var hub : List.of("b", "c")) {
            assertThat(isProbedOften(hub)).isFalse();
        }
    }

    @Test
    void aSilentHubIsAwaitedForThreeSeconds() {
        now += 2_999 * MS;
        assertThat(awaits("b")).isTrue();
        now += MS;
        assertThat(awaits("b")).isFalse();
    }

    @Test
    void onlyConnectedHubsAreProbedAndNearOnesRarely() {
        nearness.hubs(HUBS, hub -> !hub.equals("d"), now);
        echo("b", 1, false);
        assertThat(nearness.takeDue(now)).containsExactly("b", "c");
        assertThat(nearness.takeDue(now + 14 * MS)).isEmpty();
        assertThat(nearness.takeDue(now + 15 * MS)).containsExactly("c");
        assertThat(nearness.takeDue(now + 10_000 * MS)).containsExactly("b", "c");
    }

    @Test
    void theNeighboursOfMembersAreMembers() {
        nearness.greeted("d", List.of("c", "forgotten"), now);
        assertThat(nearness.group()).containsExactly("c", "d");

        nearness.greeted("c", List.of("b"), now);
        assertThat(nearness.group()).containsExactly("b", "c", "d");
    }

    @Test
    void aRestartedHubLearnsItsGroupUnderLoadAndKeepsIt() {
        echo("b", 80, true);
        assertThat(nearness.near()).containsExactly("b");

        echo("b", 80, false); // that one has restarted, too
        assertThat(nearness.counted()).containsExactly("b");
    }

    @Test
    void tenMinutesAboveTwiceTheLimitWithdrawAHub() {
        echo("b", 1, true);
        now += 9 * MINUTE;
        echo("b", 10, true);
        now += 9 * MINUTE;
        echo("b", 11, true);
        assertThat(nearness.group()).containsExactly("b");

        now += MINUTE;
        echo("b", 11, true);
        assertThat(nearness.group()).isEmpty();
        assertThat(nearness.distant()).containsOnlyKeys("b");
    }

    @Test
    void aWithdrawnHubStaysAMemberUntilItWithdrawsToo() {
        nearness.greeted("b", List.of("a"), now);
        now += 10 * MINUTE;
        echo("b", 80, true);
        nearness.greeted("b", List.of("a"), now);
        assertThat(nearness.near()).isEmpty();
        assertThat(nearness.group()).containsExactly("b");

        echo("b", 80, false);
        assertThat(nearness.group()).isEmpty();
    }

    @Test
    void theTimeWithoutAConnectionWithdrawsNothing() {
        echo("b", 1, true);
        nearness.hubs(HUBS, _ -> false, now);
        now += 60 * MINUTE;
        connect();
        echo("b", 80, false);
        assertThat(nearness.group()).containsExactly("b");
    }

    @Test
    void aHubWithoutAPortIsNoMemberButIsRemembered() {
        echo("b", 1, true);
        nearness.greeted("c", List.of("b"), now);
        echoApart("b");
        assertThat(nearness.group()).containsExactly("c");
        assertThat(nearness.counted()).containsExactly("b", "c");
        assertThat(nearness.distant()).isEmpty();

        nearness.greeted("b", List.of(), now);
        assertThat(nearness.group()).containsExactly("b", "c");
    }

    @Test
    void aHubThatHasOpenedItsPortIsMeasuredAtOnce() {
        echoApart("b");
        nearness.takeDue(now);
        echo("b", 80, false);
        assertThat(nearness.takeDue(now)).containsExactly("b");
    }

    @Test
    void aForgottenHubLeavesTheGroup() {
        echo("b", 1, true);
        nearness.hubs(List.of("c"), _ -> true, now);
        echo("b", 1, true);
        assertThat(nearness.group()).isEmpty();
    }
}
