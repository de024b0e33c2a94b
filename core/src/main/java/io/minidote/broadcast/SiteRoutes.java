package io.minidote.broadcast;

import io.minidote.base.Durations;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Chooses the _source_ of each origin: the peer that sends its transactions to this replica.
///
/// One member of a site, the _entry_, gets the transactions of a distant origin from that origin.
/// It announces that, and is the source of its neighbours. Without an entry, the members step in
/// one after the other by their [SiteTopology#ranking]. Of two entries, the later one yields,
/// unless it is ahead. The first takes over only when it has caught up, so a backlog crosses once.
///
/// A route decides cost, never correctness: the [Puller] fetches the transactions that no source
/// sends.
///
/// With default settings, an entry is replaced:
///
/// - at once if it stops, crashes, or lacks disk space or memory for updates;
/// - after about 1.2 s and a round trip if it is silent or forwards nothing, and after 0.2 s while
///   a client waits for copies;
/// - after up to 3 s if it can't apply an update;
/// - when its site lags by a second and gets less than 16 KiB a second from it.
///
/// Entries are announced, because a hash alone would make a returning member an entry at once. A
/// slow entry with much data keeps its place: its neighbours can't tell it from a slow line. A
/// change of the entry repeats at most `limit.window`.
public final class SiteRoutes {

    /// Later members of a ranking wait no longer than this one.
    private static final int LAST_TURN = 4;

    /// While a client waits for up to this number of events, a source gets less time.
    private static final int FEW_EVENTS = 1_024;

    /// Maximum time for which a source can excuse a delay, as a multiple of [Transit#patience].
    static final int MOST_WAITS = 30;

    /// The group of strong keys. Its voters get its transactions by the consensus.
    public record Group(ReplicaId origin, ReplicaId leader, Predicate<ReplicaId> votes) {}

    private final ReplicaId self;
    private final ExchangeLimits limits;
    private final Map<ReplicaId, PeerExchange> peers;
    private final Transit transit;
    private final Predicate<ReplicaId> waits;

    /// The time in which an announcement reaches the neighbours.
    private final Duration moment;

    /// By origin. An origin without a route is its own source.
    private final Map<ReplicaId, OriginRoute> routes = new TreeMap<>();

    /// The results of [#routingFor] since the latest change.
    private final Map<ReplicaId, Routing> routings = new HashMap<>(); // never iterated

    private final EdgeRoutes edges;
    private SiteTopology topology;
    private @Nullable Group group;
    private boolean forwards = true;
    private boolean isAccepting = true;
    private boolean hasNews;

    private Instant now = Instant.EPOCH;
    private Instant reviewed = Instant.EPOCH;
    private Instant nextReview = Instant.MIN;

    /// The time since which any peer has been reachable.
    private @Nullable Instant inContact;

    /// The events that have been on disk here for at least a greeting. A neighbour without them is
    /// stuck or has a backlog.
    private VectorClock settled = VectorClock.EMPTY;

    private VectorClock settling = VectorClock.EMPTY;
    private Instant settlingSince = Instant.MIN;

    SiteRoutes(
            ReplicaId self,
            ExchangeLimits limits,
            Map<ReplicaId, PeerExchange> peers,
            Transit transit,
            Predicate<ReplicaId> waits) {
        this.self = self;
        this.limits = limits;
        this.peers = peers;
        this.transit = transit;
        this.waits = waits;
        moment = Durations.times(limits.reportEvery(), 2);
        topology = new SiteTopology(self, "", new TreeMap<>());
        edges = new EdgeRoutes(self, peers, this::reaches);
    }

    // --- inputs

    public void use(SiteTopology next) {
        topology = next;
        var origins = new TreeSet<>(topology.peers());
        origins.removeIf(peer -> topology.neighbours().isEmpty() || topology.isNeighbour(peer));
        if (group != null
                && (topology.contains(group.leader())
                        || !topology.neighbours().isEmpty() && group.votes().test(self))) {
            origins.add(group.origin());
        }
        routes.keySet().retainAll(origins);
        for (var origin : origins) {
            routes.computeIfAbsent(origin, _ -> new OriginRoute(origin, limits)).ranking =
                    topology.ranking(origin);
        }
        changed();
        reviewSoon();
    }

