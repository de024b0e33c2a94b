package io.minidote.broadcast;

import io.minidote.base.Invariant;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Anti-entropy: sends each peer what it lacks, and requests what this replica lacks.
///
/// *Push*: this replica streams to each connected peer the origins that the peer wants, from the
/// last transaction that it has reported. Unless the peer has [SiteRoutes], that is only this
/// replica. This class opens and closes these feeds, and the [Pusher] sends them. Catching up and
/// steady state are the same code. *Pull*: transactions of an origin that does not send them itself
/// are requested from one peer that has them, so updates also travel through third replicas; see
/// [Puller] and [PullAnswers].
///
/// A hub also pushes the origins of which it is the carrier; see [EdgeRoutes].
///
/// No timeout repeats a transaction. It is sent again after a disconnection, or if the peer
/// requests it after [Transit] has shown that the first copy is not on its way.
///
/// Each transaction that it sends is on the disk of its origin. Reported clocks decide what a peer
/// gets; whether it is connected only decides which peer is tried first.
///
/// A feed to an edge exists only while that edge lacks something, because each turn passes over all
/// feeds. A hub drops the whole exchange with an edge that disconnects.
public final class AntiEntropy {

    /// Sends the messages of anti-entropy, and asks the log for frames.
    public interface Out {
        void send(String peer, PeerMessage message);

        /// Reads frames from the log; [AntiEntropy#fetched] receives them.
        void fetch(Fetch fetch);

        /// The mark of the run of an event, as a batch names it.
        int runAt(ReplicaId origin, long counter);

        /// Whether a peer may get the frames of an origin from this replica. A scope forbids it.
        boolean gives(ReplicaId peer, ReplicaId origin);

        /// Whether this replica may get them from a peer.
        boolean takes(ReplicaId peer, ReplicaId origin);
    }

    /// A request to the log for the frames of `origin` from the counter `from` on, to send them to
    /// `peer`.
    ///
    /// @param pulled whether `peer` has requested them by a [PeerMessage.Pull]
    public record Fetch(ReplicaId peer, ReplicaId origin, long from, int bytes, boolean pulled) {}

    /// The known state of a peer.
    ///
    /// @param connected whether the link has a connection to it
    /// @param clock the clock that it has reported
    /// @param unacknowledged bytes of this replica's transactions that it has not acknowledged
    /// @param unsent estimated bytes of those that wait behind them, for room in the window
    /// @param reportedAgo time since its latest report; empty before the first
    public record PeerState(
            ReplicaId replica,
            boolean connected,
            VectorClock clock,
            long unacknowledged,
            long unsent,
            Optional<Duration> reportedAgo) {}

    private final ReplicaId self;
    private final ExchangeLimits limits;
    private final SentBounds sentBounds;
    private final Transit transit;
    private final Out out;
    private final Pusher pusher;
    private final PullAnswers answers;
    private final Puller puller;
    private final Map<ReplicaId, PeerExchange> peers = new TreeMap<>();

    /// The feeds of all peers. Each turn passes over them, and must allocate nothing for an idle
    /// one. Null after a change, until [#feeds()] lists them again.
    private @Nullable List<PeerFeed> feeds;

    private final SiteRoutes routes;
    private final EdgeRoutes edges;
    private final Detours detours;
    private boolean savesMemory;

    /// Whether this hub has a connected edge, or has not logged all frames since it had one.
    private boolean isCarrier;

    private Instant now = Instant.MIN;

    /// @param persisted the last event of this replica in its log
    /// @param waits whether transactions of an origin have arrived and wait for those of another
    public AntiEntropy(
            ReplicaId self,
            long persisted,
            ExchangeLimits limits,
            SentBounds sentBounds,
            Transit transit,
            Predicate<ReplicaId> waits,
            Out out) {
        this.self = self;
        this.limits = limits;
        this.sentBounds = sentBounds;
        this.transit = transit;
        this.out = out;
        pusher = new Pusher(self, persisted, limits, peers, sentBounds, transit, out);
        answers = new PullAnswers(limits, sentBounds, transit, out);
        routes = new SiteRoutes(self, limits, peers, transit, waits);
        edges = routes.edges();
        puller = new Puller(self, peers, routes, transit, waits, out);
        detours = new Detours(peers, routes, limits);
    }

    public SiteRoutes routes() {
        return routes;
    }

    /// For each origin whose transactions do not come from its source, the peer that sends them.
    public SortedMap<ReplicaId, ReplicaId> relays() {
        return detours.relays(now);
    }

