package io.minidote.link.tcp;

import static io.minidote.link.HeapShortage.outlasting;
import static io.minidote.link.LinkLog.LOG;

import io.minidote.base.Bytes;
import io.minidote.link.LineOptions;
import io.minidote.link.Link;
import io.minidote.link.LinkOptions;
import io.minidote.link.LinkStatus;
import io.minidote.link.PeerAddress;
import io.minidote.link.PeerRelation;
import io.minidote.link.Priority;
import io.minidote.link.Standing;
import io.minidote.link.Unreachable;
import io.minidote.link.tls.Tls;
import java.io.IOException;
import java.net.BindException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The real link: TCP between nodes, on the connections of JGroups.
///
/// Of JGroups we use the connections ([org.jgroups.blocks.cs.TcpServer] and
/// [org.jgroups.blocks.cs.TcpClient]), not the stack of protocols above them, which talks to the
/// members of a view. Two nodes have two connections, one each way; the node that opened a
/// connection sends on it. Each peer has a sending thread, each incoming connection a receiving
/// one; one thread watches the time for all, and one looks for unknown peers. An edge opens both
/// connections to its hub: see [Uplink].
///
/// The channel of JGroups would not do. Its memory limits, acknowledgements and reassembly follow
/// the current view, and with one link of three cut, views change for seconds. It also decodes the
/// headers of every known protocol from any caller. So hello, heartbeat, checksums, limits and
/// queues are our own, and anti-entropy repeats lost messages.
///
/// Connections are not shared, because a caller that claims a peer's address could then take over
/// that peer's connection.
public final class JGroupsLink implements Link {

    private static final SecureRandom RANDOM = new SecureRandom();

    private static final long WATCH_MILLIS = 200;
    private static final long CLOSE_MILLIS = 2_000;
    private static final long RENEW_MILLIS = 2_000;

    private static final long FORGET_NANOS = 1_000_000_000L;

    private record Speaking(Outbound outbound, Thread thread) {}

    private final LinkOptions options;
    private final Lookup lookup;
    private final Relay relay = new Relay();
    private final RejectedConnections rejectedConnections = new RejectedConnections();
    private final Refusals refusals;
    private final AtomicLong unknownPeer = new AtomicLong();
    private final Optional<Tls> tls;
    private final LocalPeer self;
    private final KnownNodes peers;

    /// Empty before the start and after the end. Guarded by this map's own lock.
    private final Map<Peer, Speaking> speaking = new ConcurrentHashMap<>();

    private final CountDownLatch closed = new CountDownLatch(1);
    private final PeerDiscovery discovery;

    private final CallerAdmission admission;

    /// Present at an edge.
    private final Optional<Uplink> uplink;

    /// Missing at a node that does not listen.
    private volatile @Nullable PeerServer server;

    /// The members that are edges, as of the last [#watch].
    private volatile Set<String> edges = Set.of();

    private @Nullable Thread calling;
    private @Nullable Thread watching;
    private @Nullable Thread seeking;
    private @Nullable Thread renewing;

    public JGroupsLink(LinkOptions options, LineOptions line) {
        this(options, line, Lookup.SYSTEM);
    }

    /// @param password gives the password that all peers must prove, for each new connection
    public JGroupsLink(LinkOptions options, LineOptions line, Optional<Supplier<String>> password) {
        this(options, line, password, Lookup.SYSTEM);
    }

    JGroupsLink(LinkOptions options, LineOptions line, Lookup lookup) {
        this(options, line, Optional.empty(), lookup);
    }

    private JGroupsLink(
            LinkOptions options,
            LineOptions line,
            Optional<Supplier<String>> password,
            Lookup lookup) {
        this.options = options;
        this.lookup = lookup;
        refusals = new Refusals(options.self().name());
        tls = options.tls().map(files -> new Tls(options.self().name(), options.role(), files));
        var process = Introduction.extended(RANDOM.nextInt());
        self =
                new LocalPeer(
                        options,
                        line,
                        process,
                        tls,
                        password.map(PeerPassword::new),
                        relay::standing);
        peers = new KnownNodes(self, relay, this::begin, this::end);
        discovery = new PeerDiscovery(self, peers, lookup, refusals, relay, closed);
        admission = new CallerAdmission(self, peers, discovery);
        uplink =
                options.role().isEdge()
                        ? Optional.of(new Uplink(self, peers, lookup, refusals, admission, relay))
                        : Optional.empty();
    }

    /// While the condition holds, callers must be members or configured peers.
    public JGroupsLink refusingStrangers(BooleanSupplier condition) {
        admission.refusesStrangers = condition;
        return this;
    }

