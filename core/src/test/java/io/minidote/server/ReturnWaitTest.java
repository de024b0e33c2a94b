package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.PeerCodec;
import io.minidote.membership.Release;
import io.minidote.membership.Upgrade;
import io.minidote.replica.Action;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Machine;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// b and c reach only a. c is forgotten, and returns while b is away.
class ReturnWaitTest extends RemovalScenario {

    private final Cluster cluster = new Cluster("a", "b", "c");
    private final Machine a = cluster.machine("a");
    private final Machine c = cluster.machine("c");

    @BeforeEach
    void announceReleases() {
        for (var machine : cluster.machines.values()) {
            cluster.releases.put(machine.id.name(), Release.ANNOUNCED);
            machine.restart();
        }
        cluster.settle();
    }

    private void forgetWhileAnotherIsAway(boolean writes) {
        cluster.isolate("b");
        cluster.cutOff("c");
        if (writes) {
            c.update(increment(7));
        }
        forceOut(a, "c");
        cluster.heal("a", "c");
        cluster.settle();
    }

    private static Optional<String> obstacle(Machine machine) {
        var obstacle = Optional.<String>empty();
        for (var action : machine.wanted) {
            if (action instanceof Action.Returning returning) {
                obstacle = returning.obstacle();
            }
        }
        return obstacle;
    }

    /// The successor of c, after its join.
    private Machine successor() {
        var ending =
                c.wanted.stream()
                        .filter(Action.StartOver.class::isInstance)
                        .map(Action.StartOver.class::cast)
                        .findFirst()
                        .orElseThrow();
        return successor(ending.writes());
    }

    private Machine successor(Optional<VectorClock> writes) {
        cluster.wipe("c", 60);
        var next = cluster.machine("c");
        next.atStart = List.of(new Input.Reissuing(writes));
        next.restart();
        runUntil(cluster, () -> next.replica.serves());
        return next;
    }

    @Test
    void theForgottenReplicaServesItsWritesUntilItsRemovalIsComplete() {
        forgetWhileAnotherIsAway(true);
        assertThat(c.startOver).isFalse();
        assertThat(obstacle(c)).get().asString().contains("was forgotten");
        assertThat(c.update(increment(1))).isInstanceOf(Response.Updated.class);

        c.restart();
        cluster.settle();
        assertThat(c.startOver).isFalse();
        assertThat(c.value(COUNTER)).isEqualTo(8L);

        cluster.heal("a", "b");
        runUntil(cluster, () -> c.startOver);
        assertThat(membership(a).retired()).containsKey(C);
    }

    @Test
    void theWaitLapsesWhileTheReplicaIsCutOffAgain() {
        forgetWhileAnotherIsAway(true);
        cluster.cutOff("c");
        assertThat(c.startOver).isFalse();
        assertThat(obstacle(c)).isEmpty();
        cluster.heal("a", "c");
        cluster.settle();
        assertThat(c.startOver).isFalse();
        assertThat(obstacle(c)).isPresent();
    }

    @Test
    void withoutUnsharedWritesNeitherReplicaWaits() {
        cluster.isolate("c");
        c.atStart = List.of(new Input.CheckIdentity(Duration.ofSeconds(1)));
        c.restart();
        forgetWhileAnotherIsAway(false);
        assertThat(c.view.clock().get(C)).isGreaterThan(a.view.clock().get(C));
        assertThat(c.startOver).isTrue();

        var next = successor();
        assertThat(next.replica.isReadable()).isTrue();
        assertThat(obstacle(next)).isEmpty();
    }

    @Test
    void theSuccessorLoadsUntilAllIsReissued() {
        forgetWhileAnotherIsAway(true);
        cluster.heal("a", "b");
        runUntil(cluster, () -> c.startOver);
        var next = successor();
        assertThat(next.update(increment(1))).isInstanceOf(Response.Loading.class);
        cluster.pass(7_000);
        cluster.settle();
        assertThat(next.update(increment(1))).isInstanceOf(Response.Loading.class);
        assertThat(next.ask(id -> new Input.Commit(id, 1, Change.all(List.of(increment(1))))))
                .isInstanceOf(Response.Loading.class);
        assertThat(next.ask(id -> new Input.Leave(id, cluster.now.plusSeconds(1))))
                .isInstanceOf(Response.Loading.class);

        next.step(new Input.AllReissued());
        assertThat(next.update(increment(1))).isInstanceOf(Response.Updated.class);
        assertThat(obstacle(next)).isEmpty();
    }

    @Test
    void aSuccessorThatWaitsNamesItsObstacleAndLetsTheOperatorRemoveIt() {
        cluster.fate =
                message ->
                        message.content() instanceof PeerMessage.Removal
                                ? List.of()
                                : List.of(message);
        forgetWhileAnotherIsAway(true);
        assertThat(c.startOver).isTrue();

        var next = successor();
        next.step(new Input.ReissueWaits(Optional.of("the removal of c")));
        cluster.settle();
        assertThat(next.update(increment(1)))
                .isEqualTo(
                        new Response.Loading(
                                "repeating the writes of an earlier replica, which wait for the removal of c"));

        forceOut(next, "b");
        runUntil(cluster, () -> membership(next).retired().containsKey(C));
    }

    @Test
    void aReplicaThatNoMemberWouldAdmitKeepsItsData() {
        cluster.fate = message -> List.of(requiringALaterLevel(message));
        forgetWhileAnotherIsAway(true);
        cluster.heal("a", "b");
        cluster.settle();
        assertThat(membership(a).retired()).containsKey(C);
        assertThat(c.startOver).isFalse();
        assertThat(obstacle(c)).get().asString().contains("must be upgraded");
    }

    private Cluster.Message requiringALaterLevel(Cluster.Message message) {
        if (!(message.content() instanceof PeerMessage.Removal(var of, var isOpen, _, var has))) {
            return message;
        }
        var later = new PeerMessage.Removal(of, isOpen, Upgrade.LEVEL + 1, has);
        var envelope = new Envelope(a.id, message.envelope().cluster(), later);
        return new Cluster.Message(message.from(), message.to(), PeerCodec.write(envelope));
    }

    @Test
    void aReplicaDoesNotWaitForAnEarlierOneOfItsNode() {
        var second = new ReplicaId("c", 50);
        cluster.isolate("b");
        c.restartAs(second);
        runUntil(cluster, () -> membership(a).contains(second) && c.replica.serves());
        cluster.cutOff("c");
        assertThat(membership(a).remaining()).contains(C);
        c.update(increment(7));
        forceOut(a, second.toString());
        cluster.heal("a", "c");
        runUntil(cluster, () -> c.startOver);
    }
}
