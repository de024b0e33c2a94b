package io.minidote.broadcast;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/// Sends the transactions of each [PeerFeed], as far as its window allows. Recent ones come from
/// memory, older ones from the log. [AntiEntropy] decides which feeds exist.
final class Pusher {

    private final ReplicaId self;
    private final ExchangeLimits limits;
    private final Map<ReplicaId, PeerExchange> peers;
    private final SentBounds sentBounds;
    private final Transit transit;
    private final AntiEntropy.Out out;
    private final Tails tails = new Tails();

    /// The last event of this replica that may be sent.
    private long persisted;

    /// Own events after this one go only to [#exempt].
    private long withheldAfter = Long.MAX_VALUE;

    private String exempt = "";

    /// The events that can be read from the log, unless they are pruned.
    private VectorClock logged = VectorClock.EMPTY;

    private Instant now = Instant.MIN;

    /// @param persisted the last event of this replica in its log
    Pusher(
            ReplicaId self,
            long persisted,
            ExchangeLimits limits,
            Map<ReplicaId, PeerExchange> peers,
            SentBounds sentBounds,
            Transit transit,
            AntiEntropy.Out out) {
        this.self = self;
        this.persisted = persisted;
        this.limits = limits;
        this.peers = peers;
        this.sentBounds = sentBounds;
        this.transit = transit;
        this.out = out;
    }

    void tick(Instant now) {
        this.now = now;
    }

    // --- the transactions that can be sent

    VectorClock logged() {
        return logged;
    }

    /// These events are on disk.
    void published(VectorClock clock) {
        logged = clock;
    }

    /// A transaction of this replica is on disk, and may be sent.
    void persisted(OwnFrame own) {
        persisted = own.whole().last();
        if (peers.isEmpty()) {
            return; // a later peer gets it from the log
        }
        keep(own);
    }

    /// The same, but only one peer gets it before [#endWithholding].
    void persistedFor(String peer, OwnFrame own) {
        withheldAfter = Math.min(withheldAfter, persisted);
        exempt = peer;
        persisted(own);
    }

    /// @return whether any transaction was withheld
    boolean endWithholding() {
        var wasWithheld = withheldAfter != Long.MAX_VALUE;
        withheldAfter = Long.MAX_VALUE;
        return wasWithheld;
    }

    void keep(OwnFrame frame) {
        tails.add(frame);
        tails.trim(limits.tailBytes());
    }

    /// The last event of an origin that all its subscribers have.
    long needed(ReplicaId origin) {
        var everywhere = Long.MAX_VALUE;
        for (var peer : peers.values()) {
            var feed = peer.feeds.get(origin);
            everywhere = feed == null ? everywhere : Math.min(everywhere, feed.acknowledged);
        }
        return everywhere;
    }

    /// The last event of an origin that may be sent from the log.
    private long available(ReplicaId origin) {
        return origin.equals(self) ? persisted : logged.get(origin);
    }

    void dropAcknowledged(ReplicaId origin) {
        tails.dropUpTo(origin, Math.min(available(origin), needed(origin)));
    }

    void dropAcknowledged() {
        tails.origins().forEach(this::dropAcknowledged);
    }

    void drop(ReplicaId origin) {
        tails.dropUpTo(origin, Long.MAX_VALUE);
    }

    /// Keeps only one message of transactions in memory.
    void saveMemory() {
        tails.trim(limits.messageBytes());
    }

    long tailBytes() {
        return tails.bytes();
    }

    // --- one feed

    /// See [PeerFeed#unsent]; for a feed of this replica's transactions.
    long unsent(PeerFeed own) {
        return own.unsent(persisted);
    }

    /// Continues after the last event that the peer is known to have.
    void rewind(PeerFeed feed) {
        var last = Math.max(feed.acknowledged, feed.peer.taken.get(feed.origin));
        feed.continueAfter(last, persisted, now);
    }

    void acknowledge(PeerFeed feed, boolean isFirst) {
        var before = feed.acknowledged;
        feed.acknowledge(feed.peer.has(feed.origin));
        if (isFirst || feed.acknowledged > feed.sent) {
            rewind(feed);
        }
        if (feed.acknowledged > before) {
            feed.progressed = now;
            feed.window = Math.min(2 * feed.window, limits.windowBytes());
            feed.prunedUntil = now;
            dropAcknowledged(feed.origin);
        }
        pump(feed);
    }

