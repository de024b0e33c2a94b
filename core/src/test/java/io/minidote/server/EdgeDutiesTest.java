package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.BoundedCounter;
import io.minidote.crdt.Key;
import io.minidote.limit.Allowance;
import io.minidote.limit.Limit;
import io.minidote.replica.Action;
import io.minidote.replica.Change;
import io.minidote.replica.CopyRule;
import io.minidote.replica.FailoverSettings;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Machine;
import io.minidote.state.Location;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// No wait at a hub depends on an edge, and an edge counts only its own site.
class EdgeDutiesTest extends EdgeScenario {

    private static final Key<BoundedCounter, BoundedCounter.Operation, BoundedCounter.Effect>
            TICKETS = new Key<>(BUCKET, Bytes.of("tickets"), BoundedCounter.TYPE);

    private static final Limit LIMIT =
            new Limit(new Location(BUCKET, Bytes.of("api")), 60, 86_400_000);

    private static void requireCopies(Machine at, int copies) {
        at.step(new Input.RequireCopies(new CopyRule("", copies, 1, Duration.ofSeconds(1))));
    }

    private static Response sell(Machine at, long n) {
        return at.update(new Change<>(TICKETS, new BoundedCounter.Operation.Decrement(n)));
    }

    private static boolean takes(Machine at, long cost) {
        var response = (Response.Updated) at.update(VectorClock.EMPTY, LIMIT.take(cost));
        return ((Allowance) response.result()).allowed();
    }

    /// The link to x stands, but carries nothing.
    private void freezeEdge() {
        cluster.cut("a", "x");
    }

    @Test
    void hubStartsAndDrainsAtOnceBesideAFrozenEdge() {
        freezeEdge();
        a.atStart =
                List.of(
                        new Input.CheckIdentity(Duration.ofSeconds(3)),
                        new Input.CatchUp(FailoverSettings.USUAL));
        links.restart(a);
        a.step(new Input.Connected("x"));
        pass(300);
        assertThat(a.replica.isReadable()).isTrue();
        assertThat(a.update(increment(1))).isInstanceOf(Response.Updated.class);

        assertThat(ask(a, 200, Input.Barrier::new)).isInstanceOf(Response.Covered.class);
        assertThat(ask(a, 200, id -> new Input.Drain(id, cluster.now.plusSeconds(5))))
                .isEqualTo(new Response.Acknowledged(2));
    }

    @Test
    void onlyHubWaitsForNoAbsentEdgeAtItsStart() {
        var single = new EdgeLinks(new Cluster("a"));
        single.add("x", "", "a");
        single.disconnect("x");
        var hub = single.cluster.machine("a");
        hub.restart();
        hub.step(new Input.CheckIdentity(Duration.ofSeconds(3)));

        assertThat(hub.update(increment(1))).isInstanceOf(Response.Updated.class);
    }

    /// Balancers close a connection that is idle for 30 s, and each direction has its own.
    @Test
    void idleUplinkCarriesAMessageEachWayWithinTwentySevenSeconds() {
        pass(30_000);
        var latest = new TreeMap<>(Map.of("ax", cluster.now, "xa", cluster.now));
        var pauses = new ArrayList<Duration>();
        var fate = cluster.fate;
        cluster.fate =
                message -> {
                    var before = latest.replace(message.from() + message.to(), cluster.now);
                    if (before != null) {
                        pauses.add(Duration.between(before, cluster.now));
                    }
                    return fate.apply(message);
                };
        pass(90_000);
        latest.values().forEach(at -> pauses.add(Duration.between(at, cluster.now)));

        assertThat(Collections.max(pauses))
                .isBetween(Duration.ofSeconds(24), Duration.ofSeconds(27));
    }

    @Test
    void offlineEdgeStopsAtOnce() {
        goOffline(x);
        x.update(increment(1));
        assertThat(ask(x, 0, id -> new Input.Drain(id, cluster.now.plusSeconds(5))))
                .isEqualTo(new Response.Acknowledged(0));
    }

    @Test
    void edgeIsNoCopyForAHub() {
        requireCopies(a, 4);
        pass(2_000);
        assertThat(a.update(increment(1))).asString().contains("3 of 4 required nodes");
    }

    @Test
    void edgeCountsTheCopiesAtItsSite() {
        var first = links.add("s1", "shop", "a");
        links.add("s2", "shop", "b");
        requireCopies(first, 3);
        pass(2_000);
        assertThat(first.update(increment(1))).asString().contains("2 of 3 required nodes");

        links.disconnect("s1");
        requireCopies(first, 2);
        pass(2_000);
        var update = Change.all(List.of(increment(1)));
        assertThat(
                        ask(
                                first,
                                200,
                                id ->
                                        new Input.Update(
                                                id,
                                                VectorClock.EMPTY,
                                                cluster.now.plusSeconds(5),
                                                update)))
                .isInstanceOf(Response.Updated.class);
    }

