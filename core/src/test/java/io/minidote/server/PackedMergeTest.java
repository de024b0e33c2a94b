package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Key;
import io.minidote.crdt.ScoredSet;
import io.minidote.execution.WorkingState;
import io.minidote.membership.Release;
import io.minidote.replica.Change;
import io.minidote.server.Cluster.Machine;
import io.minidote.state.DedupWindow;
import io.minidote.store.Layout;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// A merge passes over packed objects only if they are equal, dots included.
class PackedMergeTest {

    private static Key<AddWinsSet, AddWinsSet.Operation, AddWinsSet.Operation> set(String name) {
        return new Key<>(Bytes.of("bucket"), Bytes.of(name), AddWinsSet.TYPE);
    }

    private static void add(Machine machine, String set, String member) {
        machine.update(
                new Change<>(set(set), new AddWinsSet.Operation.Add(List.of(Bytes.of(member)))));
    }

    @Test
    void largeCollectionsMergeInSeveralBatches() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        var b = cluster.machine("b");
        var scored = new Key<>(Bytes.of("bucket"), Bytes.of("scored"), ScoredSet.TYPE);
        cluster.isolate("b");
        for (var i = 0; i < 900; i++) {
            for (var machine : List.of(a, b)) {
                var member = "m".repeat(3_000) + (machine == a ? i : i + 300);
                add(machine, "set", member);
                machine.update(
                        new Change<>(
                                scored,
                                new ScoredSet.Operation.Add(
                                        new TreeMap<>(
                                                Map.of(
                                                        Bytes.of(member),
                                                        new ScoredSet.Score(i))))));
            }
        }
        var merging = new WorkingState(a.view, DedupWindow.USUAL, Release.ANNOUNCED);
        TransferScenario.merge(merging, a.view.clock(), b.view);
        cluster.heal("b");
        cluster.settle();
        assertThat(merging.get(set("set")).size()).isEqualTo(1_200);
        assertThat(merging.get(set("set")).equals(a.view.read(set("set")))).isTrue();
        assertThat(merging.get(scored).value().equals(a.view.read(scored).value())).isTrue();
    }

    @Test
    void itGivesTheSameSetsAsTheUpdates() {
        var cluster = Cluster.running("a", "b");
        cluster.layout = Layout.TINY;
        cluster.machines.values().forEach(Machine::restart);
        cluster.settle();
        var a = cluster.machine("a");
        var b = cluster.machine("b");
        var names = List.of("equal", "other members", "other dots");
        names.forEach(name -> add(a, name, "milk"));
        cluster.settle();
        cluster.isolate("b");
        add(a, "other members", "eggs");
        add(b, "other members", "salt");
        add(b, "other dots", "milk");
        var here = a.view;
        var there = b.view;
        var merging = new WorkingState(here, DedupWindow.USUAL, Release.ANNOUNCED);
        for (var name : names) {
            assertThat(List.of(merging.get(set(name)), there.read(set(name))))
                    .allMatch(set -> AddWinsSet.TYPE.longestKept(set) > 0);
        }

        TransferScenario.merge(merging, here.clock(), there);

        cluster.heal("b");
        cluster.settle();
        assertThat(a.view.read(set("other members")).size()).isEqualTo(3);
        for (var name : names) {
            assertThat(merging.get(set(name))).as(name).isEqualTo(a.view.read(set(name)));
        }
    }
}
