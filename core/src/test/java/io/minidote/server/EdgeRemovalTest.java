package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Machine;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The removal of edges, and of hubs while edges are absent.
class EdgeRemovalTest extends EdgeScenario {

    private final Machine y = links.add("y", "", "b");

    private boolean isRetired(Machine gone) {
        return members(a).retired().containsKey(gone.id);
    }

    private Response leave(Machine machine) {
        return ask(machine, 4_000, id -> new Input.Leave(id, cluster.now.plusSeconds(3)));
    }

    private void forgetEdgesAfter(Duration time) {
        cluster.forgetEdgesAfter = time;
        List.of(a, b, c).forEach(links::restart);
        pass(6_000);
    }

    @Test
    void removalOfAnEdgeWaitsForNoDistantEdge() {
        links.disconnect("y");
        x.update(increment(1));
        pass(500);
        goOffline(x);
        assertThat(c.forget("x")).isInstanceOf(Response.Forgotten.class);
        pass(5_000);
        assertThat(isRetired(x)).isTrue();

        links.connect("y", "c");
        pass(8_000);
        assertThat(y.value(COUNTER)).hasToString("1");
        assertThat(members(y)).isEqualTo(members(a));
        assertThat(y.startOver).isFalse();
    }

    @Test
    void removalOfAnEdgeWaitsForItsSiteAndKeepsItsUpdatesThere() {
        var first = links.add("s1", "shop", "a");
        var second = links.add("s2", "shop", "a");
        links.disconnect("s1");
        links.disconnect("s2");
        first.update(increment(1));
        pass(12_000);
        cluster.cut("s1", "s2");
        a.forget("s1");
        pass(8_000);
        assertThat(members(a).awaitedFor(first.id)).containsExactly(second.id);

        links.connect("s2", "b");
        pass(12_000);
        assertThat(isRetired(first)).isTrue();
        assertThat(a.value(COUNTER)).hasToString("1");
        assertThat(second.startOver).isFalse();
    }

    /// Only the lost hub c has passed the last update of x on, and only to y.
    @Test
    void removalOfAHubWaitsForAllEdgesAndHoldsUpThatOfAnEdge() {
        links.connect("x", "c");
        links.connect("y", "c");
        pass(5_000);
        cluster.isolate("c");
        x.update(increment(1));
        pass(500);
        links.disconnect("x");
        goOffline(y);
        a.forget("x");
        a.forget("c");
        pass(8_000);
        assertThat(members(a).retired()).isEmpty();

        links.connect("y", "b");
        pass(15_000);
        assertThat(members(a).retired()).containsOnlyKeys(c.id, x.id);
        assertThat(List.of(a, b, y)).noneMatch(member -> member.startOver);
        assertThat(a.value(COUNTER)).hasToString("1");
    }

    /// a and c forget each other, and both still count b. But b has followed c.
    @Test
    void edgeOfTheLosingSideStartsOverAlthoughAHubIsOnBothLists() {
        links.connect("x", "a");
        links.connect("y", "b");
        pass(5_000);
        cluster.cut("a", "b");
        cluster.cut("a", "c");
        pass(12_000);
        a.ask(id -> new Input.Forget(id, "c", true));
        c.ask(id -> new Input.Forget(id, "a", true));
        pass(5_000);
        assertThat(members(x).isForgotten(c.id)).isTrue();

        links.connect("x", "c");
        pass(15_000);
        assertThat(x.startOver).as("the removal of a waits for it").isTrue();
        assertThat(List.of(b, c, y)).noneMatch(member -> member.startOver);
    }

    @Test
    void onlyHubsCountForAMajority() {
        links.add("z", "", "a");
        links.disconnect("x");
        links.disconnect("z");
        cluster.isolate("c");
        goOffline(y);
        assertThat(a.forget("c"))
                .as("two of three hubs, without any edge")
                .isInstanceOf(Response.Forgotten.class);

        List.of("x", "y", "z").forEach(edge -> links.connect(edge, "a"));
        cluster.cut("a", "b");
        pass(12_000);
        assertThat(a.forget("b")).asString().contains("more than half of the 2 hubs");
        assertThat(a.ask(id -> new Input.Expel(id, "b", false)))
                .asString()
                .contains("more than half of the 2 hubs");
    }

