package io.minidote.server.data;

import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.dots.Stamp;
import io.minidote.server.time.Times;
import io.minidote.state.Location;
import io.minidote.state.Slot;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/// The metadata that removed keys have left, and that goes when the removal is stable. A removed
/// counter weighs more than a live one until then. If that counted, its eviction would cause
/// further ones.
final class Remains {

    /// Number of remaining entries that one [#recount] passes.
    private static final int PASSED = 8;

    private final ReplicaId self;
    private final Times time;
    private final Data data;
    private final SequencedMap<Location, Long> weights = new LinkedHashMap<>();
    private long weight;

    Remains(ReplicaId self, Times time, Data data) {
        this.self = self;
        this.time = time;
        this.data = data;
    }

    long weight() {
        return weight;
    }

    /// Records the metadata that a removal has left at a key. The undone totals of its origin are
    /// dropped at once.
    ///
    /// @param known the events that the origin had after the removal. It may still add to a total
    ///   whose reset it lacks
    void add(Location key, ReplicaId origin, VectorClock known) {
        if (reduce(key, origin, known)) {
            var _ = count(key);
        }
    }

    /// Only drops these totals, and returns whether the key had remains.
    boolean reduce(Location key, ReplicaId origin, VectorClock known) {
        var hasRemains = weight(key) > 0;
        if (hasRemains) {
            data.state.forgetUndone(key, Collections.singleton(origin), known);
        }
        return hasRemains;
    }

    /// Drops the entries whose metadata is gone, the oldest first.
    void recount() {
        for (var passed = 0; passed < Math.min(PASSED, weights.size()); ) {
            passed += count(weights.firstEntry().getKey()) ? 1 : 0;
        }
    }

    /// @return whether the key still has remains
    private boolean count(Location key) {
        var now = weight(key);
        var before = now == 0 ? weights.remove(key) : weights.putLast(key, now);
        weight += now - (before == null ? 0 : before);
        return now > 0;
    }

    private long weight(Location key) {
        var slot = data.state.slot(key);
        return slot.isUnstable() && !slot.showsAny(false, HybridTime.ZERO)
                ? slot.weight(key.key())
                : 0;
    }

    /// Whether the removal of a key frees memory before it is stable.
    boolean freesAtOnce(Location key, Slot slot) {
        var seen = data.delivered();
        var dot = new Dot(self, seen.get(self) + 1);
        var stamp = new Stamp(dot, dot, seen, time.last());
        var left = slot;
        for (var type : slot.expiring()) {
            left = reset(left, type, stamp);
        }
        return 2 * left.weight(key.key()) < slot.weight(key.key());
    }

    private <S extends Crdt<S, O, E>, O, E> Slot reset(
            Slot slot, DataType<S, O, E> type, Stamp stamp) {
        var state = slot.get(type);
        return state.prepare(type.reset().orElseThrow(), self, data.level())
                        instanceof Prepared.Effect<E>(var effect)
                ? slot.with(
                        type,
                        state.apply(effect, stamp)
                                .withoutUndone(
                                        Collections.singleton(self),
                                        stamp.seen().with(stamp.dot())))
                : slot;
    }
}
