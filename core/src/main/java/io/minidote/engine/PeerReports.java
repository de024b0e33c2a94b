package io.minidote.engine;

import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.ReportChannel;
import io.minidote.broadcast.ReportState;
import io.minidote.broadcast.Routing;
import io.minidote.broadcast.Stability;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.engine.context.MachineClocks;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.engine.peers.Uplinks;
import io.minidote.engine.uplink.AdoptedStability;
import io.minidote.engine.uplink.ForwardedReports;
import io.minidote.engine.write.Writer;
import io.minidote.membership.Membership;
import io.minidote.membership.RunHistory;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// The reports that replicas exchange: name and progress, the updates they have, and which of these
/// no open transaction reads beside. All of them are made from the published view.
final class PeerReports {

    /// Time between two searches for members that were silent and are reachable again.
    private static final Duration LOOK_EVERY = Duration.ofMillis(10);

    /// The received bytes that are reported at once. The sender's window may be smaller than the
    /// one here; this is a quarter of the smallest default.
    private static final long MUCH = 1 << 20;

    private final ReplicaContext context;
    private final Writer writer;
    private final ClientRequests clientRequests;
    private final ReissueFloor reissueFloor;
    private final RemovalHandler removalHandler;
    private final FalseHistories histories;
    final SiteReports sites;
    final RelayedReports relayed;
    final StoredReports stored;
    final EdgeVisits visits;
    private final Uplinks uplinks;
    final ForwardedReports forwarded;
    private final AdoptedStability adopted;

    private Dialled dialled = new Dialled(Membership.NONE, List.of(), List.of());

    /// How far the time of day was ahead of the steady time in the latest round.
    private @Nullable Duration dayAhead;

    private Instant nextHello = Instant.EPOCH;
    private Instant nextReport = Instant.EPOCH;
    private Instant nextLook = Instant.EPOCH;
    private Instant nextContacts = Instant.EPOCH;
    private VectorClock reported = VectorClock.EMPTY;
    private VectorClock reportedStable = VectorClock.EMPTY;
    private HybridTime reportedTime = HybridTime.ZERO;

    /// The time from which on members that were silent are asked for their time again.
    private final Map<ReplicaId, Instant> asked = new TreeMap<>();

    /// Bytes of updates received since the last report.
    private long received;

    /// Covers [#MUCH] bytes that the last report has omitted, because they were not yet on disk.
    private Optional<VectorClock> omitted = Optional.empty();

    PeerReports(
            ReplicaContext context,
            Writer writer,
            ClientRequests clientRequests,
            ReissueFloor reissueFloor,
            RemovalHandler removalHandler,
            FaultHandler faults) {
        histories = faults.histories;
        this.context = context;
        this.writer = writer;
        this.clientRequests = clientRequests;
        this.reissueFloor = reissueFloor;
        this.removalHandler = removalHandler;
        visits = new EdgeVisits(context);
        uplinks = context.peers.uplinks();
        forwarded = new ForwardedReports(context);
        adopted = new AdoptedStability(context);
        sites = new SiteReports(context, faults.accusations, uplinks);
        relayed = new RelayedReports(context, visits);
        stored = new StoredReports(context);
    }

    void connected(String peer) {
        context.peers.opened(peer);
        histories.reset(peer);

        sites.dropBase(peer);
        greet(peer);
    }

    void disconnected(String peer) {
        context.peers.closed(peer);

        endExchange(peer);
    }

    private void endExchange(String peer) {
        sites.dropBase(peer);
        context.membership().members().stream()
                .filter(member -> member.name().equals(peer))
                .forEach(context.identityCheck::unreachable);
        histories.reset(peer);
        context.transit.disconnected(peer);
        context.stateFetcher.disconnected(peer);
        context.antiEntropy().disconnected(peer);
        context.peers.lost(peer);
    }

    void countReceived(long bytes) {
        received += bytes;
    }