    public Puller puller() {
        return puller;
    }

    public List<PeerState> peers() {
        return peers.values().stream().map(this::state).toList();
    }

    private PeerState state(PeerExchange peer) {
        var own = peer.feeds.get(self);
        return new PeerState(
                peer.id,
                peer.contact.isConnected(),
                peer.clock.orElse(VectorClock.EMPTY),
                own == null ? 0 : own.inFlightBytes,
                own == null ? 0 : pusher.unsent(own),
                Optional.ofNullable(peer.contact.reportedAt())
                        .map(at -> Duration.between(at, now)));
    }

    /// The latest clock that a peer has reported; the empty one before its first report.
    public VectorClock reported(ReplicaId replica) {
        var peer = peers.get(replica);
        return peer == null ? VectorClock.EMPTY : peer.clock.orElse(VectorClock.EMPTY);
    }

    /// Calls `action` with each peer that has reported its clock.
    public void forEachReporting(Consumer<ReplicaId> action) {
        for (var peer : peers.values()) {
            if (peer.clock.isPresent()) {
                action.accept(peer.id);
            }
        }
    }

    /// A message of a peer has arrived. The peer replaces an earlier replica of the same name.
    public void heard(Contact contact) {
        var from = contact.replica();
        var known = peers.get(from);
        if (known == null) {
            peers.keySet().stream()
                    .filter(other -> other.name().equals(from.name()))
                    .toList()
                    .forEach(this::remove);
            known = new PeerExchange(contact);
            peers.put(from, known);
            subscribe(known, Collections.singleton(self));
            isCarrier |= edges.serves(from);
        }
        known.contact = contact;
    }

    /// Ends the exchange with a replica that is forgotten or has a successor.
    public void remove(ReplicaId replica) {
        if (peers.remove(replica) != null) {
            puller.removed();
            transit.remove(replica.name());
        }
        sentBounds.remove(replica);
        detours.remove(replica);
        if (!replica.equals(self)) {
            peers.values().forEach(peer -> peer.feeds.remove(replica));
            pusher.drop(replica);
        }
        feeds = null;
        puller.cancel(replica);
    }

    /// The reported clock of the peer with this name.
    public VectorClock known(String name) {
        return peers.values().stream()
                .filter(peer -> peer.id.name().equals(name))
                .findFirst()
                .flatMap(peer -> peer.clock)
                .orElse(VectorClock.EMPTY);
    }

    /// Whether a peer chooses its sources.
    public boolean hasRoutes(ReplicaId replica) {
        var peer = peers.get(replica);
        return peer != null && peer.hasRoutes;
    }

    public void disconnected(String name) {
        for (var peer : List.copyOf(peers.values())) {
            if (peer.id.name().equals(name) && edges.serves(peer.id)) {
                dropEdge(peer.id);
            } else if (peer.id.name().equals(name)) {
                if (peer.feeds.values().removeIf(feed -> !feed.isSubscribed())) {
                    feeds = null;
                }

                peer.taken = VectorClock.EMPTY;
                peer.answers.clear();
                if (peer.hasRoutes) {
                    follow(peer, Routing.NONE);
                }
                for (var feed : peer.feeds.values()) {
                    pusher.rewind(feed);
                    feed.window = limits.windowBytes();
                }
                puller.cancel(peer.id);
            }
        }
    }

    /// A hub keeps nothing for an absent edge, so its writes pass over none.
    private void dropEdge(ReplicaId edge) {
        peers.remove(edge);
        feeds = null;
        puller.removed();
        puller.cancel(edge);
        sentBounds.remove(edge);
        pusher.dropAcknowledged();
    }

    /// The link has lost a backlog for this peer, except perhaps a begun message.
    public void interrupted(String name) {
        transit.interrupted(name);
        for (var peer : peers.values()) {
            if (peer.id.name().equals(name)) {
                continueAt(peer, VectorClock.EMPTY);
            }
        }
    }

    /// A peer has taken in these events. After an interruption its feeds continue there, not at its
    /// report: transactions that wait for another origin are not reported, and would be sent first
    /// on each connection.
    public void takenBy(ReplicaId from, VectorClock taken) {
        var peer = peers.get(from);
        if (peer != null && transit.isInterrupted(from.name())) {
            continueAt(peer, taken);
        }
    }

    private void continueAt(PeerExchange peer, VectorClock taken) {
        peer.taken = taken;
        peer.feeds.values().forEach(pusher::rewind);
    }

