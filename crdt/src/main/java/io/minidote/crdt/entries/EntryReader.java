package io.minidote.crdt.entries;

import io.minidote.base.ByteTree;
import io.minidote.base.PersistentMap;
import io.minidote.base.TreeLoader;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.DotSet;
import io.minidote.clock.ReplicaNumbers;
import io.minidote.crdt.dots.Waits;
import io.minidote.crdt.dots.WaitsEditor;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Checks the bytes of an [EntryWriter], and makes a map of them.
public final class EntryReader<K extends Comparable<K> & Weighed, V extends Weighed> {

    private final EntryForm<K, V> form;
    private final String what;
    private final CausalReader in;
    private final int count;
    private final TreeLoader tree;

    /// The current entry, with the map's own numbers for replicas.
    private final CausalWriter entry = new CausalWriter(new ReplicaNumbers());

    private PersistentMap<K, V> large = PersistentMap.empty();
    private @Nullable WaitsEditor<K> waits;
    private EntryBound bound = EntryBound.NONE;
    private EntryBase base = EntryBase.NONE;

    /// The places of the entries that a reset must name; null unless the map gets a [ResetIndex].
    private final LongStream.@Nullable Builder named;

    private @Nullable K latest;

    /// The number of traces so far.
    private int traces;

    /// @param what the keys, for messages
    public EntryReader(EntryForm<K, V> form, String what, CausalReader in) {
        this.form = form;
        this.what = what;
        this.in = in;
        count = in.readCount(what);
        tree = new TreeLoader(ByteTree.NARROW, count);
        named = count < ResetIndex.FROM ? null : LongStream.builder();
    }

    /// The number of all entries.
    public int count() {
        return count;
    }

    /// @param empty gives its form to the result
    /// @param decoded receives all entries in their order
    public EntryMap<K, V> read(EntryMap<K, V> empty, BiConsumer<K, V> decoded) {
        for (var i = 0; i < count; i++) {
            readEntry(decoded);
        }
        if (HiddenTraces.areMany(traces, count)) {
            return empty.hiding(tree.build(), entry.numbers(), base, large);
        }
        var all = waits == null ? Waits.<K>none() : waits.build();
        return empty.changed(
                tree.build(),
                entry.numbers(),
                base,
                large,
                all,
                indexedBound(),
                null,
                EntryMap.UNCOUNTED);
    }

    private EntryBound indexedBound() {
        if (named == null) {
            return bound;
        }
        var index = ResetIndex.of(bound.dots(), bound.named(), count);
        for (var place : named.build().toArray()) {
            index = index.withNamed(place, count);
        }
        return new EntryBound(bound.dots(), bound.named(), index);
    }

    private void readEntry(BiConsumer<K, V> decoded) {
        var start = in.position();
        entry.clear();
        var key = form.readKey(in.readBytes(), in);
        var valueFrom = in.position();
        var value = form.read(key, in);
        if (form.isNothing(key, value)) {
            throw in.malformed(valueFrom, "something of '" + form.name(key) + "'", "nothing");
        }
        if (latest != null && latest.compareTo(key) >= 0) {
            throw in.malformed(start, what + " in ascending order", latest + " before " + key);
        }
        latest = key;
        entry.writeRaw(in.all(), start, valueFrom);
        if (form.isLarge(value)) {
            large = large.with(key, value);
        } else {
            base = base == EntryBase.NONE ? form.baseOf(value) : base;
            form.writeKept(key, value, base, entry);
        }
        var place = PersistentMap.place(key);
        tree.add(place, entry);
        var dots = form.dots(value);
        bound = bound.with(place, false, dots, 0);
        if (dots == null && named != null && ResetIndex.areFew(bound.named(), count)) {
            named.add(place);
        }
        var awaited = form.awaitsStability(value);
        traces += !awaited.isEmpty() && form.isTrace(value) ? 1 : 0;
        if (!awaited.isEmpty() && !HiddenTraces.areMany(traces, count)) {
            if (waits == null) {
                waits = new WaitsEditor<>(Waits.<K>none());
            }
            waits.change(key, DotSet.EMPTY, awaited);
        }
        decoded.accept(key, value);
    }
}
