package io.minidote.server.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.broadcast.ExchangeLimits;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.PeerMessage.Phase;
import io.minidote.broadcast.Role;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.membership.Membership;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// The table at the hub `a`. A greeting takes a second.
class PeersTest {

    private static final ReplicaId A = new ReplicaId("a", 1);
    private static final ReplicaId HUB = new ReplicaId("b", 2);
    private static final ReplicaId EDGE = new ReplicaId("e", 3);
    private static final ReplicaId NEIGHBOUR = new ReplicaId("f", 4);
    private static final Role SHOP = Role.edge("shop");

    private final Membership members =
            Membership.NONE
                    .founded(7, A)
                    .joined(HUB, A)
                    .joined(EDGE, A)
                    .withRole(EDGE, SHOP)
                    .joined(NEIGHBOUR, A)
                    .withRole(NEIGHBOUR, SHOP);
    private final Peers peers =
            new Peers(A, Role.HUB, ExchangeLimits.DEFAULT, () -> members, NoInflow.INSTANCE);
    private final List<String> lost = new ArrayList<>();
    private int second;

    private void visit(ReplicaId from, ReplicaId... hears) {
        peers.pass(Instant.ofEpochSecond(second));
        peers.opened(from.name());
        peers.heard(from);
        var hello =
                new PeerMessage.Hello(
                        Phase.COMPLETE,
                        List.of(),
                        VectorClock.EMPTY,
                        Optional.empty(),
                        members.role(from));
        peers.greeted(new Greeted(from, 7, hello));
        peers.exchanged(from);
        peers.answered(from);
        peers.reported(from, new TreeSet<>(List.of(hears)));
    }

    private void passTo(int last) {
        while (second < last) {
            peers.pass(Instant.ofEpochSecond(++second));
            peers.uplinks()
                    .check(name -> {
                        lost.add(name);
                        peers.lost(name);
                    });
        }
    }

    /// The answers that end with the limits `LATE`, `UNREACHABLE` and `ABSENT`.
    private List<Boolean> answers(ReplicaId peer) {
        assertThat(peers.isComplete(peer) && !peers.hears(peer)).isFalse();
        return List.of(peers.reporting().contains(peer), peers.reaches(peer), peers.hears(peer));
    }

    @Test
    void aSilentHubPassesTheLimitsInTurn() {
        visit(HUB);
        passTo(1);
        assertThat(answers(HUB)).containsExactly(true, true, true);
        passTo(2);
        assertThat(answers(HUB)).containsExactly(false, true, true);
        assertThat(peers.availability().answering()).containsExactly(HUB);
        passTo(3);
        assertThat(answers(HUB)).containsExactly(false, false, true);
        assertThat(peers.availability().answering()).isEmpty();
        passTo(4);
        assertThat(peers.isComplete(HUB)).isTrue();
        assertThat(peers.hearsMajority()).isTrue();
        passTo(5);
        assertThat(answers(HUB)).containsExactly(false, false, false);
        assertThat(peers.hearsMajority()).isFalse();
        assertThat(peers.connected()).containsExactly("b");
    }

    @Test
    void anEdgeCountsNoHubBeforeItsJoin() {
        var self = new ReplicaId("g", 5);
        var joining =
                new Peers(self, SHOP, ExchangeLimits.DEFAULT, () -> members, NoInflow.INSTANCE);

        assertThat(joining.counts(HUB)).isFalse();
        assertThat(joining.countedMembers()).isEmpty();
    }

    @Test
    void theConnectionOfAQuietEdgeVouchesForItAndForItsReport() {
        visit(EDGE, NEIGHBOUR);
        passTo(89);
        assertThat(answers(EDGE)).containsExactly(true, true, true);
        assertThat(peers.isComplete(EDGE)).isTrue();
        assertThat(peers.signOfLife(NEIGHBOUR)).get().asString().contains("was heard by " + EDGE);
        assertThat(lost).isEmpty();
        passTo(90);
        assertThat(lost).containsExactly("e");
        assertThat(answers(EDGE)).containsExactly(false, false, true);
        passTo(94);
        assertThat(peers.isAlive(EDGE)).isFalse();
        assertThat(peers.isAlive(NEIGHBOUR)).isFalse();
    }

    @Test
    void theSilenceOfAQuietEdgeBeginsWithTheEndOfItsConnection() {
        visit(EDGE, NEIGHBOUR);
        passTo(40);
        peers.closed("e");
        peers.lost("e");
        passTo(44);
        assertThat(peers.isAlive(EDGE)).isTrue();
        assertThat(peers.isAlive(NEIGHBOUR)).isTrue();
        passTo(45);
        assertThat(peers.isAlive(EDGE)).isFalse();
        assertThat(peers.isAlive(NEIGHBOUR)).isFalse();
        assertThat(peers.visitedAgo(EDGE)).contains(Duration.ofSeconds(45));
        assertThat(peers.nodesInTouch()).isEmpty();
    }

    @Test
    void aSuccessorEndsTheQuietPaceOfItsName() {
        visit(EDGE);
        passTo(40);
        var successor = new ReplicaId("e", 99);
        peers.heard(successor);
        peers.exchanged(successor);
        peers.answered(successor);
        assertThat(peers.reaches(EDGE)).isFalse();
        assertThat(peers.signOfLifeBeside(EDGE, successor)).isEmpty();
        passTo(41);
        peers.heard(EDGE);
        assertThat(peers.signOfLifeBeside(EDGE, successor)).isPresent();
    }

    @Test
    void inventedReplicasAreLimitedAndLapse() {
        peers.pass(Instant.EPOCH);
        for (var i = 0; i < 2_000; i++) {
            peers.heard(new ReplicaId("x" + i, 1));
        }
        assertThat(peers.heard()).hasSize(1_024);
        passTo(5);
        visit(HUB);
        assertThat(peers.heard()).containsExactly(HUB);
    }
}
