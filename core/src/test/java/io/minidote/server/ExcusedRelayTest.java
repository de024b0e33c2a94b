package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.ReplicaId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// An excused member receives events of a leaving one from a member that is then forgotten, too.
class ExcusedRelayTest extends RemovalScenario {

    private static final ReplicaId B = new ReplicaId("b", 2);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theOthersAcceptTheEventsThatItsReportDependsOn(boolean reportsUnasked) {
        var cluster = Cluster.running("a", "b", "c");
        var a = cluster.machine("a");
        cluster.isolate("a");
        cluster.machine("b").update(increment(7));
        cluster.settle();
        cluster.isolate("b");
        forceOut(a, "b");
        cluster.settle();

        cluster.wipe("b", 22);
        var joiner = cluster.machine("b");
        cluster.heal("a", "b");
        runUntil(cluster, () -> membership(joiner).remains(joiner.id));
        assertThat(membership(joiner).excused(joiner.id)).containsExactly(B);
        cluster.cut("a", "b");
        cluster.heal("b", "c");
        runUntil(cluster, () -> joiner.view.clock().get(B) > a.view.clock().get(B));
        if (reportsUnasked) {
            cluster.settle();
        }
        assertThat(membership(joiner).hasSay(joiner.id, B)).isEqualTo(reportsUnasked);

        cluster.cutOff("c");
        forceOut(a, "c");
        cluster.heal("a", "b");

        assertGoesOnWithout(cluster, B, C);
        assertThat(a.value(COUNTER)).isEqualTo(7L);
    }
}
