package io.minidote.link.tcp;

import static io.minidote.link.LinkLog.LOG;

import io.minidote.link.Link;
import io.minidote.link.PeerAddress;
import io.minidote.link.Place;
import io.minidote.link.Standing;
import io.minidote.link.Unreachable;
import io.minidote.link.UplinkStatus;
import io.minidote.link.tcp.HubChoice.Candidate;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Keeps an edge connected to one hub: calls the hubs in rounds, opens both connections to the
/// first that takes it, and sends on them until they end. It has a thread of its own.
final class Uplink implements Runnable {

    /// An uplink that ends sooner counts as a failed call.
    private static final Duration LASTING = Duration.ofSeconds(1);

    /// The rest between two rounds, however long they take.
    private static final Duration REST = Duration.ofMillis(50);

    /// A handshake has this many round trips, and TCP's own is the first.
    private static final int ROUND_TRIPS = 3;

    /// Behind a balancer, the way back may need several calls to reach the hub of the way out.
    static final int WAY_BACK_CALLS = 8;

    /// The beginning of the refusal by a hub that is too old to know edges.
    private static final String EARLIER_RELEASE =
            "it speaks version %d of the peer protocol".formatted(LinkFrame.EDGE_VERSION);

    private enum Outcome {
        /// The next address is worth a call.
        PASSED,

        /// The hub was the uplink, or it hears another process with this edge's name. Another hub
        /// would not know of that process.
        ENDS_ROUND,

        /// The line works again, and the last uplink was called before that.
        REPEATS_ROUND
    }

    private final LocalPeer self;
    private final KnownNodes peers;
    private final Lookup lookup;
    private final Refusals refusals;
    private final Inbound.Host host;
    private final Link.Receiver receiver;
    private final HubChoice choice;
    private final Duration connectLimit;
    private final Semaphore wake = new Semaphore(0);

    /// The nodes that have answered at the addresses of `join`.
    private final Map<InetSocketAddress, Introduction> met = new HashMap<>();

    /// The latest answers of the name server, which is often out of reach together with the hubs.
    private final Map<Place, List<InetAddress>> resolved = new HashMap<>();

    /// The failures of this outage, by address, and the places that have refused.
    private final Map<String, Unreachable> failures = new ConcurrentSkipListMap<>();

    private final Set<Place> refusing = new HashSet<>();

    private long offlineSince = System.nanoTime();

    private final NarrowPath path = new NarrowPath();

    /// Whether this round repeats the one before.
    private boolean isRepetition;

    /// Whether the machine of the last uplink has not answered in this round.
    private boolean isLastSilent;

    /// The connection whose handshake is running.
    private volatile @Nullable PeerClient calling;

    /// Present while the edge has an uplink.
    private volatile @Nullable StallProbe probe;

    /// The uplink, or the last one.
    private volatile @Nullable Peer hub;

    /// As of the last [#watch].
    private Set<String> cuts = Set.of();

    private volatile boolean isClosed;

    Uplink(
            LocalPeer self,
            KnownNodes peers,
            Lookup lookup,
            Refusals refusals,
            Inbound.Host host,
            Link.Receiver receiver) {
        this.self = self;
        this.peers = peers;
        this.lookup = lookup;
        this.refusals = refusals;
        this.host = host;
        this.receiver = receiver;
        choice = new HubChoice(self);
        connectLimit = self.options().edgePace().handshake().dividedBy(ROUND_TRIPS);
    }

    @Override
    public void run() {
        try {
            while (!isClosed) {
                var began = System.nanoTime();
                isRepetition = round() == Outcome.REPEATS_ROUND;
                if (!isRepetition) {
                    pause(Math.max(began - offlineSince, 0) + offlineSince);
                }
            }
        } catch (InterruptedException closing) {
            LOG.debug("{}: the uplink was interrupted", self.name());
        }
    }

    /// @param from the beginning of the round, or the end of its uplink
    private void pause(long from) throws InterruptedException {
        var now = System.nanoTime();
        var outage = Duration.ofNanos(now - offlineSince);
        var longest = self.options().edgePace().longestPause();
        var pause = HubChoice.pause(outage, longest, ThreadLocalRandom.current());
        var left = Math.max(REST.toNanos(), pause.toNanos() - (now - from));
        var _ = wake.tryAcquire(left, TimeUnit.NANOSECONDS);
        wake.drainPermits();
    }

    /// Learnt addresses get the time of one silent call, so they delay the next round little.
    private Outcome round() throws InterruptedException {
        isLastSilent = false;
        var first = callEach(choice.preferred(), Long.MAX_VALUE);
        return first != Outcome.PASSED
                ? first
                : callEach(choice.others(peers.learnt()), connectLimit.toNanos());
    }

