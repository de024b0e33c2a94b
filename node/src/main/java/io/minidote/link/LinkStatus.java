package io.minidote.link;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The counters and states of a link.
///
/// @param peers all known peers, configured or learnt, by name
/// @param unknownPeer messages for names that are no peer's, which were not taken
/// @param strangers connections that were refused, because what came over them was not ours
/// @param refusals the places that last refused this node, or that this node refuses, and why
/// @param unreachable the addresses at which connections between this node and its peers fail
/// @param uplink present at an edge
public record LinkStatus(
        SortedMap<String, Peer> peers,
        long unknownPeer,
        long strangers,
        SortedMap<String, String> refusals,
        List<Unreachable> unreachable,
        Optional<UplinkStatus> uplink) {

    /// Of a hub.
    public LinkStatus(
            SortedMap<String, Peer> peers,
            long unknownPeer,
            long strangers,
            SortedMap<String, String> refusals,
            List<Unreachable> unreachable) {
        this(peers, unknownPeer, strangers, refusals, unreachable, Optional.empty());
    }

    public LinkStatus {
        peers = Collections.unmodifiableSortedMap(new TreeMap<>(peers));
        refusals = Collections.unmodifiableSortedMap(new TreeMap<>(refusals));
        unreachable = List.copyOf(unreachable);
    }

    /// @param connected the last hint given about this peer
    /// @param queuedBytes what waits to be sent, at most [LinkOptions#queueBytes]
    /// @param sent messages handed to the network; whether they arrived is not known here
    /// @param received messages
    /// @param sentBytes of those messages, without what TLS and TCP add
    /// @param dropped messages that were not taken, or were in hand when a connection broke
    /// @param silence the age of its last frame; empty if it was never connected
    public record Peer(
            boolean connected,
            long queuedBytes,
            long sent,
            long received,
            long dropped,
            long sentBytes,
            long receivedBytes,
            LineStatus line,
            Optional<Duration> silence) {

        Peer disconnected() {
            return new Peer(
                    false,
                    queuedBytes,
                    sent,
                    received,
                    dropped,
                    sentBytes,
                    receivedBytes,
                    line,
                    silence);
        }
    }
}
