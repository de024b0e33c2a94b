package io.minidote.crdt.entries;

import io.minidote.base.ByteTree;
import io.minidote.base.Bytes;
import io.minidote.base.Quota;
import io.minidote.base.TreeEntry;
import io.minidote.base.Weighed;
import io.minidote.clock.DotSet;
import io.minidote.clock.VectorClock;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/// The [traces][EntryForm#isTrace] of many entries, in the leaves that these had before their
/// reset. A trace is computed when it is read, and has no place in an index. So the reset takes no
/// memory.
///
/// @param reader decodes the entries of `tree`
/// @param rule makes a trace of such an entry
/// @param needs once these events are stable, nothing is left
/// @param awaited see `Crdt.awaitsStability`; it may have dots of entries that have left
/// @param swept the place up to which a [#sweep] has come
/// @param found the dots that the entries before this place await
record TraceLayer<K extends Comparable<K> & Weighed, V extends Weighed>(
        EntryMap<K, V> reader,
        ByteTree tree,
        UnaryOperator<V> rule,
        VectorClock needs,
        DotSet awaited,
        long swept,
        DotSet found) {

    /// The entries of a map as they are, as the input of a [LayerPass].
    static <K extends Comparable<K> & Weighed, V extends Weighed> TraceLayer<K, V> of(
            EntryMap<K, V> reader, ByteTree tree) {
        return new TraceLayer<>(
                reader, tree, value -> value, VectorClock.EMPTY, DotSet.EMPTY, 0, DotSet.EMPTY);
    }

    Map.Entry<K, V> decode(TreeEntry entry) {
        var stored = reader.decode(entry);
        return Map.entry(stored.getKey(), rule.apply(stored.getValue()));
    }

    /// @param rest some of its entries
    TraceLayer<K, V> with(ByteTree rest) {
        return new TraceLayer<>(reader, rest, rule, needs, awaited, swept, found);
    }

    /// Drops all entries if all are stable. Otherwise it continues the search for those that await
    /// an event in `stable`.
    ///
    /// @param due receives their keys. The caller must change these entries, which then leave
    TraceLayer<K, V> sweep(VectorClock stable, Quota quota, Set<K> due) {
        if (stable.covers(needs)) {
            return with(ByteTree.NARROW);
        }
        var first = awaited;
        var place = swept;
        var dots = found;
        for (var done = 0; first.anyMatch(stable::contains) && quota.allowsMore(done); done++) {
            var at = tree.seek(place, Bytes.EMPTY);
            place = at.hasEntry() ? at.order() : place;
            for (; at.hasEntry() && at.order() == place; at.next()) {
                var trace = decode(at);
                var awaits = reader.form.awaitsStability(trace.getValue());
                if (awaits.anyMatch(stable::contains)) {
                    due.add(trace.getKey());
                } else {
                    dots = dots.with(awaits).firsts();
                }
                quota.spend(1);
            }
            place++;
            if (!at.hasEntry()) {
                first = dots;
                place = 0;
                dots = DotSet.EMPTY;
            }
        }
        return place == swept && first.equals(awaited)
                ? this
                : new TraceLayer<>(reader, tree, rule, needs, first, place, dots);
    }
}
