package io.minidote.server.life;

import io.minidote.clock.VectorClock;
import io.minidote.membership.Membership;
import io.minidote.replica.Action;
import java.util.Optional;

/// The facts that a [Life] reads from their owners, and its way to the node.
public interface LifeContext {

    /// The members in the working state.
    Membership membership();

    /// Whether the check of identity has passed, or none is needed.
    boolean isIdentityChecked();

    /// Whether members hear another node under this replica's name.
    boolean isNameInUse();

    /// Whether the data is known to be a copy, and the replica can't start over yet.
    boolean isCopy();

    /// The events with the writes of this node's clients; empty if no clock can name them.
    Optional<VectorClock> ownWrites();

    /// See [LifeState#progress].
    String progress();

    void emit(Action action);
}