    void tick() {
        if (!context.time.steady().isBefore(nextHello)) {
            var limits = context.settings.limits();
            nextHello = context.time.steady().plus(limits.helloEvery());
            nextReport = context.time.steady().plus(sites.interval());
            uplinks.check(this::endExchange);
            noteCorrection();
            greetAll();
            relayed.ask();
            forwarded.send();
            stored.greeted();
        }
        sites.tellOverdue();
    }

    private void noteCorrection() {
        var ahead = Duration.between(context.time.steady(), context.time.ofDay());
        if (dayAhead != null
                && context.peers.servesEdges()
                && MachineClocks.isFar(ahead.minus(dayAhead))) {
            uplinks.timeCorrected();
        }
        dayAhead = ahead;
    }

    /// Greets every replica that may need a message: connected ones, those that have sent a
    /// message, and the configured ones and members that the link may reach.
    void greetAll() {
        var names = context.peers.nodesInTouch();
        var members = dialledMembers();
        names.addAll(members.neighbours());
        if (!context.peers.isEdge() || !uplinks.isAnyInUse()) {
            names.addAll(context.settings.peers());
            names.addAll(members.hubs());
        }
        names.remove(context.self.name());
        var round = new Round();
        names.stream().filter(name -> !maySkip(name, round)).forEach(name -> greet(name, round));
    }

    /// The names of the members that this replica may dial, including leaving ones.
    ///
    /// @param neighbours the edges at the site of this edge
    private record Dialled(Membership of, List<String> hubs, List<String> neighbours) {}

    private Dialled dialledMembers() {
        var membership = context.published().membership();
        if (dialled.of() != membership) {
            dialled = new Dialled(membership, new ArrayList<>(), new ArrayList<>());
            for (var member : membership.members()) {
                if (!membership.isEdge(member)) {
                    dialled.hubs().add(member.name());
                } else if (context.settings.role().sharesSiteWith(membership.role(member))) {
                    dialled.neighbours().add(member.name());
                }
            }
        }
        return dialled;
    }

    private boolean maySkip(String peer, Round round) {
        var channel = uplinks.maySkip(peer) ? sites.channelTo(peer) : null;
        return channel != null && sites.isSettled(channel, round.stateFor(channel.peer));
    }

    /// The states for several reports. Each is gathered when the first report needs it.
    private final class Round {
        private @Nullable ReportState forHubs;
        private @Nullable ReportState forEdges;

        ReportState stateFor(ReplicaId peer) {
            return context.peers.isEdge(peer) ? forEdges() : forHubs();
        }

        private ReportState forHubs() {
            if (forHubs == null) {
                forHubs =
                        new ReportState(
                                context.published().clock(),
                                floor(),
                                context.peers.heard(),
                                contacts().map(Stability.Contacts::given));
            }
            return forHubs;
        }

        /// A hub leaves out its other edges and its bound for them. Otherwise each visit would
        /// cause a report to all edges.
        private ReportState forEdges() {
            if (forEdges == null) {
                var whole = forHubs();
                var isEdge = context.peers.isEdge();
                var hears = new TreeSet<>(whole.hears());
                hears.removeIf(it -> !isEdge && !context.peers.counts(it));
                forEdges =
                        new ReportState(
                                whole.clock(),
                                whole.floor(),
                                Collections.unmodifiableSortedSet(hears),
                                whole.given().filter(_ -> isEdge),
                                adopted.offer());
            }
            return forEdges;
        }
    }

    void greet(String peer) {
        greet(peer, new Round());
    }

    private void greet(String peer, Round round) {
        var channel = sites.channelTo(peer);
        if (channel == null || !channel.hasBase()) {
            introduce(peer);
        }
        reportTo(peer, round, true);
        uplinks.greeted(peer);
    }

    private void introduce(String peer) {
        sites.tellSites(peer);
        context.send(
                peer,
                new PeerMessage.Hello(
                        context.life.phase(),
                        context.joinDecision.configured(),
                        abridged(context.published().clock(), peer),
                        addressee(peer),
                        context.settings.role()));
        if (context.membership().members().stream()
                .anyMatch(member -> member.name().equals(peer))) {
            context.send(peer, context.time.machines().message());
            tellRuns(peer);
        } else if (isUnknownMember(peer)) {
            context.send(peer, context.time.machines().message());
        }
        histories.greet(peer);
    }