    /// A transaction of this replica is on disk, and may be sent.
    public void persisted(OwnFrame own) {
        pusher.persisted(own);
    }

    /// The same, but only one peer gets it before [#endWithholding].
    public void persistedFor(String peer, OwnFrame own) {
        pusher.persistedFor(peer, own);
    }

    /// @return whether any transaction was withheld
    public boolean endWithholding() {
        return pusher.endWithholding();
    }

    /// A transaction of another origin was taken in. It is forwarded before it is delivered:
    /// otherwise two entries would wait for each other at each dependency between their origins.
    public void taken(Frame frame) {
        if (routes.arrived(frame)
                || isCarrier
                || pusher.needed(frame.first().replica()) < frame.last()) {
            pusher.keep(OwnFrame.of(frame));
        }
    }

    /// These events are on disk.
    public void published(VectorClock clock) {
        var before = pusher.logged();
        pusher.published(clock);
        if (before != clock && isCarrier) {
            var news = before.lacking(clock);
            peers.values().forEach(peer -> carry(peer, news));
            news.forEach((origin, _) -> pusher.dropAcknowledged(origin));
        }
    }

    /// Opens or extends the feeds for the logged events that this hub passes on to a peer.
    private void carry(PeerExchange peer, VectorClock events) {
        if (!peer.contact.isConnected() || peer.clock.isEmpty() || !out.gives(peer.id, self)) {
            return;
        }
        events.forEach((origin, counter) -> {
            var last = edges.carried(peer, origin, counter);
            if (last > peer.has(origin)) {
                var feed = peer.feeds.get(origin);
                if (feed == null) {
                    open(peer, origin).limit = last;
                } else {
                    feed.limit = Math.max(feed.limit, last);
                }
            }
        });
    }

    /// While this is on, only one message of transactions stays in memory after a push.
    public void saveMemory(boolean isOn) {
        savesMemory = isOn;
    }

    public long tailBytes() {
        return pusher.tailBytes();
    }

    /// Sends to each peer as many transactions as its windows allow.
    public void pump() {
        feeds().forEach(pusher::pump);
        if (savesMemory) {
            pusher.saveMemory();
        }
    }

    /// Chooses the sources anew, if that is due.
    ///
    /// @param taken gives the events taken in here, delivered or waiting
    /// @param isAwaited whether a client waits for transactions of peers
    public void reviewRoutes(Supplier<VectorClock> taken, boolean isAwaited) {
        if (routes.isDue()) {
            routes.review(taken.get(), pusher.logged(), puller.known(), isAwaited);
            pusher.dropAcknowledged();
        }
    }

    /// Handles the reported clock of a peer.
    ///
    /// @param routing empty if the peer does not choose its sources
    public void acknowledged(ReplicaId from, VectorClock clock, Optional<Routing> routing) {
        var peer = peers.get(from);
        if (peer == null) {
            return;
        }
        var first = peer.clock.isEmpty();

        peer.clock = Optional.of(peer.clock.orElse(VectorClock.EMPTY).join(clock));
        puller.reported(clock);

        if (routing.isPresent() && !(peer.hasRoutes && peer.routing.equals(routing.get()))) {
            follow(peer, routing.get());
        } else if (routing.isEmpty() && peer.hasRoutes) {
            peer.routing = Routing.NONE;
            subscribe(peer, Collections.singleton(self));
        }
        peer.hasRoutes = routing.isPresent();
        if (edges.hasCarriers()) {
            carry(peer, peer.clock.get().lacking(pusher.logged()));
        }
        if (peer.feeds.values().removeIf(feed -> !out.gives(from, feed.origin))) {
            feeds = null;
        }
        peer.feeds.values().forEach(feed -> pusher.acknowledge(feed, first));
        if (peer.feeds.values().removeIf(feed -> feed.acknowledged >= feed.limit)) {
            feeds = null;
            pusher.dropAcknowledged();
        }
    }

    /// Another message than a report shows events on the disk of a peer with routes. That proves no
    /// link to it.
    public void learnt(ReplicaId replica, VectorClock clock) {
        var peer = peers.get(replica);
        if (peer != null && peer.hasRoutes) {
            peer.clock = peer.clock.map(clock::join);
            puller.reported(clock);
        }
    }

    private void follow(PeerExchange peer, Routing routing) {
        peer.routing = routing;
        subscribe(peer, edges.allowed(peer.id, routing.wanted()));
        pusher.dropAcknowledged();
        routes.reviewSoon();
    }

