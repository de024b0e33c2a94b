package io.minidote.sim;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.sim.checker.Event;
import io.minidote.sim.random.Chance;
import io.minidote.sim.random.Workload;
import io.minidote.sim.workload.Decision;
import io.minidote.state.StrongRule;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/// Makes keys strong, at several nodes at once, and restarts their group. After the faults it asks
/// every node until the group answers, and in some runs removes the rule.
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
    private final boolean isRash;
    private final boolean removes;
    private boolean isCalm;
    private boolean isChain;
    private boolean isDone;

    private int rounds;

    /// The updates that any node had at the first round.
    private VectorClock backlog = VectorClock.EMPTY;

    /// The members' updates among them that all nodes together had at the latest round.
    private long delivered;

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

    /// @param everyLinkWorks false if the nodes form a chain
    void stop(boolean everyLinkWorks) {
        clients.forEach(StrongClient::stop);
        queues.stop();
        leases.stop();
        isCalm = true;
        isChain = !everyLinkWorks;
        // A node that is just starting shows nothing, but may have a group that needs a restart.
        isDone =
                nodes.stream()
                        .map(SimulatedNode::published)
                        .allMatch(view -> !view.clock().isEmpty() && view.strong().isEmpty());
    }

    boolean isDone() {
        return isDone;
    }

    private void act() {
        if (isDone) {
            return;
        }
        run.agenda.in(AGAIN_MICROS, this::act);
        for (var node : nodes.hubs()) {
            if (node.published().strong().isEmpty() && chance.percent(60)) {
                rules.forEach(rule ->
                        ask(node, id -> new Input.ChangeRule(id, rule, true), Asker.NOBODY));
            }
        }
        if (isCalm) {
            probe();
        } else if (isRash && chance.percent(3)) {
            restart(chance.pick(nodes.hubs()));
        }
    }

    private void probe() {
        var members = new TreeSet<>(nodes.stream().map(SimulatedNode::self).toList());
        var node = chance.pick(nodes.hubs());
        if (isChain && !nodes.stream().allMatch(each -> servesInChain(each, node, members))) {
            isDone = true;
            return;
        }
        if (hasBacklog() || !node.published().membership().members().equals(members)) {
            return;
        }
        if (answered.containsAll(members)
                || onlyWrongRoutesDelay(members)
                || !Capability.STRONG_KEYS.isIn(node.published().level())) {
            isDone = true;
            if (removes && !isChain) {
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
        } else if ((!isMajorityKeptDown()
                        && !awaitsMerge()
                        && !awaitsDonor()
                        && !onlyAwaitsDisk()
                        && !beginAwaitsDisk()
                        && !catchesUp(members)
                        && ++rounds == PATIENCE)
                || needsRestart(node, members)) {
            node.published().strong().group().ifPresent(group -> run.tell(stuck(group, members)));
            rounds = 0;
            restart(node);
            isDone = isChain;
        } else {
            nodes.stream()
                    .filter(each -> !answered.contains(each.self()))
                    .forEach(this::readNewest);
        }
    }

    /// [WrongClock] keeps all nodes but one down for seconds, also after the other faults.
    private boolean isMajorityKeptDown() {
        var hubs = nodes.hubs();
        return 2 * hubs.stream().filter(SimulatedNode::isKeptDown).count() > hubs.size();
    }

    /// No link reports the cuts of a chain, so a member behind one seems to pause. A node then
    /// waits long for its turn to merge in place, and its calls need that state. The same holds for
    /// a forgotten node, whose requests for a turn get no answer, and for the nodes behind it.
    private boolean awaitsMerge() {
        return (isChain || nodes.stream().anyMatch(this::isForgottenElsewhere))
                && run.has(Feature.MERGES_IN_PLACE)
                && nodes.stream()
                        .anyMatch(node -> !answered.contains(node.self()) && node.awaitsMerge());
    }

    private boolean isForgottenElsewhere(SimulatedNode node) {
        return nodes.stream()
                .anyMatch(other -> other.published().membership().isForgotten(node.self()));
    }

    /// A node keeps a part of a state for a while if a cut of the chain hides its donor. Meanwhile
    /// it passes no updates on.
    private boolean awaitsDonor() {
        return isChain && nodes.stream().anyMatch(SimulatedNode::awaitsDonor);
    }

    /// A node whose routes stay wrong pulls the group's transactions, which can take longer than
    /// `strong.timeout`. After the whole patience, the answers at most nodes show that the group
    /// decides.
    private boolean onlyWrongRoutesDelay(Set<ReplicaId> members) {
        return rounds == PATIENCE - 1
                && run.tally.of(Count.ROUTE_ALTERED) > 0
                && 2 * members.stream().filter(answered::contains).count() > members.size();
    }

    /// A node replies only when it has caught up, and rests after a state that its disk had no room
    /// for. All other nodes must have their answers.
    private boolean onlyAwaitsDisk() {
        return nodes.stream()
                .allMatch(node -> answered.contains(node.self()) || node.lacksDiskForState());
    }

    /// Whether a node has delivered members' updates of the backlog since the latest round. The
    /// begin of a group and its calls wait for those.
    private boolean catchesUp(Set<ReplicaId> members) {
        var clocks = nodes.stream().map(node -> node.published().clock()).toList();
        if (backlog.isEmpty()) {
            backlog = clocks.stream().reduce(VectorClock.EMPTY, VectorClock::join);
        }
        var before = delivered;
        delivered =
                clocks.stream()
                        .map(clock -> VectorClock.meet(List.of(clock, backlog)))
                        .flatMapToLong(clock -> members.stream().mapToLong(clock::get))
                        .sum();
        return delivered > before;
    }

    /// A group begins when all members know it, and so waits for a node that rests after a full
    /// disk.
    private boolean beginAwaitsDisk() {
        return nodes.stream().anyMatch(SimulatedNode::lacksDiskForState)
                && nodes.stream()
                        .map(SimulatedNode::published)
                        .allMatch(view ->
                                view.strong().group().map(view.clock()::get).orElse(0L) == 0);
    }

    /// In a chain a member can't know the data of all others, so it may have no advice.
    private Event.GroupStuck stuck(ReplicaId group, Set<ReplicaId> members) {
        var decided =
                nodes.stream()
                        .mapToLong(node -> node.published().clock().get(group))
                        .max()
                        .orElse(0);
        return new Event.GroupStuck(
                group,
                run.groups.hasLostMajority(group, members)
                        || run.groups.hasLostKeepers(group, members, decided),
                isChain ? List.of() : run.groups.withoutAdvice(group, members));
    }

    /// Whether all members rightly advise a restart. A longer wait would test nothing.
    private boolean needsRestart(SimulatedNode node, Set<ReplicaId> members) {
        return run.is(Setup.Kind.DRAWN)
                && rounds >= PATIENCE / 10
                && node.published()
                        .strong()
                        .group()
                        .map(group -> stuck(group, members))
                        .filter(it -> it.isExcused() && it.withoutAdvice().isEmpty())
                        .isPresent();
    }

    /// A strong call waits for the updates that it depends on, and those may queue on a slow link,
    /// behind the large values of a cache, or before a full memory. Further calls would only
    /// lengthen that queue.
    private boolean hasBacklog() {
        return (run.has(Feature.SLOW_LINKS)
                        || run.has(Feature.EVICTION)
                        || nodes.stream().anyMatch(SimulatedNode::hasTightMemory))
                && nodes.stream().map(node -> node.published().clock()).distinct().count() > 1;
    }

    /// In a chain a group can't begin, and members can't change: both need the reports of all.
    private static boolean servesInChain(
            SimulatedNode node, SimulatedNode other, Set<ReplicaId> members) {
        var view = node.published();
        var group = view.strong().group();
        return view.membership().remaining().equals(members)
                && view.membership().members().equals(members)
                && group.equals(other.published().strong().group())
                && group.filter(it -> view.clock().get(it) > 0).isPresent();
    }

    private void readNewest(SimulatedNode node) {
        ask(
                node,
                id -> new Input.Strong(id, VectorClock.EMPTY, Instant.EPOCH, List.of(Bytes.EMPTY)),
                new Asker() {
                    @Override
                    public void answered(Response response) {
                        if (response instanceof Response.Updated) {
                            answered.add(node.self());
                        }
                    }

                    @Override
                    public void lost() {}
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
