package io.minidote.strong;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;

/// The message by which a node offers an entry, for the tests of other packages.
public final class Offers {

    private Offers() {}

    public static PeerMessage of(ReplicaId group, GroupEntry entry) {
        return new PeerMessage.Strong(group, new Message.Offer(entry.bytes()).bytes());
    }
}
