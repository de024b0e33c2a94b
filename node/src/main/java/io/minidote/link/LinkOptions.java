package io.minidote.link;

import io.minidote.base.Bytes;
import io.minidote.base.Durations;
import io.minidote.broadcast.Role;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/// The settings of a node's link.
///
/// @param self this node's name and where it listens
/// @param advertise the address at which others reach the node; `0.0.0.0` for the one that a
///   connection has here
/// @param peers those it knows beforehand, each name and each address once
/// @param join places where nodes of unknown names may be found
/// @param learnt what it had learnt when it last ran; an entry with its own name is the address
///   that it had then
/// @param maxPeers `limit.peers`: how many it knows at a time, those of `peers` included
/// @param maxMessage in bytes, follows from `limit.transaction` and `limit.message`; a larger
///   message is neither sent nor received
/// @param queueBytes what may wait for one peer
/// @param tls what it needs to speak TLS with its peers, as all of them do or none
/// @param role of this node
public record LinkOptions(
        PeerAddress self,
        Place advertise,
        List<PeerAddress> peers,
        List<Place> join,
        List<PeerAddress> learnt,
        int maxPeers,
        int maxMessage,
        long queueBytes,
        Pace pace,
        Optional<TlsFiles> tls,
        Role role,
        EdgePace edgePace) {

    /// @param beat how often a peer hears from us when there is nothing else to say
    /// @param silence how long a peer may be silent before it counts as disconnected
    /// @param forgetAfter how long a peer that was learnt of may be silent before it is forgotten,
    ///   unless it is a member
    public record Pace(Duration beat, Duration silence, Duration forgetAfter) {
        public Pace {
            require(
                    beat.isPositive(),
                    "the time between two heartbeats is %s; it must be more than nothing",
                    beat);
            require(
                    silence.compareTo(Durations.times(beat, 2)) >= 0,
                    "a peer counts as disconnected after %s; that must be at least twice the time between two heartbeats, %s",
                    silence,
                    beat);
            require(
                    forgetAfter.compareTo(silence) >= 0,
                    "a silent peer is forgotten after %s; that must not be before it counts as disconnected, after %s",
                    forgetAfter,
                    silence);
        }
    }

    public static final int DEFAULT_MAX_PEERS = 256;
    public static final int DEFAULT_MAX_MESSAGE = 16 << 20;
    public static final long DEFAULT_QUEUE_BYTES = 32L << 20;

    /// What a message takes beside its transactions, at most.
    public static final int MESSAGE_OVERHEAD = 1 << 20;

    /// Has room for the largest values of `limit.transaction` and `limit.message`, 1 GiB.
    private static final int LARGEST_MESSAGE = (1 << 30) + MESSAGE_OVERHEAD;

    public LinkOptions {
        peers = List.copyOf(peers);
        join = List.copyOf(join);
        learnt = List.copyOf(learnt);
        var names = new TreeSet<String>();
        var places = new TreeSet<String>();
        names.add(self.name());
        if (listens(role)) {
            places.add(self.place().toString());
        }
        for (var peer : peers) {
            require(
                    names.add(peer.name()),
                    "peer %s: the name is taken; each node needs a name of its own",
                    peer);
            require(
                    places.add(peer.place().toString()),
                    "peer %s: another node is there; each node needs an address of its own",
                    peer);
        }
        require(
                maxPeers >= Math.max(1, peers.size()),
                "limit.peers is %d; it must be at least 1, and have room for the %d other nodes",
                maxPeers,
                peers.size());
        require(
                maxMessage > 0 && maxMessage <= LARGEST_MESSAGE,
                "the largest message, by limit.transaction and limit.message, has %d bytes; it must have 1 to %d",
                maxMessage,
                LARGEST_MESSAGE);
        require(
                queueBytes >= maxMessage + SendQueue.OVERHEAD,
                "the queue for a peer, by limit.window, has %d bytes; it must have room for the largest message, %d bytes, and %d bytes of overhead",
                queueBytes,
                maxMessage,
                SendQueue.OVERHEAD);
    }

    /// With the usual limits: 256 peers, messages of 16 MiB, 32 MiB waiting for a peer, a beat
    /// every 500 ms, a peer gone after 3 s of silence and forgotten after ten minutes.
    public static LinkOptions of(PeerAddress self, List<PeerAddress> peers) {
        return of(self, Role.HUB, peers);
    }

    /// The same for a node of any role.
    public static LinkOptions of(PeerAddress self, Role role, List<PeerAddress> peers) {
        return new LinkOptions(
                self,
                self.place(),
                peers,
                List.of(),
                List.of(),
                DEFAULT_MAX_PEERS,
                DEFAULT_MAX_MESSAGE,
                DEFAULT_QUEUE_BYTES,
                new Pace(Duration.ofMillis(600), Duration.ofSeconds(3), Duration.ofMinutes(10)),
                Optional.empty(),
                role,
                EdgePace.USUAL);
    }

    /// No node calls an edge without a site, so that opens no port.
    public static boolean listens(Role role) {
        return !role.isEdge() || !role.site().isEmpty();
    }

    public PeerRelation relation(Role other) {
        return PeerRelation.of(role, other);
    }

    public LinkOptions advertising(Place place) {
        return with(place, join, learnt, tls);
    }

    public LinkOptions joining(List<Place> places) {
        return with(advertise, places, learnt, tls);
    }

    public LinkOptions knowing(List<PeerAddress> addresses) {
        return with(advertise, join, addresses, tls);
    }

    /// @param most how many peers are known at a time
    /// @param message the bytes of the largest message
    /// @param queue the bytes that may wait for one peer
    public LinkOptions limited(int most, int message, long queue) {
        return new LinkOptions(
                self, advertise, peers, join, learnt, most, message, queue, pace, tls, role,
                edgePace);
    }

    public LinkOptions paced(Duration beat, Duration silence, Duration forgetAfter) {
        var next = new Pace(beat, silence, forgetAfter);
        return new LinkOptions(
                self,
                advertise,
                peers,
                join,
                learnt,
                maxPeers,
                maxMessage,
                queueBytes,
                next,
                tls,
                role,
                edgePace);
    }

    public LinkOptions paced(EdgePace next) {
        return new LinkOptions(
                self,
                advertise,
                peers,
                join,
                learnt,
                maxPeers,
                maxMessage,
                queueBytes,
                pace,
                tls,
                role,
                next);
    }

    public LinkOptions secured(TlsFiles files) {
        return with(advertise, join, learnt, Optional.of(files));
    }

    private LinkOptions with(
            Place advertise, List<Place> join, List<PeerAddress> learnt, Optional<TlsFiles> tls) {
        return new LinkOptions(
                self,
                advertise,
                peers,
                join,
                learnt,
                maxPeers,
                maxMessage,
                queueBytes,
                pace,
                tls,
                role,
                edgePace);
    }

    /// @throws IllegalArgumentException when the message is larger than [#maxMessage]
    public void checkLength(String to, Bytes message) {
        if (message.length() > maxMessage) {
            throw new IllegalArgumentException(
                    "a message of %d bytes to %s is too large; the maximum is %d, which follows from limit.transaction and limit.message"
                            .formatted(message.length(), to, maxMessage));
        }
    }

    private static void require(boolean condition, String message, Object... values) {
        if (!condition) {
            throw new IllegalArgumentException(message.formatted(values));
        }
    }
}
