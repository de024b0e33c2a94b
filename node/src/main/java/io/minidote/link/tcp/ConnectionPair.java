package io.minidote.link.tcp;

import static io.minidote.link.LinkLog.LOG;

import io.minidote.link.Standing;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// The two connections between an edge and its hub, at either node. The edge opens both, and they
/// end together.
final class ConnectionPair {

    /// A receipt may take this many round trips, if those are longer than the usual limit.
    private static final int ROUND_TRIPS = 4;

    private static final long POLL_MILLIS = 10;

    /// The peer's.
    final Introduction introduction;

    final Inbound inbound;

    private final LocalPeer self;
    private final Peer peer;
    private final long openedAt = System.nanoTime();

    /// At a hub it is missing until the edge has offered the way back.
    private final AtomicReference<@Nullable SendingEnd> outbound = new AtomicReference<>();

    private final AtomicBoolean isEnding = new AtomicBoolean();
    private final CountDownLatch ended = new CountDownLatch(1);

    private volatile boolean wasLost;

    ConnectionPair(LocalPeer self, Peer peer, Introduction introduction, Inbound inbound) {
        this.self = self;
        this.peer = peer;
        this.introduction = introduction;
        this.inbound = inbound;
    }

    /// False if the pair has a sending end already, or has ended.
    boolean complete(SendingEnd line) {
        return outbound.compareAndSet(null, line) && !isEnding.get();
    }

    /// Sends on a completed pair until it has ended.
    void send(KnownNodes peers) {
        var line = outbound.get();
        try {
            if (line != null) {
                new SendLoop(self, peer, peers, line, introduction).run();
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        } catch (Exception broken) {
            LOG.debug("{}: the link to {} broke: {}", self.name(), peer.name, "" + broken);
        } finally {
            end();
        }
    }

    /// Ends a pair that is lost or no longer allowed. To be called from time to time.
    void watch(Standing standing) {
        var pace = self.options().edgePace();
        var now = System.nanoTime();
        var out = peer.transmitter;
        if (!standing.allowsUplink(peer.name)) {
            end();
        } else if (outbound.get() == null) {
            if (now - openedAt > pace.handshake().toNanos()) {
                lose("no way back within", pace.handshake());
            }
        } else if (!peer.hearing()) {
            lose("no frame for", pace.silence());
        } else if (out != null) {
            var waited = stall(out);
            if (waited > pace.receipt().toNanos() && waited > roundTrips(out)) {
                lose("no receipt for", Duration.ofNanos(waited));
            }
        }
    }

    /// The time for which a receipt has been due, and no frame has come. On a thin line, a receipt
    /// waits behind the data that the peer sends.
    private long stall(Transmitter out) {
        return Math.min(out.window().unanswered(System.nanoTime()), peer.unheardNanos());
    }

    /// Whether a receipt is overdue, although the link does not count as lost yet.
    boolean isStalled() {
        var out = peer.transmitter;
        return out != null && !isEnding.get() && stall(out) > patience(out);
    }

    /// Ends the pair if it has stalled without a pause since this [System#nanoTime].
    void endIfStalledSince(long since) {
        var out = peer.transmitter;
        var waited = out == null ? 0 : stall(out);
        if (waited > System.nanoTime() - since) {
            lose("it answers a new connection, but sent no receipt for", Duration.ofNanos(waited));
        }
    }

    /// The time in which a working link brings a receipt.
    private long patience(Transmitter out) {
        return Math.max(self.options().pace().silence().toNanos(), roundTrips(out));
    }

    private static long roundTrips(Transmitter out) {
        return ROUND_TRIPS * out.window().roundTrip().orElse(Duration.ZERO).toNanos();
    }

    /// Ends the pair unless the edge answers a ping. Another process has come under its name, and
    /// the silence of an idle link would keep that out for long.
    void challenge() throws InterruptedException {
        var out = peer.transmitter;
        if (out == null) {
            end();
            return;
        }
        var began = System.nanoTime();
        var patience = patience(out);
        var receipts = out.window().receipts();
        out.demandReceipt();
        while (!ended.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
            var waited = System.nanoTime() - began;
            if (out.window().receipts() > receipts || peer.unheardNanos() < waited) {
                return;
            }
            if (waited > patience) {
                end();
            }
        }
    }

    /// Whether it has ended because nothing came through.
    boolean wasLost() {
        return wasLost;
    }

    private void lose(String what, Duration time) {
        if (!isEnding.get()) {
            wasLost = true;
            LOG.info(
                    "{} ends its link to {}: {} {} s",
                    self.name(),
                    peer.name,
                    what,
                    time.toSeconds());
        }
        end();
    }

    /// Closes both connections, and reports the peer as disconnected.
    void end() {
        if (isEnding.getAndSet(true)) {
            return;
        }
        var line = outbound.get();
        if (line != null) {
            line.abandon();
        }
        inbound.abandon();
        inbound.ended();
        peer.sendQueue.nudge();
        ended.countDown();
    }
}
