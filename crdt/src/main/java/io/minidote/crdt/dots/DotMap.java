package io.minidote.crdt.dots;

import io.minidote.base.Bytes;
import io.minidote.base.PersistentMap;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.VectorClock;
import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;

/// A dot store (Almeida, Shoker, Baquero 2018): keys, each with the dots that speak for it.
///
/// A key without dots is not there. One key costs the logarithm of their number to change.
///
/// @param dots no key has an empty set
public record DotMap<K extends Comparable<K> & Weighed>(PersistentMap<K, DotSet> dots)
        implements Weighed {

    private static final DotMap<?> EMPTY = new DotMap<Bytes>(PersistentMap.empty());

    @SuppressWarnings("unchecked") // holds nothing, so it holds only Ks
    public static <K extends Comparable<K> & Weighed> DotMap<K> empty() {
        return (DotMap<K>) EMPTY;
    }

    public int size() {
        return dots.size();
    }

    public boolean isEmpty() {
        return dots.isEmpty();
    }

    public boolean contains(K key) {
        return dots.contains(key);
    }

    public DotSet get(K key) {
        return dots.getOrDefault(key, DotSet.EMPTY);
    }

    @Override
    public long weight() {
        return Weighed.object(4) + dots.weight();
    }

    /// A sorted copy. [#contains] and [#size] need none.
    public SortedSet<K> keys() {
        return Collections.unmodifiableSortedSet(new TreeSet<>(dots.sortedKeys()));
    }

    /// In no order of meaning.
    public void forEach(BiConsumer<K, DotSet> action) {
        dots.forEach(action);
    }

    public DotMap<K> with(K key, Dot dot) {
        return put(key, get(key).with(dot));
    }

    /// Replaces the set of `key`; an empty set removes the key.
    public DotMap<K> put(K key, DotSet set) {
        if (!set.isEmpty()) {
            return new DotMap<>(dots.with(key, set));
        }
        return contains(key) ? of(dots.without(key)) : this;
    }

    public static <K extends Comparable<K> & Weighed> DotMap<K> of(PersistentMap<K, DotSet> dots) {
        return dots.isEmpty() ? empty() : new DotMap<>(dots);
    }

    /// The same map without one key.
    public DotMap<K> without(K key) {
        return put(key, DotSet.EMPTY);
    }

    /// Silences all dots that `saw` names, of every key.
    public DotMap<K> without(Predicate<Dot> saw) {
        var rest = dots.builder();
        dots.forEach((key, set) -> replace(rest, key, set, set.without(saw)));
        return of(rest.build());
    }

    public DotMap<K> merge(VectorClock mine, DotMap<K> other, VectorClock theirs) {
        if (equals(other)) {
            return this;
        }
        var merged = dots.builder();
        dots.forEach(
                (key, set) -> replace(merged, key, set, set.merge(mine, other.get(key), theirs)));
        other.dots.forEach((key, set) -> {
            if (!contains(key)) {
                replace(merged, key, DotSet.EMPTY, set.without(mine::contains));
            }
        });
        return of(merged.build());
    }

    private static <K extends Comparable<K> & Weighed> void replace(
            PersistentMap.Builder<K, DotSet> map, K key, DotSet before, DotSet after) {
        if (after.equals(before)) {
            return;
        }
        if (after.isEmpty()) {
            map.remove(key);
        } else {
            map.put(key, after);
        }
    }

    /// Writes the keys in their order, each with its dots in theirs.
    public void write(CausalWriter out, BiConsumer<CausalWriter, K> writeKey) {
        out.writeVarint(size());
        if (size() == 1) {
            var only = dots.at(0);
            writeKey.accept(out, only.getKey());
            out.writeDots(only.getValue());
            return;
        }
        for (var key : dots.sortedKeys()) {
            writeKey.accept(out, key);
            out.writeDots(get(key));
        }
    }

    public static <K extends Comparable<K> & Weighed> DotMap<K> read(
            CausalReader in, Function<CausalReader, K> readKey) {
        var entries =
                in.readAscending(
                        "keys",
                        reader -> Map.entry(readKey.apply(reader), readSome(reader)),
                        Map.Entry::getKey);
        if (entries.size() == 1) {
            var only = entries.getFirst();
            return new DotMap<>(
                    PersistentMap.<K, DotSet>empty().with(only.getKey(), only.getValue()));
        }
        var map = PersistentMap.<K, DotSet>empty().builder();
        entries.forEach(entry -> map.put(entry.getKey(), entry.getValue()));
        return of(map.build());
    }

    public static DotSet readSome(CausalReader in) {
        var start = in.position();
        var set = in.readDots();
        if (set.isEmpty()) {
            throw in.malformed(start, "at least one dot", "none");
        }
        return set;
    }

    @Override
    public String toString() {
        var entries = new ArrayList<String>();
        dots.sortedKeys().forEach(key -> entries.add(key + "=" + get(key)));
        return "{" + String.join(", ", entries) + "}";
    }

    public static void writeImage(DotMap<Bytes> map, ImageWriter image) {
        image.count(map.size());
        map.dots.forEach((key, dots) -> image.element(key).writeDots(dots));
    }

    public static DotMap<Bytes> readImage(ImageReader image) {
        return of(image.map(DotMap::readSome));
    }
}
