package io.minidote.server.exchange;

import io.minidote.base.Bytes;
import io.minidote.broadcast.ExchangeLimits;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.SentBounds;
import io.minidote.broadcast.SliceContent;
import io.minidote.broadcast.Transit;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.SliceCodec;
import io.minidote.replica.Settings;
import io.minidote.server.data.Contents;
import io.minidote.server.data.OriginRuns;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.data.ScopeBacklog;
import io.minidote.server.knowledge.Known;
import io.minidote.server.peers.Presence;
import io.minidote.server.peers.Uplinks;
import io.minidote.server.time.Times;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Sends [slices][PeerMessage.Slice] from the [ScopeBacklog] to the scoped edges that are
/// connected.
///
/// A slice leaves for a transaction in scope, with a report that shows this replica's clock, or for
/// a client that waits at the edge. So foreign writes cause no message. Between two such reports a
/// hub [conceals][#conceals] its progress. An edge likewise conceals the [NeighbourSkips] from its
/// uplink.
///
/// As in [io.minidote.broadcast.AntiEntropy], a window limits the unacknowledged bytes, and a slice
/// is sent again only after a probe has shown its loss.
public final class SliceFeeds {

    /// The number of retry intervals for which the wait of a client counts, unless it is repeated.
    private static final int ASKED_FOR = 3;

    /// @param mark see [Transit#mark]
    private record Sent(VectorClock upTo, int bytes, long mark) {}

    private static final class Feed {
        final ReplicaId edge;
        final ScopeBacklog.Queue queue;

        /// The number of the first entry of the queue that has not been looked at.
        long next;

        /// The end of the latest slice, and its number; null before the first slice of a chain.
        @Nullable VectorClock sent;

        int number;

        /// The events that the edge had at its latest answer to a probe. A crash may take them.
        VectorClock taken = VectorClock.EMPTY;

        final Deque<Sent> inFlight = new ArrayDeque<>();
        long inFlightBytes;

        /// After a loss it is one message, and doubles with each acknowledgement.
        long window;

        Instant progressed = Instant.MIN;

        /// Whether the edge has to skip to the published clock.
        boolean isSkipDue = true;

        /// Until then the reports may conceal the progress.
        Instant concealedUntil = Instant.MIN;

        /// The events that the edge waits for, until a time.
        VectorClock asked = VectorClock.EMPTY;

        Instant askedUntil = Instant.MIN;

        /// The time until which the edge may request the state.
        Instant prunedUntil = Instant.MIN;

        Feed(ReplicaId edge, ScopeBacklog.Queue queue, long window) {
            this.edge = edge;
            this.queue = queue;
            this.window = window;
        }
    }

    private final ExchangeLimits limits;
    private final Presence peers;
    private final Times time;
    private final Known knowledge;
    private final Contents data;
    private final ReplicaOutput output;
    private final ScopeBacklog backlog;
    private final OriginRuns originRuns;
    private final ScopeRules rules;
    private final Transit transit;
    private final SentBounds bounds;

    private final NeighbourSkips neighbourSkips = new NeighbourSkips();

    /// By the names of the edges.
    private final Map<String, Feed> feeds = new TreeMap<>();

    /// Keeps the numbers of slices apart from those of earlier chains and runs.
    private int chains;

    private Instant nextDrop = Instant.MIN;

    SliceFeeds(
            Settings settings,
            Presence peers,
            Times time,
            Known knowledge,
            Contents data,
            ReplicaOutput output,
            ScopeBacklog backlog,
            OriginRuns originRuns,
            ScopeRules rules,
            Transit transit,
            SentBounds bounds) {
        limits = settings.limits();
        chains = Long.hashCode(Bytes.of("chains").hash(settings.freshCluster()));
        this.peers = peers;
        this.time = time;
        this.knowledge = knowledge;
        this.data = data;
        this.output = output;
        this.backlog = backlog;
        this.originRuns = originRuns;
        this.rules = rules;
        this.transit = transit;
        this.bounds = bounds;
    }

    private @Nullable Feed feed(ReplicaId edge) {
        var feed = feeds.get(edge.name());
        return feed != null && feed.edge.equals(edge) ? feed : null;
    }

    private ScopeBacklog.@Nullable Queue queueFor(ReplicaId edge) {
        return rules.givesSlices(edge) && data.membership().remains(edge)
                ? backlog.of(data.membership().scope(edge))
                : null;
    }

    // --- news of the edges

