package io.minidote.broadcast;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Anti-entropy: sends each peer what it lacks, and requests what this replica lacks.
///
/// *Push*: this replica streams its own transactions to every connected peer, from the last one
/// that the peer has reported. Recent transactions come from memory, older ones from the log. A
/// window limits the unacknowledged bytes. Catching up and steady state are the same code. *Pull*:
/// transactions of an origin that does not send them itself are requested from one peer that has
/// them, so updates also travel through third replicas; see [Puller].
///
/// No timeout repeats a transaction. It is sent again after a disconnection, or if the peer
/// requests it after [Transit] has shown that the first copy is not on its way.
///
/// This class is given only what the log has persisted, so everything it sends may leave. Reported
/// clocks decide what a peer gets; whether it is connected only decides which peer is tried first.
public final class AntiEntropy {

    /// Sends the messages of anti-entropy, and asks the log for frames.
    public interface Out {
        void send(String peer, PeerMessage message);

        /// Reads frames from the log; [AntiEntropy#fetched] receives them.
        void fetch(Fetch fetch);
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
            VectorClock stable,
            long unacknowledged,
            long unsent,
            Optional<Duration> reportedAgo) {}

    /// Maximum origins that one peer may pull at a time; it requests the others later.
    private static final int MOST_PULLS = 4;

    /// Maximum bytes that a frame takes in a message beside its own.
    private static final int FRAME_OVERHEAD = 24;

    private final ReplicaId self;
    private final ExchangeLimits limits;
    private final SentBounds sentBounds;
    private final Transit transit;
    private final Out out;
    private final Puller puller;
    private final Map<ReplicaId, PeerExchange> peers = new TreeMap<>();

    /// The latest transactions of this replica that some peer lacks, by first counter.
    private final LinkedHashMap<Long, OwnFrame> tail = new LinkedHashMap<>();

    private long tailBytes;
    private boolean savesMemory;

