package io.minidote.server.peers;

import io.minidote.clock.ReplicaId;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The facts about a peer that belong to its name. They outlast a change of its replica.
final class PeerNode {

    /// The connection that the link reports. Its times are [those][Availability#now] without this
    /// replica's own pauses.
    static final class Session {
        final Instant began;

        /// The sender of the latest message on it; null before the first.
        @Nullable ReplicaId replica;

        Instant answeredAt;

        /// Whether it has let a wait expire since that message.
        boolean isMute;

        Session(Instant began) {
            this.began = began;
            answeredAt = began;
        }
    }

    /// A link between a hub and an edge, from the first message on its connection.
    static final class InUse {
        final PeerReplica peer;
        final Instant began;
        Instant nextGreeting = Instant.MIN;

        InUse(PeerReplica peer, Instant began) {
            this.peer = peer;
            this.began = began;
        }
    }

    @Nullable Session session;

    /// Its peer has this node's name.
    @Nullable InUse uplink;

    /// Null once the node is absent, or its exchange has ended. It never goes back to the phase
    /// `EMPTY` for one replica.
    @Nullable Greeted greeting;

    Instant greetedAt = Instant.MIN;

    /// The one replica of this name that [exchanges][PeerReplica#isConnected] updates, or did so
    /// last.
    @Nullable PeerReplica partner;

    /// The latest greeting of a forgotten replica of this name; null once that is absent.
    @Nullable Instant forgottenAt;

    /// Whether that replica is a member of another side.
    boolean isElsewhere;

    /// The time at which it last said that it is not ready for clients, on the clock of [Session].
    @Nullable Instant unreadyAt;

    /// Whether its greeting holds without being repeated.
    boolean greetsQuietly() {
        return uplink != null
                && uplink.peer.isQuiet()
                && greeting != null
                && greeting.from().equals(uplink.peer.replica());
    }

    boolean isBlank() {
        return session == null
                && uplink == null
                && greeting == null
                && partner == null
                && forgottenAt == null
                && unreadyAt == null;
    }
}
