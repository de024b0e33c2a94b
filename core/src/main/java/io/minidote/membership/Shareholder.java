package io.minidote.membership;

import io.minidote.clock.ReplicaId;
import java.util.Set;

/// A replica among the members that divide a limit.
///
/// @param isKnown whether its join is stable: all members count it, and it has the updates that
///   they made before
public record Shareholder(ReplicaId self, Set<ReplicaId> members, boolean isKnown) {}