    /// A peer has reported its clock. A scoped edge gets nothing before that.
    public void acknowledged(ReplicaId peer) {
        var feed = feed(peer);
        if (feed == null) {
            var queue = queueFor(peer);
            if (queue != null) {
                feeds.put(peer.name(), new Feed(peer, queue, limits.windowBytes()));
            }
            return;
        }
        var reported = knowledge.reported(peer);
        while (!feed.inFlight.isEmpty() && reported.covers(feed.inFlight.element().upTo())) {
            feed.inFlightBytes -= feed.inFlight.remove().bytes();
            feed.window = Math.min(2 * feed.window, limits.windowBytes());
            feed.progressed = time.steady();
        }
    }

    /// A peer has answered a probe.
    public void takenBy(ReplicaId peer, VectorClock taken) {
        var feed = feed(peer);
        if (feed != null) {
            feed.taken = taken;
        }
    }

    /// A peer waits for these events, in its scope or not.
    public void asked(ReplicaId peer, VectorClock clock) {
        var feed = feed(peer);
        if (feed != null) {
            feed.asked = feed.asked.join(clock);
            feed.askedUntil = time.steady().plus(time.retries(ASKED_FOR));
        }
    }

    /// A connection has begun or ended.
    public void reset(String peer) {
        feeds.remove(peer);
        neighbourSkips.reveal();
    }

    /// This edge has received a slice, and applied what it could.
    ///
    /// @param before its clock before that
    public void received(ReplicaId sender, VectorClock before, boolean hasOnlySkips) {
        if (hasOnlySkips && peers.isEdge(sender)) {
            neighbourSkips.skipped(before, data.delivered());
        } else {
            neighbourSkips.reveal(); // a hub awaits the acknowledgement
        }
    }

    // --- reports

    /// Whether the next report to a peer may repeat the clocks of the last one, because nothing has
    /// happened in its scope.
    public boolean conceals(ReplicaId peer) {
        if (peers.isEdge()) {
            return neighbourSkips.areAllNews(peer, data.published().clock(), time.steady());
        }
        var feed = feed(peer);
        return feed != null
                && feed.next == feed.queue.end()
                && time.steady().isBefore(feed.concealedUntil);
    }

    /// A report is about to show the published clock to a peer.
    public void shows(ReplicaId peer) {
        var feed = feed(peer);
        if (feed != null) {
            feed.isSkipDue = true;
            pump(feed);
            feed.concealedUntil = nextSkip();
        } else if (rules.isScoped() && peers.isUplink(peer)) {
            neighbourSkips.shown(peer, data.published().clock(), nextSkip());
        }
    }

    private Instant nextSkip() {
        return time.steady().plus(Uplinks.pause(limits.helloEvery()));
    }

    /// The next reports show the published clock.
    public void revealAll() {
        feeds.values().forEach(feed -> feed.concealedUntil = Instant.MIN);
        neighbourSkips.reveal();
    }

    // --- sending

    void tick() {
        var now = time.steady();
        if (!now.isBefore(nextDrop)) {
            nextDrop = now.plus(limits.helloEvery());
            backlog.dropConfirmed(knowledge::confirmedBy);
            feeds.values().removeIf(feed -> queueFor(feed.edge) != feed.queue);
        }
        for (var feed : feeds.values()) {
            if (now.isAfter(feed.askedUntil)) {
                feed.asked = VectorClock.EMPTY;
            }
            if (!feed.inFlight.isEmpty() && peers.isConnected(feed.edge)) {
                findLoss(feed, now);
            }
        }
    }

    private void findLoss(Feed feed, Instant now) {
        var name = feed.edge.name();
        var has = knowledge.reported(feed.edge).join(feed.taken);
        if (feed.inFlight.stream()
                .anyMatch(it -> transit.hasPassed(name, it.mark()) && !has.covers(it.upTo()))) {
            feed.inFlight.clear();
            feed.inFlightBytes = 0;
            feed.window = limits.messageBytes();
            feed.sent = null;
            feed.next = 0;
            feed.isSkipDue = true;
            return;
        }
        var patience = transit.patience(name);
        if (transit.hasPassed(name, feed.inFlight.getLast().mark())) {
            // Only the report is missing. A neighbour may have supplied the events of a lost slice.
            feed.sent = null;
            patience = Uplinks.pause(limits.helloEvery());
        }
        if (!now.isBefore(feed.progressed.plus(patience))) {
            var _ = transit.mayRepeat(name, transit.mark());
        }
    }

