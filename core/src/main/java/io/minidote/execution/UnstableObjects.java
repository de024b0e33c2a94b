package io.minidote.execution;

import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.state.Location;
import io.minidote.state.Slot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// An index of the objects with metadata that can be dropped later, by the dot that must become
/// stable first. So each advance of stability visits only the objects that it affects.
public final class UnstableObjects {

    private final Map<ReplicaId, TreeMap<Long, List<Key<?, ?, ?>>>> awaited = new TreeMap<>();

    /// The dot of each object in [#awaited].
    private final Map<Key<?, ?, ?>, Dot> dots = new HashMap<>(); // never iterated

    /// @param dot the dot that the object waits for; replaces the earlier one
    public void await(Optional<Dot> dot, Key<?, ?, ?> key) {
        if (dot.isEmpty() && dots.isEmpty()) {
            return;
        }
        var before =
                Optional.ofNullable(dot.isPresent() ? dots.put(key, dot.get()) : dots.remove(key));
        if (!before.equals(dot)) {
            before.ifPresent(old -> remove(old, key));
            dot.ifPresent(newer -> add(newer, key));
        }
    }

    /// Adds the unstable objects at a key.
    void add(Location location, Slot slot) {
        for (var i = 0; i < slot.size(); i++) {
            await(slot.state(i).awaitsStability().first(), location.object(slot.type(i)));
        }
    }

    void remove(Location location, Slot slot) {
        for (var i = 0; i < slot.size(); i++) {
            await(Optional.empty(), location.object(slot.type(i)));
        }
    }

    /// Whether each unstable object at a key is in the index.
    boolean has(Location location, Slot slot) {
        for (var i = 0; i < slot.size(); i++) {
            if (slot.state(i).isUnstable() && !dots.containsKey(location.object(slot.type(i)))) {
                return false;
            }
        }
        return true;
    }

    public int size() {
        return dots.size();
    }

    private void add(Dot dot, Key<?, ?, ?> key) {
        awaited.computeIfAbsent(dot.replica(), _ -> new TreeMap<>())
                .computeIfAbsent(dot.counter(), _ -> new ArrayList<>(1))
                .add(key);
    }

    private void remove(Dot dot, Key<?, ?, ?> key) {
        awaited.getOrDefault(dot.replica(), new TreeMap<>())
                .computeIfPresent(
                        dot.counter(),
                        (_, keys) -> {
                            keys.remove(key);
                            return keys.isEmpty() ? null : keys;
                        });
    }

    /// The objects that wait for something in `upTo` that is not in `from`.
    List<Key<?, ?, ?>> between(VectorClock from, VectorClock upTo) {
        var between = new ArrayList<Key<?, ?, ?>>();
        awaited.forEach((replica, keys) -> {
            if (from.get(replica) < upTo.get(replica)) {
                keys.subMap(from.get(replica), false, upTo.get(replica), true)
                        .values()
                        .forEach(between::addAll);
            }
        });
        return between;
    }

    /// Removes and returns about `most` objects whose dots are in `stable`.
    public List<Key<?, ?, ?>> due(VectorClock stable, int most) {
        var due = new ArrayList<Key<?, ?, ?>>();
        awaited.forEach((replica, keys) -> {
            var upTo = stable.get(replica);
            while (due.size() < most && !keys.isEmpty() && keys.firstKey() <= upTo) {
                due.addAll(keys.pollFirstEntry().getValue());
            }
        });
        due.forEach(dots::remove);
        return due;
    }
}