    /// @param nanos no call begins after this time
    private Outcome callEach(List<Candidate> candidates, long nanos) throws InterruptedException {
        var began = System.nanoTime();
        for (var candidate : candidates) {
            if (System.nanoTime() - began >= nanos) {
                break;
            }
            for (var address : addresses(candidate)) {
                var outcome = call(candidate, address);
                if (outcome != Outcome.PASSED) {
                    return outcome;
                }
            }
        }
        return Outcome.PASSED;
    }

    /// The addresses of a candidate, without those of edges and of hubs that are ruled out.
    private List<InetAddress> addresses(Candidate candidate) {
        var standing = self.standing().get();
        var isEdge = peers.find(candidate.name()).filter(it -> it.role().isEdge()).isPresent();
        if (isClosed || isEdge || !standing.allowsUplink(candidate.name())) {
            failures.remove(candidate.place().toString());
            return List.of();
        }
        var place = candidate.place();
        try {
            resolved.put(place, lookup.addresses(place.host()));
        } catch (IOException unknown) {
            if (!resolved.containsKey(place)) {
                failed(candidate, unknown, "");
            }
        }
        return resolved.getOrDefault(place, List.of()).stream()
                .filter(address -> !isRuledOut(met.get(socket(candidate, address)), standing))
                .toList();
    }

    private static InetSocketAddress socket(Candidate candidate, InetAddress address) {
        return new InetSocketAddress(address, candidate.place().port());
    }

    /// The address of a banned hub is called again, because its successor may have it.
    private static boolean isRuledOut(@Nullable Introduction node, Standing standing) {
        return node != null && (node.role().isEdge() || standing.cuts().contains(node.name()));
    }

    private Outcome call(Candidate candidate, InetAddress address) throws InterruptedException {
        var out = client(candidate, address, LinkFrame.Way.OUT);
        var isIntroduced = false;
        try {
            var answer = introduce(out, candidate.name());
            isIntroduced = true;
            if (candidate.name().isEmpty()) {
                remember(socket(candidate, address), answer);
            }
            if (answer.role().isEdge() || !self.standing().get().allowsUplink(answer.name())) {
                peers.find(answer.name()).ifPresent(peer -> peers.stated(peer, answer.role()));
                failures.remove(candidate.place().toString());
                return Outcome.PASSED;
            }
            if (isLastSilent && !isRepetition) {
                return Outcome.REPEATS_ROUND;
            }
            link(candidate, address, out, answer);
            return Outcome.ENDS_ROUND;
        } catch (InterruptedException closing) {
            throw closing;
        } catch (PeerClient.Refused refused) {
            return refused(candidate.place(), refused.why);
        } catch (Inbound.Refused refused) {
            return refused(candidate.place(), refused.why);
        } catch (Exception broken) {
            // A connection that does not open fails earlier.
            var limit = self.options().edgePace().handshake().toNanos();
            var hasStalled = !isIntroduced && System.nanoTime() - out.openedAt >= limit;
            failed(
                    candidate,
                    broken,
                    hasStalled
                            ? ": the connection opens, so the hub hangs, or " + NarrowPath.CAUSE
                            : "");
            if (hasStalled) {
                path.stalled();
            }
            return Outcome.PASSED;
        } finally {
            out.abandon();
        }
    }

    private void remember(InetSocketAddress at, Introduction node) {
        if (met.size() >= self.options().maxPeers()) {
            met.clear();
        }
        met.put(at, node);
    }

    private PeerClient client(Candidate candidate, InetAddress address, LinkFrame.Way way) {
        var client = new PeerClient(self, address, candidate.place(), way, connectLimit);
        path.segmentBytes()
                .ifPresent(bytes ->
                        client.socketFactory(
                                new SegmentLimit(client.socketFactory(), bytes, path::refused)));
        return client;
    }

    private Introduction introduce(PeerClient line, String to) throws Exception {
        calling = line;
        try {
            return line.introduce(to, self.options().edgePace().handshake().toNanos());
        } finally {
            calling = null;
        }
    }

    /// Returns a second connection to the process that has given `answer` on `out`.
    private PeerClient openWayBack(
            Candidate candidate, InetAddress address, PeerClient out, Introduction answer)
            throws Exception {
        var other = "";
        for (var calls = 1; ; calls++) {
            var back = client(candidate, address, LinkFrame.Way.BACK);
            try {
                if (introduce(back, answer.name()).process() == answer.process()
                        && back.certificate().equals(out.certificate())) {
                    return back;
                }
                throw new PeerClient.Refused(
                        "two connections to this address have reached different processes");
            } catch (PeerClient.Refused refused) {
                back.abandon();
                other = refusals.otherNode(refused.why, answer.name()).orElseThrow(() -> refused);
            } catch (Exception broken) {
                back.abandon();
                // A balancer may also have chosen a hub that is down.
                if (other.isEmpty() || !(broken instanceof IOException)) {
                    throw broken;
                }
            }
            if (calls == WAY_BACK_CALLS || !out.isConnected()) {
                throw new PeerClient.Refused(
                        "this address leads to several hubs (%s, and then %s), but an edge needs two connections to one hub: let the balancer choose by source address, or give each hub an address of its own"
                                .formatted(answer.name(), other));
            }
        }
    }

