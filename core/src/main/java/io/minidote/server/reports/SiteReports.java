package io.minidote.server.reports;

import io.minidote.base.Bytes;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.ReportChannel;
import io.minidote.broadcast.ReportState;
import io.minidote.broadcast.SiteRoutes;
import io.minidote.broadcast.SiteTopology;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.membership.Membership;
import io.minidote.membership.Upgrade;
import io.minidote.replica.Settings;
import io.minidote.server.data.Contents;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.data.WriteCopies;
import io.minidote.server.exchange.Exchange;
import io.minidote.server.integrity.Accusations;
import io.minidote.server.integrity.IdentityCheck;
import io.minidote.server.knowledge.Known;
import io.minidote.server.life.LifeState;
import io.minidote.server.peers.Presence;
import io.minidote.server.peers.Uplinks;
import io.minidote.server.time.Times;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The reports between members with sites. Each of them gets one with every greeting. A change goes
/// at once only to the neighbours, the [partners][SiteTopology#partners], the sources of the new
/// transactions, and members that are stopping. With a rule for copies, strong writes are reported
/// to all.
///
/// In a cluster with edges all members use these reports, because whole clocks are long there. A
/// hub without a site then counts as the only member of one. Edges are no part of the topology.
///
/// An unchanged clock thus crosses once a second, and a changing one reaches those members up to 20
/// times a second.
///
/// Each member greets each other one directly, because the rules for forgetting need that sign of
/// life anyway. Two pairs of partners connect two sites: with one pair, the barrier would miss the
/// failure of that pair's own member.
final class SiteReports {
    /// With each further group of this many members, reports wait one interval longer.
    private static final int MEMBERS_PER_INTERVAL = 32;

    private final ReplicaId self;
    private final Settings settings;
    private final LifeState life;
    private final Presence peers;
    private final Times time;
    private final Known knowledge;
    private final Contents data;
    private final Exchange exchange;
    private final ReplicaOutput output;
    private final WriteCopies copies;
    private final IdentityCheck identityCheck;
    private final Accusations accusations;
    private final Uplinks uplinks;

    /// By the names of the peers.
    private final Map<String, ReportChannel> channels = new HashMap<>(); // its order has no effect

    /// The members that get such reports, and the same by name.
    private final Set<ReplicaId> receivers = new TreeSet<>();

    private final Map<String, ReplicaId> members = new TreeMap<>();

    /// The inputs of the topology.
    private @Nullable Upgrade upgrade;

    private Membership membership = Membership.NONE;
    private String site = "";

    /// Covers all events that the neighbours were told to be overdue.
    private VectorClock overdue = VectorClock.EMPTY;

    private Instant nextLook = Instant.MIN;
    private long opened;

    SiteReports(
            ReplicaId self,
            Settings settings,
            LifeState life,
            Presence peers,
            Times time,
            Known knowledge,
            Contents data,
            Exchange exchange,
            ReplicaOutput output,
            WriteCopies copies,
            IdentityCheck identityCheck,
            Accusations accusations,
            Uplinks uplinks) {
        this.self = self;
        this.settings = settings;
        this.life = life;
        this.peers = peers;
        this.time = time;
        this.knowledge = knowledge;
        this.data = data;
        this.exchange = exchange;
        this.output = output;
        this.copies = copies;
        this.identityCheck = identityCheck;
        this.accusations = accusations;
        this.uplinks = uplinks;
    }

    private SiteRoutes routes() {
        return exchange.routes();
    }

    /// Follows the members and their sites. Routes begin when no member can return to an earlier
    /// release.
    void followMembers() {
        var next = data.upgrade();
        var configured = copies.rule().site();
        if (next == upgrade && data.membership() == membership && configured.equals(site)) {
            return;
        }
        var isFirst = upgrade == null;
        upgrade = next;
        membership = data.membership();
        site = configured;
        var isEdge = peers.isEdge();
        var hubs = membership.hubs();
        var own = siteOf(self, next.sites().byMember().getOrDefault(self, site));
        var placed = new TreeMap<ReplicaId, String>();
        receivers.clear();
        if (!own.isEmpty() && membership.remains(self)) {
            if (isEdge) {
                receivers.addAll(hubs);
                receivers.addAll(membership.siteOf(self));
            } else {
                hubs.forEach(hub -> placed.put(hub, siteOf(hub, next.sites().of(hub))));
                placed.values().removeIf(String::isEmpty);
                placed.keySet().removeIf(it -> it.name().equals(self.name()));
                receivers.addAll(membership.hasEdges() ? membership.remaining() : placed.keySet());
            }
            receivers.removeIf(it -> it.name().equals(self.name()));
        }
        members.clear();
        receivers.forEach(peer -> members.put(peer.name(), peer));
        routes().edges().use(isEdge, hubs, membership.edges().keySet());
        channels.values().removeIf(channel -> membership.isForgotten(channel.peer));
        routes().use(new SiteTopology(self, own, placed));
        if (isFirst && placed.containsValue(own)) {
            placed.values().removeIf(own::equals);
            exchange.bounds().mayHaveForwarded(placed.keySet());
        }
    }

    /// No real site has a name with a space.
    private String siteOf(ReplicaId member, String announced) {
        return announced.isEmpty() && membership.hasEdges() ? "only " + member.name() : announced;
    }

    /// The time between two reports while the clock changes. A hub serves many edges, so these
    /// count all members.
    Duration interval() {
        var count =
                peers.isEdge() ? membership.members().size() : routes().topology().peers().size();
        return time.reports(1 + count / MEMBERS_PER_INTERVAL);
    }

