package io.minidote.node.report;

import io.minidote.clock.ReplicaId;
import io.minidote.replica.Status;
import java.util.Optional;
import java.util.function.Predicate;

/// The way in which a node has gone from the cluster. The status shows it as the node's state.
public enum Departure {
    EXPELLED,
    LEFT,
    FORGOTTEN;

    /// The departure of the node with this name; empty if it is a member, or has never been one.
    public static Optional<Departure> of(Status replica, String name) {
        var membership = replica.membership();
        Predicate<ReplicaId> isNamed = id -> id.name().equals(name);
        if (membership.remaining().stream().anyMatch(isNamed)) {
            return Optional.empty();
        }
        if (replica.faults().banned().contains(name)) {
            return Optional.of(EXPELLED);
        }
        if (membership.ended().stream().anyMatch(isNamed)) {
            return Optional.of(LEFT);
        }
        if (membership.retired().keySet().stream().anyMatch(isNamed)) {
            return Optional.of(FORGOTTEN);
        }
        return Optional.empty();
    }
}
