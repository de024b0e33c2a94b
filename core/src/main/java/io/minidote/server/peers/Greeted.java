package io.minidote.server.peers;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;

/// The latest greeting of a node.
///
/// @param cluster the cluster that its sender belongs to or joins; 0 if there is none
public record Greeted(ReplicaId from, long cluster, PeerMessage.Hello hello) {

    /// Whether it may count for a founding at `receiver`. One with another addressee may be older
    /// than that replica: its sender may have joined the cluster of an earlier one of that name
    /// since.
    public boolean isFor(ReplicaId receiver) {
        return hello.addressee().map(receiver::equals).orElse(true);
    }
}
