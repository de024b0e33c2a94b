package io.minidote.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.sim.checker.Checkers;
import io.minidote.sim.random.Chance;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Many empty nodes start at once, and all want the state of the one that founds the cluster.
@Tag("slow")
class ManyMembersTest {

    private static final int NODES = 20;
    private static final long SECOND = 1_000_000;

    @Test
    void eachGetsTheStateAsSoonAsThereIsRoom() {
        var chance = new Chance(1);
        var run = new Run(Checkers.all(), Setup.PLAIN);
        run.isCalm = true; // otherwise a disk may be filled during its merge
        var network = new Network(run, chance.split(), chance.split(), Subject::real);
        var nodes = new Nodes(NODES, run, network, chance.split(), Subject::real);
        nodes.forEach(node -> run.agenda.in(0, node::start));
        while (run.agenda.micros() < SECOND
                && !nodes.stream().allMatch(ManyMembersTest::knowsAll)) {
            run.agenda.next();
        }
        assertThat(run.agenda.micros()).isLessThan(SECOND / 2);
    }

    private static boolean knowsAll(SimulatedNode node) {
        return node.published().membership().members().size() == NODES;
    }
}
