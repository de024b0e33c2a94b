package io.minidote.server;

import static java.time.temporal.ChronoUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.minidote.base.Decoded;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Role;
import io.minidote.codec.PeerCodec;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.server.Cluster.Machine;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// An edge follows the time of its uplink, and moves that of no hub.
class EdgeTimeTest extends EdgeScenario {

    private void assertRightTime(Machine machine) {
        assertThat(machine.replica.timeOfDay())
                .as(machine.id.name())
                .isCloseTo(cluster.now, within(2, SECONDS));
    }

    @ParameterizedTest
    @ValueSource(ints = {-30, 30})
    void mostMembersBootWithAWrongDate(int days) {
        var edges =
                List.of(
                        x,
                        links.add("y", "", "a"),
                        links.add("z", "", "a"),
                        links.add("w", "", "a"));
        for (var edge : edges) {
            edge.ahead = Duration.ofDays(days);
            links.restart(edge);
        }
        links.restart(a);
        for (var i = 0; i < 10; i++) {
            pass(1_000);
            assertRightTime(a);
        }

        edges.forEach(this::assertRightTime);
        assertThat(a.replica.status().clocks().trouble()).isEmpty();
        assertThat(x.replica.status().clocks().troubleOf(x.id)).as("it stays ready").isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {-30, 30})
    void newEdgeHasTheTimeBeforeItServes(int days) {
        cluster.roles.put("y", Role.edge(""));
        cluster.wipe("y", cluster.machines.size() + 1);
        var y = cluster.machine("y");
        y.ahead = Duration.ofDays(days);
        y.restart();
        var usual = cluster.fate;
        cluster.fate = message -> hasTimeForY(message) ? List.of() : usual.apply(message);
        links.connect("y", "a");
        links.introduce("y");
        pass(7_000);
        assertThat(y.replica.serves()).isFalse();

        cluster.fate = usual;
        pass(3_000);
        assertThat(y.replica.serves()).isTrue();
        assertRightTime(y);
    }

    private static boolean hasTimeForY(Cluster.Message message) {
        return message.to().equals("y")
                && PeerCodec.read(message.bytes()) instanceof Decoded.Value<Envelope>(var envelope)
                && (envelope.message() instanceof PeerMessage.TimeOfDay
                        || envelope.message() instanceof PeerMessage.Report);
    }

    @Test
    void edgeWithoutADateContinuesAtItsLastTimeAfterEachPowerCut() {
        links.disconnect("x");
        x.ahead = Duration.ofDays(-10_000);
        for (var lost = 30; lost <= 90; lost += 30) {
            pass(40_000);
            x.restart();
            assertThat(x.replica.timeOfDay())
                    .isBetween(cluster.now.minusSeconds(lost + 1), cluster.now);
            x.update(increment(1));
            assertThat(x.view.time().instant()).isAfter(cluster.now.minusSeconds(lost + 1));
        }
    }

    @Test
    void cleanStopLosesNoTime() {
        goOffline(x);
        x.ask(id -> new Input.Drain(id, cluster.now));
        x.ahead = Duration.ofDays(-10_000);
        x.restart();
        assertRightTime(x);
    }

    @Test
    void rightClockCoversTheTimeWithoutPower() {
        goOffline(x);
        cluster.now = cluster.now.plus(Duration.ofDays(3));
        x.restart();
        assertRightTime(x);
    }

    @Test
    void clockThatIsAheadStaysCorrectedWithoutALinkAndAfterAStart() {
        x.ahead = Duration.ofDays(30);
        pass(6_000);
        assertRightTime(x);
        goOffline(x);
        assertRightTime(x);

        x.restart();
        assertRightTime(x);

        x.ahead = Duration.ZERO; // the clock has been set
        cluster.now = cluster.now.plus(Duration.ofDays(1));
        x.restart();
        assertRightTime(x);
    }

    @Test
    void delayedReportSetsNoTimeBack() {
        var then = cluster.now.minusSeconds(600);
        var late = new PeerMessage.TimeOfDay(then, Optional.of(then));
        x.step(new Input.Received(new Envelope(a.id, members(a).cluster(), late)));
        assertRightTime(x);
    }

    @Test
    void edgeFollowsHubsThatSetTheirTimeBack() {
        List.of(a, b, c).forEach(hub -> hub.ahead = Duration.ofDays(-1));
        pass(75_000);
        var agreed = cluster.now.minus(Duration.ofDays(1));
        assertThat(x.replica.timeOfDay()).isCloseTo(agreed, within(2, SECONDS));
        assertThat(x.timeFloor.orElseThrow()).isBeforeOrEqualTo(agreed);
        assertThat(actions(a, Action.StoreTimeFloor.class)).isEmpty();
    }
}
