package io.minidote.crdt.entries;

import io.minidote.base.ByteTree;
import io.minidote.base.Weighed;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.VectorClock;
import java.util.BitSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Makes the successor of a [TraceLayer]: its rule gets one more step, and it keeps the entries for
/// which that gives the right trace.
final class LayerPass<K extends Comparable<K> & Weighed, V extends Weighed> {

    /// The number of changes of a tree that are collected at most.
    private static final int BATCH = 4_096;

    final TraceLayer<K, V> layer;
    private final EntryForm<K, V> form;
    private final UnaryOperator<V> step;
    final boolean hasStep;

    /// By ranks.
    private final BitSet visited = new BitSet();

    private final BitSet kept = new BitSet();

    private VectorClock needs = VectorClock.EMPTY;
    private DotSet awaited = DotSet.EMPTY;

    /// Whether the step has changed an entry that is kept.
    private boolean needsStep;

    private boolean hasUsual;

    LayerPass(TraceLayer<K, V> layer, @Nullable UnaryOperator<V> step) {
        this.layer = layer;
        this.step = step == null ? value -> value : step;
        hasStep = step != null;
        form = layer.reader().form;
    }

    /// The first rank from this one on that it has not visited.
    int unvisited(int from) {
        return visited.nextClearBit(from);
    }

    /// Decides about an entry, and returns whether it is kept.
    ///
    /// @param after the value that it must have
    boolean keeps(int rank, K key, V before, V after) {
        visited.set(rank);
        if (!form.isTrace(after)
                || form.isNothing(key, after)
                || isLarge(key)
                || !after.equals(step.apply(before))
                || !await(key, after)) {
            return false;
        }
        needsStep = needsStep || !after.equals(before);
        kept.set(rank);
        return true;
    }

    /// Whether the entry lacks its value, so that no layer can keep it.
    boolean isLarge(K key) {
        return layer.reader().large.contains(key);
    }

    /// Keeps entries of which the step makes traces that await nothing new but its reset.
    void keep(int from, int to, Dot reset) {
        visited.set(from, to);
        kept.set(from, to);
        if (!hasUsual) {
            hasUsual = true;
            needsStep = true;
            inherit();
            needs = needs.join(VectorClock.upTo(reset));
            awaited = awaited.with(reset).firsts();
        }
    }

    /// Notes the events that a trace awaits, and returns whether nothing is left behind them.
    private boolean await(K key, V trace) {
        var firsts = form.awaitsStability(trace);
        for (var rest = form.stabilize(trace, needs); !form.isNothing(key, rest); ) {
            var before = needs;
            for (var dot : form.awaitsStability(rest).list()) {
                needs = needs.contains(dot) ? needs : needs.with(dot);
            }
            if (needs.equals(before)) {
                return false;
            }
            rest = form.stabilize(rest, needs);
        }
        awaited = awaited.equals(firsts) ? awaited : awaited.with(firsts).firsts();
        return true;
    }

    /// Keeps the entries that it has not visited. The step must leave them as they are.
    void keepOthers() {
        visited.flip(0, layer.tree().size());
        kept.or(visited);
        inherit();
    }

    private void inherit() {
        needs = needs.join(layer.needs());
        awaited = awaited.with(layer.awaited()).firsts();
    }

    TraceLayer<K, V> build() {
        var earlier = layer.rule();
        var last = step; // the rule must not keep this pass
        return new TraceLayer<>(
                layer.reader().reader(),
                only(kept),
                needsStep ? value -> last.apply(earlier.apply(value)) : earlier,
                needs,
                awaited,
                0,
                DotSet.EMPTY);
    }

    /// The entries that are not kept.
    ByteTree others() {
        return only(flipped(kept));
    }

    private BitSet flipped(BitSet ranks) {
        var others = (BitSet) ranks.clone();
        others.flip(0, layer.tree().size());
        return others;
    }

    /// Copies a minority of entries, and otherwise removes the others.
    private ByteTree only(BitSet ranks) {
        var tree = layer.tree();
        var copies = ranks.cardinality() < tree.size() / 2;
        var editor = (copies ? ByteTree.NARROW : tree).edit();
        var changed = copies ? ranks : flipped(ranks);
        var at = tree.at(0);
        var count = 0;
        for (var rank = changed.nextSetBit(0); rank >= 0; rank = changed.nextSetBit(rank + 1)) {
            at.moveTo(rank);
            if (copies) {
                editor.put(at.order(), at.name(), at.value());
            } else {
                editor.remove(at.order(), at.name());
            }
            if (++count % BATCH == 0) {
                var _ = editor.build();
            }
        }
        return editor.build();
    }
}
