package io.minidote.eviction;

import io.minidote.clock.HybridTime;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Field;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.StringValue;
import io.minidote.state.Location;
import io.minidote.state.Slot;
import java.util.LinkedHashSet;
import java.util.Set;

/// Finds the keys of which the merge of two states leaves only updates that were concurrent with a
/// removal. A state does not tell an eviction from another removal, so a full cache evicts them
/// all.
///
/// If both states have the key, only hashes and counters are recognized.
public final class Fragments {

    private static final long LARGE = 1 << 20;

    private final Eviction eviction;
    private final VectorClock stable;
    private final Set<Location> keys = new LinkedHashSet<>();

    /// @param stable the events from before the partition
    public Fragments(Eviction eviction, VectorClock stable) {
        this.eviction = eviction;
        this.stable = stable;
    }

    public Set<Location> keys() {
        return keys;
    }

    /// Examines the latest merge of a key.
    ///
    /// @param mine the clock of `own`
    public void merged(Location key, VectorClock mine, Slot own, Slot there, Slot merged) {
        if (eviction.covers(key.bucket())
                && exists(merged)
                && !merged.get(StringValue.TYPE).isAssigned()
                && (mayEvict(there) && !exists(own) && differs(there, merged)
                        || mayEvict(own)
                                && (exists(there)
                                        ? isRest(own, mine, merged)
                                        : differs(own, merged)))) {
            keys.add(key);
        } else if (!keys.isEmpty()) {
            keys.remove(key);
        }
    }

    private static boolean exists(Slot slot) {
        return slot.showsAny(false, HybridTime.ZERO);
    }

    private static boolean expires(Slot slot) {
        return slot.deadline() != Long.MAX_VALUE;
    }

    private boolean mayEvict(Slot slot) {
        return exists(slot) && (!eviction.policy().onlyExpiring() || expires(slot));
    }

    private static boolean differs(Slot one, Slot other) {
        return one.expiring().stream().anyMatch(type -> differs(one.get(type), other.get(type)));
    }

    /// The values of large objects could fill the heap, so any change of their states counts.
    private static boolean differs(Crdt<?, ?, ?> one, Crdt<?, ?, ?> other) {
        return !one.equals(other)
                && (Math.max(one.weight(), other.weight()) >= LARGE
                        || !one.value().equals(other.value()));
    }

    /// The other side may have the concurrent updates already. Then the signs are a lost time to
    /// live or field, and that nothing from before the partition is left. That is usual for a queue
    /// or a set, so only hashes and counters are examined.
    private boolean isRest(Slot own, VectorClock mine, Slot merged) {
        var losesLife = expires(own) && !expires(merged);
        var before = own.get(RecursiveResetMap.TYPE);
        var after = merged.get(RecursiveResetMap.TYPE);
        if (!before.exists()) {
            return losesLife && isRecent(own.get(StringValue.TYPE), mine);
        }
        if (!losesLife && before.equals(after)) {
            return false;
        }
        var isWritten = new boolean[1];
        var losesField = new boolean[1];
        var keepsOld = new boolean[1];
        before.forEach(
                StringValue.TYPE,
                (name, string) -> {
                    if (!keepsOld[0]) {
                        var left = after.get(new Field<>(name, StringValue.TYPE));
                        isWritten[0] |= isRecent(string, mine);
                        losesField[0] |= !left.exists();
                        keepsOld[0] = left.exists() && !isRecent(left, mine);
                    }
                });
        return (losesField[0] || losesLife) && isWritten[0] && !keepsOld[0];
    }

    private boolean isRecent(StringValue string, VectorClock mine) {
        return string.merge(mine, StringValue.EMPTY, stable).exists()
                || mine.replicas().stream()
                        .anyMatch(origin -> string.incrementedSince(origin, stable.get(origin)));
    }
}
