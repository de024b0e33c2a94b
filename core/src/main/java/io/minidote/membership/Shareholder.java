package io.minidote.membership;

import io.minidote.clock.ReplicaId;
import java.util.Collections;
import java.util.Set;

/// A replica among the members that divide a limit.
///
/// @param members the hubs. An edge has no share, and borrows rights while it has a link
/// @param edges the members that may only borrow
/// @param isKnown whether its join is stable: all hubs count it, and it has the updates that they
///   made before
public record Shareholder(
        ReplicaId self, Set<ReplicaId> members, Set<ReplicaId> edges, boolean isKnown) {

    public Shareholder(ReplicaId self, Set<ReplicaId> members, boolean isKnown) {
        this(self, members, Collections.emptySet(), isKnown);
    }
}
