package io.minidote.sim;

import io.minidote.base.Bytes;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.GroupPlan;
import io.minidote.replica.GroupStatus;
import io.minidote.replica.Input;
import io.minidote.sim.random.Chance;
import io.minidote.sim.tally.Count;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// The weakest log that the core must work with. It commits the proposals of any node, late, twice
/// or never. Leaders change at random, and each node learns that by itself, so there are often
/// several.
final class LateLog {
    private static final long ROUND_MICROS = 40_000;
    private static final int VOTERS = 3;

    private final Run run;
    private final Chance chance;
    private final Subject.Maker maker;
    private final ReplicaId group;
    private final Map<ReplicaId, NodeGroup> nodes = new TreeMap<>();

    /// The entries that count and are not released, by their last counter.
    private final NavigableMap<Long, Bytes> entries = new TreeMap<>();

    /// The last entry that counts. After its release it is repeated only once the faults have
    /// stopped.
    private Optional<Bytes> newest = Optional.empty();

    private long last;
    private long term;
    private ReplicaId leader;

    /// A leader without a majority steps down only once the faults have stopped.
    private boolean isLed = true;

    private final SortedSet<ReplicaId> voters = new TreeSet<>();

    LateLog(Run run, Chance chance, Subject.Maker maker, GroupPlan plan) {
        this.run = run;
        this.chance = chance;
        this.maker = maker;
        group = plan.group();
        leader = plan.founder();
        plan.members().stream().limit(VOTERS).forEach(voters::add);
        run.agenda.in(ROUND_MICROS, this::round);
    }

    void join(ReplicaId replica, NodeGroup node) {
        nodes.put(replica, node);
    }

    private void round() {
        run.agenda.in(ROUND_MICROS, this::round);
        nodes.values()
                .removeIf(node -> node.plan().filter(plan -> plan.group().equals(group)).isEmpty());
        var running = voters.stream().filter(nodes::containsKey).toList();
        var hasMajority = 2 * running.size() > voters.size();
        isLed = hasMajority || !run.isCalm;
        if (hasMajority) {
            if (!running.contains(leader) || chance.percent(12)) {
                leader = chance.pick(running);
                term++;
            }
            Optional.ofNullable(nodes.get(leader)).flatMap(NodeGroup::plan).ifPresent(this::follow);
        }
        nodes.forEach((replica, node) -> {
            if (chance.percent(50)) {
                node.tell(new Input.GroupChanged(status(replica)));
                entries.values().forEach(entry -> tell(replica, entry));
                if (run.isCalm && entries.isEmpty() && node.counter(group) < last) {
                    newest.ifPresent(entry -> tell(replica, entry));
                }
            }
        });
    }

    private GroupStatus status(ReplicaId at) {
        return new GroupStatus(
                group,
                term,
                Optional.of(leader).filter(_ -> isLed),
                voters,
                isLed && at.equals(leader));
    }

    private void follow(GroupPlan plan) {
        plan.reachable().stream().filter(_ -> voters.size() < VOTERS).forEach(voters::add);
        if (voters.stream().anyMatch(plan.members()::contains)) {
            voters.retainAll(plan.members());
        }
        run.groups.reported(leader, status(leader)); // the leader may end before it reports them
    }

    void propose(Bytes entry) {
        for (var copies = chance.percent(5) ? 0 : chance.between(1, 2); copies > 0; copies--) {
            run.agenda.in(
                    chance.between(100, chance.percent(15) ? 1_500_000 : 10_000),
                    () -> commit(entry));
        }
    }

    private void commit(Bytes entry) {
        var next = maker.fence(last, entry);
        if (next == last) {
            run.tally.add(Count.ENTRY_VOID);
            return;
        }
        last = next;
        entries.put(last, entry);
        newest = Optional.of(entry);
        voters.stream().filter(_ -> chance.percent(80)).forEach(voter -> tell(voter, entry));
    }

    private void tell(ReplicaId replica, Bytes entry) {
        var node = nodes.get(replica);
        if (node != null && voters.contains(replica)) {
            node.tell(new Input.Committed(group, entry));
        }
    }

    void release(long upTo) {
        entries.headMap(upTo, true).clear();
    }
}
