package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.ExchangeLimits;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Role;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.membership.Release;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.server.Cluster.Machine;
import io.minidote.server.life.Obstacle;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Only hubs found a cluster and admit its members.
class EdgeAdmissionTest extends EdgeScenario {

    private static String progress(Machine machine) {
        return machine.replica.status().progress();
    }

    private static EdgeLinks announcing(Release ofFounder) {
        var cluster = new Cluster("a", "b");
        cluster.releases.put("a", ofFounder);
        cluster.releases.put("b", Release.ANNOUNCED);
        cluster.releases.put("x", Release.ANNOUNCED);
        cluster.machines.values().forEach(Machine::restart);
        return new EdgeLinks(cluster);
    }

    @Test
    void roleAndSiteOutlastASnapshotAndTheRetirement() {
        var s = links.add("s", "shop", "b");
        goOffline(x);
        a.forget("x");
        pass(8_000);
        c.prune();

        assertThat(members(c).role(s.id)).isEqualTo(Role.edge("shop"));
        assertThat(members(c).hubs()).containsExactly(a.id, b.id, c.id);
        assertThat(members(c).isOrWasEdge(x.id)).isTrue();
        assertThat(members(c)).isEqualTo(members(a));
        assertThat(c.replica.status().upgrade().sites().of(s.id)).isEqualTo("shop");
    }

    @Test
    void edgeFoundsNoClusterAndAdmitsNoNeighbour() {
        var first = links.add("s1", "shop", "a");
        cluster.roles.put("s2", Role.edge("shop"));
        cluster.wipe("s2", 50);
        links.introduce("s2");
        var second = cluster.machine("s2");
        second.step(new Input.FoundCluster());
        pass(8_000);

        assertThat(progress(second)).contains("waiting for a hub");
        assertThat(second.log).isEmpty();
        assertThat(members(first).contains(second.id)).isFalse();
    }

    @Test
    void edgeWithALowerLimitOfTransactionsIsRefused() {
        var hubs = announcing(Release.ANNOUNCED);
        var usual = ExchangeLimits.DEFAULT;
        hubs.cluster.limits =
                new ExchangeLimits(
                        4_096,
                        usual.unannouncedBytes(),
                        usual.waitingBytes(),
                        usual.windowBytes(),
                        usual.tailBytes(),
                        usual.messageBytes(),
                        usual.transfers(),
                        usual.reportEvery(),
                        usual.helloEvery(),
                        usual.retryAfter());

        assertThat(progress(hubs.add("x", "", "a")))
                .contains("limit.transaction is 4096 bytes at this edge");
    }

    @Test
    void copyOfAnEdgeWaitsUntilTheHubHasItsUpdates() {
        goOffline(x);
        x.update(increment(1));
        cluster.roles.put("copy", Role.edge(""));
        var copy = new ReplicaId("copy", 1);
        var ask = new PeerMessage.AskToJoin(x.view.clock(), Role.edge(""));
        var request = new Input.Received(new Envelope(copy, members(a).cluster(), ask));
        a.wanted.clear();
        a.step(request);
        assertThat(members(a).contains(copy)).isFalse();
        assertThat(actions(a, Action.Send.class).toString())
                .contains("updates of the edge " + x.id, "keep the data directory");

        links.connect("x", "a");
        pass(3_000);
        a.step(request);
        assertThat(members(a).contains(copy)).isTrue();
    }

    @Test
    void fullClusterAdmitsNoFurtherEdge() {
        for (var i = members(a).members().size(); i < 100; i++) {
            cluster.roles.put("e" + i, Role.edge(""));
            var ask = new PeerMessage.AskToJoin(VectorClock.EMPTY, Role.edge(""));
            a.step(
                    new Input.Received(
                            new Envelope(new ReplicaId("e" + i, 1), members(a).cluster(), ask)));
        }
        var late = links.add("late", "", "a");
        assertThat(progress(late)).contains("the cluster has 100 members");
        assertThat(members(a).members()).hasSize(100);

        a.forget("e99");
        pass(5_000);
        assertThat(late.replica.serves()).isTrue();
        assertThat(links.add("e99", "", "a").replica.serves()).as("a returning edge").isTrue();
    }

    @Test
    void hubsThatAllLostTheirIdsContinueWithoutTheEdge() {
        links.disconnect("x");
        for (var hub : List.of(a, b, c)) {
            hub.restartAs(new ReplicaId(hub.id.name(), 70));
        }
        cluster.introduce("a", "b", "c");
        pass(10_000);
        assertThat(progress(a)).startsWith("waiting up to 90 s for an edge");
        pass(85_000);

        assertThat(List.of(a, b, c)).allMatch(hub -> hub.replica.serves());
    }

    @Test
    void hubsThatAllLostStableUpdatesFetchThemFromAnEdge() {
        var hubs = List.of(a, b, c);
        var kept = hubs.stream().map(hub -> hub.log.size()).toList();
        var reports = hubs.stream().map(hub -> hub.reports).toList();
        b.update(increment(1));
        x.update(increment(2));
        pass(3_000);
        assertThat(x.replica.status().stable()).isEqualTo(x.view.clock());
        links.disconnect("x");
        for (var i = 0; i < hubs.size(); i++) {
            var hub = hubs.get(i);
            hub.log.subList(kept.get(i), hub.log.size()).clear();
            hub.reports = reports.get(i);
            hub.restartAs(new ReplicaId(hub.id.name(), 70));
        }
        cluster.introduce("a", "b", "c");
        pass(55_000);
        assertThat(hubs)
                .filteredOn(hub -> hub.replica.permits().has(Obstacle.AWAITS_EDGE))
                .containsExactly(a);
        links.connect("x", "a");
        pass(15_000);

        assertThat(x.startOver).isFalse();
        assertThat(hubs).allMatch(hub -> hub.replica.serves());
        assertThat(List.of(a, b, c, x))
                .allSatisfy(it -> assertThat(it.value(COUNTER)).hasToString("3"));
    }

    @Test
    void emptyHubDoesNotJoinThroughAnEdge() {
        cluster.isolate("a");
        cluster.wipe("a", 70);
        links.connect("x", "a");
        pass(8_000);

        assertThat(cluster.machine("a").replica.status().cluster()).isZero();
        assertThat(progress(cluster.machine("a"))).isEqualTo("waiting to hear from b, c");
    }

    @Test
    void replicaThatWasAdmittedWithAnotherRoleIsRenewed() {
        cluster.roles.put("y", Role.edge(""));
        cluster.wipe("y", 50);
        var y = cluster.machine("y");
        y.holdFiles = true;
        links.connect("y", "a");
        pass(2_000);
        assertThat(members(a).isEdge(y.id)).isTrue();

        y.holdFiles = false;
        cluster.roles.remove("y");
        links.restart(y);
        pass(15_000);
        assertThat(y.renew).isTrue();
    }
}
