package io.minidote.broadcast;

import io.minidote.clock.ReplicaId;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/// The part of a replica's [SiteRoutes] that one peer has to know.
///
/// @param wanted the origins whose transactions that peer is to send
/// @param entered for a neighbour: the origins whose entry the replica is
/// @param delayed for a neighbour: the origins whose next transaction is arriving in pieces, is
///   being pulled, or waits for others
/// @param forwards false while the replica stops, or accepts no transactions
public record Routing(
        SortedSet<ReplicaId> wanted,
        SortedSet<ReplicaId> entered,
        SortedSet<ReplicaId> delayed,
        boolean forwards) {
    static final Routing NONE =
            new Routing(new TreeSet<>(), new TreeSet<>(), new TreeSet<>(), false);

    public Routing {
        wanted = Collections.unmodifiableSortedSet(new TreeSet<>(wanted));
        entered = Collections.unmodifiableSortedSet(new TreeSet<>(entered));
        delayed = Collections.unmodifiableSortedSet(new TreeSet<>(delayed));
    }
}
