package io.minidote.sim;

import io.minidote.base.Bytes;
import io.minidote.clock.ReplicaId;
import io.minidote.membership.RunHistory;
import io.minidote.sim.options.Feature;
import io.minidote.sim.random.Chance;
import io.minidote.sim.tally.Count;
import java.util.List;

/// Cuts a node off, and kills it more often than a [RunHistory] has runs. Each start checks its
/// identity, and lasts until it has announced its run.
final class CrashLoop {

    /// The share of the runs with identity checks.
    private static final int PERCENT = 20;

    private static final long STEP_MICROS = 40_000;

    private static final long LATEST_BEGIN_MICROS = 3_000_000;

    /// Other faults may keep the node from announcing a run. The loop ends after this time.
    private static final long LONGEST_MICROS = 12_000_000;

    private final Run run;
    private final Nodes nodes;
    private final Network network;
    private final List<Session> sessions;
    private final Chance chance;

    private boolean isBusy;
    private boolean isCutOff;
    private int startsLeft;

    /// The runs of the node at its latest start.
    private Bytes runsAtStart = Bytes.EMPTY;

    CrashLoop(Run run, Nodes nodes, Network network, List<Session> sessions) {
        this.run = run;
        this.nodes = nodes;
        this.network = network;
        this.sessions = sessions;
        chance = Feature.IDENTITY_CHECKS.chance(run.setup.seed()).split().split();
        isBusy =
                run.has(Feature.IDENTITY_CHECKS)
                        && run.is(Setup.Kind.DRAWN)
                        && chance.percent(PERCENT);
        if (isBusy) {
            startsLeft = RunHistory.MOST + (int) chance.between(2, 6);
            run.agenda.in(chance.between(300_000, 900_000), this::begin);
        }
    }

    /// Whether the sessions have to continue.
    boolean isBusy() {
        return isBusy;
    }

    /// The first start has a link, so that the members know one of the runs.
    private void begin() {
        var node = nodes.pick(chance);
        if (node.hasServed() && nodes.size() > 1) {
            var replica = node.self();
            restart(node);
            step(node, replica, run.agenda.micros() + LONGEST_MICROS);
        } else if (run.agenda.micros() < LATEST_BEGIN_MICROS) {
            run.agenda.in(STEP_MICROS, this::begin);
        } else {
            isBusy = false;
        }
    }

    private void step(SimulatedNode node, ReplicaId replica, long end) {
        if (!nodes.contains(node)) {
            isBusy = false;
            return;
        }
        var others = nodes.without(node);
        if (startsLeft == 0 || !node.self().equals(replica) || run.agenda.micros() > end) {
            run.tally.add(Count.CRASH_LOOP_ENDED, startsLeft == 0 ? 1 : 0);
            for (var other : others) {
                network.heal(node.name(), other.name());
                network.heal(other.name(), node.name());
            }
            isBusy = false;
            return;
        }
        isCutOff |= others.stream().anyMatch(other -> runs(other, replica).length() > 0);
        for (var other : isCutOff ? others : List.<SimulatedNode>of()) {
            network.cutFor(2 * STEP_MICROS, node.name(), other.name());
            network.cutFor(2 * STEP_MICROS, other.name(), node.name());
        }
        var runs = runs(node, replica);
        if (!node.isUp()) {
            node.start();
        } else if (isCutOff && runs.length() > 0 && !runs.equals(runsAtStart)) {
            startsLeft--;
            runsAtStart = runs;
            restart(node);
        }
        run.agenda.in(STEP_MICROS, () -> step(node, replica, end));
    }

    private static Bytes runs(SimulatedNode at, ReplicaId of) {
        return at.published().read(RunHistory.key(of)).value();
    }

    /// Requests during the check of the identity would only make the run slow.
    private void restart(SimulatedNode node) {
        node.crash(false);
        node.start();
        var until = run.agenda.micros() + RolledBackVolumes.CHECK.toNanos() / 1_000;
        sessions.forEach(session -> session.pauseUntil(until));
    }
}
