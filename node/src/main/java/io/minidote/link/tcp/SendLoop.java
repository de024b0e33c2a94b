package io.minidote.link.tcp;

import io.minidote.link.PeerAddress;
import io.minidote.link.PeerRelation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// Sends on one connection, from its welcome to its end: the peer's messages, beats, and the
/// addresses of other nodes.
final class SendLoop {

    private final LocalPeer self;
    private final Peer peer;
    private final KnownNodes peers;
    private final SendingEnd line;
    private final Introduction introduction;
    private final boolean isUplink;

    /// The list from which the peer was last told, and the two parts of it that it got.
    private List<KnownNodes.Heard> heard = List.of();

    private List<PeerAddress> hubs = List.of();
    private List<PeerAddress> neighbours = List.of();

    /// @param introduction the peer's, on this connection
    SendLoop(
            LocalPeer self,
            Peer peer,
            KnownNodes peers,
            SendingEnd line,
            Introduction introduction) {
        this.self = self;
        this.peer = peer;
        this.peers = peers;
        this.line = line;
        this.introduction = introduction;
        isUplink = self.options().relation(introduction.role()) == PeerRelation.UPLINK;
    }

    /// Returns when the connection has ended. It begins after the loop of the connection before.
    void run() throws Exception {
        peer.sending.lockInterruptibly();
        try (var out = new Transmitter(line, peer, self.line(), self.tls().isPresent(), isUplink)) {
            line.answers().count(peer.receivedWireBytes);
            peer.transmitter = out;
            peer.hasAnswered = true;
            peer.wasTried = true;

            transmit(out);
        } finally {
            try {
                peer.transmitter = null;
                peer.broke();
            } finally {
                peer.sending.unlock();
            }
        }
    }

    private void transmit(Transmitter out) throws Exception {
        var options = self.options();
        var beatNanos = (isUplink ? options.edgePace().beat() : options.pace().beat()).toNanos();
        var hearing = peer.hearing();
        out.say(new LinkFrame.Beat(hearing), 1);
        out.say(LinkFrame.askForKept(), 1); // must precede the first ping
        // A new node may know no other node than this one.
        tell(out, isUplink ? peers.listHeard() : peers.heard());
        var saidAt = System.nanoTime();
        var toldAt = saidAt;
        while (!peer.sendQueue.closed() && line.isConnected() && !peer.isAnother(introduction)) {
            var now = System.nanoTime();
            if (now - saidAt >= beatNanos || hearing != peer.hearing()) {
                hearing = peer.hearing();
                out.say(new LinkFrame.Beat(hearing), 1);
                saidAt = now;
            }
            if (now - toldAt >= beatNanos) {
                tell(out, peers.heard());
                toldAt = now;
            }
            if (peer.sendQueue.reachedGap()) {
                peer.tellLoss();
            }
            if (out.isPeerTooOld()) {
                peer.noteTooOld(introduction.process());
                return;
            }
            if (out.transmit(beatNanos - (now - saidAt))) {
                saidAt = System.nanoTime();
            }
        }
    }

    /// Tells the peer which other hubs this node hears, and which edges of the peer's site, if that
    /// has changed. It also names another node with the peer's name. An edge tells its hub nothing.
    private void tell(Transmitter out, List<KnownNodes.Heard> now) throws Exception {
        var rival = peer.takeRival().filter(_ -> !isUplink);
        if (now == heard && rival.isEmpty() || isUplink && self.role().isEdge()) {
            return;
        }
        heard = now;
        var heardHubs = new ArrayList<PeerAddress>();
        var heardNeighbours = new ArrayList<PeerAddress>();
        for (var each : now) {
            if (each.address().name().equals(peer.name)) {
                continue;
            }
            if (!each.role().isEdge()) {
                heardHubs.add(each.address());
            } else if (each.role().sharesSiteWith(introduction.role())) {
                heardNeighbours.add(each.address());
            }
        }
        rival.ifPresent(heardHubs::add);
        if (rival.isPresent() || !heardHubs.equals(hubs)) {
            hubs = heardHubs;
            say(out, hubs, LinkFrame.Known::new);
        }
        if (!heardNeighbours.equals(neighbours)) {
            neighbours = heardNeighbours;
            say(out, neighbours, LinkFrame.Neighbours::new);
        }
    }

    private static void say(
            Transmitter out, List<PeerAddress> all, Function<List<PeerAddress>, LinkFrame> frame)
            throws Exception {
        for (var from = 0; from < all.size(); from += LinkFrame.MAX_KNOWN) {
            var some = all.subList(from, Math.min(all.size(), from + LinkFrame.MAX_KNOWN));
            out.say(frame.apply(some), 64 * some.size());
        }
    }
}