    /// The last event of this replica that may be sent.
    private long persisted;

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
        this.persisted = persisted;
        this.limits = limits;
        this.sentBounds = sentBounds;
        this.transit = transit;
        this.out = out;
        puller = new Puller(self, peers, transit, waits, out);
    }

    public List<PeerState> peers() {
        return peers.values().stream()
                .map(peer ->
                        new PeerState(
                                peer.id,
                                peer.connected,
                                peer.clock.orElse(VectorClock.EMPTY),
                                peer.stable,
                                peer.inFlightBytes,
                                unsent(peer),
                                peer.reported.map(at -> Duration.between(at, now))))
                .toList();
    }

    /// The latest clock that a peer has reported; the empty one before its first report.
    public VectorClock reportedBy(ReplicaId replica) {
        var peer = peers.get(replica);
        return peer == null ? VectorClock.EMPTY : peer.clock.orElse(VectorClock.EMPTY);
    }

    /// Assumes that the waiting events are as large as those in flight.
    private long unsent(PeerExchange peer) {
        var inFlight = Math.max(1, peer.sent - peer.has(self));
        return (long) ((double) peer.inFlightBytes / inFlight * Math.max(0, persisted - peer.sent));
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
    public void heard(ReplicaId from) {
        var known = peers.get(from);
        if (known == null) {
            peers.keySet().stream()
                    .filter(other -> other.name().equals(from.name()))
                    .toList()
                    .forEach(this::remove);
            known = new PeerExchange(from, limits);
            peers.put(from, known);
        }
        if (!known.connected) {
            known.connected = true;
            known.connectedAt = now;
        }
        transit.heard(from.name());
    }

    /// Ends the exchange with a replica that is forgotten or has a successor.
    public void remove(ReplicaId replica) {
        if (peers.remove(replica) != null) {
            puller.removed();
            transit.remove(replica.name());
        }
        sentBounds.remove(replica);
        puller.cancel(replica);
    }

    /// Names the replica that sends the transactions of the group of strong keys.
    public void led(ReplicaId group, Optional<ReplicaId> leader) {
        puller.led(group, leader);
    }

    /// The reported clock of the peer with this name.
    public VectorClock known(String name) {
        return peers.values().stream()
                .filter(peer -> peer.id.name().equals(name))
                .findFirst()
                .flatMap(peer -> peer.clock)
                .orElse(VectorClock.EMPTY);
    }

    public VectorClock reported(ReplicaId replica) {
        var peer = peers.get(replica);
        return peer == null ? VectorClock.EMPTY : peer.clock.orElse(VectorClock.EMPTY);
    }

    public boolean isConnected(ReplicaId replica) {
        var peer = peers.get(replica);
        return peer != null && peer.connected;
    }

    /// Whether a replica is connected, and has reported within this time.
    public boolean reaches(ReplicaId replica, Duration within) {
        var peer = peers.get(replica);
        return peer != null
                && peer.connected
                && peer.reported.filter(at -> at.plus(within).isAfter(now)).isPresent();
    }

    public void disconnected(String name) {
        for (var peer : peers.values()) {
            if (peer.id.name().equals(name)) {
                peer.connected = false;
                rewind(peer);
                peer.answers.clear();
                peer.window = limits.windowBytes();
                puller.cancel(peer.id);
            }
        }
    }

    /// A transaction of this replica is on disk, and may be sent.
    public void persisted(OwnFrame own) {
        persisted = own.whole().last();
        if (peers.isEmpty()) {
            return; // a later peer gets it from the log
        }
        tail.put(own.whole().first().counter(), own);
        tailBytes += own.weight();
        trimTail(limits.tailBytes());
    }

    /// While this is on, only one message of transactions stays in memory after a push.
    public void saveMemory(boolean isOn) {
        savesMemory = isOn;
    }

    public long tailBytes() {
        return tailBytes;
    }

    private void trimTail(long bytes) {
        while (tailBytes > bytes) {
            dropFirst();
        }
    }

    private void dropFirst() {
        tailBytes -= tail.pollFirstEntry().getValue().weight();
    }

    /// Drops from memory what every peer has.
    private void dropAcknowledged() {
        var everywhere = persisted;
        for (var peer : peers.values()) {
            everywhere = Math.min(everywhere, peer.has(self));
        }
        while (!tail.isEmpty() && tail.firstEntry().getValue().whole().last() <= everywhere) {
            dropFirst();
        }
    }

    /// Continues after the last event that the peer has acknowledged.
    private void rewind(PeerExchange peer) {
        continueAfter(peer, peer.has(self));
    }

    private void continueAfter(PeerExchange peer, long last) {
        while (!peer.inFlight.isEmpty() && peer.inFlight.getLast().last() > last) {
            peer.inFlightBytes -= peer.inFlight.removeLast().bytes();
        }
        dropInFlight(peer, peer.has(self));
        peer.sent = last;
        peer.wholeUpTo = persisted;
        peer.progressed = now;
    }

    private static void dropInFlight(PeerExchange peer, long upTo) {
        while (!peer.inFlight.isEmpty() && peer.inFlight.getFirst().last() <= upTo) {
            peer.inFlightBytes -= peer.inFlight.remove().bytes();
        }
    }

    /// Sends to each peer as many transactions as its window allows.
    public void pump() {
        peers.values().forEach(this::pump);
        if (savesMemory) {
            trimTail(limits.messageBytes());
        }
    }

    /// Handles the reported clock of a peer.
    public void acknowledged(ReplicaId from, PeerMessage.Delivered report) {
        var peer = peers.get(from);
        if (peer == null) {
            return;
        }
        var before = peer.has(self);
        var first = peer.clock.isEmpty();
        peer.clock = Optional.of(peer.clock.orElse(VectorClock.EMPTY).join(report.clock()));
        puller.reported(report.clock());
        peer.hears = report.hears();
        peer.stable = peer.stable.join(report.stable());
        peer.reported = Optional.of(now);
        var acknowledged = peer.has(self);
        if (first || acknowledged > peer.sent) {
            rewind(peer);
        }
        if (acknowledged > before) {
            peer.progressed = now;
            peer.window = Math.min(2 * peer.window, limits.windowBytes());
            peer.prunedUntil = now;
            dropInFlight(peer, acknowledged);
            dropAcknowledged();
        }
        pump(peer);
    }

    /// Handles the request of a peer for transactions of an origin.
    public void pulled(ReplicaId from, PeerMessage.Pull pull) {
        var peer = peers.get(from);
        if (peer == null) {
            return;
        }
        if (pull.origin().equals(self) && peer.clock.isPresent() && pull.from() > peer.has(self)) {
            pushFrom(peer, pull.from());
        } else if (!isOnItsWay(peer, pull)
                && sentBounds.mayGive(from)
                && peer.pulls.size() < MOST_PULLS
                && peer.pulls.add(pull.origin())) {
            out.fetch(
                    new Fetch(
                            from,
                            pull.origin(),
                            pull.from(),
                            (int) limits.windowBytes() / 2,
                            true));
        }
    }

    /// A peer lacks this replica's events from `first` on. The push brings them in any case, so
    /// they get no answer of their own.
    private void pushFrom(PeerExchange peer, long first) {
        if (first > peer.sent + 1 && first <= persisted) {
            continueAfter(peer, first - 1);
        } else if (first <= peer.sent && isLost(peer, first)) {
            continueAfter(peer, first - 1);
            peer.window =
                    Math.min(peer.inFlightBytes + limits.messageBytes(), limits.windowBytes());
        }
        pump(peer);
    }

    private boolean isLost(PeerExchange peer, long event) {
        return peer.inFlight.stream()
                .filter(sent -> sent.last() >= event)
                .findFirst()
                .map(sent -> transit.mayRepeat(peer.id.name(), sent.mark()))
                .orElse(true);
    }

    private boolean isOnItsWay(PeerExchange peer, PeerMessage.Pull pull) {
        var answer = peer.answers.get(pull.origin());
        return answer != null
                && pull.from() <= answer.last()
                && !transit.mayRepeat(peer.id.name(), answer.mark());
    }

    /// Handles the frames that were read from the log.
    ///
    /// @param wholeFrom the counter from which on the log has everything of that origin
    public void fetched(Fetch fetch, List<Frame> frames, long wholeFrom) {
        var peer = peers.get(fetch.peer());
        if (peer == null) {
            return;
        }
        if (fetch.pulled()) {
            peer.pulls.remove(fetch.origin());
        }
        if (!sentBounds.mayGive(peer.id)) {
            peer.fetching &= fetch.pulled(); // it was silent meanwhile, and will ask again
        } else if (frames.isEmpty() && fetch.from() < wholeFrom) {
            pruned(peer, fetch, wholeFrom);
        } else if (fetch.pulled()) {
            sendAnswer(peer, fetch.origin(), frames);
        } else {
            peer.fetching = false;
            if (peer.connected && fetch.from() == peer.sent + 1 && !frames.isEmpty()) {
                frames.forEach(frame -> onItsWay(peer, frame));
                sendAll(peer, frames, false);
                pump(peer);
            }
        }
    }

    /// The log was pruned beyond the transactions that a peer lacks. The peer is told so. If it did
    /// not request them, it is told again after a while, unless it has made progress.
    private void pruned(PeerExchange peer, Fetch fetch, long wholeFrom) {
        if (!fetch.pulled()) {
            peer.fetching = false;
            peer.prunedUntil = now.plus(limits.retryAfter());
        }
        out.send(peer.id.name(), new PeerMessage.Pruned(fetch.origin(), wholeFrom));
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
        }
        puller.received(from, origin, end, fresh, taken);
    }

    /// Requests the missing transactions of `origin` from another peer at once.
    public void pullElsewhere(ReplicaId origin, VectorClock taken) {
        puller.pullElsewhere(origin, taken);
    }

    /// The log of `from` lacks the transactions of `origin` that are missing here.
    public void refused(ReplicaId from, ReplicaId origin) {
        puller.refused(from, origin);
    }

    /// Tells the sender of a probe which of its data are still missing.
    ///
    /// @param taken the events taken in here, delivered or waiting
    public void probed(ReplicaId from, VectorClock taken) {
        puller.probed(from, taken);
    }

    /// True if every peer that can be reached has what it is owed, and nothing is requested.
    public boolean isIdle() {
        return puller.isIdle() && peers.values().stream().allMatch(this::isCaughtUp);
    }

    private boolean isCaughtUp(PeerExchange peer) {
        return peer.inFlight.isEmpty()
                && !peer.fetching
                && (!peer.connected
                        || peer.clock.isEmpty()
                        || peer.sent >= persisted && sentBounds.mayGive(peer.id));
    }

    /// Probes the peers whose acknowledgements are late, and requests missing transactions.
    ///
    /// @param taken the events taken in here, delivered or waiting
    /// @param pulls whether to request missing transactions
    public void tick(Instant now, VectorClock taken, boolean pulls) {
        this.now = now;
        for (var peer : peers.values()) {
            if (peer.connected
                    && peer.sent > peer.has(self)
                    && !now.isBefore(peer.progressed.plus(transit.patience(peer.id.name())))) {
                transit.probe(peer.id.name());
            }
            pump(peer);
        }
        puller.tick(now, taken, pulls);
    }

    private void pump(PeerExchange peer) {
        if (!peer.connected
                || peer.clock.isEmpty()
                || peer.fetching
                || peer.sent >= persisted
                || !sentBounds.mayGive(peer.id)) {
            return;
        }
        var batch = new ArrayList<Frame>();
        var brief = false;
        while (peer.sent < persisted && peer.inFlightBytes < peer.window) {
            var next = tail.get(peer.sent + 1);
            if (next == null && now.isBefore(peer.prunedUntil)) {
                break;
            }
            if (next == null) {
                peer.fetching = true;
                var room = peer.window - peer.inFlightBytes;
                out.fetch(new Fetch(peer.id, self, peer.sent + 1, (int) room, false));
                break;
            }
            var shorter = peer.sent >= peer.wholeUpTo && next.brief().isPresent();
            if (shorter != brief) {
                sendAll(peer, batch, brief);
                batch.clear();
                brief = shorter;
            }
            var frame = shorter ? next.brief().get() : next.whole();
            onItsWay(peer, frame);
            batch.add(frame);
        }
        sendAll(peer, batch, brief);
    }

    private void onItsWay(PeerExchange peer, Frame frame) {
        if (peer.inFlight.isEmpty()) {
            peer.progressed = now;
        }
        peer.inFlight.add(
                new PeerExchange.Sent(frame.last(), frame.bytes().length(), transit.mark()));
        peer.inFlightBytes += frame.bytes().length();
        peer.sent = frame.last();
    }

    private void sendAll(PeerExchange peer, Collection<Frame> frames, boolean brief) {
        for (var portion : portions(frames)) {
            sentBounds.gave(peer.id, self, portion.getLast().last());
            out.send(
                    peer.id.name(),
                    brief
                            ? new PeerMessage.Brief(self, portion)
                            : new PeerMessage.Updates(self, portion, false));
        }
    }

    private void sendAnswer(PeerExchange peer, ReplicaId origin, Collection<Frame> frames) {
        var portions = portions(frames);
        portions.forEach(portion -> sentBounds.gave(peer.id, origin, portion.getLast().last()));
        if (!portions.isEmpty()) {
            peer.answers.put(
                    origin,
                    new PeerExchange.Answer(portions.getLast().getLast().last(), transit.mark()));
        }
        var last = portions.isEmpty() ? List.<Frame>of() : portions.removeLast();
        portions.forEach(portion ->
                out.send(peer.id.name(), new PeerMessage.Updates(origin, portion, false)));
        out.send(peer.id.name(), new PeerMessage.Updates(origin, last, true));
    }

    /// The frames of each message.
    private List<List<Frame>> portions(Collection<Frame> frames) {
        var portions = new ArrayList<List<Frame>>();
        var bytes = 0;
        for (var frame : frames) {
            if (portions.isEmpty() || bytes + frame.bytes().length() > limits.messageBytes()) {
                portions.add(new ArrayList<>());
                bytes = 0;
            }
            portions.getLast().add(frame);
            bytes += frame.bytes().length() + FRAME_OVERHEAD;
        }
        return portions;
    }
}