    /// A peer lacks the events of a feed from `first` on. The push brings them in any case, so they
    /// get no answer of their own.
    void pushFrom(PeerFeed feed, long first) {
        if (first > feed.sent + 1 && first <= available(feed.origin)) {
            feed.continueAfter(first - 1, persisted, now);
        } else if (first <= feed.sent && isLost(feed, first)) {
            feed.continueAfter(first - 1, persisted, now);
            feed.window =
                    Math.min(feed.inFlightBytes + limits.messageBytes(), limits.windowBytes());
        }
        pump(feed);
    }

    private boolean isLost(PeerFeed feed, long event) {
        return feed.inFlight.stream()
                .filter(sent -> sent.last() >= event)
                .findFirst()
                .map(sent -> transit.mayRepeat(feed.peer.id.name(), sent.mark()))
                .orElse(true);
    }

    /// Sends frames that were read from the log, unless the feed has moved meanwhile.
    void fetched(PeerFeed feed, long from, List<Frame> frames) {
        if (feed.peer.contact.isConnected() && from == feed.sent + 1 && !frames.isEmpty()) {
            var due = frames.stream().takeWhile(frame -> frame.last() <= feed.limit).toList();
            due.forEach(frame -> feed.add(frame, transit.mark(), now));
            sendAll(feed, due, false);
            pump(feed);
        }
    }

    /// Probes the peer if its acknowledgement is late.
    void probeIfLate(PeerFeed feed) {
        var peer = feed.peer;
        if (peer.contact.isConnected()
                && feed.sent > feed.acknowledged
                && !now.isBefore(feed.progressed.plus(transit.patience(peer.id.name())))) {
            transit.probe(peer.id.name());
        }
    }

    boolean isCaughtUp(PeerFeed feed) {
        var peer = feed.peer;
        return feed.inFlight.isEmpty()
                && !feed.fetching
                && (!peer.contact.isConnected()
                        || peer.clock.isEmpty()
                        || feed.sent >= available(feed.origin) && sentBounds.mayGive(peer.id));
    }

    void pump(PeerFeed feed) {
        var peer = feed.peer;
        if (!peer.contact.isConnected()
                || peer.clock.isEmpty()
                || feed.fetching
                || !hasMore(feed)
                || !out.gives(peer.id, feed.origin)
                || !sentBounds.mayGive(peer.id)
                || !transit.maySend(peer.id.name())) {
            return;
        }
        // Each feed needs a window of its own: the peer may wait for one while the others are full.
        var window = Math.min(feed.window, limits.windowBytes() / peer.feeds.size() + 1);
        var batch = new ArrayList<Frame>();
        var brief = false;
        while (hasMore(feed) && feed.inFlightBytes < window) {
            var next = tails.get(feed.origin, feed.sent + 1);
            if (next == null && now.isBefore(feed.prunedUntil)) {
                break;
            }
            if (next == null) {
                feed.fetching = true;
                var room = window - feed.inFlightBytes;
                out.fetch(
                        new AntiEntropy.Fetch(
                                peer.id, feed.origin, feed.sent + 1, (int) room, false));
                break;
            }
            var shorter = feed.sent >= feed.wholeUpTo && next.brief().isPresent();
            if (shorter != brief) {
                sendAll(feed, batch, brief);
                batch.clear();
                brief = shorter;
            }
            var frame = shorter ? next.brief().get() : next.whole();
            feed.add(frame, transit.mark(), now);
            batch.add(frame);
        }
        sendAll(feed, batch, brief);
    }

    private boolean hasMore(PeerFeed feed) {
        return feed.sent < feed.limit
                && (feed.sent < withheldAfter
                        || !feed.origin.equals(self)
                        || feed.peer.id.name().equals(exempt))
                && (feed.sent < available(feed.origin)
                        || tails.get(feed.origin, feed.sent + 1) != null);
    }

    private void sendAll(PeerFeed feed, Collection<Frame> frames, boolean brief) {
        var origin = feed.origin;
        var isForwarded = feed.isSubscribed() && !origin.equals(self);
        var portions =
                FrameBatch.of(frames, limits.messageBytes(), counter -> out.runAt(origin, counter));
        for (var portion : portions) {
            sentBounds.gave(feed.peer.id, origin, portion.last());
            out.send(
                    feed.peer.id.name(),
                    brief
                            ? new PeerMessage.Brief(origin, portion.frames(), portion.run())
                            : new PeerMessage.Updates(
                                    origin, portion.frames(), false, isForwarded, portion.run()));
        }
    }

    void audit() {
        tails.audit();
    }
}