    /// Whether a leaving member may have admitted a peer without the knowledge of this replica.
    /// This replica then needs its state, which a peer with an unconfirmed clock gives only after
    /// it has compared the times.
    private boolean isUnknownMember(String peer) {
        var membership = context.membership();
        return !membership.leaving().isEmpty()
                && context.peers
                        .replicaOf(peer)
                        .filter(it -> !membership.contains(it) && !membership.isForgotten(it))
                        .filter(context.peers::isComplete)
                        .isPresent();
    }

    /// Reports without the usual pause, because this replica is about to stop.
    void reportToAll() {
        reportTo(context.peers.connected());
    }

    void reportTo(Collection<String> peers) {
        var round = new Round();
        peers.forEach(peer -> reportTo(peer, round, false));
    }

    private void reportTo(String peer, Round round, boolean greets) {
        var channel = sites.channelTo(peer);
        if (channel != null) {
            sites.send(channel, round.stateFor(channel.peer), greets);
        } else if (hasData()) {
            context.send(peer, report(peer));
        }
    }

    private Optional<ReplicaId> addressee(String peer) {
        return context.cluster() == 0
                ? Optional.of(context.peers.replicaOf(peer).orElse(context.self))
                : Optional.empty();
    }

    /// Tells a member how many of its events this replica has, and its latest runs. An empty list
    /// counts too: the member withholds its updates until it has compared.
    private void tellRuns(String peer) {
        var view = context.published();
        view.membership().members().stream()
                .filter(member -> member.name().equals(peer))
                .forEach(member -> {
                    var runs = view.read(RunHistory.key(member)).value();
                    var count = view.clock().get(member);
                    context.send(
                            peer,
                            new PeerMessage.RunsKnown(
                                    member, count, runs, reportedBefore(member, count)));
                });
    }

    /// The number of events that a member had before its own event after the first `count`, or 0.
    /// Stable events count too, because this replica may not have kept the member's reports.
    private long reportedBefore(ReplicaId member, long count) {
        if (!context.membership().remains(member)) {
            return 0;
        }
        var reported = context.stability.reportOf(member).clock().join(context.stability.stable());
        return reported.get(member) > count ? 0 : reported.total() - reported.get(member) + count;
    }

    /// Whether this replica has data. Without data it sends no report, or its peers would send
    /// their whole history: it fetches a state instead.
    boolean hasData() {
        return context.cluster() != 0 && !context.published().clock().isEmpty();
    }

    private PeerMessage.Delivered report(String peer) {
        return new PeerMessage.Delivered(
                abridged(context.published().clock(), peer),
                abridged(floor(), peer),
                abridged(context.stability.stable(), peer),
                context.published().time(),
                context.peers.heard());
    }

    private VectorClock abridged(VectorClock clock, String peer) {
        var membership = context.published().membership();
        return membership.retired().isEmpty()
                ? clock // nearly always
                : membership.abridged(clock, context.antiEntropy().known(peer));
    }

    /// The events that the published view has in common with the views of all interactive
    /// transactions that are open, or committed and not yet published. Reissues hold it back, too.
    private VectorClock floor() {
        return reissueFloor.floor(writer.floor(clientRequests.floor(context.published().clock())));
    }

    /// Counts this replica's own report for stability, like that of any other member. Contacts take
    /// time to gather, and remain valid for their moment, so they are not gathered each time.
    void countOwn() {
        var view = context.published();
        var contacts = Optional.<Stability.Contacts>empty();
        if (!context.time.steady().isBefore(nextContacts)) {
            nextContacts = context.time.steady().plus(context.settings.limits().reportEvery());
            contacts = contacts();
        }
        context.stability.report(
                context.self,
                new Stability.Report(view.clock(), floor(), view.time(), contacts),
                context.delivered());
        adopted.step();
    }

    // --- while members are silent

