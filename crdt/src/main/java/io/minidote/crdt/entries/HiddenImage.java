package io.minidote.crdt.entries;

import io.minidote.base.ByteTree;
import io.minidote.base.Bytes;
import io.minidote.base.TreeEntry;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.ReplicaNumbers;
import io.minidote.crdt.dots.Waits;
import io.minidote.image.ImageWriter;
import java.util.ArrayList;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Writes the parts of an [EntryImage] as if the [HiddenTraces] were ordinary entries, a few at a
/// time.
record HiddenImage<K extends Comparable<K> & Weighed, V extends Weighed>(EntryMap<K, V> map) {

    private static final long PLACES = 1L << 32;

    /// The usual number of entries whose leaves are made together.
    private static final int TOGETHER = 1_024;

    /// Those of the map, and then the further replicas that the traces name.
    ReplicaNumbers numbers() {
        var all = map.numbers.fork();
        Consumer<ReplicaId> add =
                replica -> {
                    if (all.find(replica) == 0) {
                        all.add(replica);
                    }
                };
        for (var layer : map.hidden.layers) {
            for (var number = 1; number <= layer.reader().numbers.size(); number++) {
                add.accept(layer.reader().numbers.replica(number));
            }
            layer.needs().replicas().forEach(add);
        }
        return all;
    }

    /// See [ImageWriter#tree].
    void writeTree(ImageWriter image) {
        var out = new CausalWriter(numbers());
        var width = Math.ceilDiv(PLACES, Math.max(1, map.size() / TOGETHER));
        for (var from = 0L; from < PLACES; from += width) {
            var some = ByteTree.NARROW.edit();
            forEach(map.tree(), from, width, at -> some.put(at.order(), at.name(), at.value()));
            for (var layer : map.hidden.layers) {
                forEach(
                        layer.tree(),
                        from,
                        width,
                        at -> {
                            var trace = layer.decode(at);
                            out.clear();
                            map.form.writeRest(trace.getKey(), out);
                            map.form.writeKept(trace.getKey(), trace.getValue(), map.base, out);
                            some.put(at.order(), at.name(), out.toBytes());
                        });
            }
            some.build().forEachLeaf(image::item);
        }
        image.item(Bytes.EMPTY);
    }

    private static void forEach(ByteTree tree, long from, long width, Consumer<TreeEntry> action) {
        for (var at = tree.seek(from, Bytes.EMPTY);
                at.hasEntry() && at.order() < from + width;
                at.next()) {
            action.accept(at);
        }
    }

    /// Writes the number of [Waits], and passes them to `write` in their order. Those for a dot
    /// that many entries await get a pass of their own.
    void writeWaits(ImageWriter image, Consumer<Waits.Wait<K>> write) {
        var counts = new TreeMap<Dot, Integer>();
        forEachWait(wait -> counts.merge(wait.dot(), 1, Integer::sum));
        image.count(counts.values().stream().mapToInt(count -> count).sum());
        var others = new ArrayList<Waits.Wait<K>>();
        if (counts.values().removeIf(count -> !HiddenTraces.areMany(count, map.size()))) {
            forEachWait(wait -> {
                if (!counts.containsKey(wait.dot())) {
                    others.add(wait);
                }
            });
            others.sort(null);
        }
        var next = 0;
        for (var dot : counts.keySet()) {
            while (next < others.size() && others.get(next).dot().compareTo(dot) < 0) {
                write.accept(others.get(next++));
            }
            map.forEachByKey((key, value) -> {
                if (map.form.awaitsStability(value).firsts().contains(dot)) {
                    write.accept(new Waits.Wait<>(dot, key));
                }
            });
        }
        others.subList(next, others.size()).forEach(write);
    }

    private void forEachWait(Consumer<Waits.Wait<K>> action) {
        map.forEach((key, value) -> Waits.of(key, map.form.awaitsStability(value)).forEach(action));
    }
}
