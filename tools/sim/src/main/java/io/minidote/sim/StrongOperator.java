package io.minidote.sim;

import io.minidote.base.Bytes;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.sim.checker.Event;
import io.minidote.sim.options.Feature;
import io.minidote.sim.random.Chance;
import io.minidote.sim.random.Workload;
import io.minidote.sim.tally.Count;
import io.minidote.sim.time.Pace;
import io.minidote.sim.workload.Decision;
import io.minidote.state.StrongFact;
import io.minidote.state.StrongRule;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/// Makes keys strong, at several nodes at once, and restarts their group. In a quiet cluster it
/// asks every node until the group answers, and in some runs removes the rule.
final class StrongOperator {
    private static final long AGAIN_MICROS = 100_000;

    /// Number of rounds without an answer after which the group counts as stuck.
    private static final int PATIENCE = 60;

    private final Run run;
    private final Nodes nodes;
    private final Chance chance;
    private final List<StrongClient> clients = new ArrayList<>();
    private final MortalQueueClient queues;
    private final LeaseClient leases;
    private final List<StrongRule> rules = new ArrayList<>(List.of(Decision.RULE));
    private final Set<ReplicaId> answered = new TreeSet<>();

    /// The nodes whose latest read has no answer yet.
    private final Set<String> reading = new TreeSet<>();

    private final boolean isRash;
    private final boolean removes;
    private boolean isCalm;
    private ReplicaId latestGroup = new ReplicaId(StrongFact.GROUP_NAME, 0);

    StrongOperator(Run run, Nodes nodes, Chance chance, Workload workload) {
        this.run = run;
        this.nodes = nodes;
        this.chance = chance;
        isRash = chance.percent(15);
        removes = chance.percent(30);
        for (var name : List.of("p", "q", "r")) {
            clients.add(new StrongClient(name, nodes, run, chance.split(), workload));
        }
        clients.forEach(StrongClient::act);
        queues = new MortalQueueClient(nodes, run, chance.split());
        queues.act();
        leases = new LeaseClient(nodes, run, Feature.STRONG_KEYS.chance(run.setup.seed()));
        if (run.is(Setup.Kind.DRAWN)) {
            rules.add(LeaseClient.RULE);
            leases.act();
        }
        run.agenda.in(AGAIN_MICROS, this::act);
    }

    void stop() {
        clients.forEach(StrongClient::stop);
        queues.stop();
        leases.stop();
        isCalm = true;
    }

    private void act() {
        if (isCalm) {
            return;
        }
        run.agenda.in(AGAIN_MICROS, this::act);
        addRules();
        if (isRash && chance.percent(3)) {
            restart(chance.pick(nodes.hubs()));
        }
    }

    private void addRules() {
        for (var node : nodes.hubs()) {
            if (node.published().strong().isEmpty() && chance.percent(60)) {
                rules.forEach(rule ->
                        ask(node, id -> new Input.ChangeRule(id, rule, true), Asker.NOBODY));
            }
        }
    }

    /// The group of a quiet cluster must answer at every node. One that has lost its majority must
    /// do so after a restart.
    void awaitAnswers(Pace pace) {
        var node = chance.pick(nodes.hubs());
        if (node.published().strong().isEmpty()) {
            return;
        }
        awaitAnswers(pace, node);
        if (removes) {
            var isForced = chance.percent(30);
            for (var rule : rules) {
                ask(
                        node,
                        id ->
                                isForced
                                        ? new Input.ChangeRule(id, rule, false)
                                        : new Input.RemoveRule(id, rule),
                        Asker.NOBODY);
            }
        }
    }

    private void awaitAnswers(Pace pace, SimulatedNode node) {
        if (!isAnswered(pace, () -> hasLostMajority(node) && silent(node).isEmpty())) {
            run.tell(new Event.GroupStuck(group(node), hasLostMajority(node), silent(node)));
            restart(node);
            if (!isAnswered(pace, () -> false)) {
                run.tell(new Event.GroupStuck(group(node), false, List.of()));
            }
        }
    }

