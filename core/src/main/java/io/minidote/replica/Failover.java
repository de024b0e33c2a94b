package io.minidote.replica;

import java.util.Collections;
import java.util.SortedMap;
import java.util.function.Consumer;

/// Tells the connections of a door when they may use data, so that their clients can change nodes
/// without a clock. For any thread. Times are those of `System.nanoTime`.
///
/// The defaults are those of a replica without peers.
public interface Failover {
    Failover NONE = new Failover() {};

    /// A connection that has been admitted needs no further check while this number stays the same.
    /// It is never negative.
    default int epoch(long now) {
        return 0;
    }

    /// Whether a connection is admitted without a wait. Ask for the [#epoch] first.
    default boolean isOpen() {
        return true;
    }

    /// Whether all connections wait, because the node hands its updates over.
    default boolean isDraining() {
        return false;
    }

    /// Whether the view may be far behind, after a start or a freeze.
    default boolean isCatchingUp() {
        return false;
    }

    /// The number of waits that have ended at their limit, by their kind.
    default SortedMap<String, Long> expired() {
        return Collections.emptySortedMap();
    }

    /// Waits for a bounded time until a connection is admitted.
    ///
    /// @param isAdmitted gets false if the node stops: the request must not run
    default void admit(Consumer<Boolean> isAdmitted) {
        isAdmitted.accept(true);
    }

    /// Whether the process stood still until a moment ago. A request that is read now may be old.
    default boolean hasJustStalled() {
        return false;
    }

    /// The same for a stall that was so long that the client of a connection has probably repeated
    /// its request elsewhere.
    default boolean hasJustFrozen(long connectedAt) {
        return false;
    }

    /// Adds the connections of a door.
    ///
    /// @return removes them
    default Runnable attach(Connections connections) {
        return () -> {};
    }

    /// The connections of one door. No method may block.
    interface Connections {
        /// Runs `then` when the replica has received the updates that have begun.
        void settle(Runnable then);

        /// Ends the running scripts and all later ones, because the time of a stop runs out.
        default void stopScripts() {}

        /// Closes the connections that were accepted since a time, each between two requests.
        void handBack(long since);
    }
}