    @Test
    void edgeGetsRightsOfAnotherHubThroughItsUplink() {
        c.update(new Change<>(TICKETS, new BoundedCounter.Operation.Increment(10)));
        pass(500);
        assertThat(sell(x, 8)).isInstanceOf(Response.Refused.class);
        pass(2_500);
        assertThat(sell(x, 8)).isInstanceOf(Response.Updated.class);
    }

    @Test
    void rightsOfALeavingHubGoToHubs() {
        a.update(new Change<>(TICKETS, new BoundedCounter.Operation.Increment(12)));
        assertThat(ask(a, 3_000, id -> new Input.Leave(id, cluster.now.plusSeconds(3))))
                .isInstanceOf(Response.Left.class);
        assertThat(b.view.read(TICKETS).rights()).containsOnlyKeys(b.id, c.id);
    }

    @Test
    void rightsOfADestroyedEdgeAreInheritedWhileAnotherIsAbsent() {
        var y = links.add("y", "", "b");
        y.update(new Change<>(TICKETS, new BoundedCounter.Operation.Increment(12)));
        pass(500);
        links.disconnect("x");
        goOffline(y);
        a.ask(id -> new Input.Forget(id, "y", false, true));
        pass(8_000);
        assertThat(b.view.read(TICKETS).rights()).containsOnlyKeys(a.id, b.id, c.id);
    }

    @Test
    void hubsDivideALimitAmongThemselvesAlsoWithANewHub() {
        goOffline(x);
        cluster.wipe("d", 70);
        links.introduce("d");
        pass(10_000);
        assertThat(takes(x, 1)).isFalse();
        for (var hub : List.of("a", "b", "c", "d")) {
            assertThat(takes(cluster.machine(hub), 15)).as(hub).isTrue();
        }
    }

    @Test
    void edgeBorrowsRightsOfALimit() {
        assertThat(takes(x, 5)).isFalse();
        pass(500);
        assertThat(takes(x, 5)).isTrue();
    }

    @Test
    void hubsAloneAreAMajorityThatContradictsAnEdge() {
        links.add("y", "", "b");
        links.add("z", "", "b");
        links.add("w", "", "b");
        a.update(increment(1));
        pass(1_000);
        x.step(new Input.Capture());
        x.saved =
                ComparisonTest.altered(
                        x.saved, objects -> objects.put(COUNTER, COUNTER.type().empty()));
        links.restart(x);
        pass(5_000);

        assertThat(ask(x, 3_000, Input.Verify::new)).isInstanceOf(Response.Inspected.class);
        assertThat(status(x).comparison().latest().orElseThrow().differences()).isNotEmpty();
        assertThat(status(a).comparison().latest()).as("an edge tells no findings").isEmpty();

        assertThat(ask(a, 3_000, Input.Verify::new)).isInstanceOf(Response.Inspected.class);
        assertThat(status(a).comparison().contradicted()).containsExactly(x.id);
    }

    @Test
    void donorKeepsTheTransfersOfAbsentEdgesForADayAndServesAHubMeanwhile() {
        cluster.chunkBytes = 100;
        fill(a, "k");
        var routes = cluster.fate;
        cluster.fate =
                message ->
                        message.content() instanceof PeerMessage.State state && state.index() > 20
                                ? List.of()
                                : routes.apply(message);
        var y = links.add("y", "", "a");
        links.disconnect("y");
        links.add("z", "", "a");
        links.disconnect("z");
        cluster.fate = routes;

        cluster.wipe("d", 70);
        cluster.cut("d", "b");
        cluster.cut("d", "c");
        links.introduce("d");
        pass(4_000);
        assertThat(cluster.machine("d").replica.serves()).isTrue();

        cluster.pass(Duration.ofHours(23).toMillis());
        links.connect("y", "a");
        pass(10_000);
        assertThat(y.replica.serves()).isTrue();
        assertThat(status(y).states().failures()).isZero();
        assertThat(actions(a, Action.WriteState.class))
                .as("b, c, x, y, z and d")
                .hasSizeLessThanOrEqualTo(6);

        assertThat(status(a).states().giving()).hasSize(1);
        cluster.pass(Duration.ofHours(2).toMillis());
        assertThat(status(a).states().giving()).isEmpty();
    }
}
