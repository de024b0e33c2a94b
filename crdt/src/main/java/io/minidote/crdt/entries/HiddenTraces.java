package io.minidote.crdt.entries;

import io.minidote.base.Bytes;
import io.minidote.base.Iterators;
import io.minidote.base.Quota;
import io.minidote.base.Weighed;
import io.minidote.clock.DotSet;
import io.minidote.clock.VectorClock;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The traces that a large reset has left in an [EntryMap], kept outside its tree. They let a full
/// node delete a large collection: writing a trace for each entry would need memory before any is
/// freed. [EntryMap] explains _trace_, _reset_ and _place_.
///
/// - A _layer_ ([TraceLayer]) is the tree as it was before one reset, together with a _rule_. The
///   rule computes the trace from an old entry whenever that entry is read.
/// - A trace is _hidden_ while it lies in a layer. This concerns only its storage: clients see no
///   trace, wherever it lies.
/// - A _sweep_ searches a layer, in steps, for traces that await a stable dot. It replaces the
///   index that the entries of the tree have.
///
/// Example: `DEL` removes a hash with a million counters. Its tree becomes a layer, and the map
/// continues with an empty tree. A concurrent `HINCRBY` of one field arrives later. It finds the
/// trace of that field in the layer, and moves the entry to the new tree. When the deletion is
/// stable, the layer is dropped in one step.
///
/// Invariants:
///
/// - A key is in at most one layer, and then not in the tree.
/// - The rule of a layer gives a trace for each of its entries.
/// - A layer never gains an entry. An entry leaves it when an update changes that entry.
/// - No layer is empty.
public final class HiddenTraces<K extends Comparable<K> & Weighed, V extends Weighed>
        implements Weighed {

    /// The minimum number of traces for which a reset makes a layer.
    public static final int FROM = 1_024;

    /// The bytes of a layer without its tree.
    private static final long LAYER_WEIGHT = 400;

    private static final HiddenTraces<?, ?> NONE = new HiddenTraces<Bytes, Weighed>(List.of());

    final List<TraceLayer<K, V>> layers;

    private final int size;

    private HiddenTraces(List<TraceLayer<K, V>> layers) {
        this.layers = layers;
        size = layers.stream().mapToInt(layer -> layer.tree().size()).sum();
    }

    @SuppressWarnings("unchecked") // holds nothing, so it holds only Ks and Vs
    static <K extends Comparable<K> & Weighed, V extends Weighed> HiddenTraces<K, V> none() {
        return (HiddenTraces<K, V>) NONE;
    }

    static <K extends Comparable<K> & Weighed, V extends Weighed> HiddenTraces<K, V> of(
            List<TraceLayer<K, V>> layers) {
        var some = layers.stream().filter(layer -> !layer.tree().isEmpty()).toList();
        return some.isEmpty() ? none() : new HiddenTraces<>(some);
    }

    /// Whether so many traces are worth a pass over a map of this size.
    static boolean areMany(long traces, int size) {
        return traces >= Math.max(FROM, size / 16);
    }

    public int size() {
        return size;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    @Override
    public long weight() {
        return isEmpty()
                ? 0
                : layers.stream().mapToLong(layer -> LAYER_WEIGHT + layer.tree().weight()).sum();
    }

    @Nullable V find(long place, Bytes name) {
        for (var layer : layers) {
            var at = layer.tree().seek(place, name);
            if (at.isFound()) {
                return layer.decode(at).getValue();
            }
        }
        return null;
    }

    Iterator<Map.Entry<K, V>> iterator() {
        return Iterators.flatMap(layers.iterator(), layer -> layer.tree().iterator(layer::decode));
    }

    DotSet awaitsStability() {
        var dots = DotSet.EMPTY;
        for (var layer : layers) {
            dots = dots.with(layer.awaited());
        }
        return dots;
    }

    /// This object if no layer has the entry.
    HiddenTraces<K, V> without(long place, Bytes name) {
        return change(layer -> {
            var rest = layer.tree().without(place, name);
            return rest.size() == layer.tree().size() ? layer : layer.with(rest);
        });
    }

    /// See [TraceLayer#sweep].
    public HiddenTraces<K, V> sweep(VectorClock stable, Quota quota, Set<K> due) {
        return change(layer -> layer.sweep(stable, quota, due));
    }

    /// Drops parts of the traces, or all of them.
    ///
    /// @param rule changes only traces that await an event in `known`. It is kept, and must not
    ///   change
    public HiddenTraces<K, V> reduce(VectorClock known, UnaryOperator<V> rule) {
        return change(layer -> {
            if (!layer.awaited().anyMatch(known::contains)) {
                return layer;
            }
            var pass = new LayerPass<>(layer, rule);
            var isChanged = false;
            for (var at = layer.tree().at(0); at.hasEntry(); at.next()) {
                var trace = layer.decode(at);
                var rest = rule.apply(trace.getValue());
                isChanged = isChanged || !rest.equals(trace.getValue());
                var _ = pass.keeps(at.rank(), trace.getKey(), trace.getValue(), rest);
            }
            return isChanged ? pass.build() : layer;
        });
    }

    @SuppressWarnings("ReferenceEquality")
    private HiddenTraces<K, V> change(UnaryOperator<TraceLayer<K, V>> change) {
        if (isEmpty()) {
            return this; // nearly always
        }
        var changed = new ArrayList<>(layers);
        changed.replaceAll(change);
        for (var i = 0; i < layers.size(); i++) {
            if (changed.get(i) != layers.get(i)) {
                return of(changed);
            }
        }
        return this;
    }
}
