package io.minidote.server;

import io.minidote.base.Bytes;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Action;
import io.minidote.replica.CallId;
import io.minidote.replica.GroupStatus;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.replica.Status;
import io.minidote.state.StrongRule;
import io.minidote.strong.GroupEntry;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Three replicas with the strong keys `s:*`, and a group that commits when the test says so.
abstract class StrongScenario {
    static final Bytes BUCKET = Bytes.of("0");
    static final StrongRule RULE = new StrongRule(BUCKET, Bytes.of("s:*"));

    final Cluster cluster;
    final Cluster.Machine a;
    final Cluster.Machine b;
    final Cluster.Machine c;
    final Deque<Action.Propose> proposed = new ArrayDeque<>();
    private final Map<ReplicaId, Long> fences = new TreeMap<>();
    private List<Cluster.Machine> voters = List.of();
    private int asked;
    private long term;

    StrongScenario() {
        this("a", "b", "c");
    }

    /// Replicas beyond the first three have no vote.
    StrongScenario(String... names) {
        this(Cluster.running(names));
    }

    StrongScenario(Cluster running) {
        cluster = running;
        a = cluster.machine("a");
        b = cluster.machine("b");
        c = cluster.machine("c");
        for (var machine : cluster.machines.values()) {
            machine.onAction =
                    action -> {
                        if (action instanceof Action.Propose propose) {
                            proposed.add(propose);
                        }
                    };
            machine.step(new Input.Evaluate(command -> count(command.text())));
        }
        a.ask(id -> new Input.ChangeRule(id, RULE, true));
        elect(a, a, b, c);
        pass(1_000);
    }

    static Key<StringValue, StringValue.Operation, StringValue.Effect> string(String name) {
        return new Key<>(BUCKET, Bytes.of(name), StringValue.TYPE);
    }

    /// Reads a number, assigns the next one, and answers with it.
    static Intent count(String name) {
        return writing -> {
            var next = Bytes.of(writing.read(string(name)).value().integer().orElse(0) + 1);
            var _ = writing.update(string(name), new StringValue.Operation.Assign(next));
            return new Intent.Outcome.Done(next);
        };
    }

    final void elect(Cluster.Machine leader, Cluster.Machine... voting) {
        voters = List.of(voting);
        term++;
        var ids = new TreeSet<>(voters.stream().map(voter -> voter.id).toList());
        var group = leader.view.strong().group().orElseThrow();
        for (var machine : cluster.machines.values()) {
            if (cluster.roles.containsKey(machine.id.name())) {
                continue; // an edge runs no group
            }
            machine.step(
                    new Input.GroupChanged(
                            new GroupStatus(
                                    group, term, Optional.of(leader.id), ids, machine == leader)));
        }
        cluster.deliverAll();
    }

    /// @return whether the entry counts
    final boolean commit(Action.Propose propose) {
        long before = fences.getOrDefault(propose.group(), 0L);
        var last = GroupEntry.fence(before, propose.entry());
        fences.put(propose.group(), last);
        if (last != before) {
            voters.forEach(
                    voter -> voter.step(new Input.Committed(propose.group(), propose.entry())));
        }
        cluster.deliverAll();
        return last != before;
    }

    /// Commits until nothing is proposed. No time passes.
    final void commitAll() {
        for (var left = 100; left > 0 && !proposed.isEmpty(); left--) {
            var _ = commit(proposed.remove());
        }
    }

    final void pass(int millis) {
        for (var passed = 0; passed < millis; passed += 100) {
            cluster.pass(100);
            commitAll();
        }
    }

    /// @return the answer so far: the results as text, or the kind of a response
    final Supplier<String> ask(Cluster.Machine at, Function<CallId, Input> request) {
        var name = "strong " + asked++;
        at.step(request.apply(new Cluster.Asked(name)));
        cluster.deliverAll();
        return () -> words(at.answer(name));
    }

    private static String words(Object result) {
        return switch (result) {
            case Response.Updated(_, var only) -> words(only);
            case Response.UpdatedEach(_, var all) ->
                    String.join(" ", all.stream().map(StrongScenario::words).toList());
            case Response other ->
                    other.equals(Cluster.NOT_YET) ? "waits" : other.getClass().getSimpleName();
            default -> result.toString();
        };
    }

    final Supplier<String> send(Cluster.Machine at, String... commands) {
        return ask(
                at,
                id ->
                        new Input.Strong(
                                id,
                                VectorClock.EMPTY,
                                cluster.now,
                                Stream.of(commands).map(Bytes::of).toList()));
    }

    final Supplier<String> update(Cluster.Machine at, Intent intent) {
        return ask(at, id -> new Input.Update(id, VectorClock.EMPTY, cluster.now, intent));
    }

    final Status status(Cluster.Machine at) {
        return ((Response.Inspected) at.ask(Input.Inspect::new)).status();
    }
}
