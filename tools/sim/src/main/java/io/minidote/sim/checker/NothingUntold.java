package io.minidote.sim.checker;

import io.minidote.base.Bytes;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Key;
import io.minidote.crdt.Replacements;
import io.minidote.replica.WatchEvent;
import io.minidote.replica.Watched;
import io.minidote.state.Location;
import io.minidote.transaction.Effect;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// A watch reports each transaction once, with all its watched objects, and nothing before it can
/// be read; also when it resumes at another replica.
///
/// Looked at: of all that was ever issued for what is watched, what lies between the clocks of one
/// event and the next. It is one transaction, unless the event says that there is a gap.
public final class NothingUntold extends Checker {

    /// What is watched in every run.
    public static final Watched WATCHED = new Watched.OfBucket(Bytes.of("0"));

    /// The objects of a transaction.
    ///
    /// @param optional the expiries whose reset may have met only the mark of a new value, or whose
    ///   mark may have replaced a life
    /// @param replaced the keys at which it may undo a concurrent replacement, of any type
    private record Changed(
            Set<Key<?, ?, ?>> required, Set<Key<?, ?, ?>> optional, Set<Location> replaced) {

        boolean isToldBy(List<Key<?, ?, ?>> objects) {
            return objects.containsAll(required)
                    && objects.stream()
                            .allMatch(it ->
                                    required.contains(it)
                                            || optional.contains(it)
                                            || it.type() != Replacements.TYPE
                                                    && replaced.contains(Location.of(it)));
        }
    }

    private final Set<Key<?, ?, ?>> marked = new HashSet<>();

    /// Of each replica, the objects its transactions changed, by their last counter.
    private final Map<ReplicaId, TreeMap<Long, Changed>> changed = new HashMap<>();

    NothingUntold() {
        super("nothing untold");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Started(var at, _, var recovered, _) ->
                    changed.getOrDefault(at, new TreeMap<>())
                            .tailMap(recovered.get(at), false)
                            .clear();
            case Event.Appended(var at, var tagged) -> {
                if (tagged.first().replica().equals(at)) {
                    var effects =
                            tagged.payload().effects().stream()
                                    .filter(effect -> WATCHED.has(effect.key()))
                                    .toList();
                    if (!effects.isEmpty()) {
                        changed.computeIfAbsent(at, _ -> new TreeMap<>())
                                .put(tagged.last().counter(), changed(effects));
                    }
                }
            }
            case Event.Told told -> told(told);
            default -> {}
        }
    }

    private Changed changed(List<Effect<?, ?, ?>> effects) {
        var objects = new Changed(new LinkedHashSet<>(), new HashSet<>(), new HashSet<>());
        for (var effect : effects) {
            var key = effect.key();
            if (key.type() == Replacements.TYPE) {
                objects.replaced.add(Location.of(key));
            } else if (effect.beginsValue()) {
                marked.add(key);
                if (key.type() == Expiry.TYPE) {
                    objects.optional.add(key);
                }
            } else if (effect.effect() instanceof Expiry.Operation.Reset && marked.contains(key)) {
                objects.optional.add(key);
            } else {
                objects.required.add(key);
            }
        }
        return objects;
    }

    private void told(Event.Told told) {
        var membership = told.published().membership();
        var before = membership.completed(told.after());
        var now = membership.completed(told.event().clock());
        check(
                now.covers(before),
                "%s told %s to somebody who had heard of %s",
                told.at(),
                told.event(),
                before);
        check(
                told.published().clock().covers(now),
                "%s told %s and does not show it yet",
                told.at(),
                told.event());
        if (told.event() instanceof WatchEvent.Happened(_, var objects)) {
            var between = between(before, now);
            var visible = between.stream().filter(it -> !it.required.isEmpty()).toList();
            check(
                    visible.size() <= 1
                            && (visible.isEmpty() ? between : visible)
                                    .stream().anyMatch(it -> it.isToldBy(objects)),
                    "%s told %s to somebody who had heard of %s, and between these happened %s",
                    told.at(),
                    told.event(),
                    before,
                    between);
        }
    }

    private List<Changed> between(VectorClock before, VectorClock now) {
        var between = new ArrayList<Changed>();
        changed.forEach((origin, transactions) ->
                between.addAll(
                        transactions
                                .subMap(before.get(origin), false, now.get(origin), true)
                                .values()));
        return between;
    }
}
