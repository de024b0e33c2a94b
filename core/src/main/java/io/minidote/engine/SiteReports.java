package io.minidote.engine;

import io.minidote.base.Bytes;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.ReportChannel;
import io.minidote.broadcast.ReportState;
import io.minidote.broadcast.SiteRoutes;
import io.minidote.broadcast.SiteTopology;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.engine.peers.Uplinks;
import io.minidote.membership.Membership;
import io.minidote.membership.Upgrade;
import org.jspecify.annotations.Nullable;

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

/// The reports between members with sites. Each of them gets one with every greeting. A change goes
/// at once only to the neighbours, the [partners][SiteTopology#partners], the sources of the new
/// transactions, and members that are stopping. With a rule for copies, strong writes are reported
/// to all.
///
/// In a cluster with edges all members use these reports, because whole clocks are long there. A
/// hub without a site then counts as the only member of one. Edges are no part of the topology.
final class SiteReports {
    /// With each further group of this many members, reports wait one interval longer.
    private static final int MEMBERS_PER_INTERVAL = 32;

    private final ReplicaContext context;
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

    SiteReports(ReplicaContext context, Accusations accusations, Uplinks uplinks) {
        this.context = context;
        this.accusations = accusations;
        this.uplinks = uplinks;
    }

    private SiteRoutes routes() {
        return context.antiEntropy().routes();
    }

    /// Follows the members and their sites. Routes begin when no member can return to an earlier
    /// release.
    void followMembers() {
        var next = context.state.upgrade();
        var configured = context.copies.rule().site();
        if (next == upgrade && context.membership() == membership && configured.equals(site)) {
            return;
        }
        var isFirst = upgrade == null;
        upgrade = next;
        membership = context.membership();
        site = configured;
        var isEdge = context.peers.isEdge();
        var hubs = membership.hubs();
        var own = siteOf(context.self, next.sites().byMember().getOrDefault(context.self, site));
        var peers = new TreeMap<ReplicaId, String>();
        receivers.clear();
        if (!own.isEmpty() && membership.remains(context.self)) {
            if (isEdge) {
                receivers.addAll(hubs);
                receivers.addAll(membership.siteOf(context.self));
            } else {
                hubs.forEach(hub -> peers.put(hub, siteOf(hub, next.sites().of(hub))));
                peers.values().removeIf(String::isEmpty);
                peers.keySet().removeIf(it -> it.name().equals(context.self.name()));
                receivers.addAll(membership.hasEdges() ? membership.remaining() : peers.keySet());
            }
            receivers.removeIf(it -> it.name().equals(context.self.name()));
        }
        members.clear();
        receivers.forEach(peer -> members.put(peer.name(), peer));
        routes().edges().use(isEdge, hubs, membership.edges().keySet());
        channels.values().removeIf(channel -> membership.isForgotten(channel.peer));
        routes().use(new SiteTopology(context.self, own, peers));
        if (isFirst && peers.containsValue(own)) {
            peers.values().removeIf(own::equals);
            context.sentBounds().mayHaveForwarded(peers.keySet());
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
                context.peers.isEdge()
                        ? membership.members().size()
                        : routes().topology().peers().size();
        return context.time.reports(1 + count / MEMBERS_PER_INTERVAL);
    }

    /// The channel for reports to the peer of this name; null if it gets [PeerMessage.Delivered].
    @Nullable ReportChannel channelTo(String name) {
        followMembers();
        var member = members.get(name);
        if (member == null || context.life.phase() != PeerMessage.Phase.COMPLETE) {
            return null;
        }
        var peer = context.peers.replicaOf(name).orElse(member);
        return receivers.contains(peer) ? channel(peer) : null;
    }

    ReportChannel channel(ReplicaId peer) {
        var channel = channels.get(peer.name());
        if (channel == null || !channel.peer.equals(peer)) {
            var random = Bytes.of(peer + " " + opened++).hash(context.settings.freshCluster());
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

    void send(ReportChannel channel, ReportState state, boolean greets) {
        context.send(
                channel.peer.name(),
                channel.write(
                        new ReportChannel.Content(
                                state,
                                context.published().time(),
                                routes().routingFor(channel.peer)),
                        greets ? Optional.of(context.time.machines().message()) : Optional.empty(),
                        confirms(channel.peer)));
    }

    /// A replica that has to compare its runs confirms nothing: only whole greetings have them.
    private boolean confirms(ReplicaId peer) {
        return !context.identityCheck.isUncompared(peer)
                && accusations.isEmpty()
                && uplinks.allowsSilence(peer);
    }

    /// Whether a greeting would tell a peer nothing new.
    boolean isSettled(ReportChannel channel, ReportState state) {
        return confirms(channel.peer)
                && channel.isSettled(state, routes().routingFor(channel.peer));
    }

    List<ReplicaId> partners() {
        return routes().topology().partners(context.peers::reaches);
    }

    /// Whether a peer needs a new state before the next greeting.
    boolean needs(ReportChannel channel, ReportState state, List<ReplicaId> partners) {
        var last = channel.lastSent();
        var peer = channel.peer;
        // Otherwise the caller of a strong write could ask for its copies only a round trip later.
        var awaited = context.state.strong().group().filter(_ -> !context.copies.rule().isLocal());
        if (Stream.concat(last.routing().wanted().stream(), awaited.stream())
                .anyMatch(it -> state.clock().get(it) > last.state().clock().get(it))) {
            return true;
        }
        if (context.peers.isUplink(peer)) { // the time alone waits for a greeting
            return context.peers.isEdge() && !state.equals(last.state());
        }
        return (context.peers.isEdge()
                        || routes().topology().isNeighbour(peer)
                        || partners.contains(peer)
                        || !channel.peerForwards())
                && !(state.equals(last.state()) && context.published().time().equals(last.time()));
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
        return member == null || !context.peers.isUplink(member) || uplinks.isInUse(name);
    }

    /// Passes the first sign of a failed origin or entry on. Most neighbours have no partner, and
    /// would learn of the missing events only with the next greeting.
    void tellOverdue() {
        var neighbours = routes().topology().neighbours();
        if (neighbours.isEmpty() || context.time.steady().isBefore(nextLook)) {
            return;
        }
        nextLook = context.time.steady().plus(interval());
        for (var partner : partners()) {
            var events =
                    context.broadcast
                            .taken()
                            .join(overdue)
                            .lacking(context.antiEntropy().reported(partner));
            for (var origin : events.replicas()) {
                events = routes().isQuiet(origin) ? events : events.cutTo(origin, 0);
            }
            if (!events.isEmpty()) {
                overdue = overdue.join(events);
                var message = new PeerMessage.Overdue(partner, events);
                neighbours.forEach(neighbour -> context.send(neighbour.name(), message));
            }
        }
    }

    /// Tells a peer that may lack all data where it finds a near donor.
    void tellSites(String name) {
        var sites = context.state.upgrade().sites().byMember();
        if (!sites.isEmpty()
                && context.peers.replicaOf(name).filter(context.peers::isComplete).isEmpty()) {
            var remaining = new TreeMap<>(sites);
            remaining.keySet().retainAll(context.membership().hubs());
            context.send(name, new PeerMessage.Sites(remaining));
        }
    }
}
