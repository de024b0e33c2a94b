package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Change;
import io.minidote.state.Location;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// While most clocks are right, a wrong one changes the time of no replica that has compared.
class OutvotedClocksTest {

    private static final Duration DAY = Duration.ofDays(1);
    private static final Location QUOTA = new Location(Bytes.of("b"), Bytes.of("quota"));

    private Cluster cluster = Cluster.running("a", "b", "c");

    private void pass(int seconds) {
        for (var i = 0; i < 5 * seconds; i++) {
            cluster.pass(200);
        }
    }

    private void setQuota() {
        var until = cluster.now.plusSeconds(3600).toEpochMilli();
        cluster.machine("a")
                .update(
                        new Change<>(
                                QUOTA.string(), new StringValue.Operation.Assign(Bytes.of("100"))),
                        new Change<>(QUOTA.expiry(), new Expiry.Operation.ExpireAt(until)));
        pass(1);
    }

    private void incrementAndHeal(String name) {
        cluster.machine(name)
                .update(new Change<>(QUOTA.string(), new StringValue.Operation.Increment(1)));
        cluster.heal(name);
        pass(3);
        for (var machine : cluster.machines.values()) {
            assertThat(machine.value(QUOTA.string())).isEqualTo(Bytes.of("101"));
        }
    }