    /// The channel for reports to the peer of this name; null if it gets [PeerMessage.Delivered].
    @Nullable ReportChannel channelTo(String name) {
        followMembers();
        var member = members.get(name);
        if (member == null || life.phase() != PeerMessage.Phase.COMPLETE) {
            return null;
        }
        var peer = peers.replicaOf(name).orElse(member);
        return receivers.contains(peer) ? channel(peer) : null;
    }

    ReportChannel channel(ReplicaId peer) {
        var channel = channels.get(peer.name());
        if (channel == null || !channel.peer.equals(peer)) {
            var random = Bytes.of(peer + " " + opened++).hash(settings.freshCluster());
            channel = new ReportChannel(peer, Long.hashCode(random));
            channels.put(peer.name(), channel);
        }
        return channel;
    }

    /// The peer of this name may have lost the earlier greetings.
    void dropBase(String name) {
        var channel = channels.get(name);
        if (channel != null) {
            channel.dropBase();
        }
    }

    /// The earlier clocks of a channel, if only foreign events have followed on a scoped uplink.
    private Optional<ReportChannel.Content> concealed(ReportChannel channel, ReportState state) {
        if (!exchange.slices().conceals(channel.peer)) {
            return Optional.empty();
        }
        var last = channel.lastSent();
        var shown = last.state();
        return shown.clock().isEmpty() || shown.clock().equals(state.clock())
                ? Optional.empty()
                : Optional.of(
                        new ReportChannel.Content(
                                new ReportState(
                                        shown.clock(),
                                        shown.floor(),
                                        state.hears(),
                                        shown.given(),
                                        shown.stable()),
                                last.time(),
                                routes().routingFor(channel.peer)));
    }

    private ReportState shown(ReportChannel channel, ReportState state) {
        return concealed(channel, state).map(ReportChannel.Content::state).orElse(state);
    }

    void send(ReportChannel channel, ReportState state, boolean greets) {
        var content = concealed(channel, state).orElse(null);
        if (content == null) {
            exchange.slices().shows(channel.peer);
            content =
                    new ReportChannel.Content(
                            state, data.published().time(), routes().routingFor(channel.peer));
        }
        output.send(
                channel.peer.name(),
                channel.write(
                        content,
                        greets ? Optional.of(time.message()) : Optional.empty(),
                        confirms(channel.peer)));
    }

    /// A replica that has to compare its runs confirms nothing: only whole greetings have them.
    private boolean confirms(ReplicaId peer) {
        return !identityCheck.isUncompared(peer)
                && accusations.isEmpty()
                && uplinks.allowsSilence(peer);
    }

    /// Whether a greeting would tell a peer nothing new.
    boolean isSettled(ReportChannel channel, ReportState state) {
        return confirms(channel.peer)
                && channel.isSettled(shown(channel, state), routes().routingFor(channel.peer));
    }

    List<ReplicaId> partners() {
        return routes().topology().partners(peers::reaches);
    }

    /// Whether a peer needs a new state before the next greeting.
    boolean needs(ReportChannel channel, ReportState state, List<ReplicaId> partners) {
        var last = channel.lastSent();
        var peer = channel.peer;
        if (exchange.slices().conceals(peer)) {
            return false;
        }
        // Otherwise the caller of a strong write could ask for its copies only a round trip later.
        var awaited = data.strong().group().filter(_ -> !copies.rule().isLocal());
        if (Stream.concat(last.routing().wanted().stream(), awaited.stream())
                .anyMatch(it -> state.clock().get(it) > last.state().clock().get(it))) {
            return true;
        }
        if (peers.isUplink(peer)) { // the time alone waits for a greeting
            return peers.isEdge() && !state.equals(last.state());
        }
        return (peers.isEdge()
                        || routes().topology().isNeighbour(peer)
                        || partners.contains(peer)
                        || !channel.peerForwards())
                && !(state.equals(last.state()) && data.published().time().equals(last.time()));
    }

    /// The names of the peers whose routing has changed since their last report.
    List<String> rerouted() {
        return !routes().takeNews()
                ? List.of()
                : members.keySet().stream()
                        .filter(this::mayReach)
                        .filter(name -> {
                            var channel = channelTo(name);
                            return channel != null
                                    && !channel.lastSent()
                                            .routing()
                                            .equals(routes().routingFor(channel.peer));
                        })
                        .toList();
    }

    /// False for the other end of an uplink that is not in use.
    private boolean mayReach(String name) {
        var member = members.get(name);
        return member == null || !peers.isUplink(member) || uplinks.isInUse(name);
    }

    /// Passes the first sign of a failed origin or entry on. Most neighbours have no partner, and
    /// would learn of the missing events only with the next greeting.
    void tellOverdue() {
        var neighbours = routes().topology().neighbours();
        if (neighbours.isEmpty() || time.steady().isBefore(nextLook)) {
            return;
        }
        nextLook = time.steady().plus(interval());
        for (var partner : partners()) {
            var events = data.taken().join(overdue).lacking(knowledge.reported(partner));
            for (var origin : events.replicas()) {
                events = routes().isQuiet(origin) ? events : events.cutTo(origin, 0);
            }
            if (!events.isEmpty()) {
                overdue = overdue.join(events);
                var message = new PeerMessage.Overdue(partner, events);
                neighbours.forEach(neighbour -> output.send(neighbour.name(), message));
            }
        }
    }

    /// A hub tells a peer that may lack all data where it finds a near donor.
    void tellSites(String name) {
        var sites = data.upgrade().sites().byMember();
        if (!sites.isEmpty()
                && !peers.isEdge()
                && peers.replicaOf(name).filter(peers::isComplete).isEmpty()) {
            var remaining = new TreeMap<>(sites);
            remaining.keySet().retainAll(data.membership().hubs());
            output.send(name, new PeerMessage.Sites(remaining));
        }
    }
}
