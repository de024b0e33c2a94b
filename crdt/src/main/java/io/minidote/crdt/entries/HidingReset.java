package io.minidote.crdt.entries;

import io.minidote.base.PersistentMap;
import io.minidote.base.Weighed;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.entries.EntryMap.Merged;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The reset of a map whose effect names many entries. It reads each once, and writes only those of
/// which more than a trace is left, as after a concurrent update. The tree with the others becomes
/// a [TraceLayer].
///
/// @param <E> what the effect says about one entry
public final class HidingReset<T, K extends Comparable<K> & Weighed, V extends Weighed, E> {

    /// A search for an absent key passes all layers.
    private static final int MOST_LAYERS = 16;

    /// The meaning of a reset for one type of entries.
    public interface Rule<K, V, E> {
        K key(E named);

        /// @param named null if the effect does not name the entry
        V reset(V value, @Nullable E named);

        /// Whether the [#guess] is certainly right, and gives a trace that awaits only this reset.
        /// That is true of nearly all entries, and faster than both results.
        boolean isUsual(V value, E named);

        /// Whether all named entries are [usual][#isUsual] for the issuer, if none awaits
        /// stability.
        default boolean areAllUsual() {
            return false;
        }

        /// Guesses the result of [#reset] without the effect. A layer keeps the guess, so it must
        /// not refer to the map.
        UnaryOperator<V> guess();
    }

    /// @param rest the object with all entries that are not hidden
    public record Result<T, K extends Comparable<K> & Weighed, V extends Weighed>(
            T rest, HiddenTraces<K, V> hidden) {}

    private final EntryMap<K, V> map;
    private final Stamp stamp;
    private final Rule<K, V, E> rule;
    private final EntryBatches<T, K, V> rest;

    /// The pass over the entries that are not hidden yet.
    private final LayerPass<K, V> top;

    /// The number of those that a reset must name, and that the effect has named so far.
    private int reached;

    /// @param empty the object without entries
    public HidingReset(
            EntryMap<K, V> map,
            Stamp stamp,
            Rule<K, V, E> rule,
            T empty,
            BiFunction<T, List<Merged<K, V>>, T> apply) {
        this.map = map;
        this.stamp = stamp;
        this.rule = rule;
        rest = new EntryBatches<>(empty, apply);
        top = new LayerPass<>(TraceLayer.of(map, map.tree()), rule.guess());
    }

    /// @param named each of another key
    @SuppressWarnings({"unchecked", "ReferenceEquality"}) // a view of this map has its types
    public Result<T, K, V> apply(List<E> named) {
        var passes = new ArrayList<>(List.of(top));
        var layers = new ArrayList<TraceLayer<K, V>>();
        if (named instanceof NamedEntries<?, ?, E> view && view.map == map) {
            resetOwn((NamedEntries<K, V, E>) view);
            layers.addAll(map.hidden.layers);
        } else {
            for (var layer : map.hidden.layers) {
                // Two members may reset the same entries at the same time.
                var isReset =
                        !stamp.sawAll(layer.needs())
                                && HiddenTraces.areMany(named.size(), layer.tree().size());
                passes.add(new LayerPass<>(layer, isReset ? rule.guess() : null));
            }
            resetForeign(named, passes);
        }
        passes.forEach(pass -> layers.add(pass.build()));
        revealSmallest(layers);
        return new Result<>(rest.build(), HiddenTraces.of(layers));
    }

    /// The effect was prepared on this map, and so has seen all entries.
    private void resetOwn(NamedEntries<K, V, E> named) {
        var size = map.tree().size();
        if (rule.areAllUsual() && map.bound().named() == size && map.waits.waits().isEmpty()) {
            top.keep(0, size, stamp.dot());
            named.count = size;
        } else {
            named.count = resetOthers(top, named.name);
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private void resetForeign(List<E> named, List<LayerPass<K, V>> passes) {
        for (var each : named) {
            resetNamed(rule.key(each), each, passes);
        }
        for (var pass : passes) {
            if (!pass.hasStep) {
                pass.keepOthers();
            } else if (pass != top
                    || reached < map.bound().named()
                    || !stamp.sawAll(map.bound().dots())) {
                var _ = resetOthers(pass, (_, _) -> null);
            }
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private void resetNamed(K key, E named, List<LayerPass<K, V>> passes) {
        for (var pass : passes) {
            var at = pass.layer.tree().seek(PersistentMap.place(key), map.form.name(key));
            if (at.isFound()) {
                var stored = pass.layer.reader().decode(at).getValue();
                reset(pass, at.rank(), key, stored, named);
                reached += pass == top && map.form.dots(stored) == null ? 1 : 0;
                return;
            }
        }
        add(key, rule.reset(map.form.nothing(key), named));
    }

    /// Resets the entries that a pass has not visited, and returns the number of named ones.
    private int resetOthers(LayerPass<K, V> pass, BiFunction<K, V, @Nullable E> name) {
        var count = 0;
        for (var at = pass.layer.tree().at(pass.unvisited(0));
                at.hasEntry();
                at.moveTo(pass.unvisited(at.rank()))) {
            var stored = pass.layer.reader().decode(at);
            var named = name.apply(stored.getKey(), stored.getValue());
            reset(pass, at.rank(), stored.getKey(), stored.getValue(), named);
            count += named == null ? 0 : 1;
        }
        return count;
    }

    /// @param stored the value without the rule of its layer
    private void reset(LayerPass<K, V> pass, int rank, K key, V stored, @Nullable E named) {
        if (named != null
                && pass.hasStep
                && rule.isUsual(stored, named)
                && !pass.layer.awaited().anyMatch(stamp::saw)
                && (map.large.isEmpty() || !pass.isLarge(key))) {
            pass.keep(rank, rank + 1, stamp.dot());
            return;
        }
        var before = pass.layer.rule().apply(stored);
        var after = rule.reset(before, named);
        if (!pass.keeps(rank, key, before, after)) {
            add(key, after);
        }
    }

    private void add(K key, V value) {
        if (!map.form.isNothing(key, value)) {
            rest.add(key, map.form.nothing(key), value);
        }
    }

    /// Their traces become ordinary entries, which a later reset hides together with its own.
    private void revealSmallest(List<TraceLayer<K, V>> layers) {
        layers.sort(Comparator.comparingInt(layer -> -layer.tree().size()));
        while (layers.size() > MOST_LAYERS
                || !layers.isEmpty() && layers.getLast().tree().size() < HiddenTraces.FROM) {
            var layer = layers.removeLast();
            layer.tree()
                    .iterator(layer::decode)
                    .forEachRemaining(trace -> add(trace.getKey(), trace.getValue()));
        }
    }
}
