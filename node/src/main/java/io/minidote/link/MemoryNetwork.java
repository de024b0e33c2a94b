package io.minidote.link;

import io.minidote.base.Bytes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A network within one process, for nodes that live in it together.
///
/// Each pair of nodes has its own queue and thread each way, so messages arrive later and on
/// another thread, as they do over TCP. Names identify nodes; hosts and ports matter only when a
/// node of unknown name is looked for. An edge is connected to one hub, and to the edges of its
/// site.
public final class MemoryNetwork {

    private static final int BATCH = 64 << 10;
    private static final long WAIT_NANOS = 1_000_000_000L;

    /// An edge checks its uplink at this interval.
    private static final Duration UPLINK_CHECK = Duration.ofMillis(50);

    /// The links that run now, by the name of their node. Guarded by this network's lock, which is
    /// also held while hints are told, so that they come in order.
    private final Map<String, MemoryLink> running = new ConcurrentHashMap<>();

    /// A link of this network, to be started.
    public Link link(LinkOptions options) {
        return new MemoryLink(options);
    }

    /// Connects a link with all nodes that it finds or that find it, and with the peers of those.
    /// An edge only learns of the hubs.
    private void introduce(MemoryLink fresh) {
        var met = new TreeSet<String>();
        var toMeet = new ArrayDeque<MemoryLink>();
        running.values().stream()
                .filter(other -> fresh.finds(other) || fresh.isDirect(other) && other.finds(fresh))
                .forEach(toMeet::add);
        while (!toMeet.isEmpty()) {
            var other = toMeet.remove();
            if (other != fresh
                    && met.add(other.self)
                    && fresh.mayCall(other)
                    && fresh.learn(other)) {
                var isDirect = fresh.isDirect(other);
                if (isDirect && !other.learn(fresh)) {
                    continue;
                }
                if (isDirect) {
                    fresh.hint(other.self, true);
                    other.hint(fresh.self, true);
                }
                other.wires.values().stream()
                        .map(Wire::otherEnd)
                        .flatMap(Stream::ofNullable)
                        .forEach(toMeet::add);
            }
        }
    }

    private final class MemoryLink implements Link {

        private final LinkOptions options;
        private final String self;

        /// By the name of the peer. Guarded by the network's lock.
        private final Map<String, Wire> wires = new ConcurrentSkipListMap<>();

        /// What has been learnt of where others are, by name. Guarded by the network.
        private final Map<String, PeerAddress> learnt = new TreeMap<>();

        private final AtomicLong unknownPeer = new AtomicLong();

        /// Empty before the start and after the end.
        private volatile @Nullable Receiver receiver;

        private boolean closed;

        /// The peers whose last hint was `connected`. Changed under the network's lock.
        private final Set<String> connected = ConcurrentHashMap.newKeySet();

        /// Of an edge: its hub, and the [System#nanoTime] at which it last had one.
        private volatile @Nullable MemoryLink uplink;

        private volatile Optional<Long> contactAt = Optional.empty();

        MemoryLink(LinkOptions options) {
            this.options = options;
            this.self = options.self().name();
            for (var peer : options.peers()) {
                wires.put(peer.name(), new Wire(this, peer.name()));
            }
            for (var peer : options.learnt()) {
                if (!peer.name().equals(self) && wires.size() < options.maxPeers()) {
                    wires.putIfAbsent(peer.name(), new Wire(this, peer.name()));
                    learnt.put(peer.name(), peer);
                }
            }
        }

        private PeerAddress address() {
            return new PeerAddress(self, options.advertise());
        }

        private boolean isEdge() {
            return options.role().isEdge();
        }

        private boolean isDirect(MemoryLink other) {
            return options.relation(other.options.role()) == PeerRelation.DIRECT;
        }

        private boolean mayCall(MemoryLink other) {
            return isDirect(other) || isEdge() && !other.isEdge();
        }

        private boolean allowsUplink(MemoryLink other) {
            var mine = receiver;
            return mine != null && mine.standing().allowsUplink(other.self);
        }

        /// Keeps an edge connected to a hub that serves it.
        private void keepUplink() {
            try {
                while (receiver != null) {
                    synchronized (MemoryNetwork.this) {
                        checkUplink();
                    }
                    Thread.sleep(UPLINK_CHECK);
                }
            } catch (InterruptedException stop) {
                Thread.currentThread().interrupt();
            }
        }

