package io.minidote.near;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import java.util.List;

/// A message between hubs that are near, or may be. Format level 8.
public sealed interface NearMessage {

    /// Requests an [Echo].
    ///
    /// @param sent a time of the sender
    record Probe(long sent) implements NearMessage {}

    /// @param sent that of the probe
    /// @param takesPart false if the sender has no Redis port, or `peer.near` is off
    /// @param isMember whether the sender counts the receiver as a member of its group
    /// @param primary that of the sender's group; empty if it knows none
    /// @param events the number of the sender's own events
    record Echo(long sent, boolean takesPart, boolean isMember, String primary, long events)
            implements NearMessage {}

    /// Goes to each member of the group twice a second, and at each change.
    ///
    /// @param near the hubs that are near the sender
    /// @param clock that of the sender's view
    /// @param asks whether the receiver has to greet at once
    record Greeting(Stance stance, List<String> near, VectorClock clock, boolean asks)
            implements NearMessage {
        public Greeting {
            near = List.copyOf(near);
        }
    }

    /// A follower has the events of its primary up to these on disk.
    record Copied(VectorClock events) implements NearMessage {}

    /// The link is about to be cut for a test, or the sender stops. The answer follows when no
    /// tunnel needs the link any more.
    record Farewell(boolean isAnswer) implements NearMessage {}

    /// A message of a [Tunnel].
    sealed interface OfTunnel extends NearMessage {
        long tunnel();
    }

    /// @param run that of the receiver
    record Open(long tunnel, long run) implements OfTunnel {}

    /// @param number counts the pieces of this direction from 0
    /// @param consumed the bytes of the other direction that the sender has used up
    /// @param kind 0 for a piece without content
    record Piece(long tunnel, long number, long consumed, int kind, Bytes bytes)
            implements OfTunnel {}

    record Close(long tunnel) implements OfTunnel {}

    /// A message between two members whose link is cut, on its way through a third.
    record Forwarded(String from, String to, OfTunnel message) implements NearMessage {}
}
