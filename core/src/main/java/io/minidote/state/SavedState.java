package io.minidote.state;

import io.minidote.broadcast.Chain;
import io.minidote.broadcast.Head;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.store.Layout;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// The state from which a replica can start: the result of the first `appends` frames of its log.
///
/// @param heads the latest applied transaction of each origin
/// @param time the latest hybrid time that was issued or followed
/// @param chains the hash of each origin's frames up to its head; old snapshots have none
/// @param filter present if only some objects of the view are to be written
public record SavedState(
        long appends,
        View view,
        NavigableMap<ReplicaId, Head> heads,
        HybridTime time,
        NavigableMap<ReplicaId, Chain> chains,
        Optional<KeyFilter> filter) {

    public static final SavedState NOTHING =
            new SavedState(0, View.EMPTY, Collections.emptyNavigableMap(), HybridTime.ZERO);

    /// The same as [#NOTHING], with a memory layout for many objects.
    public static SavedState nothing(Layout layout) {
        var empty = View.EMPTY;
        var view =
                new View(
                        empty.clock(),
                        empty.stable(),
                        empty.time(),
                        Objects.in(layout).build(),
                        empty.membership(),
                        empty.answers());
        return new SavedState(0, view, Collections.emptyNavigableMap(), HybridTime.ZERO);
    }

    public SavedState {
        heads = Collections.unmodifiableNavigableMap(new TreeMap<>(heads));
        chains = Collections.unmodifiableNavigableMap(new TreeMap<>(chains));
    }

    public SavedState(
            long appends,
            View view,
            NavigableMap<ReplicaId, Head> heads,
            HybridTime time,
            NavigableMap<ReplicaId, Chain> chains) {
        this(appends, view, heads, time, chains, Optional.empty());
    }

    /// A state without hash chains.
    public SavedState(
            long appends, View view, NavigableMap<ReplicaId, Head> heads, HybridTime time) {
        this(appends, view, heads, time, Collections.emptyNavigableMap());
    }

    /// Whether its parts belong to the same moment.
    public boolean isCoherent() {
        var clock = VectorClock.EMPTY;
        for (var each : heads.entrySet()) {
            clock = clock.with(each.getKey(), each.getValue().counter());
        }
        return clock.equals(view.clock()) && clock.covers(view.stable());
    }
}