    @Override
    public synchronized void start(Receiver receiver) throws IOException {
        if (watching != null || closed.getCount() == 0) {
            throw new IllegalStateException(
                    "the link of %s was started before; a link starts once".formatted(self.name()));
        }
        if (tls.isPresent()) {
            tls.get().read();
        }
        relay.target = receiver;
        if (LinkOptions.listens(options.role())) {
            server = listen();
        }
        peers.takeRoles(relay.standing());
        peers.all().forEach(this::begin);
        uplink.ifPresent(caller ->
                calling =
                        Thread.ofPlatform()
                                .daemon()
                                .name("link-%s-uplink".formatted(self.name()))
                                .start(outlasting(caller)));
        watching =
                Thread.ofPlatform()
                        .daemon()
                        .name("link-%s-watch".formatted(self.name()))
                        .start(outlasting(this::watch));
        seeking =
                Thread.ofVirtual()
                        .name("link-%s-seek".formatted(self.name()))
                        .start(outlasting(discovery));
        tls.ifPresent(secured ->
                renewing =
                        Thread.ofVirtual()
                                .name("link-%s-renew".formatted(self.name()))
                                .start(outlasting(() -> renew(secured))));
    }

    /// Begins to call a peer, once, or ends that if its role rules it out.
    private void begin(Peer peer) {
        synchronized (speaking) {
            if (!peer.isDirect()) {
                stopCalling(peer);
            } else if (closed.getCount() > 0 && !speaking.containsKey(peer)) {
                var outbound = new Outbound(self, peer, peers, lookup, refusals);
                var name = "link-%s-to-%s".formatted(self.name(), peer.name);
                // A virtual thread would wake its carrier and the thread of its timer for each
                // message.
                var thread = Thread.ofPlatform().daemon().name(name).start(outlasting(outbound));
                speaking.put(peer, new Speaking(outbound, thread));
            }
        }
    }

    private void end(Peer peer) {
        peer.close();
        stopCalling(peer);
    }

    private void stopCalling(Peer peer) {
        synchronized (speaking) {
            var gone = speaking.remove(peer);
            if (gone != null) {
                gone.outbound().close();
                gone.outbound().dropRefusals();
                gone.thread().interrupt();
            }
        }
    }

    @Override
    public boolean send(String to, Bytes message, Priority priority) {
        options.checkLength(to, message);
        var peer = peers.find(to).orElse(null);
        if (peer == null) {
            unknownPeer.addAndGet(uplink.isPresent() || edges.contains(to) ? 0 : 1);
            return false;
        }
        if (!peer.connected() && !peer.isDirect()) {
            return false;
        }
        if (relay.target == null) {
            peer.lost.incrementAndGet();
            return false;
        }
        return peer.sendQueue.offer(message, priority);
    }

    @Override
    public boolean sendPromptly(String to, Bytes message, Priority priority) {
        options.checkLength(to, message);
        var out = peers.find(to).filter(Peer::connected).map(peer -> peer.transmitter);
        return out.isPresent() && out.get().writeIfIdle(message) || send(to, message, priority);
    }

    @Override
    public Map<String, Instant> certificateEnds() {
        return tls.map(Tls::certificateEnds).orElse(Map.of());
    }

    @Override
    public boolean isNameInUse() {
        return refusals.isNameInUse();
    }

    @Override
    public boolean isEdge(String peer) {
        return peers.find(peer).filter(it -> it.role().isEdge()).isPresent();
    }

    @Override
    public boolean isDown(String name) {
        var hub = uplink.flatMap(it -> it.status().hub());
        return peers.find(name)
                .filter(peer ->
                        peer.isDown
                                || hub.isPresent() && !peer.isDirect() && !hub.get().equals(name))
                .isPresent();
    }

    @Override
    public List<String> connecting() {
        return peers.all().stream().filter(Peer::isConnecting).map(peer -> peer.name).toList();
    }

    @Override
    public boolean isExpelled() {
        return peers.isExpelled();
    }

    @Override
    public List<String> unnamedCertificates() {
        var listening = server;
        if (tls.isEmpty()) {
            return List.of();
        }
        var callers = listening == null ? Stream.<String>empty() : listening.uncertified();
        var own = tls.filter(Tls::isUnnamed).map(_ -> self.name());
        return Stream.concat(own.stream(), callers).distinct().sorted().toList();
    }

