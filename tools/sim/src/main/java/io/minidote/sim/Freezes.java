package io.minidote.sim;

import io.minidote.replica.Input;
import io.minidote.sim.checker.Event;
import io.minidote.sim.options.Feature;
import io.minidote.sim.random.Chance;
import io.minidote.sim.tally.Count;
import java.time.Duration;
import java.util.List;

/// Stops the processes of nodes for a while, as a signal, a paused machine or a garbage collection
/// does. Their clocks run on. Requests and messages queue up, until the peers end their
/// connections. With [Feature#SLEEPS] a machine may be suspended instead, and its timer stops too.
final class Freezes {

    /// A node notices a stall of this length. Like other limits, it is a tenth of the real one.
    private static final long STALL_MICROS = 150_000;

    /// Peers end their connections after this silence.
    private static final long FREEZE_MICROS = 300_000;

    /// A node reports a longer sleep. The replica follows a smaller jump of its clock anyway.
    private static final long SLEEP_MICROS = 1_000_000;

    private final Run run;
    private final Nodes nodes;
    private final Network network;
    private final Chance chance;

    /// Ends the latest freeze, unless it is over.
    private Runnable end = () -> {};

    private long frozenUntil;

    Freezes(Run run, Nodes nodes, Network network) {
        this.run = run;
        this.nodes = nodes;
        this.network = network;
        chance = Feature.FREEZES.chance(run.setup.seed());
        if (run.has(Feature.FREEZES) || run.has(Feature.SLEEPS)) {
            run.agenda.in(chance.between(300_000, 1_200_000), this::strike);
            run.whileReissuing = this::strikeSuccessor;
        }
    }

    void stop() {
        end.run();
    }

    private void strike() {
        if (run.isCalm) {
            return;
        }
        var length = chance.between(STALL_MICROS, chance.pick(List.of(500_000L, 2_500_000L)));
        run.agenda.in(length + chance.between(100_000, 800_000), this::strike);
        var node = nodes.pick(chance);
        if (mayFreeze(node)) {
            freeze(node, length);
        }
    }

    private void strikeSuccessor(SimulatedNode node) {
        if (!run.isCalm && mayFreeze(node) && chance.percent(30)) {
            freeze(node, chance.between(STALL_MICROS, 1_200_000));
        }
    }

    /// One node is frozen at a time.
    private boolean mayFreeze(SimulatedNode node) {
        return node.isUp() && run.agenda.micros() > frozenUntil;
    }

    private void freeze(SimulatedNode node, long length) {
        var began = run.agenda.micros();
        frozenUntil = began + length;
        var sleeps = run.has(Feature.SLEEPS) && (!run.has(Feature.FREEZES) || chance.percent(50));
        run.tally.add(sleeps ? Count.MACHINE_SLEPT : Count.PROCESS_FROZEN);
        if (sleeps) {
            node.clock().sleep();
        }
        run.trace.step(node.name(), "freezes", length + " µs", length);
        network.disturb(length);
        node.process.freeze();
        if (length > FREEZE_MICROS) {
            run.agenda.in(FREEZE_MICROS, () -> disconnect(node, length - FREEZE_MICROS));
        }
        end = () -> thaw(node, run.agenda.micros() - began, sleeps);
        run.agenda.in(length, end);
    }

    private void disconnect(SimulatedNode node, long micros) {
        if (node.process.isFrozen()) {
            for (var other : nodes.without(node)) {
                network.interrupt(node.name(), other.name(), micros);
                other.hint(new Input.Disconnected(node.name()));
                node.hint(new Input.Disconnected(other.name()));
            }
            run.agenda.in(micros + chance.between(1, 50_000), () -> connect(node));
        }
    }

    private void connect(SimulatedNode node) {
        for (var other : nodes.without(node)) {
            if (node.isUp() && other.isUp()) {
                network.disturb(0);
                other.hint(new Input.Connected(node.name()));
                node.hint(new Input.Connected(other.name()));
            }
        }
    }

    private void thaw(SimulatedNode node, long length, boolean hasSlept) {
        if (node.process.isFrozen()) {
            run.tell(new Event.Thawed(node.self(), run.agenda.micros()));
            if (hasSlept && length > SLEEP_MICROS) {
                node.process.addUrgent(new Input.Slept(Duration.ofNanos(1_000 * length)));
            } else if (!hasSlept && length >= STALL_MICROS) {
                node.process.addUrgent(new Input.Stalled(length > FREEZE_MICROS));
            }
            node.clock().wake();
            node.process.thaw();
        }
    }
}