    /// Opens the way back, and returns when the uplink has ended.
    private void link(Candidate candidate, InetAddress address, PeerClient out, Introduction answer)
            throws Exception {
        var back = openWayBack(candidate, address, out, answer);
        try {
            var peer =
                    peers.learn(answer.address(), answer.role())
                            .orElseThrow(() ->
                                    new PeerClient.Refused("limit.peers has no room for this hub"));
            var inbound = back.receivingEnd(host);
            var pair = peers.opened(peer, inbound, answer).orElseThrow();
            pair.complete(out);
            out.onEnd(pair::end);
            back.onEnd(pair::end);
            succeeded(peer);
            var began = System.nanoTime();
            back.readWith(inbound, receiver);
            send(pair, () -> client(candidate, address, LinkFrame.Way.DIRECT));
            peer.closed(inbound);
            var hasLasted = System.nanoTime() - began >= LASTING.toNanos();
            choice.ended(candidate, hasLasted);
            countStall(pair.wasLost(), System.nanoTime() - began);
            offlineSince = hasLasted ? System.nanoTime() : offlineSince;
        } finally {
            back.abandon();
        }
    }

    /// If only the hub's messages stall, the hub ends the uplink, and not before a receipt is due.
    private void countStall(boolean wasLost, long nanos) {
        var pace = self.options().edgePace();
        if (!isClosed
                && nanos < 2 * pace.silence().toNanos()
                && (wasLost || nanos >= pace.receipt().toNanos())) {
            path.stalled();
        } else {
            path.held();
        }
    }

    private void send(ConnectionPair pair, Supplier<PeerClient> connections) {
        var watching = new StallProbe(self, pair, connections);
        probe = watching;
        try {
            pair.send(peers);
        } finally {
            probe = null;
            watching.close();
        }
    }

    private void succeeded(Peer peer) {
        hub = peer;
        peers.isBannedByHub = false;
        failures.clear();
        refusing.forEach(refusals::welcome);
        refusing.clear();
    }

    private Outcome refused(Place place, String why) {
        failures.remove(place.toString());
        refusing.add(place);
        refusals.refused(
                place,
                why.startsWith(EARLIER_RELEASE) ? Refusals.TOO_OLD.formatted("the hub") : why);
        if (why.equals(Refusals.BANNED.formatted(self.name()))) {
            peers.isBannedByHub = true;
        }
        var isInUse = why.startsWith(Refusals.NAME_IN_USE.formatted(self.name()));
        return isInUse ? Outcome.ENDS_ROUND : Outcome.PASSED;
    }

    /// Logs the failure of each address once in an outage.
    private void failed(Candidate candidate, Exception cause, String advice) {
        var place = candidate.place();
        isLastSilent |= choice.last().filter(candidate::equals).isPresent() && isOfLine(cause);
        var isNamed = !candidate.name().isEmpty();
        peers.find(candidate.name()).ifPresent(it -> it.isDown = cause instanceof ConnectException);
        if (refusing.remove(place)) {
            refusals.welcome(place);
        }
        var text =
                "this edge cannot connect to %s at %s (%s)%s"
                        .formatted(
                                isNamed ? candidate.name() : "a hub",
                                place,
                                Reachability.why(cause),
                                advice);
        var address = new PeerAddress(isNamed ? candidate.name() : "hub", place);
        if (failures.put(place.toString(), new Unreachable(address, false, text)) == null
                && !isClosed) {
            LOG.info(text);
        }
    }

    /// Whether a failure may be that of the edge's own line.
    private static boolean isOfLine(Exception cause) {
        return cause instanceof SocketTimeoutException
                || cause instanceof NoRouteToHostException
                || cause instanceof UnknownHostException;
    }

    /// Probes a stalled uplink, gives up a handshake that takes too long, and ends the pause when a
    /// cut has healed.
    void watch(Standing standing) {
        Optional.ofNullable(probe).ifPresent(StallProbe::watch);
        var line = calling;
        var limit = self.options().edgePace().handshake().toNanos();
        if (line != null && System.nanoTime() - line.openedAt > limit) {
            line.abandon();
        }
        if (!standing.cuts().containsAll(cuts)) {
            wake.release();
        }
        cuts = standing.cuts();
    }

    UplinkStatus status() {
        var last = Optional.ofNullable(hub);
        return new UplinkStatus(
                last.filter(Peer::connected).map(peer -> peer.name), last.flatMap(Peer::silence));
    }

    /// Empty while the edge has an uplink.
    List<Unreachable> unreachable() {
        return List.copyOf(failures.values());
    }

    /// The caller also interrupts the thread.
    void close() {
        isClosed = true;
        var line = calling;
        if (line != null) {
            line.abandon();
        }
    }
}
