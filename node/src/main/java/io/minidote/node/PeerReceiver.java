package io.minidote.node;

import static io.minidote.runtime.NodeLog.LOG;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.base.Decoded;
import io.minidote.broadcast.EdgeMessages;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Role;
import io.minidote.clock.ReplicaId;
import io.minidote.codec.PeerCodec;
import io.minidote.link.Link;
import io.minidote.link.PeerAddress;
import io.minidote.link.Priority;
import io.minidote.link.Standing;
import io.minidote.link.repeats.RepeatReader;
import io.minidote.membership.Bans;
import io.minidote.membership.Membership;
import io.minidote.replica.Input;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Puts messages from peers, and changes of their connections, into the mailbox of the loop.
/// Messages that no data depends on are handled here.
final class PeerReceiver implements Link.Receiver {

    private final NodeRuntime node;
    private final KnownPeers knownPeers;
    private final AtomicLong malformed = new AtomicLong();

    /// By the names of the peers.
    private final Map<String, RepeatedReports> reports = new ConcurrentHashMap<>();

    private final Map<String, RepeatReader> repeats = new ConcurrentHashMap<>();

    /// The disconnected peers by name, with the [System#nanoTime] of the disconnection.
    private final Map<String, Long> disconnected = new ConcurrentHashMap<>();

    PeerReceiver(NodeRuntime node, KnownPeers knownPeers) {
        this.node = node;
        this.knownPeers = knownPeers;
    }

    /// Number of malformed messages.
    long malformed() {
        return malformed.get();
    }

    @Override
    public void connected(String peer) {
        var since = Optional.ofNullable(disconnected.remove(peer));
        LOG.info(
                "{} is reachable{}",
                peer,
                since.map(then -> " again, after " + secondsSince(then)).orElse(""));
        endRepeats(peer);
        node.loop.tell(new Input.Connected(peer));
        node.subscribers.connected(peer);
        node.failover.near.connected(peer);
    }

    private static String secondsSince(long then) {
        return Duration.ofNanos(System.nanoTime() - then).toSeconds() + " s";
    }

    /// Logs a warning, unless the peer has left the cluster or this node is stopping.
    @Override
    public void disconnected(String peer) {
        disconnected.put(peer, System.nanoTime());
        var isMember =
                node.view().membership().remaining().stream()
                        .anyMatch(member -> member.name().equals(peer));
        if (node.cuttable.map(here -> here.cuts().contains(peer)).orElse(false)) {
            LOG.warn("the link to {} has been cut by MINIDOTE.ADMIN", peer);
        } else if (isMember && isEdgeOfHub(peer)) {
            LOG.info("the edge {} has gone offline, or to another hub", peer);
        } else if (isMember && !node.isClosing()) {
            LOG.warn("{} is not reachable any more", peer);
        } else {
            LOG.info("{} has gone", peer);
        }
        reports.remove(peer);
        repeats.remove(peer);
        endRepeats(peer);
        node.readiness.disconnected(peer);
        node.loop.tell(new Input.Disconnected(peer));
        node.subscribers.disconnected(peer);
        node.failover.near.disconnected(peer);
        node.loop.capacities().disconnected(peer);
        node.loop.resources().disconnected(peer);
    }

    private boolean isEdgeOfHub(String peer) {
        return !node.configuration.isEdge() && edges(node.view().membership()).containsKey(peer);
    }

    @Override
    public void lost(String peer) {
        node.loop.tell(new Input.Lost(peer));
        node.failover.near.lost(peer);
    }

    @Override
    public void interrupted(String peer) {
        node.loop.tell(new Input.Interrupted(peer));
    }

    @Override
    public void arriving(String peer) {
        node.loop.tell(new Input.Arriving(peer));
    }

    @Override
    public void received(String peer, Bytes message) {
        var reader = repeats.computeIfAbsent(peer, _ -> new RepeatReader());
        if (RepeatReader.isRepeat(message)) {
            var restored = reader.restore(message);
            if (restored.isEmpty()) {
                node.link.ifPresent(
                        it -> it.send(peer, RepeatReader.ASK_FOR_WHOLE, Priority.URGENT));
            }
            restored.orElse(List.of()).forEach(each -> receivedWhole(peer, each));
        } else if (message.equals(RepeatReader.ASK_FOR_WHOLE)) {
            endRepeats(peer);
        } else {
            var envelope = receivedWhole(peer, message);
            if (envelope != null) {
                reader.keep(envelope.message(), message);
            }
        }
    }

    /// Returns the content, unless the message is refused.
    private @Nullable Envelope receivedWhole(String peer, Bytes message) {
        var known = reports.computeIfAbsent(peer, _ -> new RepeatedReports());
        var repeated = known.find(message);
        if (repeated.isPresent()) {
            beginRepeats(repeated.get().from());
            node.mailbox.offerRepeated(new Input.Received(repeated.get()), message.length());
            return repeated.get();
        }
        switch (PeerCodec.read(message)) {
            case Decoded.Value<Envelope>(var envelope) when envelope.from().name().equals(peer) -> {
                beginRepeats(envelope.from());
                known.keep(message, envelope);
                received(envelope, message.length());
                return envelope;
            }
            case Decoded.Value<Envelope>(var envelope) ->
                    refuse(peer, "it says that it is from " + envelope.from());
            case Decoded.Malformed<Envelope> nonsense -> refuse(peer, nonsense.toString());
        }
        return null;
    }

