package io.minidote.node;

import static io.minidote.runtime.NodeLog.LOG;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.codec.PeerCodec;
import io.minidote.eviction.Eviction;
import io.minidote.eviction.EvictionPolicy;
import io.minidote.link.CuttableLink;
import io.minidote.link.Link;
import io.minidote.link.LinkOptions;
import io.minidote.link.Priority;
import io.minidote.membership.Grants;
import io.minidote.memory.MemoryGuard;
import io.minidote.node.report.LinkObstacles;
import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import io.minidote.replica.ReplicaAccess.Serving;
import io.minidote.replica.Response;
import io.minidote.runtime.EarlierViews;
import io.minidote.runtime.FailoverGate;
import io.minidote.runtime.Incarnation;
import io.minidote.runtime.Loop;
import io.minidote.runtime.Mailbox;
import io.minidote.runtime.RuntimeOptions;
import io.minidote.runtime.SteadyClock;
import io.minidote.runtime.Subscribers;
import io.minidote.scope.EdgeScope;
import io.minidote.state.View;
import io.minidote.storage.NodeStorage;
import io.minidote.storage.OperationLog;
import io.minidote.storage.UnusableDirectory;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/// The components of a node that exist once its data has been read: storage, link, mailbox, and the
/// loop with its thread.
final class NodeRuntime implements AutoCloseable {

    /// Scripts run on the thread that writes, and may call functions 20,000 deep. Only what is used
    /// takes memory.
    private static final long STACK_BYTES = 64L << 20;

    final Configuration configuration;
    final String name;
    final NodeStorage storage;
    private final SteadyClock clock;
    final Optional<Link> link;

    /// The same link, where `test.faults` allows cutting it.
    final Optional<CuttableLink> cuttable;

    final Optional<OwnShard> shard;
    final Subscribers subscribers;
    final Mailbox mailbox;
    final MemoryGuard memory;
    final UpdateReissuer reissuer;
    final Loop loop;
    private final Thread thread;
    final EarlierViews earlierViews;
    final Readiness readiness;
    final FailoverGate failover;
    private final PeerReceiver receiver;
    private final NearFacts nearFacts;

    /// Whether the data on its disk had members besides this node.
    final boolean hadOtherMembers;

    /// Whether [#close] was called.
    private volatile boolean isClosing;

    /// Reads the data; nothing runs before [#begin].
    ///
    /// @param getsShardReports see [Node#expectShardReports]
    NodeRuntime(
            Configuration configuration,
            NodeStorage storage,
            Function<LinkOptions, Link> links,
            SteadyClock clock,
            Subscribers subscribers,
            Eviction eviction,
            FailoverGate failover,
            IndexRebuilds indexes,
            boolean getsShardReports)
            throws IOException {
        EdgeRules.checkComplete(configuration);
        this.configuration = configuration;
        name = configuration.get(Setting.NODE_NAME);
        this.storage = storage;
        this.clock = clock;
        this.failover = failover;
        this.subscribers = subscribers;
        shard = configuration.shards().map(map -> new OwnShard(map, this, getsShardReports));
        var knownPeers = new KnownPeers(storage.folder());
        var network =
                configuration.linked()
                        ? Optional.of(links.apply(configuration.link(knownPeers.read())))
                        : Optional.<Link>empty();
        cuttable =
                network.filter(_ -> configuration.get(Setting.TEST_FAULTS)).map(CuttableLink::new);
        link = cuttable.<Link>map(here -> here).or(() -> network);
        mailbox =
                new Mailbox(
                        configuration.get(Setting.LIMIT_QUEUE),
                        configuration.get(Setting.LIMIT_INBOX));

        eviction.policy(
                EvictionPolicy.of(configuration.get(Setting.MAXMEMORY_POLICY)).orElseThrow());
        eviction.setEdge(configuration.isEdge());
        eviction.cover(Eviction.databases(configuration.get(Setting.DATABASES)));
        var options = configuration.runtime(eviction);
        memory = options.memory();
        var first =
                Incarnation.recover(
                        1, storage, OwnedData.claim(storage, configuration), options, LOG::info);
        var members = first.replica().recoveredMembers();
        var refusal =
                EdgeRules.refusal(configuration, storage.replica(), members)
                        .or(() ->
                                OwnShard.refusal(
                                        configuration.shards(), first.replica().recovered()));
        if (refusal.isPresent()) {
            first.log().close();
            storage.stoppedCleanly();
            throw new UnusableDirectory(configuration.get(Setting.DATA_DIR), refusal.get());
        }
        hadOtherMembers = members.remaining().stream().anyMatch(it -> !it.name().equals(name));
        reissuer = new UpdateReissuer(storage, this, memory);
        loop = new Loop(options, storage, link, clock, mailbox, failover, first, reissuer);
        earlierViews = new EarlierViews(options, loop);
        readiness = new Readiness(this, options.diskWatch(), failover, indexes);
        receiver = new PeerReceiver(this, knownPeers);
        nearFacts = new NearFacts(this, eviction);
        thread =
                Thread.ofPlatform()
                        .daemon(false) // a program runs until its nodes are closed
                        .name("minidote-" + storage.replica().name())
                        .stackSize(STACK_BYTES)
                        .unstarted(loop);
    }

