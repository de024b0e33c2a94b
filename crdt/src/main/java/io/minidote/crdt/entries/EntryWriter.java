package io.minidote.crdt.entries;

import io.minidote.base.Weighed;
import io.minidote.clock.CausalWriter;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/// Writes an [EntryMap] as bytes that depend only on its entries.
public record EntryWriter<K extends Comparable<K> & Weighed, V extends Weighed>(
        EntryMap<K, V> map) {

    /// Writes the number of entries, and the entries in the order of their keys.
    public void write(CausalWriter out) {
        out.writeVarint(map.size());
        map.forEachByKey((key, value) -> writeEntry(key, value, out));
    }

    /// The same for a map with changed values.
    ///
    /// @param each changes all values. It leaves something of those that don't await stability
    /// @param awaiting then changes those that have awaited stability
    /// @return whether that map has entries
    public boolean write(UnaryOperator<V> each, UnaryOperator<V> awaiting, CausalWriter out) {
        UnaryOperator<V> change = value -> awaiting.apply(each.apply(value));
        var left = new int[] {map.size()};
        map.waits
                .waits()
                .forEach(wait -> {
                    var value = map.get(wait.key());
                    if (map.form
                                    .awaitsStability(value)
                                    .first()
                                    .filter(wait.dot()::equals)
                                    .isPresent()
                            && map.form.isNothing(wait.key(), change.apply(value))) {
                        left[0]--;
                    }
                    out.drain(); // its consumer may let the thread rest
                });
        for (var traces = map.hidden.iterator(); traces.hasNext(); out.drain()) {
            var trace = traces.next();
            left[0] -= map.form.isNothing(trace.getKey(), change.apply(trace.getValue())) ? 1 : 0;
        }
        out.writeVarint(left[0]);
        BiConsumer<K, V> encode =
                (key, value) -> {
                    var rest =
                            map.awaitsStability().isEmpty()
                                            || map.form.awaitsStability(value).isEmpty()
                                    ? each.apply(value)
                                    : change.apply(value);
                    if (!map.form.isNothing(key, rest)) {
                        writeEntry(key, rest, out);
                    }
                };
        map.forEachByKey(encode);
        return left[0] > 0;
    }

    private void writeEntry(K key, V value, CausalWriter out) {
        out.writeBytes(map.form.name(key));
        map.form.writeRest(key, out);
        map.form.write(key, value, out);
    }
}