        private void checkUplink() {
            var hub = uplink;
            if (hub != null && allowsUplink(hub) && hub.allowsUplink(this)) {
                contactAt = Optional.of(System.nanoTime());
                return;
            }
            if (hub != null) {
                uplink = null;
                disconnect(hub);
                hub.disconnect(this);
            }
            running.values().stream()
                    .filter(other -> !other.isEdge() && finds(other))
                    .filter(other -> allowsUplink(other) && other.allowsUplink(this))
                    .min(Comparator.comparing(other -> other.self))
                    .filter(other -> learn(other) && other.learn(this))
                    .ifPresent(this::connect);
        }

        private void connect(MemoryLink hub) {
            uplink = hub;
            contactAt = Optional.of(System.nanoTime());
            hint(hub.self, true);
            hub.hint(self, true);
            introduce(this);
            MemoryNetwork.this.notifyAll();
        }

        /// The end of an uplink loses the messages that wait.
        private void disconnect(MemoryLink other) {
            var wire = wires.get(other.self);
            if (wire != null && running.getOrDefault(other.self, other) == other) {
                wire.lost.addAndGet(wire.sendQueue.clear());
                hint(other.self, false);
            }
        }

        /// Gets to know another link that runs. False if it has no room for it.
        private boolean learn(MemoryLink other) {
            var wire = wires.get(other.self);
            if (wire == null && wires.size() < options.maxPeers()) {
                wire = new Wire(this, other.self);
                wires.put(other.self, wire);
                Thread.ofVirtual().name(wire.toString()).start(HeapShortage.outlasting(wire));
            }
            if (wire != null
                    && mayCall(other)
                    && !other.address().equals(learnt.put(other.self, other.address()))) {
                var mine = receiver;
                if (mine != null) {
                    mine.learnt(List.copyOf(learnt.values()));
                }
            }
            return wire != null;
        }

        /// Whether this one would find that one by itself.
        private boolean finds(MemoryLink other) {
            return wires.containsKey(other.self)
                    || options.join().contains(other.options.advertise());
        }

        @Override
        public void start(Receiver mine) {
            synchronized (MemoryNetwork.this) {
                if (receiver != null || closed) {
                    throw new IllegalStateException(
                            "the link of %s was started before; a link starts once"
                                    .formatted(self));
                }
                if (running.containsKey(self)) {
                    throw new IllegalStateException(
                            "another node %s runs in this network; names are unique"
                                    .formatted(self));
                }
                receiver = mine;
                running.put(self, this);
                wires.values()
                        .forEach(wire ->
                                Thread.ofVirtual()
                                        .name(wire.toString())
                                        .start(HeapShortage.outlasting(wire)));
                introduce(this);
                MemoryNetwork.this.notifyAll();
                if (isEdge()) {
                    Thread.ofVirtual()
                            .name("uplink-" + self)
                            .start(HeapShortage.outlasting(this::keepUplink));
                }
            }
        }

        @Override
        public boolean send(String to, Bytes message, Priority priority) {
            options.checkLength(to, message);
            var wire = wires.get(to);
            if (!connected.contains(to) && isAcrossUplink(to)) {
                return false;
            }
            if (wire == null) {
                unknownPeer.incrementAndGet();
                return false;
            }
            if (receiver == null) {
                wire.lost.incrementAndGet();
                return false;
            }
            return wire.sendQueue.offer(message);
        }

        private boolean isAcrossUplink(String peer) {
            var other = running.get(peer);
            if (other != null) {
                return !isDirect(other);
            }
            var mine = receiver;
            return isEdge() || mine != null && mine.standing().edges().containsKey(peer);
        }

        @Override
        public LinkStatus status() {
            var status = new TreeMap<String, LinkStatus.Peer>();
            wires.forEach((peer, wire) -> status.put(peer, wire.status()));
            var hub = Optional.ofNullable(uplink).map(it -> it.self).filter(connected::contains);
            var since = contactAt.map(at -> Duration.ofNanos(System.nanoTime() - at));
            return new LinkStatus(
                    status,
                    unknownPeer.get(),
                    0,
                    new TreeMap<>(),
                    List.of(),
                    Optional.of(new UplinkStatus(hub, since)).filter(_ -> isEdge()));
        }

