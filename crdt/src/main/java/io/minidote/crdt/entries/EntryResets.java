package io.minidote.crdt.entries;

import io.minidote.base.Bytes;
import io.minidote.base.PersistentMap;
import io.minidote.base.TreeEntry;
import io.minidote.base.Weighed;
import io.minidote.budget.Price;
import io.minidote.crdt.dots.Stamp;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Finds the entries of an [EntryMap] that a reset must name, and those that it leaves.
public record EntryResets<K extends Comparable<K> & Weighed, V extends Weighed>(
        EntryMap<K, V> map) {

    /// Even a full node has room for this many of them.
    public static final int FEW = 50_000;

    /// The usual bytes beside a name in the effect.
    private static final int TOTALS = 8;

    private static final int SAMPLE = 128;

    /// The bound with an index if the map is large, and without one if it has become small.
    EntryBound indexedBound() {
        var all = map.bound();
        if (all.index() != null) {
            return map.tree().size() < ResetIndex.FROM / 2
                    ? new EntryBound(all.dots(), all.named(), null)
                    : all;
        }
        if (map.tree().size() < ResetIndex.FROM) {
            return all;
        }
        var index = new ResetIndex[] {ResetIndex.of(all.dots(), all.named(), map.tree().size())};
        if (index[0].named() != null) {
            BiConsumer<K, V> add =
                    (key, _) ->
                            index[0] =
                                    index[0].withNamed(PersistentMap.place(key), map.tree().size());
            forEachToRead(all, null, named(add));
        }
        return new EntryBound(all.dots(), all.named(), index[0]);
    }

    /// Whether a reset must name some entries: see [EntryForm#dots].
    public boolean needsNames() {
        return map.bound().named() > 0;
    }

    /// The number of these entries, perhaps without the traces.
    public long countNamed() {
        return Math.min(map.bound().named(), map.living().size());
    }

    /// What the effect of a reset says about the entries that it must name, in the order of their
    /// keys. For many entries it is a view of the map.
    ///
    /// @param name gives null if there is nothing to say
    public <E> List<E> name(BiFunction<K, V, @Nullable E> name) {
        if (HiddenTraces.areMany(countNamed(), map.tree().size())) {
            return new NamedEntries<>(
                    map,
                    (key, value) -> map.form.dots(value) == null ? name.apply(key, value) : null);
        }
        var all = new TreeMap<K, E>();
        var add =
                named((key, value) -> {
                    var said = name.apply(key, value);
                    if (said != null) {
                        all.put(key, said);
                    }
                });
        if (map.isSparse()) {
            map.forEachLiving(add);
        } else {
            forEachToRead(map.bound(), null, add);
        }
        return List.copyOf(all.values());
    }

    /// Whether a reset with such an effect must be a [HidingReset]. That passes all traces in the
    /// tree, so a small reset of a sparse map is none.
    public boolean hides(List<?> named) {
        return !map.hidden.isEmpty() && !map.isSparse()
                || named instanceof NamedEntries<?, ?, ?>
                || named.size() > FEW
                || HiddenTraces.areMany(named.size(), map.tree().size());
    }

    /// An estimate of the memory that such a reset takes while it runs, from a sample of entries.
    ///
    /// @param beside the bytes that a key takes beside the copies of its name in frames
    public long memory(ToLongFunction<K> beside) {
        var entries = map.living();
        var sum = new long[1];
        var add =
                named((key, _) ->
                        sum[0] +=
                                Price.PORTION.of(0, map.form.name(key).length() + TOTALS)
                                        + beside.applyAsLong(key));
        for (var i = 0L; i < SAMPLE && !entries.isEmpty(); i++) {
            map.decode(entries.at((int) (i * entries.size() / SAMPLE)), add);
        }
        return sum[0] * entries.size() / SAMPLE;
    }

    private BiConsumer<K, V> named(BiConsumer<K, V> action) {
        return (key, value) -> {
            if (map.form.dots(value) == null) {
                action.accept(key, value);
            }
        };
    }

    /// Passes the entries to `action` of which a reset may leave something.
    public void forEachLeftBy(Stamp reset, BiConsumer<K, V> action) {
        var all = map.bound();
        forEachToRead(all, reset.sawAll(all.dots()) ? null : reset, action);
    }

    /// Whether a reset leaves so many entries that it must change the map in batches. A new map of
    /// them would take several times its memory while it is built.
    ///
    /// @param named the number of entries that the reset names
    public boolean keepsMany(Stamp reset, long named) {
        if (map.tree().size() < ResetIndex.FROM) {
            return false;
        }
        var left = new long[] {Math.max(0, countNamed() - named)};
        if (!reset.sawAll(map.bound().dots())) {
            forEachLeftBy(
                    reset,
                    (_, value) -> {
                        var dots = map.form.dots(value);
                        left[0] += dots != null && dots.anyMatch(dot -> !reset.saw(dot)) ? 1 : 0;
                    });
        }
        return left[0] >= Math.max(ResetIndex.FROM, map.tree().size() / 8);
    }

    /// The keys of all entries that a reset may change without naming them, if the [Survivors] of
    /// the last one tell. Then the reset changes these and the named ones in place.
    ///
    /// @param named what the effect says about other entries
    public @Nullable List<K> reachedBy(Stamp reset, List<?> named) {
        var known = map.survivors;
        if (known == null || !known.areSparedBy(reset) || named.size() >= HiddenTraces.FROM) {
            return null;
        }
        return changedKeys(known);
    }

    /// The keys of all entries that are not [inert][EntryForm#isInert], and perhaps some more, if
    /// the [Survivors] of the last reset tell.
    public @Nullable List<K> besideInert() {
        var known = map.survivors;
        return known != null && known.areInert() ? changedKeys(known) : null;
    }

    private List<K> changedKeys(Survivors known) {
        var keys = new ArrayList<K>();
        forEachAt(known.changedPlaces(), at -> keys.add(map.key(at)));
        return keys;
    }

    /// Ends a reset whose result is this map.
    ///
    /// @param isInPlace whether it has changed only the entries of [#reachedBy]
    public void noteSurvivors(boolean isInPlace) {
        var known = map.survivors;
        if (map.living().size() < Survivors.FROM) {
            if (known != null) {
                map.survivors = null;
            }
            return;
        }
        var found = new @Nullable Survivors[] {Survivors.NONE};
        Consumer<TreeEntry> add =
                at -> {
                    var before = found[0];
                    if (before != null) {
                        var value = map.decode(at).getValue();
                        var dots = map.form.resettable(value);
                        found[0] =
                                dots == null
                                        ? before.withChange(at.order(), map.tree().size())
                                        : before.with(dots, map.form.isInert(value));
                    }
                };
        if (isInPlace && known != null) {
            found[0] = known.withoutChanges();
            forEachAt(known.changedPlaces(), add);
        } else {
            for (var at = map.living().at(0); at.hasEntry(); at.next()) {
                add.accept(at);
            }
        }
        map.survivors = found[0];
    }

    /// Changes each value, in batches as [EntryMap#merge] does.
    public <T> T changeAll(
            BiFunction<K, V, V> rule,
            T start,
            BiFunction<T, List<EntryMap.Merged<K, V>>, T> apply) {
        return map.merge(EntryMap.empty(map.form), _ -> {}, rule, start, apply);
    }

    /// The same for a rule that changes only entries with totals.
    ///
    /// @param room see `Crdt.merge`
    public <T> T changeTotals(
            UnaryOperator<V> rule,
            LongConsumer room,
            T start,
            BiFunction<T, List<EntryMap.Merged<K, V>>, T> apply) {
        return needsNames() || !map.hidden.isEmpty()
                ? map.merge(
                        EntryMap.empty(map.form),
                        room,
                        (_, value) -> rule.apply(value),
                        start,
                        apply)
                : start;
    }

    /// See [ResetIndex#places].
    private void forEachToRead(EntryBound all, @Nullable Stamp reset, BiConsumer<K, V> action) {
        if (reset == null && all.named() == 0) {
            return;
        }
        var places = all.index() == null ? null : all.index().places(reset);
        if (places == null) {
            map.forEachInTree(action);
            return;
        }
        forEachAt(places, at -> map.decode(at, action));
    }

    private void forEachAt(long[] places, Consumer<TreeEntry> action) {
        for (var place : places) {
            for (var at = map.tree().seek(place, Bytes.EMPTY);
                    at.hasEntry() && at.order() == place;
                    at.next()) {
                action.accept(at);
            }
        }
    }
}
