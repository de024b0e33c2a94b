package io.minidote.runtime;

import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Topic;
import io.minidote.link.HeapShortage;
import io.minidote.scope.EdgeScope;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;

/// The number of subscribers at the other nodes by topic, so that each node can count those of all.
///
/// A node reports each change to its peers within milliseconds, and its version every second. A
/// peer that has missed a change notices that by the version, and requests all counts. Only the
/// counts of connected peers are used. They are not stored and don't pass the loop, so PUBLISH can
/// read them on any thread.
///
/// Between an edge and its hub, the version follows only a change, and then every ten minutes.
public final class Subscribers implements AutoCloseable {

    /// Maximum bytes for the topics of one node. Subscribers of further topics are counted at that
    /// node only.
    private static final long MOST_BYTES = 4 << 20;

    /// Minimum bytes of a topic.
    private static final int EACH = 16;

    private static final Duration SOON = Duration.ofMillis(5);
    private static final Duration AGAIN = Duration.ofSeconds(1);

    /// On an uplink, the version is sent in the first rounds after a change, and then in one of
    /// many.
    private static final int FIRST_ROUNDS = 2;

    private static final int ONE_OF = 600;

    /// The counts of one node, with their version.
    private static final class Counts {
        private final Map<Topic, Integer> clients = new HashMap<>(); // sorted where it is sent
        private long process;
        private long version;
        private long bytes;

        /// @return by how many there are more now
        int set(Topic topic, int count) {
            var before = clients.getOrDefault(topic, 0);
            var weight = EACH + topic.name().length();
            if (count > 0 && before == 0) {
                if (bytes + weight > MOST_BYTES) {
                    return 0;
                }
                bytes += weight;
            } else if (count == 0 && before > 0) {
                bytes -= weight;
            }
            if (count == 0) {
                clients.remove(topic);
            } else {
                clients.put(topic, count);
            }
            return count - before;
        }
    }

    private final BiConsumer<String, PeerMessage> send;
    private final List<ObjIntConsumer<Topic>> listeners = new CopyOnWriteArrayList<>();
    private final ScheduledThreadPoolExecutor later = new ScheduledThreadPoolExecutor(1);

    // Guarded by this.
    private boolean hasBegun;
    private Predicate<String> isUplink = _ -> false;

    /// The number of rounds since the latest change of the own counts.
    private long rounds;

    private final Counts own = new Counts();
    private final SortedSet<Topic> changed = new TreeSet<>();
    private final Map<String, Counts> peers = new TreeMap<>();

    /// @param process random number of this process
    /// @param send to a peer by its name; must not block
    public Subscribers(long process, BiConsumer<String, PeerMessage> send) {
        this.send = send;
        own.process = process;
        later.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /// Begins to send reports to the peers.
    ///
    /// @param node the name of this node, for the name of the thread
    /// @param isUplink whether the link to the peer of a name joins an edge and a hub
    public synchronized void begin(String node, Predicate<String> isUplink) {
        this.isUplink = isUplink;
        hasBegun = true;
        later.setThreadFactory(
                Thread.ofPlatform()
                        .daemon()
                        .name(RuntimeOptions.thread(node, "subscribers"))
                        .factory());
        tellChanges();
        var _ =
                later.scheduleWithFixedDelay(
                        HeapShortage.outlasting(this::tellVersion),
                        AGAIN.toMillis(),
                        AGAIN.toMillis(),
                        TimeUnit.MILLISECONDS);
    }

    /// Reports changes of the number of subscribers at other nodes to `listener`.
    public synchronized void listen(ObjIntConsumer<Topic> listener) {
        peers.values().forEach(peer -> peer.clients.forEach(listener::accept));
        listeners.add(listener);
    }

    /// Sets the number of this node's clients that have subscribed to a topic.
    public synchronized void subscribed(Topic topic, int clients) {
        if (own.set(topic, clients) != 0) {
            if (hasBegun && changed.isEmpty() && !later.isShutdown()) {
                var _ =
                        later.schedule(
                                HeapShortage.outlasting(this::tellChanges),
                                SOON.toMillis(),
                                TimeUnit.MILLISECONDS);
            }
            changed.add(topic);
        }
    }

    private synchronized void tellChanges() {
        if (changed.isEmpty()) {
            return;
        }
        var counts = new TreeMap<Topic, Integer>();
        changed.forEach(topic -> counts.put(topic, own.clients.getOrDefault(topic, 0)));
        changed.clear();
        own.version++;
        rounds = 0;
        tell(new PeerMessage.Subscribers(own.process, own.version - 1, own.version, counts));
    }

    synchronized void tellVersion() {
        if (own.version > 0) {
            var version =
                    new PeerMessage.Subscribers(
                            own.process, own.version, own.version, new TreeMap<>());
            var isForAll = ++rounds <= FIRST_ROUNDS || rounds % ONE_OF == 0;
            peers.keySet().stream()
                    .filter(peer -> isForAll || !isUplink.test(peer))
                    .forEach(peer -> send.accept(peer, version));
        }
    }

    private void tell(PeerMessage message) {
        peers.keySet().forEach(peer -> send.accept(peer, message));
    }

    public synchronized void connected(String peer) {
        disconnected(peer);
        peers.put(peer, new Counts());
        send.accept(peer, new PeerMessage.AskForSubscribers());
    }

    /// Drops the counts of a peer. Its clients receive messages when it is connected again.
    public synchronized void disconnected(String peer) {
        var left = peers.remove(peer);
        if (left != null) {
            left.clients.forEach((topic, count) -> changed(topic, -count));
        }
    }

    private void changed(Topic topic, int by) {
        if (by != 0) {
            for (var listener : listeners) {
                try {
                    listener.accept(topic, by);
                } catch (Exception | AssertionError | LinkageError thrown) {
                    NodeLog.LOG.error("a listener for subscribers threw", thrown);
                }
            }
        }
    }

    /// The counts that an edge gets: those of its channels, and of the patterns within them.
    public static PeerMessage.Subscribers within(EdgeScope scope, PeerMessage.Subscribers all) {
        var clients = new TreeMap<>(all.clients());
        clients.keySet().removeIf(topic -> !scope.hasChannel(topic.name()));
        return new PeerMessage.Subscribers(all.process(), all.since(), all.version(), clients);
    }

    /// Handles the request of a peer for all counts of this node.
    public synchronized void asked(String peer) {
        if (own.version > 0) {
            send.accept(
                    peer,
                    new PeerMessage.Subscribers(
                            own.process, 0, own.version, new TreeMap<>(own.clients)));
        }
    }

    public synchronized void told(String peer, PeerMessage.Subscribers message) {
        var known = peers.get(peer);
        if (known == null) {
            return; // asked for once it is connected
        }
        var sameProcess = known.process == message.process();
        if (message.since() > (sameProcess ? known.version : 0)) {
            send.accept(peer, new PeerMessage.AskForSubscribers());
            return;
        }
        if (sameProcess && message.version() <= known.version) {
            return;
        }
        if (message.since() == 0) {
            for (var topic : List.copyOf(known.clients.keySet())) {
                if (!message.clients().containsKey(topic)) {
                    changed(topic, known.set(topic, 0));
                }
            }
        }
        message.clients().forEach((topic, count) -> changed(topic, known.set(topic, count)));
        known.process = message.process();
        known.version = message.version();
    }

    @Override
    public void close() {
        later.shutdown();
    }
}