    @Test
    void edgeNeitherForgetsNorExpels() {
        goOffline(y);
        assertThat(x.forgetByForce("y")).asString().contains("ask a hub");
        assertThat(x.ask(id -> new Input.Expel(id, "y", true))).asString().contains("ask a hub");
    }

    @Test
    void expelledEdgeIsRemovedWithoutItsUnsentUpdates() {
        links.disconnect("y");
        links.disconnect("x");
        x.update(increment(1));
        assertThat(b.ask(id -> new Input.Expel(id, "x", false)))
                .isInstanceOf(Response.Forgotten.class);
        pass(500);
        links.connect("x", "a");
        pass(8_000);

        assertThat(isRetired(x)).isTrue();
        assertThat(a.value(COUNTER)).hasToString("0");
    }

    @Test
    void hubLeavesWhileAnEdgeIsConnectedAndBehind() {
        cluster.cut.add("ax");
        assertThat(leave(a)).isInstanceOf(Response.Left.class);
    }

    @Test
    void lastHubStays() {
        assertThat(leave(c)).isInstanceOf(Response.Left.class);
        assertThat(leave(b)).isInstanceOf(Response.Left.class);
        assertThat(leave(a)).asString().contains("is the last hub");
    }

    @Test
    void edgeLeavesOnlyThroughAHub() {
        var first = links.add("s1", "shop", "a");
        links.add("s2", "shop", "a");
        goOffline(first);
        assertThat(leave(first)).asString().contains("no other hub is heard");

        links.connect("s1", "c");
        links.disconnect("y");
        pass(5_000);
        assertThat(leave(first)).isInstanceOf(Response.Left.class);
        pass(8_000);
        assertThat(isRetired(first)).isTrue();
    }

    @Test
    void absenceIsCountedInRunningTimeAcrossRestarts() {
        forgetEdgesAfter(Duration.ofSeconds(64));
        links.disconnect("x");
        for (var i = 0; i < 2; i++) {
            pass(30_000);
            cluster.now = cluster.now.plus(Duration.ofDays(40)); // no hub runs
            List.of(a, b, c, y).forEach(links::restart);
        }
        pass(15_000);
        assertThat(members(a).remains(x.id)).isTrue();

        pass(50_000);
        assertThat(isRetired(x)).isTrue();
        assertThat(members(a).remains(y.id)).as("it is idle at another hub").isTrue();

        links.connect("x", "b");
        pass(10_000);
        assertThat(x.startOver).isTrue();
    }

    @Test
    void briefVisitAtAnyHubEndsAnAbsence() {
        forgetEdgesAfter(Duration.ofSeconds(48));
        links.disconnect("x");
        for (var i = 0; i < 3; i++) {
            pass(35_000);
            links.connect("x", "c");
            pass(200);
            links.disconnect("x");
        }
        assertThat(members(a).remains(x.id)).isTrue();
    }

    /// Only c hears x, and a, which counts the time, hears only b.
    @Test
    void edgeOfAnUnheardHubIsMissedOnlyWhenItFallsBehind() {
        forgetEdgesAfter(Duration.ofSeconds(16));
        links.connect("x", "c");
        cluster.cut("a", "c");
        pass(20_000);
        var before = b.view.clock();
        pass(10_000);
        assertThat(b.view.clock()).as("an idle cluster writes nothing").isEqualTo(before);

        links.disconnect("x");
        pass(61_000);
        b.update(increment(1));
        pass(30_000);
        assertThat(members(a).isForgotten(x.id)).isTrue();
        assertThat(members(a).remains(y.id)).isTrue();
    }

    @Test
    void neitherAMinorityNorTheTimeForgetsASiteWithSeveralEdges() {
        var first = links.add("s1", "shop", "a");
        links.add("s2", "shop", "a");
        forgetEdgesAfter(Duration.ofSeconds(16));
        links.disconnect("s1");
        links.disconnect("s2");
        cluster.isolate("a"); // it no longer hears of y
        links.connect("x", "b");
        pass(50_000);

        assertThat(members(a).leaving()).isEmpty();
        assertThat(members(b).remains(first.id)).isTrue();
    }
}
