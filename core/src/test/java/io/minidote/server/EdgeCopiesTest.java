package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Machine;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Edges and hubs that start on an earlier copy of their disks.
class EdgeCopiesTest extends EdgeScenario {

    private void start(Machine machine) {
        machine.atStart = List.of(new Input.CheckIdentity(Duration.ofSeconds(3)));
        links.restart(machine);
    }

    /// Copies the disk, and returns the action that restores it.
    private Runnable image(Machine machine) {
        start(machine);
        pass(5_000);
        var log = List.copyOf(machine.log);
        return () -> {
            machine.log.clear();
            machine.log.addAll(log);
            machine.synced = machine.logFrom + log.size();
            start(machine);
        };
    }

    private static long ownEvents(Machine machine) {
        return machine.view.clock().get(machine.id);
    }

    @Test
    void edgeServesWithoutALinkAndSendsItsUpdatesLater() {
        links.disconnect("x");
        start(x);
        assertThat(x.replica.isReadable()).isTrue();
        pass(3_100);
        assertThat(x.update(add("sale"))).isInstanceOf(Response.Updated.class);

        links.connect("x", "b");
        pass(3_000);
        assertThat(c.view.read(SET).value()).containsExactly(Bytes.of("sale"));
        assertThat(x.renew || x.startOver).isFalse();
    }

    @Test
    void restoredEdgeServesWithholdsAndStartsOverAtTheFork() {
        var restore = image(x);
        var common = ownEvents(x);
        x.update(add("original"));
        pass(1_000);
        links.disconnect("x");
        restore.run();
        pass(3_100);
        for (var i = 0; i < 3; i++) {
            assertThat(x.update(add("copy " + i))).isInstanceOf(Response.Updated.class);
        }

        links.connect("x", "b");
        pass(8_000);
        assertThat(actions(x, Action.StartOver.class))
                .extracting(Action.StartOver::common)
                .containsExactly(OptionalLong.of(common));
        assertThat(b.view.read(SET).value()).containsExactly(Bytes.of("original"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void restoredEdgeEndsAtAHubThatHasJoinedSinceTheImage(boolean writes) {
        var restore = image(x);
        x.update(add("original"));
        pass(1_000);
        links.disconnect("x");
        cluster.wipe("d", 9);
        links.introduce("d");
        pass(5_000);
        assertThat(cluster.machine("d").replica.serves()).isTrue();
        restore.run();
        if (writes) {
            pass(3_100);
            assertThat(x.update(add("copy"))).isInstanceOf(Response.Updated.class);
        }

        links.connect("x", "d");
        pass(8_000);
        assertThat(writes ? x.startOver : x.renew).isTrue();
        assertThat(a.view.read(SET).value()).containsExactly(Bytes.of("original"));
    }

    @Test
    void copyThatANeighbourHasNoticedServesUntilItHasAHub() {
        var first = links.add("s1", "shop", "a");
        var second = links.add("s2", "shop", "a");
        var restore = image(first);
        var common = ownEvents(first);
        links.disconnect("s1");
        links.disconnect("s2");
        first.update(add("original"));
        pass(1_000);
        restore.run();
        pass(15_000);
        assertThat(first.update(add("copy"))).isInstanceOf(Response.Updated.class);
        pass(15_000);
        assertThat(first.renew || first.startOver).isFalse();

        links.connect("s1", "a"); // it has never heard of the original's update
        pass(5_000);
        assertThat(actions(first, Action.StartOver.class))
                .extracting(Action.StartOver::common)
                .containsExactly(OptionalLong.of(common));
        assertThat(a.view.read(SET).value()).isEmpty();
        assertThat(second.view.read(SET).value()).containsExactly(Bytes.of("original"));
    }

    /// The neighbour has no event of the copy, but knows of updates that the copy has lost.
    @ParameterizedTest
    @EnumSource
    void copySendsNothingToANeighbourWhoseComparisonFollowsItsGreeting(Comparison comparison) {
        var first = links.add("s1", "shop", "a");
        var second = links.add("s2", "shop", "a");
        pass(5_000);
        var log = List.copyOf(first.log);
        for (var i = 0; i < 5; i++) {
            a.update(add("received " + i));
        }
        pass(5_000);
        links.disconnect("s2");
        cluster.cut("s1", "s2");
        second.step(new Input.Disconnected("s1"));
        first.step(new Input.Disconnected("s2"));
        first.update(add("original"));
        pass(2_000);
        links.disconnect("s1");
        first.log.clear();
        first.log.addAll(log);
        first.synced = first.logFrom + log.size();
        first.reports = new TreeMap<>();
        start(first);
        pass(4_000);
        assertThat(first.update(add("copy"))).isInstanceOf(Response.Updated.class);
        pass(100);

        cluster.heal("s1", "s2");
        if (comparison == Comparison.LOST_ONCE) {
            loseFirstComparisonOf("s2");
        } else if (comparison == Comparison.AFTER_A_REPORT) {
            second.update(add("of the neighbour"));
            var question = new PeerMessage.AskForReport(second.view.clock());
            second.step(
                    new Input.Received(new Envelope(first.id, members(first).cluster(), question)));
            cluster.deliverAll();
        }
        cluster.introduce("s1", "s2");
        pass(8_000);
        assertThat(second.view.clock().get(first.id)).isZero();
    }

    enum Comparison {
        BEFORE_A_REPORT,
        AFTER_A_REPORT,
        LOST_ONCE
    }

    private void loseFirstComparisonOf(String sender) {
        var usual = cluster.fate;
        cluster.fate =
                message -> {
                    if (message.from().equals(sender)
                            && message.content() instanceof PeerMessage.RunsKnown) {
                        cluster.fate = usual;
                        return List.of();
                    }
                    return usual.apply(message);
                };
    }

    @Test
    void restoredOnlyHubForgetsTheEdgeThatKnowsTheOriginal() {
        var single = new EdgeLinks(new Cluster("a"));
        var hub = single.cluster.machine("a");
        var edge = single.add("x", "", "a");
        hub.atStart = List.of(new Input.CheckIdentity(Duration.ofSeconds(3)));
        single.restart(hub);
        single.pass(5_000);
        hub.update(add("original"));
        single.pass(1_000);
        single.disconnect("x");
        hub.log.removeLast();
        hub.synced--;
        single.restart(hub);
        hub.update(add("copy"));

        single.connect("x", "a");
        single.pass(45_000);
        assertThat(hub.replica.serves()).isTrue();
        assertThat(members(hub).isForgotten(edge.id)).isTrue();
        assertThat(edge.startOver).isTrue();
    }
}
