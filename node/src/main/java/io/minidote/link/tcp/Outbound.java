package io.minidote.link.tcp;

import static io.minidote.link.LinkLog.LOG;

import io.minidote.link.PeerAddress;
import io.minidote.link.PeerRelation;
import io.minidote.link.Place;
import java.io.IOException;
import java.net.ConnectException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Speaks to one peer: opens a connection, again and again, and empties its send queue into it.
///
/// It has a thread of its own, which a peer that does not read may block: no other thread waits for
/// it. While this node and the peer do not hear each other, [#watch] replaces the connection each
/// time it has reached a certain age: TCP itself would take minutes to recover after a partition,
/// since it retries ever more rarely.
final class Outbound implements Runnable {

    private static final long FIRST_PAUSE_NANOS = 50_000_000L;
    private static final long LONGEST_PAUSE_NANOS = 500_000_000L;

    /// For a peer that has been gone for [#LONG_GONE_NANOS]: once it is back it calls us.
    private static final long PAUSE_FOR_THE_GONE_NANOS = 5_000_000_000L;

    private static final long LONG_GONE_NANOS = 60_000_000_000L;

    private final LocalPeer self;
    private final Peer peer;
    private final KnownNodes peers;
    private final Lookup lookup;
    private final Refusals refusals;

    /// The places that have refused a hello for this peer.
    private final Set<Place> refusing = ConcurrentHashMap.newKeySet();

    /// The connection in use, or the last one.
    private volatile @Nullable PeerClient line;

    Outbound(LocalPeer self, Peer peer, KnownNodes peers, Lookup lookup, Refusals refusals) {
        this.self = self;
        this.peer = peer;
        this.peers = peers;
        this.lookup = lookup;
        this.refusals = refusals;
    }

    @Override
    public void run() {
        var pause = FIRST_PAUSE_NANOS;
        var attempt = 0;
        var isLead = false;
        try {
            while (!peer.sendQueue.closed() && peer.isDirect()) {
                // Leads take every other attempt at most, and no turn of the known addresses.
                var lead = isLead ? null : peer.lead.getAndSet(null);
                isLead = lead != null;
                var address =
                        lead == null ? peer.address(attempt) : new PeerAddress(peer.name, lead);
                var began = System.nanoTime();
                try {
                    if (!peer.isBanned()) {
                        connect(address);
                    }
                } catch (InterruptedException closing) {
                    return;
                } catch (PeerClient.Refused refused) {
                    refused(address.place(), refused.why);
                    attempt += isLead ? 0 : 1;
                } catch (Exception broken) {
                    peer.isDown = broken instanceof ConnectException;
                    LOG.debug("{}: no connection to {}: {}", self.name(), address, "" + broken);
                    attempt += isLead ? 0 : 1;
                }
                peer.wasTried |= attempt != 1 || !wasSlowHandshake(began);
                pause = peer.hearing() ? FIRST_PAUSE_NANOS : pause;
                close();
                peer.sendQueue.pause(pause);
                pause = Math.min(2 * pause, longestPause());
            }
        } catch (InterruptedException closing) {
            return;
        } finally {
            close();
        }
    }

    private void refused(Place place, String why) {
        peer.bansUs = why.equals(Refusals.BANNED.formatted(self.name()));
        refusals.refused(place, why);
        refusing.add(place);
        peer.reachability.refused(place);
        refusals.otherNode(why, peer.name).ifPresent(other -> peers.sighted(other, place));
    }

    /// The refusals on the way to this peer don't matter any more.
    void dropRefusals() {
        for (var place : List.copyOf(refusing)) {
            refusing.remove(place);
            refusals.welcome(place);
        }
    }

    /// The first TLS handshake of a process can time out on a busy machine.
    private boolean wasSlowHandshake(long began) {
        return self.tls().isPresent()
                && System.nanoTime() - began >= self.options().pace().silence().toNanos();
    }

    private long longestPause() {
        return peer.unheardNanos() > LONG_GONE_NANOS
                ? PAUSE_FOR_THE_GONE_NANOS
                : LONGEST_PAUSE_NANOS;
    }

    /// Gives up a connection that is no use.
    void watch() {
        if (peer.isBanned()) {
            close();
        }
        if (peer.connected()) {
            dropRefusals();
        }
        var current = line;
        if (current != null
                && !peer.connected()
                && System.nanoTime() - current.openedAt
                        > self.options().pace().silence().toNanos()) {
            current.abandon();
        }
    }

    /// Ends the connection, whatever state its thread is in.
    void close() {
        var current = line;
        if (current != null) {
            current.abandon();
        }
    }

    private PeerClient open(Place place) throws Exception {
        var host = lookup.addresses(place.host()).getFirst();
        var open = new PeerClient(self, host, place, this::ended);
        line = open;
        return open;
    }

    /// The end of a failed attempt must not end the pause behind it: a proxy accepts and closes
    /// each connection while its node is down.
    private void ended() {
        if (peer.transmitter != null) {
            peer.sendQueue.nudge();
        }
    }

    private void connect(PeerAddress address) throws Exception {
        PeerClient open;
        Introduction introduction;
        try {
            open = open(address.place());
            introduction = open.introduce(peer.name, self.options().pace().silence().toNanos());
            if (self.is(introduction)) {
                throw new IOException("%s leads back to this node".formatted(address));
            }
        } catch (PeerClient.Refused answered) {
            throw answered;
        } catch (Exception failed) {
            peer.reachability.failed(address.place(), failed);
            throw failed;
        }
        peer.reachability.reached();
        if (self.options().relation(introduction.role()) != PeerRelation.DIRECT) {
            peers.stated(peer, introduction.role());
            return;
        }
        if (peer.isTooOld(introduction)) {
            throw new PeerClient.Refused(Refusals.TOO_OLD.formatted(peer.name));
        }
        peer.reachability.met(open.own());
        speak(open, address, introduction);
    }

    private void speak(PeerClient open, PeerAddress address, Introduction introduction)
            throws Exception {
        peer.bansUs = false;
        peer.isDown = false;

        refusals.welcome(address.place());
        LOG.debug("{}: connected to {}", self.name(), address);
        new SendLoop(self, peer, peers, open, introduction).run();
    }
}