    /// @param led null while no group has a leader
    public void led(@Nullable Group led) {
        group = led;
        use(topology);
    }

    /// See [Routing#forwards].
    ///
    /// @param isAccepting false while this replica drops transactions, so that a lag is its own
    ///   fault
    public void forward(boolean isAccepting, boolean isStopping) {
        this.isAccepting = isAccepting;
        var isOn = isAccepting && !isStopping;
        if (forwards != isOn) {
            forwards = isOn;
            changed();
            reviewSoon();
        }
    }

    void tick(Instant now) {
        this.now = now;
    }

    public void reviewSoon() {
        nextReview = Instant.MIN;
    }

    /// Notes a new transaction.
    ///
    /// @return whether this replica is the entry of its origin for any neighbour
    boolean arrived(Frame frame) {
        var route = routes.get(frame.first().replica());
        if (route == null) {
            return false;
        }
        route.arrived(frame, now);
        return route.isEntry && !topology.neighbours().isEmpty();
    }

    // --- the choice

    boolean isDue() {
        return !routes.isEmpty() && !now.isBefore(nextReview);
    }

    /// @param logged the events on disk here
    /// @param known the events that the peers have together
    /// @param isAwaited whether a client waits for transactions of peers
    void review(VectorClock taken, VectorClock logged, VectorClock known, boolean isAwaited) {
        // A pause of this replica is no fault of its sources.
        var passed = Collections.min(List.of(Duration.between(reviewed, now), moment));
        reviewed = now;
        nextReview = now.plus(limits.reportEvery());
        if (isOver(settlingSince, limits.helloEvery())) {
            settled = settling;
            settling = logged;
            settlingSince = now;
        }
        if (topology.peers().stream().noneMatch(this::reaches)) {
            inContact = null;
        } else if (inContact == null) {
            inContact = now;
        }
        var forwarding = new TreeMap<ReplicaId, PeerExchange>();
        for (var neighbour : topology.neighbours()) {
            var peer = peers.get(neighbour);
            if (peer != null && peer.routing.forwards() && reaches(neighbour)) {
                forwarding.put(neighbour, peer);
            }
        }
        for (var route : routes.values()) {
            var has = taken.get(route.origin);
            var isCurrent =
                    route.follow(has, known.get(route.origin), passed)
                            && isOver(route.chosen, limits.retryAfter());
            route.isStalled = logged.get(route.origin) < has && isOver(route.arrived, moment);
            avoidIfLagging(route, isAwaited && known.get(route.origin) - has <= FEW_EVENTS);
            assign(route, choose(route, forwarding, has, logged.get(route.origin), isCurrent), has);
        }
    }

    private void avoidIfLagging(OriginRoute route, boolean isAwaited) {
        var source = route.source;
        if (source == null || route.isEntry || !isAccepting || waitsHere(route.origin)) {
            route.excuse();
            return;
        }
        var patience = transit.patience(source.name());
        if (isDelayed(route.origin, source) && keepsUp(source)) {
            patience = Durations.times(patience, MOST_WAITS);
        } else if ((isAwaited || trails(source, route.origin))
                && isOver(route.arrived, Durations.times(moment, 2))
                && isOver(route.chosen, patience)) {
            patience = Durations.times(moment, 2);
        }
        if (route.isStarvedFor(patience)) {
            route.avoid(source, now);
        }
    }

    private boolean keepsUp(ReplicaId neighbour) {
        return settled.replicas().stream().noneMatch(origin -> trails(neighbour, origin));
    }

    private boolean trails(ReplicaId neighbour, ReplicaId origin) {
        var peer = peers.get(neighbour);
        return peer == null || peer.has(origin) < settled.get(origin);
    }

