package io.minidote.engine.uplink;

import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.engine.context.MachineClocks;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.membership.Membership;
import io.minidote.replica.EdgeStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The links between hubs and edges that are in use at this replica, and their slow pace.
///
/// Once both ends have confirmed each other's reports, they leave out most greetings. Each end then
/// counts the other as if it repeated its latest greeting. So the rules that count missed greetings
/// need no second time limit. That lasts while the link reports a connection, and at most for
/// [#LOST_AFTER] greetings without a message.
public final class QuietLinks {

    /// An idle link carries one of this number of greetings. The next round may be late, and the
    /// link sends a beat of its own soon after 30 s.
    public static final int ONE_OF = 29;

    private static final int LOST_AFTER = 90;

    /// The same for a peer without a reported connection, which is greeted in each round.
    private static final int UNCONNECTED_AFTER = 5;

    /// A new link carries all greetings for this many rounds, so that the edge learns the time.
    private static final int FIRST_ROUNDS = 4;

    /// The same after a correction of the time. An edge takes an earlier one only from reports that
    /// show it for two seconds.
    private static final Duration AFTER_CORRECTION = Duration.ofSeconds(3);

    private static final class Link {
        final ReplicaId peer;
        final Instant began;
        Instant heard;
        Instant nextGreeting = Instant.MIN;

        Link(ReplicaId peer, Instant now) {
            this.peer = peer;
            began = now;
            heard = now;
        }
    }

    private final ReplicaContext context;

    /// By the names of the peers.
    private final Map<String, Link> links = new TreeMap<>();

    /// At a hub: the latest contact of each edge with any hub. At an edge: with each hub.
    private final Map<ReplicaId, Instant> contacts = new HashMap<>(); // its order has no effect

    /// The members to which [#contacts] were reduced last.
    private Membership known = Membership.NONE;

    /// How far the time of day was ahead of the steady time in the latest round.
    private @Nullable Duration ahead;

    private Instant correctedUntil = Instant.MIN;

    public QuietLinks(ReplicaContext context) {
        this.context = context;
    }

    /// A message of a member or a joining replica has arrived.
    public void heard(ReplicaId from) {
        if (!context.antiEntropy().routes().edges().isUplink(from)) {
            links.remove(from.name());
            return;
        }
        var now = context.time.steady();
        var link = links.get(from.name());
        if (link == null || !link.peer.equals(from)) {
            links.put(from.name(), new Link(from, now));
        } else {
            link.heard = now;
        }
        contacts.put(from, now);
    }

    /// The connection to a peer has begun or ended.
    public void reset(String peer) {
        links.remove(peer);
    }

    public Set<String> peers() {
        return links.keySet();
    }

    /// Whether a peer may leave out its greetings. Otherwise this replica confirms none of them.
    public boolean allowsSilence(ReplicaId peer) {
        return !links.containsKey(peer.name()) || context.connected.contains(peer.name());
    }

    /// Whether this round may leave out the greeting to a peer that has confirmed all reports.
    public boolean maySkip(String peer) {
        var link = links.get(peer);
        return link != null
                && isOver(link.began, FIRST_ROUNDS)
                && context.time.steady().isAfter(correctedUntil)
                && context.time.steady().isBefore(link.nextGreeting);
    }

    public void greeted(String peer) {
        var link = links.get(peer);
        if (link != null) {
            link.nextGreeting = context.time.steady().plus(context.time.greetings(ONE_OF));
        }
    }

    /// Makes the next round greet a peer that has lost its channel, or forgotten this replica.
    public void greetSoon(String peer) {
        var link = links.get(peer);
        if (link != null) {
            link.nextGreeting = Instant.MIN;
        }
    }

    /// Runs before each round of greetings.
    ///
    /// @param lost takes the name of each peer whose link has ended without a report
    public void repeatGreetings(Consumer<String> lost) {
        var membership = context.membership();
        var exchange = context.antiEntropy();
        for (var link : List.copyOf(links.values())) {
            var name = link.peer.name();
            var isConnected = context.connected.contains(name);
            if (!membership.remains(link.peer)) {
                links.remove(name);
            } else if (isOver(link.heard, isConnected ? LOST_AFTER : UNCONNECTED_AFTER)) {
                links.remove(name);
                lost.accept(name);
            } else if (isConnected && exchange.repeatReport(link.peer)) {
                context.removalDecision.heard(link.peer);
                context.removalDecision.told(link.peer, exchange.heardBy(link.peer), membership);
                context.joinDecision.repeatGreeting(link.peer, context.time.steady());
            }
        }
        if (!contacts.isEmpty() || membership.hasEdges()) {
            noteOtherHubs();
            noteCorrection();
        }
    }

    private void noteCorrection() {
        var now = Duration.between(context.time.steady(), context.time.ofDay());
        if (ahead != null && !context.settings.isEdge() && MachineClocks.isFar(now.minus(ahead))) {
            correctedUntil = context.time.steady().plus(AFTER_CORRECTION);
        }
        ahead = now;
    }

    private void noteOtherHubs() {
        if (known != context.membership()) {
            known = context.membership();
            contacts.keySet().retainAll(known.members());
        }
        var routes = context.antiEntropy().routes();
        if (!context.settings.isEdge()) {
            for (var hub : context.membership().hubs()) {
                if (routes.reaches(hub)) {
                    context.antiEntropy().heardBy(hub).stream()
                            .filter(routes.edges()::isUplink)
                            .forEach(edge -> contacts.put(edge, context.time.steady()));
                }
            }
        }
    }

    private boolean isOver(Instant since, int greetings) {
        return !context.time.steady().isBefore(since.plus(context.time.greetings(greetings)));
    }

    // --- status

    public EdgeStatus status() {
        if (context.settings.isEdge()) {
            return ofEdge();
        }
        if (!context.membership().hasEdges()) {
            return EdgeStatus.NONE;
        }
        var routes = context.antiEntropy().routes();
        var visits = new TreeMap<ReplicaId, EdgeStatus.Visit>();
        for (var edge : context.membership().edges().keySet()) {
            var uplink = routes.reaches(edge) ? context.self : routes.edges().carrier(edge);
            visits.put(edge, new EdgeStatus.Visit(Optional.ofNullable(uplink), contactAgo(edge)));
        }
        return new EdgeStatus(Optional.empty(), Optional.empty(), 0, visits);
    }

    private EdgeStatus ofEdge() {
        var hubs = context.membership().hubs();
        var shared = context.stability.stable().get(context.self);
        for (var hub : hubs) {
            shared = Math.max(shared, context.antiEntropy().reported(hub).get(context.self));
            shared = Math.max(shared, context.stability.reportOf(hub).clock().get(context.self));
        }
        return new EdgeStatus(
                context.uplink(),
                hubs.stream()
                        .flatMap(hub -> contactAgo(hub).stream())
                        .min(Comparator.naturalOrder()),
                Math.max(0, context.delivered().get(context.self) - shared),
                new TreeMap<>());
    }

    /// The time since the latest contact with a member, or else since its latest known report.
    public Optional<Duration> contactAgo(ReplicaId member) {
        var contact = contacts.get(member);
        if (contact != null) {
            return Optional.of(Duration.between(contact, context.time.steady()));
        }
        return Optional.of(context.stability.reportOf(member).time())
                .filter(time -> !time.equals(HybridTime.ZERO))
                .map(time -> Duration.between(time.instant(), context.time.ofDay()))
                .filter(age -> !age.isNegative());
    }
}
