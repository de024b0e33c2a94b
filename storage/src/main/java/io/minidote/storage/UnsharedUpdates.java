package io.minidote.storage;

import io.minidote.clock.VectorClock;
import io.minidote.replica.Status;

/// The updates of a node that no other hub has confirmed. If the node is forgotten, its successor
/// can repeat them only from its log.
///
/// @param node the name of the node; its earlier replicas may have written to the same log
/// @param shared the events that at least one other hub has
/// @param arePinned whether they are never pruned, as at an edge. Its absence is no fault, and its
///   return may need them
public record UnsharedUpdates(String node, VectorClock shared, boolean arePinned) {

    public UnsharedUpdates(String node, VectorClock shared) {
        this(node, shared, false);
    }

    public static final UnsharedUpdates NONE = new UnsharedUpdates("", VectorClock.EMPTY);

    /// All updates of a node, as long as no reports are known.
    public static UnsharedUpdates allOf(String node, boolean isEdge) {
        return new UnsharedUpdates(node, VectorClock.EMPTY, isEdge);
    }

    public static UnsharedUpdates of(Status status) {
        var membership = status.membership();
        var shared = status.stable();
        for (var peer : status.peers()) {
            // No hub could take the state of a scoped edge, so its log must outlast the loss of
            // one.
            if (membership.remains(peer.replica())
                    && !membership.isEdge(peer.replica())
                    && (!membership.isScoped(status.self()) || membership.hubs().size() == 1)) {
                shared = shared.join(peer.clock());
            }
        }
        for (var retired : membership.retired().entrySet()) {
            if (retired.getKey().name().equals(status.self().name())) {
                shared =
                        shared.join(
                                VectorClock.EMPTY.with(retired.getKey(), retired.getValue().at()));
            }
        }
        return new UnsharedUpdates(status.self().name(), shared);
    }

    /// These updates after later reports.
    public UnsharedUpdates then(UnsharedUpdates later) {
        return new UnsharedUpdates(later.node, later.shared, arePinned);
    }

    /// Whether `clock` has any of them that are not `stable`.
    boolean areIn(VectorClock clock, VectorClock stable) {
        return clock.replicas().stream()
                .filter(origin -> origin.name().equals(node))
                .anyMatch(origin ->
                        clock.get(origin) > Math.max(shared.get(origin), stable.get(origin)));
    }

    /// The number of them that `log` no longer has.
    ///
    /// @param logged the clock of the log
    public long prunedFrom(OperationLog log, VectorClock logged) {
        return logged.replicas().stream()
                .filter(origin -> origin.name().equals(node))
                .mapToLong(origin -> Math.max(0, log.wholeFrom(origin) - 1 - shared.get(origin)))
                .sum();
    }
}
