package io.minidote.engine;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.ReportChannel;
import io.minidote.broadcast.ReportState;
import io.minidote.broadcast.SiteRoutes;
import io.minidote.broadcast.SiteTopology;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.membership.Membership;
import io.minidote.membership.Upgrade;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The reports between members with sites. Each of them gets one with every greeting. A change goes
/// at once only to the neighbours, the [partners][SiteTopology#partners], the sources of the new
/// transactions, and members that are stopping. With a rule for copies, strong writes are reported
/// to all.
final class SiteReports {
    /// With each further group of this many members, reports wait one interval longer.
    private static final int MEMBERS_PER_INTERVAL = 32;

    private final ReplicaContext context;
    private final Accusations accusations;

    /// By the names of the peers.
    private final Map<String, ReportChannel> channels = new TreeMap<>();

    /// The peers of the topology, by name.
    private final Map<String, ReplicaId> members = new TreeMap<>();

    /// The inputs of the topology.
    private @Nullable Upgrade upgrade;

    private Membership membership = Membership.NONE;
    private String site = "";

    /// Covers all events that the neighbours were told to be overdue.
    private VectorClock overdue = VectorClock.EMPTY;

    private Instant nextLook = Instant.MIN;
    private long opened;

    SiteReports(ReplicaContext context, Accusations accusations) {
        this.context = context;
        this.accusations = accusations;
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
        var own = next.sites().byMember().getOrDefault(context.self, site);
        var peers = new TreeMap<ReplicaId, String>();
        if (!own.isEmpty()
                && Capability.ROUTES.isIn(context.state.level())
                && membership.remains(context.self)) {
            peers.putAll(next.sites().byMember());
            peers.keySet()
                    .removeIf(
                            it -> it.name().equals(context.self.name()) || !membership.remains(it));
        }
        members.clear();
        peers.keySet().forEach(peer -> members.put(peer.name(), peer));
        channels.values().removeIf(channel -> membership.isForgotten(channel.peer));
        routes().use(new SiteTopology(context.self, own, peers));
        if (isFirst && peers.containsValue(own)) {
            peers.values().removeIf(own::equals);
            context.sentBounds().mayHaveForwarded(peers.keySet());
        }
    }

    /// The time between two reports while the clock changes.
    Duration interval() {
        return context.time.reports(1 + members.size() / MEMBERS_PER_INTERVAL);
    }

    /// The channel for reports to the peer of this name; null if it gets [PeerMessage.Delivered].
    @Nullable ReportChannel channelTo(String name) {
        followMembers();
        var member = members.get(name);
        if (member == null || context.lifecycle.phase() != PeerMessage.Phase.COMPLETE) {
            return null;
        }
        var peer = context.joinDecision.replicaOf(name).orElse(member);
        return routes().topology().contains(peer) ? channel(peer) : null;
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

    /// A replica that has to compare its runs confirms nothing: only whole greetings have them.
    void send(ReportChannel channel, ReportState state, boolean greets) {
        context.send(
                channel.peer.name(),
                channel.write(
                        new ReportChannel.Content(
                                state,
                                context.published().time(),
                                routes().routingFor(channel.peer)),
                        greets ? Optional.of(context.time.machines().message()) : Optional.empty(),
                        !context.identityCheck.isUncompared(channel.peer)
                                && accusations.isEmpty()));
    }

    List<ReplicaId> partners() {
        return routes().topology().partners(routes()::reaches);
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
        return (routes().topology().isNeighbour(peer)
                        || partners.contains(peer)
                        || !channel.peerForwards())
                && !(state.equals(last.state()) && context.published().time().equals(last.time()));
    }

    /// The names of the peers whose routing has changed since their last report.
    List<String> rerouted() {
        return !routes().takeNews()
                ? List.of()
                : members.keySet().stream()
                        .filter(name -> {
                            var channel = channelTo(name);
                            return channel != null
                                    && !channel.lastSent()
                                            .routing()
                                            .equals(routes().routingFor(channel.peer));
                        })
                        .toList();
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
                && Capability.ROUTES.isIn(context.state.level())
                && context.joinDecision
                        .replicaOf(name)
                        .filter(context.joinDecision::isComplete)
                        .isEmpty()) {
            var remaining = new TreeMap<>(sites);
            remaining.keySet().retainAll(context.membership().remaining());
            context.send(name, new PeerMessage.Sites(remaining));
        }
    }
}
