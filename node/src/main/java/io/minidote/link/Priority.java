package io.minidote.link;

import io.minidote.broadcast.PeerMessage;
import io.minidote.near.NearMessage;

/// The lane of a message on its way to a peer. Messages of one lane keep their order. While a link
/// has a backlog, those of an earlier lane overtake those of a later one.
public enum Priority {
    /// Signs of life, reports and small requests.
    URGENT,

    /// Messages about strong keys, and those of relayed clients. They have a lane of their own
    /// because some are large.
    CONSENSUS,

    /// Updates and states, and messages that are meant to arrive after them.
    BULK;

    public static Priority of(PeerMessage message) {
        return switch (message) {
            case PeerMessage.Updates _,
                    PeerMessage.Brief _,
                    PeerMessage.Slice _,
                    PeerMessage.State _,
                    PeerMessage.Pruned _,
                    PeerMessage.Probe _,
                    PeerMessage.Compare _,
                    PeerMessage.Chains _,
                    PeerMessage.YouAreForgotten _ ->
                    BULK;
            case PeerMessage.Consensus _, PeerMessage.Strong _ -> CONSENSUS;
            case PeerMessage.Near(NearMessage.OfTunnel _),
                    PeerMessage.Near(NearMessage.Forwarded _) ->
                    CONSENSUS;
            default -> URGENT;
        };
    }
}
