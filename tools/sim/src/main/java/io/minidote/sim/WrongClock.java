package io.minidote.sim;

import io.minidote.sim.bound.WrongClocksEndSoon;
import io.minidote.sim.checker.Event;
import io.minidote.sim.checker.WrongClocksLeaveNoTrace;
import io.minidote.sim.options.Feature;
import io.minidote.sim.random.Chance;
import io.minidote.sim.tally.Count;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Sets the clock of one node hours ahead or behind, at a start, before a cut or in a cut, and
/// corrects it later. At a start, another node may restart too.
///
/// With [Feature#SKEWED_CLUSTER_TIME], all nodes but one then get the same wrong clock. They stop
/// when the remaining node has taken their time, and return corrected after a long silence. This
/// mostly outlasts the other faults.
final class WrongClock {

    private static final long LATEST_BEGIN_MICROS = 3_000_000;

    /// The peers of a node that is cut off are silent after less than this.
    private static final long SILENCE_MICROS = 5_500_000;

    /// The time for some greetings, in which the peers outvote a clock before its node is cut off.
    private static final long OUTVOTED_MICROS = 400_000;

    /// Peers believe a wrong report for less than this.
    private static final long REPORT_MICROS = 8_000_000;

    /// A running node takes a step within this time.
    private static final long STEP_MICROS = 100_000;

    /// The time for updates and reads after the node is back.
    private static final long AFTERWARDS_MICROS = 700_000;

    /// The time for requests at the end of a majority's silence, and again after its return.
    private static final long REQUESTS_MICROS = 400_000;

    private final Run run;
    private final Nodes nodes;
    private final Network network;
    private final List<Session> sessions;
    private final Chance chance;
    private final Chance ofMajority;
    private final Chance ofVotes;
    private boolean isBusy;
    private boolean isMajorityPending;
    private boolean isOneWrong;

    WrongClock(Run run, Nodes nodes, Network network, List<Session> sessions) {
        this.run = run;
        this.nodes = nodes;
        this.network = network;
        this.sessions = sessions;
        chance = Feature.WRONG_CLOCKS.chance(run.setup.seed());
        ofVotes = Feature.WRONG_CLOCKS.chance(run.setup.seed()).split().split();
        isBusy = run.has(Feature.WRONG_CLOCKS);
        ofMajority = Feature.SKEWED_CLUSTER_TIME.chance(run.setup.seed());
        isMajorityPending = run.has(Feature.SKEWED_CLUSTER_TIME);
        if (isBusy) {
            beginWhenServing();
        }
        if (isMajorityPending) {
            awaitMajority();
        }
    }

    /// Whether the clients have to continue.
    boolean isBusy() {
        return isBusy;
    }

    /// Whether the sessions have to continue, also after the other clients and the faults.
    boolean isMajorityPending() {
        return isMajorityPending;
    }

    private void beginWhenServing() {
        var serving = nodes.stream().filter(SimulatedNode::hasServed).toList();
        if (!serving.isEmpty() && chance.percent(30)) {
            begin(chance.pick(serving));
        } else if (run.agenda.micros() < LATEST_BEGIN_MICROS) {
            run.agenda.in(50_000, this::beginWhenServing);
        } else {
            isBusy = false;
        }
    }

    private void begin(SimulatedNode node) {
        isOneWrong = true;
        var isAtStart = chance.percent(85);
        var isCut = !isAtStart || chance.percent(75);
        var wrongFor = chance.between(200_000, 900_000) + (isAtStart ? 0 : SILENCE_MICROS);
        var cutFor = wrongFor + chance.between(0, 300_000);
        var apart = isCut ? nodes.without(node) : List.<SimulatedNode>of();
        var connectedFor = isAtStart || ofVotes.percent(50) ? 0 : OUTVOTED_MICROS;
        wrongFor += connectedFor;
        if (connectedFor == 0) {
            cut(node, apart, cutFor);
        } else {
            run.agenda.in(connectedFor, () -> cut(node, apart, cutFor));
        }

        var isAhead = chance.percent(60);
        var error = Duration.ofHours(chance.between(1, 30));
        run.tally.add(isAhead ? Count.CLOCK_HOURS_AHEAD : Count.CLOCK_HOURS_BEHIND);
        run.tell(new Event.ClockHoursWrong(true));
        run.tell(new Event.OnlyWrongClock(node.name()));
        if (isAtStart && nodes.size() > 1 && ofVotes.percent(30)) {
            restart(
                    ofVotes.pick(nodes.without(node)),
                    ofVotes); // it forgets the time of the majority
        }
        change(node, isAtStart, () -> node.clock().jump(isAhead ? error : error.negated()));
        var since = run.agenda.micros();
        run.agenda.in(wrongFor, () -> correct(node, apart, since));
        run.agenda.in(connectedFor + cutFor, () -> apart.forEach(other -> heal(node, other)));
        run.agenda.in(connectedFor + cutFor + AFTERWARDS_MICROS, () -> isBusy = false);
    }

