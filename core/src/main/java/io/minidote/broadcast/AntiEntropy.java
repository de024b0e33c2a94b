package io.minidote.broadcast;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Anti-entropy: sends each peer what it lacks, and requests what this replica lacks.
///
/// *Push*: this replica streams its own transactions to every connected peer, from the last one
/// that the peer has reported. Recent transactions come from memory, older ones from the log. A
/// window limits the unacknowledged bytes. Catching up and steady state are the same code. *Pull*:
/// transactions of an origin that does not send them itself are requested from one peer that has
/// them, so updates also travel through third replicas.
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
    /// @param reportedAgo time since its latest report; empty before the first
    public record PeerState(
            ReplicaId replica,
            boolean connected,
            VectorClock clock,
            VectorClock stable,
            long unacknowledged,
            Optional<Duration> reportedAgo) {}

    /// Maximum origins that one peer may pull at a time; it requests the others later.
    private static final int MOST_PULLS = 4;

    /// The slowest link that is expected, in bytes per second. A large transaction is sent again
    /// only after the time that it takes on such a link.
    private static final long SLOWEST_PER_SECOND = 1 << 20;

    /// Maximum bytes that a frame takes in a message beside its own.
    private static final int FRAME_OVERHEAD = 24;

    private record Sent(long last, int bytes) {}

    private record Pulling(ReplicaId from, Instant until) {}

    /// An answer to a pull, and the time by which it has arrived on a slow link.
    private record Answer(long from, Instant until) {}

    /// Transactions of one origin that a peer has and this replica lacks.
    ///
    /// @param since arrival of the latest of them
    /// @param attempts number of requests, so that the peers that have them are asked in turn. Each
    ///   origin has its own count: with a common one, several origins that are requested together
    ///   could ask the same peers for ever
    private record Lack(Instant since, int attempts) {
        Lack freshAt(Instant now) {
            return new Lack(now, attempts);
        }

        Lack askedAgain() {
            return new Lack(since, attempts + 1);
        }
    }

    private static final class Peer {
        final ReplicaId id;
        boolean connected;

        /// The clock that it has reported. Nothing is sent to it before the first report.
        Optional<VectorClock> clock = Optional.empty();

        VectorClock stable = VectorClock.EMPTY;

        /// Arrival of its latest report.
        Optional<Instant> reported = Optional.empty();

        /// The last event of this replica that was sent to it.
        long sent;

        /// Transactions up to this event are sent as whole frames: the peer may lack earlier ones.
        long wholeUpTo;

        final Deque<Sent> inFlight = new ArrayDeque<>();
        long inFlightBytes;

        /// Maximum bytes in flight. After a silence it is one message, and doubles with each sign
        /// of progress. So little is sent twice to a peer that is only slow.
        long window;

        Instant progressed = Instant.MIN;
        boolean fetching;

        /// The time until which it may request the state, in place of pruned transactions.
        Instant prunedUntil = Instant.MIN;

        final Set<ReplicaId> pulls = new HashSet<>(); // never iterated

        /// The latest answers to its pulls that take long, by origin.
        final Map<ReplicaId, Answer> answers = new HashMap<>(); // never iterated

        Peer(ReplicaId id, Limits limits) {
            this.id = id;
            window = limits.windowBytes();
        }

        long acknowledged(ReplicaId self) {
            return clock.map(had -> had.get(self)).orElse(0L);
        }
    }

    private final ReplicaId self;
    private final Limits limits;
    private final Handovers handovers;
    private final Out out;
    private final Map<ReplicaId, Peer> peers = new TreeMap<>();

    /// The latest transactions of this replica that some peer lacks, by first counter.
    private final LinkedHashMap<Long, OwnFrame> tail = new LinkedHashMap<>();

    private long tailBytes;

    /// The last event of this replica that may be sent.
    private long persisted;

    private final Map<ReplicaId, Pulling> pulling = new TreeMap<>();

    /// The missing transactions by origin.
    private final Map<ReplicaId, Lack> lacks = new TreeMap<>();

    /// The events that the peers have together; empty after a peer was removed, until [#known()]
    /// computes them again.
    private Optional<VectorClock> known = Optional.empty();

    /// Number of lacks so far. Each begins with another peer.
    private int begun;

    private Instant now = Instant.MIN;

    /// @param persisted the last event of this replica in its log
    public AntiEntropy(
            ReplicaId self, long persisted, Limits limits, Handovers handovers, Out out) {
        this.self = self;
        this.persisted = persisted;
        this.limits = limits;
        this.handovers = handovers;
        this.out = out;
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
                                peer.reported.map(at -> Duration.between(at, now))))
                .toList();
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
            known = new Peer(from, limits);
            peers.put(from, known);
        }
        known.connected = true;
    }

    /// Ends the exchange with a replica that is forgotten or has a successor.
    public void remove(ReplicaId replica) {
        if (peers.remove(replica) != null) {
            known = Optional.empty();
        }
        handovers.remove(replica);
        pulling.values().removeIf(pull -> pull.from().equals(replica));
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
                pulling.values().removeIf(pull -> pull.from().equals(peer.id));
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
        while (tailBytes > limits.tailBytes()) {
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
            everywhere = Math.min(everywhere, peer.acknowledged(self));
        }
        while (!tail.isEmpty() && tail.firstEntry().getValue().whole().last() <= everywhere) {
            dropFirst();
        }
    }

    /// Continues after the last event that the peer has acknowledged.
    private void rewind(Peer peer) {
        peer.inFlight.clear();
        peer.inFlightBytes = 0;
        peer.sent = peer.acknowledged(self);
        peer.wholeUpTo = persisted;
        peer.progressed = now;
    }

    /// Sends to each peer as many transactions as its window allows.
    public void pump() {
        peers.values().forEach(this::pump);
    }

    /// Handles the reported clock of a peer.
    public void acknowledged(ReplicaId from, PeerMessage.Delivered report) {
        var peer = peers.get(from);
        if (peer == null) {
            return;
        }
        var before = peer.acknowledged(self);
        var first = peer.clock.isEmpty();
        peer.clock = Optional.of(peer.clock.orElse(VectorClock.EMPTY).join(report.clock()));
        known = known.map(together -> together.join(report.clock()));
        peer.stable = peer.stable.join(report.stable());
        peer.reported = Optional.of(now);
        var acknowledged = peer.acknowledged(self);
        if (first || acknowledged > peer.sent) {
            rewind(peer);
        }
        if (acknowledged > before) {
            peer.progressed = now;
            peer.window = Math.min(2 * peer.window, limits.windowBytes());
            peer.prunedUntil = now;
            while (!peer.inFlight.isEmpty() && peer.inFlight.getFirst().last() <= acknowledged) {
                peer.inFlightBytes -= peer.inFlight.remove().bytes();
            }
            dropAcknowledged();
        }
        pump(peer);
    }

    /// Handles the request of a peer for transactions of an origin.
    public void pulled(ReplicaId from, PeerMessage.Pull pull) {
        var peer = peers.get(from);
        if (peer != null
                && !isOnItsWay(peer, pull)
                && handovers.mayGive(from)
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

    /// Whether a peer requests a large transaction that is already being sent. It can't know that
    /// before all of it has arrived, and a second copy would only delay the first.
    private boolean isOnItsWay(Peer peer, PeerMessage.Pull pull) {
        var answer = peer.answers.get(pull.origin());
        return answer != null && answer.from() == pull.from() && now.isBefore(answer.until())
                || pull.origin().equals(self)
                        && pull.from() <= peer.sent
                        && !peer.inFlight.isEmpty()
                        && peer.inFlight.getFirst().bytes() >= SLOWEST_PER_SECOND;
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
        if (!handovers.mayGive(peer.id)) {
            peer.fetching &= fetch.pulled(); // it was silent meanwhile, and will ask again
        } else if (frames.isEmpty() && fetch.from() < wholeFrom) {
            pruned(peer, fetch, wholeFrom);
        } else if (fetch.pulled()) {
            expectLong(peer, fetch, frames);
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

    private void expectLong(Peer peer, Fetch fetch, List<Frame> frames) {
        var bytes = frames.stream().mapToLong(frame -> frame.bytes().length()).sum();
        if (bytes >= SLOWEST_PER_SECOND) {
            var until = now.plusSeconds(bytes / SLOWEST_PER_SECOND);
            peer.answers.put(fetch.origin(), new Answer(fetch.from(), until));
        }
    }

    /// The log was pruned beyond the transactions that a peer lacks. The peer is told so. If it did
    /// not request them, it is told again after a while, unless it has made progress.
    private void pruned(Peer peer, Fetch fetch, long wholeFrom) {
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
            lacks.computeIfPresent(origin, (_, lack) -> lack.freshAt(now));
        }
        var pull = pulling.get(origin);
        if (pull == null || !pull.from().equals(from)) {
            return;
        }
        if (end && fresh) {
            pulling.remove(origin);
            pullFrom(from, origin, taken);
        } else if (fresh) {
            pulling.put(origin, new Pulling(from, now.plus(limits.retryAfter())));
        }
    }

    /// True if every peer that can be reached has what it is owed, and nothing is requested.
    public boolean isIdle() {
        return pulling.isEmpty()
                && lacks.isEmpty()
                && peers.values().stream().allMatch(this::isSettled);
    }

    private boolean isSettled(Peer peer) {
        return peer.inFlight.isEmpty()
                && !peer.fetching
                && (!peer.connected
                        || peer.clock.isEmpty()
                        || peer.sent >= persisted && handovers.mayGive(peer.id));
    }

    /// Sends and requests again what has not arrived in time.
    ///
    /// @param taken the events taken in here, delivered or waiting
    /// @param pulls whether to request missing transactions
    public void tick(Instant now, VectorClock taken, boolean pulls) {
        this.now = now;
        for (var peer : peers.values()) {
            if (!peer.inFlight.isEmpty() && !now.isBefore(peer.progressed.plus(patience(peer)))) {
                rewind(peer);
                peer.window = Math.min(limits.messageBytes(), limits.windowBytes());
            }
            pump(peer);
        }
        pulling.values().removeIf(pull -> !now.isBefore(pull.until()));
        if (pulls) {
            pullLacking(taken);
        }
    }

    /// Maximum time until the next acknowledgement of a peer.
    private Duration patience(Peer peer) {
        var seconds = peer.inFlight.getFirst().bytes() / SLOWEST_PER_SECOND;
        return limits.retryAfter().plusSeconds(seconds);
    }

    /// Requests transactions that peers have reported, that are missing here, and that their origin
    /// does not send.
    private void pullLacking(VectorClock taken) {
        var lacking = taken.lacking(known());
        lacks.keySet().removeIf(origin -> lacking.get(origin) == 0);
        for (var origin : lacking.replicas()) {
            var lack = lacks.computeIfAbsent(origin, _ -> new Lack(now, begun++));
            if (origin.equals(self) || pulling.containsKey(origin) || comesByItself(origin, lack)) {
                continue;
            }
            var having =
                    peers.values().stream()
                            .filter(peer -> peer.connected)
                            .filter(peer ->
                                    peer.clock.isPresent()
                                            && peer.clock.get().get(origin) > taken.get(origin))
                            .toList();
            if (!having.isEmpty()) {
                lacks.put(origin, lack.askedAgain());
                pullFrom(
                        having.get(Math.floorMod(lack.attempts(), having.size())).id,
                        origin,
                        taken);
            }
        }
    }

    /// The events that the peers have together.
    private VectorClock known() {
        if (known.isEmpty()) {
            known =
                    Optional.of(
                            peers.values().stream()
                                    .flatMap(peer -> peer.clock.stream())
                                    .reduce(VectorClock.EMPTY, VectorClock::join));
        }
        return known.get();
    }

    private void pullFrom(ReplicaId from, ReplicaId origin, VectorClock taken) {
        var peer = peers.get(from);
        if (peer != null
                && peer.connected
                && peer.clock.isPresent()
                && peer.clock.get().get(origin) > taken.get(origin)) {
            pulling.put(origin, new Pulling(from, now.plus(limits.retryAfter())));
            out.send(from.name(), new PeerMessage.Pull(origin, taken.get(origin) + 1));
        }
    }

    /// Whether the origin is connected and has recently sent some of the missing transactions.
    private boolean comesByItself(ReplicaId origin, Lack lack) {
        var peer = peers.get(origin);
        return peer != null
                && peer.connected
                && now.isBefore(lack.since().plus(limits.retryAfter()));
    }

    private void pump(Peer peer) {
        if (!peer.connected
                || peer.clock.isEmpty()
                || peer.fetching
                || peer.sent >= persisted
                || !handovers.mayGive(peer.id)) {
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

    private void onItsWay(Peer peer, Frame frame) {
        if (peer.inFlight.isEmpty()) {
            peer.progressed = now;
        }
        peer.inFlight.add(new Sent(frame.last(), frame.bytes().length()));
        peer.inFlightBytes += frame.bytes().length();
        peer.sent = frame.last();
    }

    private void sendAll(Peer peer, Collection<Frame> frames, boolean brief) {
        for (var part : parts(frames)) {
            handovers.gave(peer.id, self, part.getLast().last());
            out.send(
                    peer.id.name(),
                    brief
                            ? new PeerMessage.Brief(self, part)
                            : new PeerMessage.Updates(self, part, false));
        }
    }

    private void sendAnswer(Peer peer, ReplicaId origin, Collection<Frame> frames) {
        var parts = parts(frames);
        parts.forEach(part -> handovers.gave(peer.id, origin, part.getLast().last()));
        var last = parts.isEmpty() ? List.<Frame>of() : parts.removeLast();
        parts.forEach(
                part -> out.send(peer.id.name(), new PeerMessage.Updates(origin, part, false)));
        out.send(peer.id.name(), new PeerMessage.Updates(origin, last, true));
    }

    /// The frames of each message.
    private List<List<Frame>> parts(Collection<Frame> frames) {
        var parts = new ArrayList<List<Frame>>();
        var bytes = 0;
        for (var frame : frames) {
            if (parts.isEmpty() || bytes + frame.bytes().length() > limits.messageBytes()) {
                parts.add(new ArrayList<>());
                bytes = 0;
            }
            parts.getLast().add(frame);
            bytes += frame.bytes().length() + FRAME_OVERHEAD;
        }
        return parts;
    }
}