        @Override
        public void close() {
            synchronized (MemoryNetwork.this) {
                closed = true;
                receiver = null;
                if (running.remove(self, this)) {
                    wires.keySet().stream()
                            .map(running::get)
                            .filter(other -> other != null && other.wires.containsKey(self))
                            .forEach(other -> other.hint(self, false));
                }
                wires.values().forEach(wire -> wire.sendQueue.close());
                MemoryNetwork.this.notifyAll();
            }
        }

        /// Guarded by the network, so that hints come in order.
        private void hint(String peer, boolean isUp) {
            var mine = receiver;
            if (mine == null || !(isUp ? connected.add(peer) : connected.remove(peer))) {
                return;
            }
            if (isUp) {
                mine.connected(peer);
            } else {
                mine.disconnected(peer);
            }
        }

        /// False when it is lost: this link is gone, or takes no message so large.
        private boolean receive(String from, Bytes message) {
            var mine = receiver;
            var wire = wires.get(from);
            if (mine == null || wire == null || message.length() > options.maxMessage()) {
                return false;
            }
            wire.received.incrementAndGet();
            wire.receivedBytes.addAndGet(message.length());
            mine.received(from, message);
            return true;
        }

        private void flush() {
            var mine = receiver;
            if (mine != null) {
                mine.flush();
            }
        }
    }

    /// From one node to another.
    private final class Wire implements Runnable {

        final SendQueue sendQueue;
        final AtomicLong sent = new AtomicLong();
        final AtomicLong received = new AtomicLong();
        final AtomicLong lost = new AtomicLong();
        final AtomicLong sentBytes = new AtomicLong();
        final AtomicLong receivedBytes = new AtomicLong();

        private final MemoryLink mine;
        private final String peer;

        Wire(MemoryLink mine, String peer) {
            this.mine = mine;
            this.peer = peer;
            this.sendQueue = new SendQueue(mine.options.queueBytes());
        }

        @Override
        public void run() {
            try {
                while (!sendQueue.closed()) {
                    var other = awaitOtherEnd();
                    List<Bytes> messages = other == null ? List.of() : sendQueue.take(BATCH);
                    var isLost = false;
                    for (var message : messages) {
                        var arrived = other != null && other.receive(mine.self, message);
                        isLost |= !arrived;
                        (arrived ? sent : lost).incrementAndGet();
                        sentBytes.addAndGet(arrived ? message.length() : 0);
                    }
                    var receiver = mine.receiver;
                    if ((sendQueue.reachedGap() || isLost) && receiver != null) {
                        receiver.lost(peer);
                    }
                    if (messages.isEmpty()) {
                        sendQueue.await(WAIT_NANOS);
                    } else if (other != null) {
                        other.flush();
                    }
                }
            } catch (InterruptedException stop) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public String toString() {
            return "wire-%s-%s".formatted(mine.self, peer);
        }

        /// The link of the peer, while it runs and has this node among its peers. Between an edge
        /// and a hub, it also needs their uplink.
        @Nullable MemoryLink otherEnd() {
            var other = running.get(peer);
            var isLinked =
                    other != null
                            && other.wires.containsKey(mine.self)
                            && (mine.isDirect(other)
                                    || mine.uplink == other
                                    || other.uplink == mine);
            return isLinked ? other : null;
        }

        LinkStatus.Peer status() {
            return new LinkStatus.Peer(
                    mine.receiver != null && otherEnd() != null,
                    sendQueue.bytes(),
                    sent.get(),
                    received.get(),
                    sendQueue.refused() + lost.get(),
                    sentBytes.get(),
                    receivedBytes.get(),
                    LineStatus.NONE,
                    Optional.empty());
        }

        private @Nullable MemoryLink awaitOtherEnd() throws InterruptedException {
            var there = otherEnd();
            if (there != null) {
                return there;
            }
            synchronized (MemoryNetwork.this) {
                while (otherEnd() == null && !sendQueue.closed()) {
                    MemoryNetwork.this.wait();
                }
                return otherEnd();
            }
        }
    }
}
