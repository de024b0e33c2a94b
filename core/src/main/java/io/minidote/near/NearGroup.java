package io.minidote.near;

import io.minidote.clock.VectorClock;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/// The group of a node as its Redis door sees it. For any thread.
///
/// The defaults are those of a node that takes part in no group.
public interface NearGroup {

    NearGroup NONE = new NearGroup() {};

    /// The limit of [#afterAllCopies]. A member that takes longer has stalled.
    Duration WAIT_FOR_ALL = Duration.ofSeconds(3);

    /// @param now by `System.nanoTime`; a primary that has not greeted for too long is none
    default NearRole role(long now) {
        return NearRole.ALONE;
    }

    /// The same, except that a follower remains one while it refuses writes, and so relays no
    /// client.
    default NearRole electedRole(long now) {
        return role(now);
    }

    default NearStatus status() {
        return NearStatus.NONE;
    }

    /// Whether the node may have a group, now or later.
    default boolean isPossible() {
        return false;
    }

    /// Whether the replies to writes have to pass [#afterCopy].
    default boolean awaitsCopies() {
        return false;
    }

    /// Waits until a follower has the own events of a clock, or none can get them.
    ///
    /// @param isConfirmed gets false if another primary may lack them: the result is unknown
    default void afterCopy(VectorClock clock, Consumer<Boolean> isConfirmed) {
        isConfirmed.accept(true);
    }

    /// Waits until all present members show the events of a clock. That is for data by which a
    /// follower decides without its primary.
    default void afterAllCopies(VectorClock clock, Runnable then) {
        then.run();
    }

    /// Waits briefly until a follower has the writes that its primary has answered. A login must
    /// not wait long for a failing primary.
    default void catchUp(Runnable then) {
        then.run();
    }

    /// The ways to the other members that are present.
    default List<NearRole.Route> members() {
        return List.of();
    }

    /// @param listener makes this end of the new tunnel
    default <L extends Tunnel.Listener> L open(NearRole.Route route, Function<Tunnel, L> listener) {
        throw new IllegalStateException("this node has no group");
    }

    /// Adds a door with a port. A node takes part in a group only while it has one.
    ///
    /// @return hands the clients over as for a stop, and removes the door. It blocks
    default Runnable attach(Sessions sessions) {
        return () -> {};
    }

    /// The sessions of one door. No method may block.
    interface Sessions {

        void roleChanged();

        /// Runs `then` when the subscribers have arrived at the claimant, or after a bounded time,
        /// and the members have the scripts of the last [#settle].
        void gather(Runnable then);

        /// Runs `then` when all writes that have begun are on disk.
        void settle(Runnable then);

        /// Closes the connections that this node has served as the primary. Another one may have
        /// served since their requests were sent.
        void abandon();

        /// A member has begun to follow this node.
        void followedBy(NearRole.Route member);

        /// Makes this end of a tunnel that a member has opened.
        Tunnel.Listener accept(Tunnel tunnel);
    }
}