    private void subscribe(PeerExchange peer, Set<ReplicaId> origins) {
        peer.feeds.values().removeIf(it -> it.isSubscribed() && !origins.contains(it.origin));
        for (var origin : origins) {
            var feed = peer.feeds.get(origin);
            (feed == null ? open(peer, origin) : feed).limit = PeerFeed.SUBSCRIBED;
        }
        feeds = null;
    }

    private PeerFeed open(PeerExchange peer, ReplicaId origin) {
        var feed = new PeerFeed(peer, origin, limits.windowBytes());
        feed.acknowledge(peer.has(origin));
        pusher.rewind(feed);
        peer.feeds.put(origin, feed);
        feeds = null;
        return feed;
    }

    private List<PeerFeed> feeds() {
        if (feeds == null) {
            feeds = peers.values().stream().flatMap(peer -> peer.feeds.values().stream()).toList();
        }
        return feeds;
    }

    /// Handles the request of a peer for transactions of an origin.
    public void pulled(ReplicaId from, PeerMessage.Pull pull) {
        var peer = peers.get(from);
        if (peer == null || !out.gives(from, pull.origin())) {
            return;
        }
        var feed = peer.feeds.get(pull.origin());
        if (feed != null
                && peer.clock.isPresent()
                && pull.from() > feed.acknowledged
                && pull.from() <= feed.limit) {
            pusher.pushFrom(feed, pull.from());
        } else {
            answers.fetch(peer, pull);
        }
    }

    /// Handles the frames that were read from the log.
    ///
    /// @param wholeFrom the counter from which on the log has everything of that origin
    public void fetched(Fetch fetch, List<Frame> frames, long wholeFrom) {
        var peer = peers.get(fetch.peer());
        if (peer == null) {
            return;
        }
        var feed = fetch.pulled() ? null : peer.feeds.get(fetch.origin());
        if (fetch.pulled()) {
            peer.pulls.remove(fetch.origin());
        } else if (feed == null) {
            return;
        } else {
            feed.fetching = false;
        }
        if (!sentBounds.mayGive(peer.id)
                || transit.isInterrupted(peer.id.name())
                || !out.gives(peer.id, fetch.origin())) {
            return; // it was silent or cut off meanwhile, and will ask again
        }
        if (frames.isEmpty() && fetch.from() < wholeFrom) {
            if (feed != null) { // it is told again after a while, unless it has made progress
                feed.prunedUntil = now.plus(limits.retryAfter());
            }
            out.send(peer.id.name(), new PeerMessage.Pruned(fetch.origin(), wholeFrom));
        } else if (feed == null) {
            answers.send(peer, fetch.origin(), frames);
        } else {
            pusher.fetched(feed, fetch.from(), frames);
        }
    }

    /// Transactions of `origin` have arrived from `from`.
    ///
    /// @param end whether they end the answer to a pull
    /// @param fresh whether any of them was new
    /// @param taken the events taken in here, delivered or waiting
    public void received(
            ReplicaId from, ReplicaId origin, boolean end, boolean fresh, VectorClock taken) {
        if (fresh) {
            transit.arrived(from.name());
            detours.arrived(from, origin, now);
            edges.arrived(from, origin, taken.get(origin));
        }
        puller.received(from, origin, end, fresh, taken);
    }

    /// True if every peer that can be reached has what it is owed, and nothing is requested.
    public boolean isIdle() {
        return puller.isIdle() && routes.isIdle() && feeds().stream().allMatch(pusher::isCaughtUp);
    }

    /// Probes the peers whose acknowledgements are late, and requests missing transactions.
    ///
    /// @param taken the events taken in here, delivered or waiting
    /// @param pulls whether to request missing transactions
    public void tick(Instant now, VectorClock taken, boolean pulls) {
        this.now = now;
        pusher.tick(now);
        routes.tick(now);
        isCarrier = edges.servesAny() || isCarrier && !pusher.logged().covers(taken);
        for (var feed : feeds()) {
            pusher.probeIfLate(feed);
            pusher.pump(feed);
        }
        puller.tick(now, taken, pulls);
    }

    /// Checks the sums that limit memory and windows, and the list of the feeds.
    public void audit() {
        var all = peers.values().stream().flatMap(peer -> peer.feeds.values().stream()).toList();
        Invariant.check(feeds == null || feeds.equals(all), "the list of the feeds is out of date");
        all.forEach(PeerFeed::audit);
        pusher.audit();
    }
}