    /// @param forwarding the neighbours that can be sources
    /// @param has the events of the origin that are here
    /// @param logged those of them that are on disk
    /// @param isCurrent whether a change of the source would repeat only a few transactions
    private @Nullable ReplicaId choose(
            OriginRoute route,
            Map<ReplicaId, PeerExchange> forwarding,
            long has,
            long logged,
            boolean isCurrent) {
        var origin = route.origin;
        var sender = sender(origin);
        var vacant = Objects.requireNonNullElse(route.vacant, now);
        route.vacant = null;
        if (votes(origin, self)
                || topology.neighbours().isEmpty()
                || topology.isNeighbour(sender)) {
            return sender;
        }
        var candidates = new ArrayList<PeerExchange>();
        var rank = 0;
        for (var member : route.ranking) {
            var peer = forwarding.get(member);
            if (member.equals(self)) {
                rank = candidates.size();
            } else if (peer != null && !route.avoids(member, now)) {
                candidates.add(peer);
            }
        }
        rank = forwards ? rank : candidates.size();
        var canEnter = reaches(sender);
        for (var i = 0; i < candidates.size(); i++) {
            var entry = candidates.get(i);
            var isPassedOver =
                    canEnter && !entry.id.equals(route.source) && trails(entry.id, origin);
            if (entry.routing.entered().contains(origin) && !isPassedOver) {
                var precedes = canEnter && rank <= i && !votes(origin, entry.id);
                // The former entry needs a moment to yield to a new one.
                var enters =
                        route.isEntry
                                ? has >= entry.has(origin) || !isOver(route.chosen, moment)
                                : logged >= entry.has(origin) && isCurrent && rank == 0;
                return precedes && enters ? sender : entry.id;
            }
        }
        if (canEnter && route.isEntry) {
            return sender;
        }
        if (canEnter) {
            route.vacant = vacant;
            var ahead = candidates.stream().filter(it -> it.has(origin) > has).findFirst();
            if (ahead.isPresent()) {
                return ahead.get().id;
            }
            if (isOver(vacant, Durations.times(moment, Math.min(rank, LAST_TURN)))
                    && !awaitsNeighbours()) {
                return sender;
            }
        }
        return rank == 0 ? null : candidates.getFirst().id;
    }

    /// After an outage, connections return one by one. A neighbour may have the whole backlog.
    private boolean awaitsNeighbours() {
        return inContact != null
                && !isOver(inContact, limits.retryAfter())
                && topology.neighbours().stream().noneMatch(this::reaches);
    }

    private void assign(OriginRoute route, @Nullable ReplicaId source, long has) {
        var sender = sender(route.origin);
        var isEntry = sender.equals(source);
        var isDelayed =
                isOver(route.arrived, moment)
                        && (isEntry
                                ? waits.test(route.origin)
                                        || transit.isArrivingInPieces(sender.name())
                                : source == null && canPull(route.origin, has));
        if (!Objects.equals(source, route.source)) {
            route.source = source;
            route.chosen = now;
            route.excuse();
            changed();
        }
        if (isEntry != route.isEntry || isDelayed != route.isDelayed) {
            route.isEntry = isEntry;
            route.isDelayed = isDelayed;
            changed();
        }
    }

    /// If no member of a site reaches an origin, the first one pulls for all.
    private boolean canPull(ReplicaId origin, long has) {
        return peers.values().stream().anyMatch(it -> it.has(origin) > has && reaches(it.id));
    }

    private void changed() {
        routings.clear();
        hasNews = true;
    }

    private boolean votes(ReplicaId origin, ReplicaId member) {
        return group != null && group.origin().equals(origin) && group.votes().test(member);
    }

    private boolean isOver(Instant since, Duration time) {
        return !now.isBefore(since.plus(time));
    }

    // --- results

    public SiteTopology topology() {
        return topology;
    }

    public EdgeRoutes edges() {
        return edges;
    }

    boolean reaches(ReplicaId member) {
        var peer = peers.get(member);
        return peer != null && peer.contact.isReached();
    }

