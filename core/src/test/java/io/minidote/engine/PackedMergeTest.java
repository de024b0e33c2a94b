package io.minidote.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Key;
import io.minidote.engine.Cluster.Machine;
import io.minidote.execution.WorkingState;
import io.minidote.membership.Release;
import io.minidote.replica.Change;
import io.minidote.state.DedupWindow;
import io.minidote.store.Layout;
import java.util.List;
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