    void pump() {
        if (!feeds.isEmpty()) {
            feeds.values().forEach(this::pump);
        }
    }

    private void pump(Feed feed) {
        var published = data.published().clock();
        if (!feed.asked.isEmpty() || peers.isEdge()) {
            var wanted = peers.isEdge() ? published : published.meet(feed.asked);
            feed.isSkipDue |= !since(feed).covers(wanted);
        }
        while ((feed.isSkipDue || feed.next < feed.queue.end()) && maySend(feed)) {
            var since = since(feed);
            if (!since.covers(feed.queue.floor())) {
                tellPruned(feed, since);
                return;
            }
            if (!sendNext(feed, since, published)) {
                return;
            }
        }
    }

    /// The events that the edge has, once the slices so far have arrived.
    private VectorClock since(Feed feed) {
        return knowledge
                .reported(feed.edge)
                .join(feed.sent == null ? feed.taken : feed.sent)
                .with(feed.edge, data.delivered().get(feed.edge));
    }

    private boolean maySend(Feed feed) {
        return feed.inFlightBytes < feed.window
                && peers.isConnected(feed.edge)
                && queueFor(feed.edge) == feed.queue
                && bounds.mayGive(feed.edge)
                && transit.maySend(feed.edge.name());
    }

    private void tellPruned(Feed feed, VectorClock since) {
        if (!time.steady().isBefore(feed.prunedUntil)) {
            feed.prunedUntil = time.steady().plus(limits.retryAfter());
            var lacking = since.lacking(feed.queue.floor());
            var origin = lacking.replicas().getFirst();
            output.send(feed.edge.name(), new PeerMessage.Pruned(origin, lacking.get(origin) + 1));
        }
    }

    /// @return whether published transactions are left for another slice
    private boolean sendNext(Feed feed, VectorClock since, VectorClock published) {
        var queue = feed.queue;
        var steps = new ArrayList<SliceContent.Step>();
        var clock = since;
        var room = (long) limits.messageBytes();
        var hasMore = false;
        var first = feed.next;
        for (feed.next = queue.next(first);
                feed.next < queue.end();
                feed.next = queue.next(feed.next + 1)) {
            var step = queue.step(feed.next);
            var last = step.tagged().last();
            if (!published.contains(last)) {
                break;
            }
            if (!clock.contains(last)) {
                room -= step.weight();
                if (room < 0 && !steps.isEmpty()) {
                    hasMore = true;
                    break;
                }
                steps.add(step);
                clock = clock.join(step.before()).with(last);
            }
        }
        if (feed.next > first) {
            feed.concealedUntil = Instant.MIN;
        }
        if (!steps.isEmpty() || feed.isSkipDue && !since.covers(published)) {
            send(feed, since, steps, hasMore ? clock : clock.join(published));
        }
        feed.isSkipDue = hasMore;
        return hasMore;
    }

    private void send(
            Feed feed, VectorClock since, List<SliceContent.Step> steps, VectorClock upTo) {
        var runs =
                since.lacking(upTo).replicas().stream()
                        .map(origin -> originRuns.markAt(origin, since.get(origin)))
                        .toList();
        var base = feed.sent;
        var bytes =
                SliceCodec.write(
                        new SliceContent(since, steps, upTo, runs),
                        base == null ? VectorClock.EMPTY : base);
        feed.number = base == null ? Integer.reverse(++chains) : feed.number + 1;
        feed.sent = upTo;
        if (feed.inFlight.isEmpty()) {
            feed.progressed = time.steady();
        }
        feed.inFlight.add(new Sent(upTo, bytes.length(), transit.mark()));
        feed.inFlightBytes += bytes.length();
        bounds.gave(feed.edge, upTo.meet(data.published().clock()));
        output.send(
                feed.edge.name(),
                new PeerMessage.Slice(
                        feed.number,
                        Optional.of(feed.queue.scope()).filter(_ -> base == null),
                        // The time of a view ignores transactions from a clock that was ahead.
                        data.published().time().max(time.last()),
                        bytes));
    }

    /// True if each connected edge has acknowledged all transactions in its scope.
    boolean isIdle() {
        return feeds.values().stream()
                .allMatch(feed ->
                        !peers.isConnected(feed.edge)
                                || feed.inFlight.isEmpty()
                                        && !feed.isSkipDue
                                        && feed.next == feed.queue.end());
    }
}