    /// The final phases replace members too, as after a power loss with a weak sync. If the group
    /// has lost its majority by that, it must answer after a restart.
    ///
    /// @return whether it had lost it
    boolean repairMajority(Pace pace) {
        var node = nodes.hubs().getFirst();
        var isLost = node.published().strong().group().isPresent() && hasLostMajority(node);
        if (isLost) {
            awaitAnswers(pace, node);
        }
        return isLost;
    }

    /// A group that has begun must decide in a chain, too. The way to the far end may be longer
    /// than `strong.timeout`, so a node needs no answer if it has got a later decision. A member
    /// can't know the data of all others there, so it may have no advice.
    ///
    /// The round trips of slow links may add up to more than voters allow.
    void awaitDecisionsInChain(Pace pace, long roundTripMicros) {
        var node = chance.pick(nodes.hubs());
        if (!servesInChain(node) || hasLostMajority(node)) {
            return;
        }
        var group = group(node);
        var before = node.published().clock().get(group);
        for (var round = 0; round < PATIENCE; round++) {
            var waiting =
                    nodes.stream()
                            .filter(it ->
                                    !answered.contains(it.self())
                                            && it.published().clock().get(group) <= before)
                            .toList();
            if (waiting.isEmpty()) {
                return;
            }
            waiting.forEach(this::readNewest);
            pace.runFor(AGAIN_MICROS);
        }
        var isTooLong =
                (nodes.hubs().size() - 1) * roundTripMicros >= NodeGroup.LONG_ROUND_TRIP_MICROS
                        && run.setup.engine() == Groups.Engine.LIBRARY;
        run.tell(new Event.GroupStuck(group, isTooLong || hasLostMajority(node), List.of()));
    }

    /// @param isHopeless ends the wait early
    private boolean isAnswered(Pace pace, BooleanSupplier isHopeless) {
        answered.clear();
        for (var round = 1; !answered.containsAll(members()); round++) {
            if (round > PATIENCE || round > PATIENCE / 10 && isHopeless.getAsBoolean()) {
                return false;
            }
            nodes.stream().filter(it -> !answered.contains(it.self())).forEach(this::readNewest);
            pace.runFor(AGAIN_MICROS);
        }
        return true;
    }

    /// The members that have not advised a restart.
    private List<ReplicaId> silent(SimulatedNode node) {
        return run.groups.withoutAdvice(group(node), members());
    }

    private Set<ReplicaId> members() {
        return new TreeSet<>(nodes.stream().map(SimulatedNode::self).toList());
    }

    /// The group that a node names. One that is down names none.
    private ReplicaId group(SimulatedNode node) {
        node.published().strong().group().ifPresent(named -> latestGroup = named);
        return latestGroup;
    }

    private boolean hasLostMajority(SimulatedNode node) {
        var group = group(node);
        var decided =
                nodes.stream().mapToLong(it -> it.published().clock().get(group)).max().orElse(0);
        return run.groups.hasLostMajority(group, members())
                || run.groups.hasLostKeepers(group, members(), decided);
    }

    /// In a chain a group can't begin, and members can't change: both need the reports of all.
    private boolean servesInChain(SimulatedNode node) {
        var view = node.published();
        return view.membership().members().equals(members())
                && view.strong().group().filter(it -> view.clock().get(it) > 0).isPresent();
    }

    private void readNewest(SimulatedNode node) {
        if (!reading.add(node.name())) {
            return;
        }
        ask(
                node,
                id -> new Input.Strong(id, VectorClock.EMPTY, Instant.EPOCH, List.of(Bytes.EMPTY)),
                new Asker() {
                    @Override
                    public void answered(Response response) {
                        if (response instanceof Response.Updated) {
                            answered.add(node.self());
                        }
                        lost();
                    }

                    @Override
                    public void lost() {
                        reading.remove(node.name());
                    }
                });
    }

    private void restart(SimulatedNode node) {
        run.tally.add(Count.GROUP_RESTARTED);
        ask(node, Input.RestartGroup::new, Asker.NOBODY);
    }

    private static void ask(
            SimulatedNode node, Function<CallId, Input.Request> input, Asker asker) {
        node.ask(
                Operator.NAME,
                Event.Kind.STRONG,
                VectorClock.EMPTY,
                Duration.ofSeconds(5),
                List.of(),
                List.of(),
                (id, _) -> input.apply(id),
                asker);
    }
}