    private void cut(SimulatedNode node, List<SimulatedNode> apart, long micros) {
        for (var other : apart) {
            if (nodes.contains(node) && nodes.contains(other)) {
                network.cutFor(micros, node.name(), other.name());
                network.cutFor(micros, other.name(), node.name());
            }
        }
    }

    /// @param apart the nodes that it was cut off from
    /// @param since the time at which its clock became wrong
    private void correct(SimulatedNode node, List<SimulatedNode> apart, long since) {
        var wasAlone =
                apart.containsAll(nodes.without(node))
                        && nodes.contains(node)
                        && network.isCutOff(node.name())
                        && !network.hasSentAfter(node.name(), since);
        change(node, chance.percent(40), node.clock()::correct);
        run.agenda.in(
                wasAlone ? STEP_MICROS : REPORT_MICROS,
                () -> {
                    run.tell(new Event.ClockHoursWrong(false));
                    isOneWrong = false;
                });
    }

    private void change(SimulatedNode node, boolean restarts, Runnable change) {
        if (restarts && nodes.contains(node)) {
            restart(node, chance);
        }
        run.tell(new Event.ClockChanged());
        change.run();
    }

    private void restart(SimulatedNode node, Chance drawn) {
        node.crash(drawn.percent(50));
        run.agenda.in(drawn.between(5_000, 50_000), node::start);
    }

    private void heal(SimulatedNode one, SimulatedNode other) {
        if (nodes.contains(one) && nodes.contains(other)) {
            network.heal(one.name(), other.name());
            network.heal(other.name(), one.name());
        }
    }

    // ---- all nodes but one ---------------------------------------------------------------------

    private void awaitMajority() {
        when(
                () -> !isBusy && !isOneWrong,
                Long.MAX_VALUE,
                () -> when(this::areAllServing, LATEST_BEGIN_MICROS, this::misleadOne));
    }

    private boolean areAllServing() {
        return nodes.stream().allMatch(node -> node.isUp() && node.hasServed());
    }

    private void misleadOne() {
        if (nodes.size() < 3) {
            isMajorityPending = false;
            return;
        }
        var remaining = nodes.pick(ofMajority);
        var majority = nodes.without(remaining);
        var hours = ofMajority.between(1, 30);
        var skew = Duration.ofHours(ofMajority.percent(60) ? hours : -hours);
        run.tell(new Event.ClockHoursWrong(true));
        run.tell(new Event.ClockChanged());
        majority.forEach(node -> node.clock().setSkew(skew));
        var misledFor = ofMajority.between(0, 400_000);
        when(
                () -> isMisled(remaining),
                REPORT_MICROS,
                () -> run.agenda.in(misledFor, () -> stop(majority, remaining)));
    }

    private static boolean isMisled(SimulatedNode node) {
        return node.clockAhead().abs().compareTo(WrongClocksLeaveNoTrace.MARGIN) > 0;
    }

    private void stop(List<SimulatedNode> majority, SimulatedNode remaining) {
        run.tally.add(Count.WRONG_MAJORITY_STOPPED, isMisled(remaining) ? 1 : 0);
        for (var node : majority) {
            if (nodes.contains(node)) {
                node.crash(ofMajority.percent(50));
                node.stayDown(REPORT_MICROS - ofMajority.between(0, 1_000_000));
            }
            node.clock().setSkew(Duration.ZERO);
        }
        run.tell(new Event.ClockChanged());
        run.tell(new Event.WrongClocksStopped());
        pauseSessions(WrongClocksEndSoon.SILENCE_MICROS);
        run.agenda.in(
                WrongClocksEndSoon.SILENCE_MICROS + REQUESTS_MICROS,
                () ->
                        pauseSessions(
                                REPORT_MICROS
                                        - WrongClocksEndSoon.SILENCE_MICROS
                                        - REQUESTS_MICROS));
        run.agenda.in(REPORT_MICROS, () -> run.tell(new Event.ClockHoursWrong(false)));
        run.agenda.in(REPORT_MICROS + REQUESTS_MICROS, () -> isMajorityPending = false);
    }

    /// Continues with `next` when the condition holds, or after `limitMicros`.
    private void when(BooleanSupplier condition, long limitMicros, Runnable next) {
        if (limitMicros <= 0 || condition.getAsBoolean()) {
            next.run();
            return;
        }
        if (run.isCalm) {
            pauseSessions(STEP_MICROS);
        }
        run.agenda.in(STEP_MICROS, () -> when(condition, limitMicros - STEP_MICROS, next));
    }

    /// Requests during the long waits would only make the run slow.
    private void pauseSessions(long micros) {
        sessions.forEach(session -> session.pauseUntil(run.agenda.micros() + micros));
    }
}