    /// Begins to listen for peers, and starts the loop.
    void begin() throws IOException {
        try {
            if (link.isPresent()) {
                failover.near.start(
                        nearFacts,
                        configuration.get(Setting.PEER_NEAR).filter(_ -> !configuration.isEdge()));
                link.get().start(receiver);
            }
        } catch (IOException | RuntimeException failed) {
            failover.near.undoStart();
            loop.log().close();
            storage.stoppedCleanly();
            throw failed;
        }
        thread.start();
        var watching =
                Thread.ofPlatform()
                        .daemon()
                        .name(RuntimeOptions.thread(storage.replica().name(), "readiness"))
                        .start(readiness::watch);
        var _ = loop.ended().whenComplete((_, _) -> watching.interrupt());
        subscribers.begin(storage.replica().name(), this::isUplink);
    }

    /// Reissues updates that only a forgotten replica had, as long as the node runs.
    void beginReissuing() {
        var reissuing =
                Thread.ofPlatform()
                        .daemon()
                        .name(RuntimeOptions.thread(storage.replica().name(), "reissuer"))
                        .start(reissuer);
        var _ = loop.ended().whenComplete((_, _) -> reissuing.interrupt());
    }

    boolean awaitsShards() {
        return shard.isPresent() && !shard.get().isConfirmed();
    }

    OperationLog log() {
        return loop.log();
    }

    /// The scope of the edge with a name, or that with which it may join.
    private EdgeScope scopeOf(String edge, View view) {
        var membership = view.membership();
        return membership.remaining().stream()
                .filter(member -> member.name().equals(edge) && membership.isEdge(member))
                .map(membership::scope)
                .findFirst()
                .or(() ->
                        Grants.of(
                                edge,
                                view.read(Grants.key(edge)),
                                configuration.get(Setting.EDGE_GRANTS),
                                membership))
                .orElse(EdgeScope.NONE);
    }

    private boolean isUplink(String peer) {
        var edges = view().membership().edges().keySet();
        return configuration.isEdge() != edges.stream().anyMatch(it -> it.name().equals(peer));
    }

    View view() {
        return loop.gateway().view();
    }

    /// Whether it has joined and may serve, as far as its own shard is concerned.
    boolean isComplete() {
        return loop.gateway().serving() instanceof Serving.Yes;
    }

    Serving serving() {
        var serving = loadingOrServing();
        var refusal = readiness.refusal();
        return refusal.isPresent() && serving instanceof Serving.Yes
                ? new Serving.NotYet(refusal.get())
                : serving;
    }

    /// The progress includes the refusals and failures of the link: they may be the reason.
    Serving loadingOrServing() {
        var serving = loop.gateway().serving();
        if (serving instanceof Serving.NotYet(var progress) && link.isPresent()) {
            return new Serving.NotYet(LinkObstacles.explain(progress, link.get().status()));
        }
        return serving instanceof Serving.Yes && awaitsShards()
                ? new Serving.NotYet(shard.orElseThrow().progress())
                : serving;
    }

    Instant deadline(Duration patience) {
        return clock.now().plus(patience);
    }

    /// Queues a request that is no update of a client, and wakes the loop.
    void ask(Consumer<Response> answer, Function<CallId, Input.Request> request) {
        RequestQueue.ask(this, answer, request);
    }

    /// Number of malformed messages from peers.
    long malformed() {
        return receiver.malformed();
    }

    boolean isClosing() {
        return isClosing;
    }

    /// Sends a message, unless this node has no data yet.
    ///
    /// @return whether the link has taken it
    boolean send(String peer, PeerMessage message) {
        var view = view();
        if (link.isPresent() && !view.membership().members().isEmpty()) {
            var told =
                    message instanceof PeerMessage.Subscribers counts && link.get().isEdge(peer)
                            ? Subscribers.within(scopeOf(peer, view), counts)
                            : message;
            var envelope = new Envelope(storage.replica(), view.membership().cluster(), told);
            var bytes = PeerCodec.write(envelope);
            return message instanceof PeerMessage.Near
                    ? link.get().sendPromptly(peer, bytes, Priority.of(message))
                    : link.get().send(peer, bytes, Priority.of(message));
        }
        return false;
    }

    /// Stops the loop, and waits until its thread has ended.
    @Override
    public void close() {
        if (!isClosing) {
            isClosing = true;
            LOG.info("{} stops: it was told to", storage.replica());
        }
        loop.close();
        if (Thread.currentThread() == thread) {
            return; // asked for in a callback: it happens once that is over
        }
        var interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException later) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
