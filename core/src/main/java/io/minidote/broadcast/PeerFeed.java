package io.minidote.broadcast;

import io.minidote.base.Invariant;
import io.minidote.clock.ReplicaId;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;

/// The stream of one origin's transactions to one peer.
final class PeerFeed {
    /// A pushed transaction that ends with the event `last`.
    ///
    /// @param mark see [Transit#mark]
    record Sent(long last, int bytes, long mark) {}

    /// The [#limit] of a feed that the peer has asked for.
    static final long SUBSCRIBED = Long.MAX_VALUE;

    final PeerExchange peer;
    final ReplicaId origin;

    /// The last event to send. A carrier opens a feed only while the peer lacks logged events, and
    /// closes it when they are acknowledged. So an idle edge has no feed for each origin.
    long limit = SUBSCRIBED;

    /// The last event that was sent, and the last that the peer has acknowledged.
    long sent;

    long acknowledged;

    /// Transactions up to this event are sent as whole frames: the peer may lack earlier ones.
    long wholeUpTo;

    final Deque<Sent> inFlight = new ArrayDeque<>();
    long inFlightBytes;

    /// Maximum bytes in flight. After a loss it is one message, and doubles with each
    /// acknowledgement. So little is sent in vain to a peer that has no room.
    long window;

    Instant progressed = Instant.MIN;
    boolean fetching;

    /// The time until which the peer may request the state, in place of pruned transactions.
    Instant prunedUntil = Instant.MIN;

    PeerFeed(PeerExchange peer, ReplicaId origin, long window) {
        this.peer = peer;
        this.origin = origin;
        this.window = window;
    }

    boolean isSubscribed() {
        return limit == SUBSCRIBED;
    }

    void add(Frame frame, long mark, Instant now) {
        if (inFlight.isEmpty()) {
            progressed = now;
        }
        inFlight.add(new Sent(frame.last(), frame.bytes().length(), mark));
        inFlightBytes += frame.bytes().length();
        sent = frame.last();
    }

    void acknowledge(long last) {
        acknowledged = last;
        while (!inFlight.isEmpty() && inFlight.getFirst().last() <= last) {
            inFlightBytes -= inFlight.remove().bytes();
        }
    }

    /// @param available the last event that can be sent now
    void continueAfter(long last, long available, Instant now) {
        while (!inFlight.isEmpty() && inFlight.getLast().last() > last) {
            inFlightBytes -= inFlight.removeLast().bytes();
        }
        sent = last;
        wholeUpTo = available;
        progressed = now;
    }

    /// Estimates the bytes that wait for room in the window. It assumes that their events are as
    /// large as those in flight.
    long unsent(long available) {
        return (long)
                ((double) inFlightBytes
                        / Math.max(1, sent - acknowledged)
                        * Math.max(0, available - sent));
    }

    /// Bytes that are wrongly recorded as in flight would close the window for ever.
    void audit() {
        var bytes = 0L;
        var last = 0L;
        for (var each : inFlight) {
            Invariant.check(
                    last < each.last() && each.last() <= sent,
                    "%s:%s is in flight after %s, and %s was sent last",
                    origin,
                    each.last(),
                    last,
                    sent);
            last = each.last();
            bytes += each.bytes();
        }
        Invariant.check(
                bytes == inFlightBytes,
                "%s bytes of %s are in flight, but %s are recorded",
                bytes,
                origin,
                inFlightBytes);
    }
}