    /// The replicas that this one hears, and the most that all others can have from it; empty if no
    /// member is silent.
    private Optional<Stability.Contacts> contacts() {
        var membership = context.membership();
        if (membership.members().isEmpty()
                || !context.peers.isListening()
                || context.peers.hearsAll()) {
            return Optional.empty();
        }
        return Optional.of(tellContacts());
    }

    private Stability.Contacts tellContacts() {
        var heard = context.peers.heard();
        var time = context.published().time();
        context.sentBounds().told(heard, time);
        return new Stability.Contacts(time, heard, context.sentBounds().given(heard));
    }

    /// @param reached the time of the receiver that this replica confirms
    /// @param asks whether the receiver has to confirm the time of this replica
    private PeerMessage.Contacts contacts(
            String peer, Stability.Contacts contacts, HybridTime reached, boolean asks) {
        return new PeerMessage.Contacts(
                abridged(context.published().clock(), peer),
                abridged(floor(), peer),
                contacts.time(),
                contacts.heard(),
                abridged(contacts.given(), peer),
                reached,
                asks);
    }

    /// Whether updates may be sent to a replica. One that was silent must first confirm the time,
    /// and is asked to.
    boolean mayGive(ReplicaId replica) {
        if (context.sentBounds().mayGive(replica)) {
            asked.remove(replica);
            return true;
        }
        if (!context.time.steady().isBefore(asked.getOrDefault(replica, Instant.MIN))
                && context.peers.heard().contains(replica)) {
            asked.put(replica, context.time.steady().plus(context.settings.limits().retryAfter()));
            send(replica, HybridTime.ZERO, true);
        }
        return false;
    }

    private void send(ReplicaId to, HybridTime reached, boolean asks) {
        context.send(to.name(), contacts(to.name(), tellContacts(), reached, asks));
    }

    /// Handles a report of the replicas that a peer hears.
    void received(ReplicaId from, PeerMessage.Contacts contacts) {
        context.time.hybrid().follow(contacts.time(), context.time.ofDay());
        context.sentBounds().reached(from, contacts.time().max(contacts.reached()));
        if (contacts.asks()) {
            send(from, contacts.time(), false);
        }
        var membership = context.membership();
        var clock = membership.completed(contacts.clock());
        if (membership.contains(from) && context.published().membership().cutOff(clock).isEmpty()) {
            var report =
                    new Stability.Report(
                            clock,
                            membership.completed(contacts.floor()),
                            contacts.time(),
                            Optional.of(
                                    new Stability.Contacts(
                                            contacts.time(),
                                            contacts.heard(),
                                            membership.completed(contacts.given()))));
            context.stability.report(from, report, context.delivered());
        }
    }

    // --- reports of the clock

    /// True if the next report to all peers is not the same as the last one.
    boolean hasNews() {
        return !context.published().clock().equals(reported)
                || !context.stability.stable().equals(reportedStable)
                || !context.published().time().equals(reportedTime);
    }

    /// Whether [#reportIfDue] would send a report.
    boolean isDue() {
        var much =
                received >= Math.min(MUCH, context.settings.limits().windowBytes() / 4)
                        || omitted.isPresent() && context.published().clock().covers(omitted.get());
        return (much || !context.time.steady().isBefore(nextReport)) && hasNews() && hasData();
    }

    /// Reports to all peers if the clock has changed, and the interval is over or much has arrived.
    void reportIfDue() {
        if (isDue()) {
            nextReport = context.time.steady().plus(sites.interval());
            reported = context.published().clock();
            omitted =
                    (received >= MUCH ? Optional.of(context.delivered()) : omitted)
                            .filter(clock -> !reported.covers(clock));
            received = 0;
            reportedStable = context.stability.stable();
            reportedTime = context.published().time();
            var contacts = contacts();
            var round = new Round();
            var partners = sites.partners();
            for (var peer : context.antiEntropy().peers()) {
                var name = peer.replica().name();
                if (!peer.connected() && context.peers.isEdge()) {
                    continue; // an earlier uplink
                }
                var channel = sites.channelTo(name);
                if (channel != null) {
                    var state = round.stateFor(channel.peer);
                    if (sites.needs(channel, state, partners)) {
                        sites.send(channel, state, false);
                    }
                    continue;
                }
                context.send(name, report(name));
                contacts.filter(told ->
                                told.heard().contains(peer.replica())
                                        && context.membership().contains(peer.replica()))
                        .map(told -> contacts(name, told, HybridTime.ZERO, false))
                        .ifPresent(message -> context.send(name, message));
            }
        }
        reportTo(sites.rerouted());
        if (!context.time.steady().isBefore(nextLook)) {
            nextLook = context.time.steady().plus(LOOK_EVERY);
            context.antiEntropy().forEachReporting(this::mayGive);
        }
    }

