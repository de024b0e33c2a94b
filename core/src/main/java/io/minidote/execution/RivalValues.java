package io.minidote.execution;

import io.minidote.clock.HybridTime;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Replacements;
import io.minidote.state.Location;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Finds the [Replacements] of a forgotten replica that may meet another one of the cluster.
///
/// The cluster has dropped its records, so nothing tells which of the two is newer. A reissue would
/// merge both values: a list that both sides have renamed would double. Such a rival has removed
/// all content that the original had seen. If some of it is left, the rest consists of adds.
final class RivalValues {

    static final String REASON = "it replaces a whole value that the cluster has also written anew";

    /// The replaced keys from which the reissue has removed nothing; never iterated.
    private final Set<Location> whole = new HashSet<>();

    /// The effects that add content to these keys, by their positions.
    private final SortedMap<Integer, Effect<?, ?, ?>> adds = new TreeMap<>();

    /// @param archived the transaction with its records
    RivalValues(Transaction archived) {
        for (var effect : archived.effects()) {
            if (effect.key().type() == Replacements.TYPE) {
                whole.add(Location.of(effect.key()));
            }
        }
    }

    /// Takes an effect that can be reissued.
    void add(int position, Effect<?, ?, ?> effect) {
        var at = Location.of(effect.key());
        if (effect.key().type() != Expiry.TYPE && whole.contains(at)) {
            if (effect.removes()) {
                whole.remove(at);
            } else {
                adds.put(position, effect);
            }
        }
    }

    /// The position of the first effect that would be merged with a rival.
    Optional<Integer> find(WorkingState state, HybridTime now) {
        return adds.entrySet().stream()
                .filter(it -> meetsRival(it.getValue(), state, now))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /// Documents have times, which decide between them.
    private boolean meetsRival(Effect<?, ?, ?> effect, WorkingState state, HybridTime now) {
        var at = Location.of(effect.key());
        var slot = state.slot(at);
        return whole.contains(at)
                && slot.types(slot.isOver(now), now).stream()
                        .anyMatch(it -> it != effect.key().type() || it != JsonDocument.TYPE);
    }
}
