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
    }

    /// @param named each of another key
    @SuppressWarnings({"unchecked", "ReferenceEquality"}) // a view of this map has its types
    public Result<T, K, V> apply(List<E> named) {
        var top = new LayerPass<>(TraceLayer.of(map, map.tree()), rule.guess());
        var passes = new ArrayList<>(List.of(top));
        var changing = new ArrayList<LayerPass<K, V>>();
        var own =
                named instanceof NamedEntries<?, ?, E> view && view.map == map
                        ? (NamedEntries<K, V, E>) view
                        : null;
        for (var layer : map.hidden.layers) {
            // Two members may reset the same entries at the same time.
            var changes =
                    own == null
                            && !stamp.sawAll(layer.needs())
                            && HiddenTraces.areMany(named.size(), layer.tree().size());
            passes.add(new LayerPass<>(layer, changes ? rule.guess() : value -> value));
            if (changes) {
                changing.add(passes.getLast());
            }
        }
        if (own != null) {
            own.count = resetOthers(top, own.name);
        } else if (resetNamed(named, passes) < map.bound().named()
                || !stamp.sawAll(map.bound().dots())) {
            var _ = resetOthers(top, (_, _) -> null);
        }
        var layers = new ArrayList<TraceLayer<K, V>>();
        for (var pass : passes) {
            if (changing.contains(pass)) {
                var _ = resetOthers(pass, (_, _) -> null);
            } else if (pass != top) {
                pass.keepOthers();
            }
            layers.add(pass.build());
        }
        revealSmallest(layers);
        return new Result<>(rest.build(), HiddenTraces.of(layers));
    }

    /// @return the number of these entries in the first pass that a reset must name
    private int resetNamed(List<E> named, List<LayerPass<K, V>> passes) {
        var count = 0;
        for (var each : named) {
            count += resetOne(rule.key(each), each, passes) ? 1 : 0;
        }
        return count;
    }

    @SuppressWarnings("ReferenceEquality")
    private boolean resetOne(K key, E named, List<LayerPass<K, V>> passes) {
        for (var pass : passes) {
            var at = pass.layer.tree().seek(PersistentMap.place(key), map.form.name(key));
            if (at.isFound()) {
                var before = pass.layer.decode(at).getValue();
                reset(pass, at.rank(), key, before, named);
                return pass == passes.getFirst() && map.form.dots(before) == null;
            }
        }
        add(key, rule.reset(map.form.nothing(key), named));
        return false;
    }

    /// Resets the entries that a pass has not visited, and returns the number of named ones.
    private int resetOthers(LayerPass<K, V> pass, BiFunction<K, V, @Nullable E> name) {
        var count = 0;
        for (var at = pass.layer.tree().at(pass.unvisited(0));
                at.hasEntry();
                at.moveTo(pass.unvisited(at.rank()))) {
            var entry = pass.layer.decode(at);
            var named = name.apply(entry.getKey(), entry.getValue());
            reset(pass, at.rank(), entry.getKey(), entry.getValue(), named);
            count += named == null ? 0 : 1;
        }
        return count;
    }

    private void reset(LayerPass<K, V> pass, int rank, K key, V before, @Nullable E named) {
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