    /// Handles a report of changes like the messages that it stands for.
    ///
    /// @param handler takes these messages, except the [PeerMessage.Delivered]
    /// @return that one, if the report could be read
    Optional<PeerMessage.Delivered> received(
            ReplicaId from, PeerMessage.Report report, Consumer<PeerMessage> handler) {
        var channel = sites.channel(from);
        var hadBase = channel.hasBase();
        var forwarded = channel.peerForwards();
        var content = channel.read(report);
        if (channel.hasBase()) {
            content.ifPresent(
                    it -> context.sentBounds().issued(from, it.state().clock().get(from)));
        }
        var delivered = content.map(it -> expand(from, report, it, handler));
        if (hadBase && !channel.hasBase()) {
            greet(from.name());
        } else if (report.base() == 0 && report.greeting().isPresent()
                || forwarded && !channel.peerForwards()) {
            reportTo(List.of(from.name()));
        }
        return delivered;
    }

    private PeerMessage.Delivered expand(
            ReplicaId from,
            PeerMessage.Report report,
            ReportChannel.Content content,
            Consumer<PeerMessage> handler) {
        var state = content.state();
        if (report.base() != 0 && report.greeting().isPresent()) {
            handler.accept(
                    new PeerMessage.Hello(
                            PeerMessage.Phase.COMPLETE,
                            List.of(),
                            state.clock(),
                            Optional.empty(),
                            context.membership().role(from)));
            handler.accept(report.greeting().get());
        }
        var delivered =
                new PeerMessage.Delivered(
                        state.clock(),
                        state.floor(),
                        VectorClock.EMPTY,
                        report.time(),
                        state.hears());
        received(from, delivered, Optional.of(content.routing()));
        adopted.received(from, state.clock(), state.stable());
        if (state.given().isPresent() && state.hears().contains(context.self)) {
            handler.accept(
                    new PeerMessage.Contacts(
                            state.clock(),
                            state.floor(),
                            report.time(),
                            state.hears(),
                            state.given().get(),
                            HybridTime.ZERO,
                            false));
        }
        return delivered;
    }

    /// Handles a report of the updates that a peer has.
    ///
    /// @param routing empty if the peer does not choose its sources
    void received(ReplicaId from, PeerMessage.Delivered abridged, Optional<Routing> routing) {
        var membership = context.membership();
        var report =
                new PeerMessage.Delivered(
                        membership.completed(abridged.clock()),
                        membership.completed(abridged.floor()),
                        membership.completed(abridged.stable()),
                        abridged.time(),
                        abridged.hears());
        if (context.published().membership().cutOff(report.clock()).isPresent()
                || context.isCutOff(report.clock())) {
            removalHandler.tellForgotten(
                    from); // the member that let it in was cut off, unknown to all others
            return;
        }
        if (!context.peers.reaches(from)) {
            context.antiEntropy().routes().reviewSoon();
        }
        context.peers.reported(from, report.hears());
        context.meet(from, report.clock());
        context.sentBounds().reached(from, report.time());
        context.antiEntropy().acknowledged(from, report.clock(), routing);
        if (routing.isEmpty()) {
            uplinks.greetSoon(from.name());
        }
        if (context.membership().contains(from)) {
            context.stability.report(
                    from,
                    new Stability.Report(report.clock(), report.floor(), report.time()),
                    context.delivered());
        }
    }
}
