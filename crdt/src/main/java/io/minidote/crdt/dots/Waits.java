package io.minidote.crdt.dots;

import io.minidote.base.Bytes;
import io.minidote.base.PersistentSortedSet;
import io.minidote.base.Quota;
import io.minidote.base.Weighed;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ObjIntConsumer;

/// An index of the elements of an object with metadata that can be dropped later, by the dots that
/// must become stable first. So the time to stabilize depends on the elements that change, not on
/// the size of the object.
///
/// It is derived from the elements and contains nothing else.
///
/// @param waits the result of `Crdt.awaitsStability` for each element: the first dot of each
///   replica
public record Waits<K extends Comparable<K> & Weighed>(PersistentSortedSet<Waits.Wait<K>> waits)
        implements Weighed {

    private static final Waits<?> NONE = new Waits<>(PersistentSortedSet.<Wait<Bytes>>empty());

    /// A longer key counts as several elements of a [Quota].
    private static final int SHORT_KEY = 1_024;

    public record Wait<K extends Comparable<K> & Weighed>(Dot dot, K key)
            implements Comparable<Wait<K>>, Weighed {

        @Override
        public int compareTo(Wait<K> other) {
            var order = dot.compareTo(other.dot);
            return order != 0 ? order : key.compareTo(other.key);
        }

        /// The element already counts the dot and the key.
        @Override
        public long weight() {
            return Weighed.object(8);
        }
    }

    @SuppressWarnings("unchecked") // holds nothing, so it holds only Ks
    public static <K extends Comparable<K> & Weighed> Waits<K> none() {
        return (Waits<K>) NONE;
    }

    /// The index for many elements, in any order.
    public static <K extends Comparable<K> & Weighed> Waits<K> of(List<Wait<K>> waits) {
        if (waits.isEmpty()) {
            return none();
        }
        var sorted = new ArrayList<>(waits);
        sorted.sort(null);
        return new Waits<>(PersistentSortedSet.of(sorted));
    }

    @Override
    public long weight() {
        return waits.isEmpty() ? 0 : Weighed.object(4) + waits.weight();
    }

    /// Updates the index for an element that awaited `before` and now awaits `after`.
    public Waits<K> with(K key, DotSet before, DotSet after) {
        if (before.equals(after)) {
            return this;
        }
        var changed = waits.without(of(key, before)).with(of(key, after));
        return changed.isEmpty() ? none() : new Waits<>(changed);
    }

    /// One entry for each replica with an event that the element awaits.
    public static <K extends Comparable<K> & Weighed> List<Wait<K>> of(K key, DotSet dots) {
        return switch (dots.firsts()) {
            case Dot dot -> List.of(new Wait<>(dot, key)); // nearly always
            case DotSet.Several(var several) ->
                    several.isEmpty()
                            ? List.of()
                            : several.stream().map(dot -> new Wait<>(dot, key)).toList();
        };
    }

    /// The elements with metadata that can be dropped now, as far as the quota allows.
    public Set<K> due(VectorClock stable, Quota quota) {
        var due = new LinkedHashSet<K>();
        forEachReplica((replica, from) -> {
            var to = dueUpTo(replica, stable);
            for (var i = from; i < to && quota.allowsMore(due.size()); i++) {
                var key = waits.at(i).key;
                due.add(key);
                quota.spend(1 + key.weight() / SHORT_KEY);
            }
        });
        return due;
    }

    /// The number of these elements; one with dots of several replicas counts for each.
    public int countDue(VectorClock stable) {
        var count = new int[1];
        forEachReplica((replica, from) -> count[0] += dueUpTo(replica, stable) - from);
        return count[0];
    }

    /// The index behind the stable dots of a replica.
    private int dueUpTo(ReplicaId replica, VectorClock stable) {
        var upTo = stable.get(replica);
        return waits.count(wait -> {
            var order = wait.dot.replica().compareTo(replica);
            return order < 0 || order == 0 && wait.dot.counter() <= upTo;
        });
    }

    /// The first dot of each replica that any element awaits.
    public DotSet firsts() {
        if (waits.isEmpty()) {
            return DotSet.EMPTY;
        }
        var firsts = new ArrayList<Dot>();
        forEachReplica((_, from) -> firsts.add(waits.at(from).dot));
        return DotSet.of(firsts);
    }

    /// Passes each replica, and the index at which its dots begin, to `action`.
    private void forEachReplica(ObjIntConsumer<ReplicaId> action) {
        var from = 0;
        while (from < waits.size()) {
            var replica = waits.at(from).dot.replica();
            action.accept(replica, from);
            from = waits.count(wait -> wait.dot.replica().compareTo(replica) <= 0);
        }
    }
}
