package io.minidote.link;

import io.minidote.base.Bytes;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// A link that can be cut at run time, peer by peer, and healed again: for demonstrations and
/// tests.
///
/// While cut, what is sent to that peer and what comes from it is lost, as in a network that drops
/// packets: sending looks as if it went well. One side is enough to cut both directions. An edge
/// whose uplink is cut moves to another hub.
public final class CuttableLink implements Link {

    private final Link link;
    private final AtomicLong lost = new AtomicLong();

    /// Guarded by this, which is also held while hints are told, so that they come in order.
    private final SortedSet<String> connected = new TreeSet<>();

    /// Replaced, never changed.
    private volatile SortedSet<String> cut = new TreeSet<>();

    private @Nullable Receiver receiver;

    public CuttableLink(Link link) {
        this.link = link;
    }

    /// Cuts the link to one peer; nothing changes if it is cut already.
    public void cut(String peer) {
        requirePeer(peer);
        synchronized (this) {
            var more = new TreeSet<>(cut);
            if (!more.add(peer)) {
                return;
            }
            cut = more;
            if (receiver != null && connected.contains(peer)) {
                receiver.disconnected(peer);
            }
        }
    }

    /// Heals the link to one peer; nothing changes if it is not cut.
    public void heal(String peer) {
        requirePeer(peer);
        synchronized (this) {
            var fewer = new TreeSet<>(cut);
            if (!fewer.remove(peer)) {
                return;
            }
            cut = fewer;
            if (receiver != null) {
                receiver.lost(peer);
            }
            if (receiver != null && connected.contains(peer)) {
                receiver.connected(peer);
            }
        }
    }

    /// The peers that are cut off now.
    public SortedSet<String> cuts() {
        return new TreeSet<>(cut);
    }

    /// How many messages cuts have swallowed, of both directions.
    public long lost() {
        return lost.get();
    }

    @Override
    public void start(Receiver mine) throws IOException {
        synchronized (this) {
            receiver = mine;
        }
        link.start(new Cutting(mine));
    }

    @Override
    public boolean send(String peer, Bytes message, Priority priority) {
        if (cut.contains(peer)) {
            lost.incrementAndGet();
            return true;
        }
        return link.send(peer, message, priority);
    }

    @Override
    public boolean sendPromptly(String peer, Bytes message, Priority priority) {
        return cut.contains(peer)
                ? send(peer, message, priority)
                : link.sendPromptly(peer, message, priority);
    }

    @Override
    public Map<String, Instant> certificateEnds() {
        return link.certificateEnds();
    }

    @Override
    public boolean isNameInUse() {
        return link.isNameInUse();
    }

    @Override
    public boolean isEdge(String peer) {
        return link.isEdge(peer);
    }

    @Override
    public boolean isDown(String peer) {
        return link.isDown(peer);
    }

    @Override
    public List<String> connecting() {
        return link.connecting().stream().filter(peer -> !cut.contains(peer)).toList();
    }

    @Override
    public boolean isExpelled() {
        return link.isExpelled();
    }

    @Override
    public List<String> unnamedCertificates() {
        return link.unnamedCertificates();
    }

    /// The status of the link below, in which no peer behind a cut is connected.
    @Override
    public LinkStatus status() {
        var status = link.status();
        var peers = new TreeMap<>(status.peers());
        for (var peer : cut) {
            peers.computeIfPresent(peer, (_, below) -> below.disconnected());
        }
        return new LinkStatus(
                peers,
                status.unknownPeer(),
                status.strangers(),
                status.refusals(),
                status.unreachable(),
                status.uplink()
                        .map(it ->
                                new UplinkStatus(
                                        it.hub().filter(hub -> !cut.contains(hub)),
                                        it.sinceContact())));
    }

    @Override
    public void close() {
        link.close();
    }

    /// @throws IllegalArgumentException if no link to a node of this name can be cut
    public void requirePeer(String peer) {
        var peers = link.status().peers();
        if (!peers.containsKey(peer) && !cut.contains(peer) && !isAbsentMember(peer)) {
            throw new IllegalArgumentException(
                    "%s is not a peer; the peers are %s".formatted(peer, peers.keySet()));
        }
    }

    /// An edge and a hub know each other as peers only after a call.
    private synchronized boolean isAbsentMember(String peer) {
        var standing = receiver == null ? Standing.NONE : receiver.standing();
        return !standing.edges().isEmpty() && standing.members().contains(peer);
    }

    private final class Cutting implements Receiver {

        private final Receiver mine;

        Cutting(Receiver mine) {
            this.mine = mine;
        }

        @Override
        public void connected(String peer) {
            synchronized (CuttableLink.this) {
                connected.add(peer);
                if (!cut.contains(peer)) {
                    mine.connected(peer);
                }
            }
        }

        @Override
        public void disconnected(String peer) {
            synchronized (CuttableLink.this) {
                connected.remove(peer);
                if (!cut.contains(peer)) {
                    mine.disconnected(peer);
                }
            }
        }

        @Override
        public void received(String peer, Bytes message) {
            if (cut.contains(peer)) {
                lost.incrementAndGet();
            } else {
                mine.received(peer, message);
            }
        }

        @Override
        public void lost(String peer) {
            mine.lost(peer);
        }

        @Override
        public void interrupted(String peer) {
            mine.interrupted(peer);
        }

        @Override
        public void arriving(String peer) {
            if (!cut.contains(peer)) {
                mine.arriving(peer);
            }
        }

        @Override
        public void flush() {
            mine.flush();
        }

        @Override
        public Standing standing() {
            var cuts = cut;
            return cuts.isEmpty() ? mine.standing() : mine.standing().withCuts(cuts);
        }

        @Override
        public void learnt(List<PeerAddress> addresses) {
            mine.learnt(addresses);
        }

        @Override
        public void reachedAt(PeerAddress own) {
            mine.reachedAt(own);
        }
    }
}
