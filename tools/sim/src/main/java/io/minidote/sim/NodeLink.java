package io.minidote.sim;

import io.minidote.replica.Input;
import io.minidote.sim.options.Feature;
import io.minidote.sim.random.Chance;
import io.minidote.sim.tally.Count;
import java.util.List;

/// The knowledge of a node's link about processes, in runs with [Feature#LINK_REPORTS].
final class NodeLink {

    /// Peers notice within this time that a process is silent.
    private static final long SILENCE_MICROS = 300_000;

    /// The longest time in which the link makes the connections of a start.
    private static final long CONNECTING_MICROS = 100_000;

    private final SimulatedNode node;
    private final Nodes nodes;
    private final Run run;
    private final Chance chance;

    private long nameInUseUntil;

    NodeLink(SimulatedNode node, Nodes nodes, Run run, long salt) {
        this.node = node;
        this.nodes = nodes;
        this.run = run;
        chance = Feature.LINK_REPORTS.chance(salt);
    }

    /// After a power loss the peers still hold the connections of the earlier process.
    void lostPower() {
        if (run.has(Feature.LINK_REPORTS)) {
            nameInUseUntil = run.agenda.micros() + chance.between(0, SILENCE_MICROS);
        }
    }

    /// Whether the members hear another node under this name.
    boolean isNameInUse() {
        var isInUse = run.agenda.micros() < nameInUseUntil;
        run.tally.add(Count.NAME_IN_USE, isInUse ? 1 : 0);
        return isInUse;
    }

    /// Whether the port of a peer refuses connections.
    boolean isDown(String peer) {
        var isDown =
                run.has(Feature.LINK_REPORTS)
                        && nodes.stream().anyMatch(it -> it.name().equals(peer) && !it.isUp())
                        && node.network().works(node.name(), peer);
        run.tally.add(Count.DONOR_DOWN, isDown ? 1 : 0);
        return isDown;
    }

    /// Reports for a moment that the link is about to reach its configured peers.
    void started(RunningNode incarnation) {
        if (run.has(Feature.LINK_REPORTS)) {
            incarnation.take(new Input.Connecting(node.peers()));
            node.later(
                    chance.between(0, CONNECTING_MICROS),
                    () -> {
                        if (node.isRunning(incarnation)) {
                            incarnation.take(new Input.Connecting(List.of()));
                        }
                    });
        }
    }
}