    private void haveTheRightTime(String... names) {
        for (var name : names) {
            assertThat(Duration.between(cluster.now, cluster.machine(name).replica.timeOfDay()))
                    .as("the error of %s", name)
                    .isBetween(Duration.ofSeconds(-1), Duration.ofSeconds(1));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, -1})
    void outvotedClockStaysOutvotedInACut(int days) {
        setQuota();
        cluster.machine("c").ahead = DAY.multipliedBy(days);
        pass(8);
        cluster.isolate("c");
        pass(60);
        haveTheRightTime("a", "b", "c");
        assertThat(cluster.machine("c").replica.status().clocks().trouble())
                .hasValueSatisfying(words -> assertThat(words).contains("86400 s", "agreed"));
        incrementAndHeal("c");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, -1})
    void clockThatWasWrongFromTheStartStaysOutvoted(int days) {
        setQuota();
        cluster.machine("c").ahead = DAY.multipliedBy(days);
        cluster.machine("c").restart();
        pass(8);
        cluster.isolate("c");
        pass(9);
        haveTheRightTime("a", "b", "c");
        incrementAndHeal("c");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, -1})
    void clockThatJumpsInACutIsNotFollowed(int days) {
        setQuota();
        cluster.isolate("c");
        pass(9);
        cluster.machine("c").ahead = DAY.multipliedBy(days);
        pass(2);
        haveTheRightTime("c");
        incrementAndHeal("c");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void outvotedNodeRestartsOfflineWithTheRightTime(boolean isCorrected) {
        setQuota();
        var c = cluster.machine("c");
        c.ahead = DAY;
        pass(8);
        cluster.isolate("c");
        c.ahead = isCorrected ? Duration.ZERO : DAY;
        for (var start = 0; start < 3; start++) {
            c.restart();
            pass(7);
            haveTheRightTime("c");
        }
        incrementAndHeal("c");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a c", "a b c"})
    void wrongClockOfAReplacedNodeHasOneVote(String names) {
        cluster = Cluster.running(names.split(" "));
        setQuota();
        cluster.machine("c").ahead = DAY;
        pass(8);
        cluster.wipe("c", 99);
        cluster.machine("c").ahead = DAY;
        cluster.introduce(names.split(" "));
        for (var step = 0; step < 40; step++) {
            cluster.pass(200);
            haveTheRightTime("a");
        }
        haveTheRightTime("c");
    }

    @Test
    void timestampsFromBeforeTheCorrectionDoNotCancelIt() {
        setQuota();
        var c = cluster.machine("c");
        cluster.isolate("c");
        c.ahead = DAY;
        c.restart();
        pass(1);
        var other = new Location(QUOTA.bucket(), Bytes.of("other"));
        c.update(new Change<>(other.string(), new StringValue.Operation.Increment(1)));
        cluster.heal("c");
        pass(8);
        cluster.isolate("c");
        c.restart();
        pass(2);
        incrementAndHeal("c");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a b", "a b c"})
    void ownTimestampsOfAWrongClockDoNotOutweighTheAgreedTime(String names) {
        cluster = Cluster.running(names.split(" "));
        setQuota();
        var b = cluster.machine("b");
        cluster.isolate("b");
        b.ahead = DAY;
        b.restart();
        pass(1);
        var other = new Location(QUOTA.bucket(), Bytes.of("other"));
        b.update(new Change<>(other.string(), new StringValue.Operation.Increment(1)));
        b.restart();
        cluster.heal("b");
        pass(1);
        haveTheRightTime("b");
        incrementAndHeal("b");
    }

    @Test
    void clockThatWasBeforeTheDataStaysWrongWhenItPassesTheirTime() {
        cluster = Cluster.running("a", "b");
        setQuota();
        cluster.machine("b").ahead = Duration.ofSeconds(-70);
        cluster.machine("a").restart();
        cluster.machine("b").restart();
        pass(90);
        haveTheRightTime("a");
    }

    @Test
    void clockThatIsJustBeforeItsDataIsNotReplacedByOneThatIsFarAhead() {
        cluster = Cluster.running("a", "b");
        setQuota();
        cluster.machine("a").ahead = Duration.ofSeconds(-5);
        cluster.machine("b").ahead = DAY;
        cluster.machine("a").restart();
        cluster.machine("b").restart();
        pass(3);
        assertThat(cluster.machine("a").replica.correction()).isZero();
    }

    @Test
    void nodeThatHasNotComparedRemovesNoKeyAfterAJumpOfItsClock() {
        var a = cluster.machine("a");
        cluster.isolate("a");
        a.restart();
        pass(8);
        setQuota();
        a.ahead = DAY;
        pass(20);
        a.ahead = Duration.ZERO;
        pass(1);
        incrementAndHeal("a");
    }

    @Test
    void correctionEndsWithTheErrorOfTheClock() {
        var c = cluster.machine("c");
        c.ahead = Duration.ofSeconds(90);
        pass(8);
        c.ahead = Duration.ZERO;
        pass(8);
        cluster.isolate("c");
        pass(120);
        c.restart();
        pass(1);
        haveTheRightTime("c");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, -3, 3, -40, 40})
    void clocksThatWereSetAheadStopCountingAfterASmallStepOfTheOwnClock(int seconds) {
        pass(3);
        cluster.machine("a").ahead = DAY;
        cluster.machine("b").ahead = DAY;
        pass(3);
        var step = Duration.ofSeconds(seconds);
        cluster.machine("c").ahead = step;
        cluster.isolate("c");
        pass(9);
        assertThat(Duration.between(cluster.now, cluster.machine("c").replica.timeOfDay()))
                .isBetween(step.minusSeconds(1), step.plusSeconds(1));
    }

    @Test
    void twoWrongClocksOfFiveStayOutvotedWhenTheyAreCutOffTogether() {
        cluster = Cluster.running("a", "b", "c", "d", "e");
        setQuota();
        cluster.machine("d").ahead = DAY;
        cluster.machine("e").ahead = DAY;
        pass(8);
        cluster.isolate("d");
        cluster.isolate("e");
        cluster.heal("d", "e");
        pass(9);
        haveTheRightTime("d", "e");
        cluster.machine("d").restart();
        pass(9);
        haveTheRightTime("d", "e");
    }

    @ParameterizedTest
    @ValueSource(ints = {-720, -1, 1, 720})
    void restartedHubKeepsItsTimeWhenItsOnlyPeerBootsWithAWrongClock(int hours) {
        cluster = Cluster.running("a", "b");
        setQuota();
        cluster.isolate("a");
        cluster.machine("a").restart();
        pass(3);
        cluster.machine("b").ahead = Duration.ofHours(hours);
        cluster.machine("b").restart();
        cluster.heal("a");
        for (var second = 0; second < 12; second++) {
            pass(1);
            haveTheRightTime("a");
        }
        if (hours > 0) {
            haveTheRightTime("b");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, -1})
    void nodeThatHearsOnlyAHubTakesTheTimeOfItsMajority(int days) {
        cluster = Cluster.running("a", "b", "c", "d", "e");
        setQuota();
        cluster.isolate("e");
        cluster.machine("e").ahead = DAY.multipliedBy(days);
        cluster.machine("e").restart();
        cluster.heal("a", "e");
        pass(4);
        haveTheRightTime("a", "e");
        cluster.isolate("e");
        pass(9);
        haveTheRightTime("e");
    }
}
