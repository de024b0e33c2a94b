package io.minidote.link.tcp;

import static io.minidote.link.HeapShortage.outlasting;
import static io.minidote.link.LinkLog.LOG;

import io.minidote.base.Bytes;
import io.minidote.link.LineOptions;
import io.minidote.link.Link;
import io.minidote.link.LinkOptions;
import io.minidote.link.LinkStatus;
import io.minidote.link.PeerAddress;
import io.minidote.link.Priority;
import io.minidote.link.Standing;
import io.minidote.link.tls.Tls;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The real link: TCP between nodes, on the connections of JGroups.
///
/// Of JGroups we use the connections ([org.jgroups.blocks.cs.TcpServer] and
/// [org.jgroups.blocks.cs.TcpClient]), not the stack of protocols above them, which talks to the
/// members of a view; see `docs/contributing/internals.md`, "Connections between nodes". Two nodes
/// have two connections, one each way; the node that opened a connection sends on it. Each peer has
/// a sending thread, each incoming connection a receiving one; one thread watches the time for all,
/// and one looks for unknown peers.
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
    private final Peers peers;

    /// Empty before the start and after the end. Guarded by this map's own lock.
    private final Map<Peer, Speaking> speaking = new ConcurrentHashMap<>();

    private final CountDownLatch closed = new CountDownLatch(1);
    private final PeerDiscovery discovery;

    private volatile @Nullable PeerServer server;
    private @Nullable Thread watching;
    private @Nullable Thread seeking;
    private @Nullable Thread renewing;

    public JGroupsLink(LinkOptions options, LineOptions line) {
        this(options, line, Lookup.SYSTEM);
    }

    JGroupsLink(LinkOptions options, LineOptions line, Lookup lookup) {
        this.options = options;
        this.lookup = lookup;
        refusals = new Refusals(options.self().name());
        tls = options.tls().map(files -> new Tls(options.self().name(), files));
        var process = Introduction.extended(RANDOM.nextInt());
        self = new LocalPeer(options, line, process, tls, relay::standing);
        peers = new Peers(self, relay, this::begin, this::end);
        discovery = new PeerDiscovery(self, peers, lookup, refusals, relay, closed);
    }

    @Override
    public synchronized void start(Receiver receiver) throws IOException {
        if (server != null || closed.getCount() == 0) {
            throw new IllegalStateException(
                    "the link of %s was started before; a link starts once".formatted(self.name()));
        }
        if (tls.isPresent()) {
            tls.get().read();
        }
        relay.target = receiver;
        var listening = listen();
        server = listening;
        peers.all().forEach(this::begin);
        watching =
                Thread.ofPlatform()
                        .daemon()
                        .name("link-%s-watch".formatted(self.name()))
                        .start(outlasting(() -> watch(listening)));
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

    /// Begins to speak to a peer, once.
    private void begin(Peer peer) {
        synchronized (speaking) {
            if (closed.getCount() > 0 && !speaking.containsKey(peer)) {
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
            unknownPeer.incrementAndGet();
            return false;
        }
        if (relay.target == null) {
            peer.lost.incrementAndGet();
            return false;
        }
        return peer.sendQueue.offer(message, priority);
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
    public boolean isDown(String name) {
        return peers.find(name).filter(peer -> peer.isDown).isPresent();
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
        if (tls.isEmpty() || listening == null) {
            return List.of();
        }
        var own = tls.filter(Tls::isUnnamed).map(_ -> self.name());
        return Stream.concat(own.stream(), listening.uncertified()).distinct().sorted().toList();
    }

    @Override
    public LinkStatus status() {
        var status = new TreeMap<String, LinkStatus.Peer>();
        peers.all().forEach(peer -> status.put(peer.name, peer.status()));
        return new LinkStatus(
                status,
                unknownPeer.get(),
                rejectedConnections.refused(),
                refusals.all(),
                peers.unreachable());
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
            var listening = new PeerServer(self, new Door(), relay, rejectedConnections);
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

    /// Decides which peers this node accepts.
    private final class Door implements Inbound.Host {

        @Override
        public Optional<Peer> introduced(Introduction introduction, String to, InetAddress from) {
            if (!to.isEmpty() && !to.equals(self.name())) {
                throw new Inbound.Refused(
                        Refusals.OTHER_NODE.formatted(introduction.name(), to) + self.name());
            }
            if (self.is(introduction)) {
                return Optional.empty(); // we have asked ourselves
            }
            if (introduction.address().place().isLoopback() && !from.isLoopbackAddress()) {
                throw new Inbound.Refused(
                        ("%s comes from %s, where other nodes can't reach it: set peer.host or "
                                        + "peer.advertise to an address that they can reach")
                                .formatted(introduction.address(), from.getHostAddress()));
            }
            var shard = relay.standing().shard();
            if (!introduction.shard().equals(shard)) {
                throw new Inbound.Refused(
                        "%s belongs to %s, %s to %s; members of a cluster need the same shard.name and shard.map"
                                .formatted(
                                        introduction.name(),
                                        introduction.shard().isEmpty()
                                                ? "no shard"
                                                : introduction.shard(),
                                        self.name(),
                                        shard.isEmpty() ? "no shard" : shard));
            }
            var mine = relay.standing().cluster();
            if (mine != 0 && introduction.cluster() != 0 && introduction.cluster() != mine) {
                throw new Inbound.Refused(
                        "%s belongs to cluster %016x, %s to cluster %016x"
                                .formatted(
                                        introduction.address(),
                                        introduction.cluster(),
                                        self.name(),
                                        mine));
            }
            if (introduction.name().equals(self.name())) {
                throw new Inbound.Refused(
                        "%s and this node, at %s, have one name; each node needs a name and a data directory of its own"
                                .formatted(introduction.address(), options.advertise()));
            }
            var peer =
                    peers.learn(introduction.address())
                            .orElseThrow(() ->
                                    new Inbound.Refused(
                                            "%s knows %d nodes already, which is its limit.peers"
                                                    .formatted(self.name(), options.maxPeers())));
            peer.admit(introduction);
            return Optional.of(peer);
        }

        @Override
        public void told(List<PeerAddress> addresses) {
            for (var address : addresses) {
                if (!address.name().equals(self.name())) {
                    peers.learn(address);
                } else if (!address.place().equals(options.advertise())) {
                    discovery.suspect(address.place());
                }
            }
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

    private void watch(PeerServer listening) {
        var forgotAt = System.nanoTime();
        try {
            while (!closed.await(WATCH_MILLIS, TimeUnit.MILLISECONDS)) {
                listening.watch();
                discovery.watch();
                peers.watch();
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
