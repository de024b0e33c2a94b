package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Asked;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A replica that lacks what is pruned everywhere gets it as a state, and merges it.
class PrunedLogTest extends TransferScenario {

    @Test
    void whatWasPrunedComesAsState() {
        var cluster = behind();
        heal(cluster);
        assertThat(adopted(cluster.machine("b"))).isTrue();
        assertThat(adopted(cluster.machine("a"))).isFalse();
        assertConverged(cluster);
    }

    @Test
    void aCompleteReplicaServesWhileItCatchesUp() {
        var cluster = behind();
        var b = cluster.machine("b");
        after(cluster, 20, () -> cluster.cut("a", "b"));
        mend(cluster);
        cluster.pass(100);
        assertThat(b.update(increment(1))).isInstanceOf(Response.Updated.class);
        b.step(new Input.Inspect(new Asked("how far")));
        assertThat(((Response.Inspected) b.answer("how far")).status().progress())
                .matches("catching up: [1-9]\\d % of a's state .*");
    }

    @Test
    void bothSidesHavePrunedWhatTheOtherLacks() {
        var cluster = behind();
        fill(cluster.machine("b"), "b");
        cluster.machine("b").update(increment(10), add("of b"));
        cluster.machine("b").prune();
        heal(cluster);
        assertThat(cluster.machine("a").value(COUNTER)).isEqualTo(11L);
        assertThat(cluster.machine("a").value(SET)).hasToString("[of a, of b]");
        assertConverged(cluster);
    }

    @Test
    void twoWhoseJoinsWerePrunedServeEachOtherThoughNeitherKnowsTheOthersJoin() {
        var cluster = Cluster.running("a", "b", "c", "d");
        for (var one : List.of("a", "c")) {
            cluster.cut(one, "b");
            cluster.cut(one, "d");
        }
        cluster.wipe("c", 77);
        cluster.wipe("d", 78);
        cluster.settle();
        cluster.machine("a").update(increment(1));
        cluster.machine("b").update(increment(10));
        cluster.settle();
        cluster.pruneAll();
        cluster.heal("c", "d");
        cluster.settle();
        assertThat(cluster.machine("c").value(COUNTER)).isEqualTo(11L);
        assertThat(cluster.machine("d").value(COUNTER)).isEqualTo(11L);
        heal(cluster);
        assertConverged(cluster);
    }

    @Test
    void whatOneSideRemovedStaysRemovedAndWhatTheOtherAddedAgainStays() {
        var cluster = Cluster.running("a", "b");
        cluster.machine("a").update(add("x"), add("y"), add("z"));
        cluster.settle();
        cluster.cut("a", "b");
        cluster.machine("a").update(remove("x"), remove("y"));
        cluster.machine("b").update(add("y"), remove("z"));
        cluster.pruneAll();
        heal(cluster);
        assertThat(cluster.machine("a").value(SET)).hasToString("[y]");
        assertConverged(cluster);
    }

    /// a and c never meet; what each pruned reaches the other in b's state.
    @Test
    void whatWasPrunedAlsoTravelsThroughAThirdReplica() {
        var cluster = Cluster.running("a", "b", "c");
        cluster.cut("a", "c");
        cluster.cut("b", "c");
        fill(cluster.machine("a"), "a");
        fill(cluster.machine("c"), "c");
        cluster.settle();
        cluster.pruneAll();
        mend(cluster);
        cluster.cut("a", "c");
        cluster.settle();
        assertConverged(cluster);
        assertThat(cluster.machine("a").view.objects().size(BUCKET)).isEqualTo(400);
    }

    @Test
    void aReplicaBehindSeveralPrunedLogsFetchesOneState() {
        var cluster = Cluster.running("a", "b", "c");
        cluster.cut("a", "c");
        cluster.cut("b", "c");
        fill(cluster.machine("a"), "a");
        fill(cluster.machine("b"), "b");
        cluster.settle();
        cluster.pruneAll();
        heal(cluster);
        assertThat(cluster.machine("c").wanted)
                .filteredOn(Action.Adopt.class::isInstance)
                .hasSize(2); // its bootstrap was the first
        assertConverged(cluster);
    }

    @Test
    void aStateWithoutNewsIsNotMerged() {
        var cluster = Cluster.running("a", "b");
        cluster.machine("a").update(increment(1));
        cluster.settle();
        cluster.pruneAll();
        var b = cluster.machine("b");
        b.wanted.clear();
        b.step(
                new Input.Received(
                        new Envelope(
                                cluster.machine("a").id,
                                0xC1,
                                new PeerMessage.Pruned(new ReplicaId("a", 1), 2))));
        cluster.settle();
        assertThat(adopted(b)).isFalse();
    }
}
