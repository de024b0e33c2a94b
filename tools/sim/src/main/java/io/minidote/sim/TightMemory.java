package io.minidote.sim;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.sim.checker.Event;
import io.minidote.sim.checker.Shops;
import io.minidote.sim.options.Feature;
import io.minidote.sim.random.Chance;
import io.minidote.sim.tally.Count;
import io.minidote.state.MemoryLimit;
import io.minidote.state.Objects;
import io.minidote.state.ObjectsBuilder;
import io.minidote.state.View;
import io.minidote.store.Layout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;

/// The operator of nodes with tight memory, after the faults.
///
/// A node keeps its limit if the merged data fits. Otherwise it restarts with a limit that just
/// holds that data. In most runs, ballast then exceeds the limit for a while. After its deletion
/// the node must catch up by itself.
final class TightMemory {

    private static final Bytes BALLAST = Bytes.of("ballast");
    private static final long REVIEW_MICROS = 300_000;

    /// Number of reviews for which the operator waits for a node that has all updates.
    private static final int PATIENCE = 10;

    /// The same values differ in weight between nodes, by less than this fraction.
    private static final int DIFFERENCE = 16;

    /// Maximum growth of the data by one reissued update.
    private static final int GROWTH = 4_096;

    private final Run run;
    private final Nodes nodes;
    private final Chance chance;
    private long ballastUntil;
    private int waited;
    private boolean isStopped;

    TightMemory(Run run, Nodes nodes) {
        this.run = run;
        this.nodes = nodes;
        chance = Feature.MEMORY_LIMIT_FOR_PEERS.chance(run.setup.seed());
    }

    void start() {
        if (nodes.stream().anyMatch(SimulatedNode::hasTightMemory) && chance.percent(60)) {
            ballastUntil = run.agenda.micros() + chance.between(1_000_000, 3_000_000);
            for (var i = chance.between(4, 8); i > 0; i--) {
                var key = new Key<>(BALLAST, Bytes.of("value" + i), StringValue.TYPE);
                var assign = new StringValue.Operation.Assign(Bytes.of("v".repeat(1_000)));
                run.agenda.in(
                        chance.between(0, 600_000),
                        () -> update(nodes.pick(chance), List.of(new Change<>(key, assign))));
            }
        }
        if (run.has(Feature.MEMORY_LIMIT_FOR_PEERS)) {
            review();
        }
    }

    /// The nodes have converged. A later restart would end a leave.
    void stop() {
        isStopped = true;
    }

    boolean isDone() {
        return run.agenda.micros() >= ballastUntil;
    }

    /// Looks at the nodes whose data no other node covers.
    private void review() {
        if (isStopped) {
            return;
        }
        run.agenda.in(REVIEW_MICROS, this::review);
        var byProgress =
                nodes.stream()
                        .sorted(Comparator.comparingLong(node -> -node.published().clock().total()))
                        .toList();
        var views = new ArrayList<View>();
        for (var node : byProgress) {
            var clock = node.published().clock();
            var covering = views.stream().filter(view -> view.clock().covers(clock)).toList();
            if (covering.isEmpty()) {
                views.add(node.published());
            }
            // A scoped edge has no ballast.
            if (isDone() && covering.stream().allMatch(Shops::isScoped)) {
                deleteBallast(node);
            }
        }
        if (views.size() == 1 || ++waited == PATIENCE) {
            waited = 0;
            nodes.stream().filter(SimulatedNode::hasTightMemory).forEach(node -> fit(node, views));
        }
    }

    private void fit(SimulatedNode node, List<View> views) {
        var weight = mergedWeight(views, node.layout()) + foreignWeight(views, node);
        var needed = weight + weight / DIFFERENCE + (node.hasNothingAside() ? 0 : GROWTH);
        var limit = node.memory();
        if (!limit.fits(needed)) {
            run.tally.add(Count.MEMORY_RAISED);
            node.limitMemory(
                    new MemoryLimit(
                            needed + chance.between(0, 1_500) - limit.reserve(), limit.reserve()));
        }
    }

    /// The weight without ballast. Tables are lighter than values, so it depends on the layout. An
    /// object that differs between the views counts once for each.
    private static long mergedWeight(List<View> views, Layout layout) {
        var weight = 0L;
        var counted = new HashSet<Objects.Entry<?, ?, ?>>(); // never iterated
        for (var view : views) {
            var objects = Objects.in(layout);
            for (var bucket : view.objects().buckets()) {
                for (var entry : view.objects().entries(bucket)) {
                    if (!isBallast(entry) && counted.add(entry)) {
                        put(objects, entry);
                    }
                }
            }
            weight += objects.build().weight() + view.answers().weight();
        }
        return weight;
    }

    /// The data of a node that the views lack, because they are those of scoped edges.
    private static long foreignWeight(List<View> views, SimulatedNode node) {
        if (!views.stream().allMatch(Shops::isScoped)) {
            return 0;
        }
        var scopes = views.stream().map(Shops::scope).toList();
        var own = node.published();
        var objects = Objects.in(node.layout());
        for (var bucket : own.objects().buckets()) {
            for (var entry : own.objects().entries(bucket)) {
                if (!isBallast(entry)
                        && scopes.stream().noneMatch(it -> it.reads(bucket, entry.key().key()))) {
                    put(objects, entry);
                }
            }
        }
        return objects.build().weight() + (Shops.isScoped(own) ? 0 : own.answers().weight());
    }

    private static boolean isBallast(Objects.Entry<?, ?, ?> entry) {
        return entry.key().bucket().equals(BALLAST)
                && entry.state() instanceof StringValue value
                && value.isAssigned();
    }

    private static <S extends Crdt<S, O, E>, O, E> void put(
            ObjectsBuilder objects, Objects.Entry<S, O, E> entry) {
        objects.put(entry.key(), entry.state());
    }

    private void deleteBallast(SimulatedNode node) {
        var resets = new ArrayList<Change<?, ?, ?>>();
        node.published()
                .forEachKey(
                        BALLAST,
                        name ->
                                resets.add(
                                        new Change<>(
                                                new Key<>(BALLAST, name, StringValue.TYPE),
                                                new StringValue.Operation.Reset())));
        if (!resets.isEmpty()) {
            run.tally.add(Count.BALLAST_DELETED);
            update(node, resets);
        }
    }

    private static void update(SimulatedNode node, List<Change<?, ?, ?>> changes) {
        node.ask(
                Operator.NAME,
                Event.Kind.UPDATE,
                VectorClock.EMPTY,
                Duration.ofMillis(200),
                List.of(),
                List.of(),
                (id, deadline) ->
                        new Input.Update(id, VectorClock.EMPTY, deadline, Change.all(changes)),
                Asker.NOBODY);
    }
}