    /// A member that is heard can ask for a lost base.
    private void beginRepeats(ReplicaId sender) {
        var writer = node.loop.repeats().orElse(null);
        if (writer != null
                && !writer.hasBegun(sender.name())
                && node.view().membership().remains(sender)) {
            writer.begin(sender.name());
        }
    }

    private void endRepeats(String peer) {
        node.loop.repeats().ifPresent(writer -> writer.end(peer));
    }

    private void received(Envelope envelope, int length) {
        var peer = envelope.from().name();
        if (isOnlyOfHubs(envelope) && node.link.filter(it -> it.isEdge(peer)).isPresent()) {
            return;
        }
        switch (envelope.message()) {
            case PeerMessage.Near(var message) -> {
                if (isOfCluster(envelope)) {
                    node.failover.near.received(envelope.from(), message);
                }
            }
            case PeerMessage.Subscribers told when isOfCluster(envelope) ->
                    node.subscribers.told(peer, told);
            case PeerMessage.AskForSubscribers() when isOfCluster(envelope) ->
                    node.subscribers.asked(peer);
            case PeerMessage.Capacity told when isOfCluster(envelope) ->
                    node.loop.capacities().told(peer, told);
            case PeerMessage.AskForCapacity() when isOfCluster(envelope) ->
                    node.loop.capacities().asked(peer);
            case PeerMessage.EdgeResources told when isOfCluster(envelope) && isEdgeOfHub(peer) ->
                    node.loop.resources().received(envelope.from(), told);
            case PeerMessage.Health told when isOfCluster(envelope) ->
                    node.readiness.told(peer, told);
            case PeerMessage.Updates _, PeerMessage.Brief _, PeerMessage.Slice _
                    when node.memory.holdsBackPeers()
                            || !node.memory.hasRoomBehind(node.mailbox.bytes()) ->
                    node.mailbox.countDropped();
            case PeerMessage _ when node.memory.isMerging() -> node.mailbox.countDropped();
            default -> node.mailbox.offer(new Input.Received(envelope), length);
        }
    }

    /// Only the link knows the role that a certificate proves. An edge that posed as a hub would
    /// escape its scope.
    private boolean isOnlyOfHubs(Envelope envelope) {
        return switch (envelope.message()) {
            case PeerMessage.Hello hello -> !hello.role().isEdge();
            case PeerMessage.AskToJoin ask -> !ask.role().isEdge();
            case PeerMessage.Near _, PeerMessage.Consensus _ -> true;
            // A report may stand for a greeting in the role that the members know.
            case PeerMessage.Report _ -> !node.view().membership().isOrWasEdge(envelope.from());
            case PeerMessage other ->
                    !node.configuration.isEdge() && !EdgeMessages.passes(other, false);
        };
    }

    @Override
    public void flush() {
        node.loop.turnForPeer();
    }

    private boolean isOfCluster(Envelope envelope) {
        return envelope.cluster() == node.view().membership().cluster();
    }

    @Override
    public Standing standing() {
        var membership = node.view().membership();
        return new Standing(
                membership.cluster(),
                membership.members().stream()
                        .map(ReplicaId::name)
                        .collect(Collectors.toCollection(TreeSet::new)),
                node.shard.map(OwnShard::identity).orElse(""),
                node.configuration.bans().refused(node.view().read(Bans.KEY)),
                edges(membership),
                node.configuration.isEdge() ? Optional.empty() : unfit(membership),
                Set.of(),
                Capability.PEER_PASSWORDS.isIn(node.view().level()));
    }

    /// The roles of the edges by name. Of two replicas with one name, the remaining one counts.
    private static Map<String, Role> edges(Membership membership) {
        if (!membership.hasEdges()) {
            return Map.of();
        }
        var edges = new HashMap<String, Role>();
        membership.edges().forEach((edge, role) -> edges.put(edge.name(), role.stated()));
        membership
                .remaining()
                .forEach(member -> edges.put(member.name(), membership.role(member).stated()));
        edges.values().removeIf(role -> !role.isEdge());
        return edges;
    }

    /// The reason why edges should use another hub.
    private Optional<String> unfit(Membership membership) {
        if (membership.leaving().containsKey(node.storage.replica())) {
            return Optional.of("is leaving the cluster");
        }
        if (node.failover.isForgotten()) {
            return Optional.of("was forgotten");
        }
        return node.isComplete() || node.failover.awaitsEdge()
                ? Optional.empty()
                : Optional.of("is loading");
    }

    @Override
    public void learnt(List<PeerAddress> addresses) {
        knownPeers.write(addresses);
    }

    @Override
    public void reachedAt(PeerAddress own) {
        knownPeers.writeOwn(own);
    }

    private void refuse(String peer, String why) {
        if (malformed.getAndIncrement() == 0) {
            LOG.warn("a message from {} made no sense and was dropped: {}", peer, why);
        }
    }
}