    /// The member at which the transactions of an origin begin: the origin, or the leader.
    ReplicaId sender(ReplicaId origin) {
        return group != null && group.origin().equals(origin) ? group.leader() : origin;
    }

    @Nullable ReplicaId source(ReplicaId origin) {
        var route = routes.get(origin);
        if (route != null) {
            return route.source;
        }
        var carrier = edges.carrier(origin);
        return carrier == null ? sender(origin) : carrier;
    }

    /// Whether a peer pushes the transactions of an origin to this replica.
    boolean feeds(ReplicaId peer, ReplicaId origin) {
        return routingFor(peer).wanted().contains(origin) || peer.equals(edges.carrier(origin));
    }

    /// The working source of each of these origins, and of the group.
    public SortedMap<ReplicaId, ReplicaId> sources(Collection<ReplicaId> members) {
        var sources = new TreeMap<ReplicaId, ReplicaId>();
        Stream.concat(members.stream(), Stream.ofNullable(group).map(Group::origin))
                .forEach(origin ->
                        workingSource(origin).ifPresent(source -> sources.put(origin, source)));
        return sources;
    }

    /// The source of an origin, unless it or the origin is out of reach. A connection is not
    /// enough: it stays open for a while when the network drops its packets.
    Optional<ReplicaId> workingSource(ReplicaId origin) {
        return Optional.ofNullable(source(origin))
                .filter(this::reaches)
                .filter(_ -> !isForwarded(origin) || isHeardByAny(sender(origin)));
    }

    private boolean isHeardByAny(ReplicaId member) {
        return peers.values().stream()
                .anyMatch(it -> it.contact.hears().contains(member) && reaches(it.id));
    }

    /// Whether the transactions of an origin come through a neighbour.
    public boolean isForwarded(ReplicaId origin) {
        var route = routes.get(origin);
        return route != null && route.source != null && !route.isEntry;
    }

    /// Whether an origin with a route has had no new transaction for two intervals of reports, and
    /// none is arriving.
    public boolean isQuiet(ReplicaId origin) {
        var route = routes.get(origin);
        return route != null
                && isOver(route.arrived, moment)
                && (route.source == null || !isDelayed(origin, route.source));
    }

    /// Whether transactions of an origin wait here for others, or for the disk.
    boolean waitsHere(ReplicaId origin) {
        var route = routes.get(origin);
        return route != null && route.isStalled || waits.test(origin);
    }

    /// A delay at the source does not excuse the transactions that it already has.
    boolean isDelayed(ReplicaId origin, ReplicaId source) {
        var route = routes.get(origin);
        var peer = peers.get(source);
        return peer != null
                        && route != null
                        && peer.has(origin) <= route.taken
                        && peer.routing.delayed().contains(origin)
                || transit.isArrivingInPieces(source.name());
    }

    /// Whether an origin is about to get a source, or has a new one.
    boolean isChanging(ReplicaId origin) {
        var route = routes.get(origin);
        return route != null
                && (route.vacant != null
                        || route.source != null
                                && !isOver(route.chosen, transit.patience(route.source.name())));
    }

    boolean isIdle() {
        return routes.values().stream().allMatch(route -> route.vacant == null);
    }

    /// Whether a result of [#routingFor] may have changed since the last call.
    public boolean takeNews() {
        var had = hasNews;
        hasNews = false;
        return had;
    }

    public Routing routingFor(ReplicaId peer) {
        return routings.computeIfAbsent(
                peer,
                _ -> {
                    var wanted =
                            origins(route ->
                                    peer.equals(route.source) && !votes(route.origin, self));
                    if (!routes.containsKey(peer)) {
                        wanted.add(peer);
                    }
                    var isNear = topology.isNeighbour(peer);
                    return new Routing(
                            wanted,
                            origins(route -> isNear && route.isEntry),
                            origins(route -> isNear && route.isDelayed),
                            forwards);
                });
    }

    private SortedSet<ReplicaId> origins(Predicate<OriginRoute> filter) {
        return routes.values().stream()
                .filter(filter)
                .map(route -> route.origin)
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