    @Override
    public LinkStatus status() {
        var status = new TreeMap<String, LinkStatus.Peer>();
        for (var peer : peers.all()) {
            if (peer.relation() != PeerRelation.NONE) {
                status.put(peer.name, peer.status());
            }
        }
        var unreachable = new ArrayList<Unreachable>(peers.unreachable());
        uplink.ifPresent(it -> unreachable.addAll(it.unreachable()));
        return new LinkStatus(
                status,
                unknownPeer.get(),
                rejectedConnections.refused(),
                refusals.all(),
                unreachable,
                uplink.map(Uplink::status));
    }

    @Override
    public synchronized void close() {
        if (closed.getCount() == 0) {
            return;
        }
        discovery.remember();
        closed.countDown();
        relay.target = null;
        peers.all().forEach(Peer::close);
        var threads = new ArrayList<Thread>();
        synchronized (speaking) {
            for (var each : speaking.values()) {
                each.outbound().close();
                threads.add(each.thread());
            }
        }
        uplink.ifPresent(Uplink::close);
        if (calling != null) {
            threads.add(calling);
        }
        if (seeking != null) {
            threads.add(seeking);
        }
        if (renewing != null) {
            threads.add(renewing);
        }
        threads.forEach(Thread::interrupt);
        if (server != null) {
            server.stop();
        }
        if (watching != null) {
            threads.add(watching);
        }
        try {
            for (var thread : threads) {
                thread.join(CLOSE_MILLIS);
            }
        } catch (InterruptedException hurry) {
            Thread.currentThread().interrupt();
        }
    }

    private PeerServer listen() throws IOException {
        var at = options.self();
        try {
            var listening = new PeerServer(self, admission, relay, rejectedConnections);
            listening.start();
            return listening;
        } catch (BindException taken) {
            throw new IOException(
                    "%s cannot listen for its peers at %s:%d: the port is taken, or the address is not this machine's"
                            .formatted(at.name(), at.host(), at.port()),
                    taken);
        } catch (Exception failed) {
            throw new IOException(
                    "%s cannot listen for its peers at %s:%d: %s"
                            .formatted(at.name(), at.host(), at.port(), failed.getMessage()),
                    failed);
        }
    }

    /// Looks again and again whether the files of TLS are others now.
    private void renew(Tls secured) {
        try {
            while (!closed.await(RENEW_MILLIS, TimeUnit.MILLISECONDS)) {
                secured.renew();
            }
        } catch (InterruptedException closing) {
            LOG.debug("{}: the files of TLS are not looked at any more", self.name());
        }
    }

    private void watch() {
        var forgotAt = System.nanoTime();
        try {
            while (!closed.await(WATCH_MILLIS, TimeUnit.MILLISECONDS)) {
                var standing = relay.standing();
                edges = standing.edges().keySet();
                Optional.ofNullable(server).ifPresent(it -> it.watch(standing));
                discovery.watch();
                peers.watch(standing);
                uplink.ifPresent(it -> it.watch(standing));
                speaking.values().forEach(each -> each.outbound().watch());
                if (System.nanoTime() - forgotAt > FORGET_NANOS) {
                    peers.forgetTheGone();
                    forgotAt = System.nanoTime();
                }
            }
        } catch (InterruptedException closing) {
            LOG.debug("{}: the watch was interrupted", self.name());
        }
    }

    /// Hands callbacks on between start and close.
    private static final class Relay implements Receiver {

        private volatile @Nullable Receiver target;

        @Override
        public void connected(String peer) {
            var current = target;
            if (current != null) {
                current.connected(peer);
            }
        }

        @Override
        public void disconnected(String peer) {
            var current = target;
            if (current != null) {
                current.disconnected(peer);
            }
        }

        @Override
        public void received(String peer, Bytes message) {
            var current = target;
            if (current != null) {
                current.received(peer, message);
            }
        }

        @Override
        public void lost(String peer) {
            var current = target;
            if (current != null) {
                current.lost(peer);
            }
        }

        @Override
        public void interrupted(String peer) {
            var current = target;
            if (current != null) {
                current.interrupted(peer);
            }
        }

        @Override
        public void arriving(String peer) {
            var current = target;
            if (current != null) {
                current.arriving(peer);
            }
        }

        @Override
        public void flush() {
            var current = target;
            if (current != null) {
                current.flush();
            }
        }

        @Override
        public Standing standing() {
            var current = target;
            return current == null ? Standing.NONE : current.standing();
        }

        @Override
        public void learnt(List<PeerAddress> addresses) {
            var current = target;
            if (current != null) {
                current.learnt(addresses);
            }
        }

        @Override
        public void reachedAt(PeerAddress own) {
            var current = target;
            if (current != null) {
                current.reachedAt(own);
            }
        }
    }
}
