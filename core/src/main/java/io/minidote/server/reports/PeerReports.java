package io.minidote.server.reports;

import io.minidote.broadcast.AntiEntropy.PeerState;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.ReportChannel;
import io.minidote.broadcast.ReportState;
import io.minidote.broadcast.Routing;
import io.minidote.broadcast.Stability;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.membership.Membership;
import io.minidote.replica.EdgeStatus;
import io.minidote.replica.Settings;
import io.minidote.server.data.Contents;
import io.minidote.server.data.OwnWrites;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.data.WriteCopies;
import io.minidote.server.exchange.Exchange;
import io.minidote.server.integrity.Accusations;
import io.minidote.server.integrity.FalseHistories;
import io.minidote.server.integrity.IdentityCheck;
import io.minidote.server.integrity.OwnHistory;
import io.minidote.server.knowledge.Knowledge;
import io.minidote.server.life.LifeState;
import io.minidote.server.members.Admissions;
import io.minidote.server.peers.Peers;
import io.minidote.server.peers.Uplinks;
import io.minidote.server.time.MachineClocks;
import io.minidote.server.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The reports that replicas exchange: name and progress, the updates they have, and which of these
/// no open transaction reads beside. All of them are made from the published view.
public final class PeerReports {

    /// Time between two searches for members that were silent and are reachable again.
    private static final Duration LOOK_EVERY = Duration.ofMillis(10);

    /// The received bytes that are reported at once. The sender's window may be smaller than the
    /// one here; this is a quarter of the smallest default.
    private static final long MUCH = 1 << 20;

    private final ReplicaId self;
    private final Settings settings;
    private final Peers peers;
    private final Time time;
    private final Knowledge knowledge;
    private final Contents data;
    private final Exchange exchange;
    private final ReplicaOutput output;
    private final OwnHistory history;
    private final IdentityCheck identityCheck;
    private final Admissions admissions;

    private final FalseHistories histories;
    private final OwnClocks clocks;
    private final Introductions introductions;
    private final ContactReports contactReports;
    private final SiteReports sites;
    private final RelayedReports relayed;
    private final StoredReports stored;
    private final EdgeVisits visits;
    private final Uplinks uplinks;
    private final ForwardedReports forwarded;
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

    /// Bytes of updates received since the last report.
    private long received;

    /// Covers [#MUCH] bytes that the last report has omitted, because they were not yet on disk.
    private Optional<VectorClock> omitted = Optional.empty();

    public PeerReports(
            ReplicaId self,
            Settings settings,
            LifeState life,
            Peers peers,
            Time time,
            Knowledge knowledge,
            Contents data,
            Exchange exchange,
            ReplicaOutput output,
            WriteCopies copies,
            OwnWrites ownWrites,
            OwnHistory history,
            IdentityCheck identityCheck,
            Admissions admissions,
            Accusations accusations,
            FalseHistories histories,
            UnaryOperator<VectorClock> ofTransactions) {
        this.histories = histories;
        this.self = self;
        this.settings = settings;
        this.peers = peers;
        this.time = time;
        this.knowledge = knowledge;
        this.data = data;
        this.exchange = exchange;
        this.output = output;
        this.history = history;
        this.identityCheck = identityCheck;
        this.admissions = admissions;
        visits = new EdgeVisits(self, peers, time, knowledge, data, exchange, ownWrites);
        uplinks = peers.uplinks();
        forwarded = new ForwardedReports(settings, peers, knowledge, data, output);
        adopted = new AdoptedStability(self, life, peers, knowledge, data, history);
        sites =
                new SiteReports(
                        self,
                        settings,
                        life,
                        peers,
                        time,
                        knowledge,
                        data,
                        exchange,
                        output,
                        copies,
                        identityCheck,
                        accusations,
                        uplinks);
        clocks = new OwnClocks(data, exchange, admissions, ofTransactions);
        introductions =
                new Introductions(
                        self,
                        settings,
                        life,
                        peers,
                        time,
                        knowledge,
                        data,
                        output,
                        admissions,
                        histories,
                        clocks,
                        sites);
        contactReports =
                new ContactReports(
                        settings, peers, time, knowledge, data, exchange, output, clocks);
        relayed =
                new RelayedReports(
                        self, peers, time, knowledge, data, exchange, output, history, visits);
        stored = new StoredReports(self, life, peers, knowledge, data, output);
    }

    public void connected(String peer) {
        peers.opened(peer);
        exchange.slices().reset(peer);
        histories.reset(peer);

        sites.dropBase(peer);
        greet(peer);
    }

    public void disconnected(String peer) {
        peers.closed(peer);

        endExchange(peer);
    }

    private void endExchange(String peer) {
        sites.dropBase(peer);
        data.membership().members().stream()
                .filter(member -> member.name().equals(peer))
                .forEach(identityCheck::unreachable);
        histories.reset(peer);
        exchange.disconnected(peer);
        peers.lost(peer);
    }

    public void countReceived(long bytes) {
        received += bytes;
    }

    public void tick() {
        if (!time.steady().isBefore(nextHello)) {
            var limits = settings.limits();
            nextHello = time.steady().plus(limits.helloEvery());
            nextReport = time.steady().plus(sites.interval());
            uplinks.check(this::endExchange);
            noteCorrection();
            greetAll();
            relayed.ask();
            forwarded.send();
            stored.greeted();
            visits.tick();
        }
        sites.tellOverdue();
    }

    private void noteCorrection() {
        var ahead = Duration.between(time.steady(), time.ofDay());
        if (dayAhead != null && peers.servesEdges() && MachineClocks.isFar(ahead.minus(dayAhead))) {
            uplinks.timeCorrected();
        }
        dayAhead = ahead;
    }

    /// Greets every replica that may need a message: connected ones, those that have sent a
    /// message, and the configured ones and members that the link may reach.
    public void greetAll() {
        var names = peers.nodesInTouch();
        var members = dialledMembers();
        names.addAll(members.neighbours());
        if (!peers.isEdge() || !uplinks.isAnyInUse()) {
            names.addAll(settings.peers());
            names.addAll(members.hubs());
        }
        names.remove(self.name());
        var round = new Round();
        names.stream().filter(name -> !maySkip(name, round)).forEach(name -> greet(name, round));
    }

    /// The names of the members that this replica may dial, including leaving ones.
    ///
    /// @param neighbours the edges at the site of this edge
    private record Dialled(Membership of, List<String> hubs, List<String> neighbours) {}

    private Dialled dialledMembers() {
        var membership = data.published().membership();
        if (dialled.of() != membership) {
            dialled = new Dialled(membership, new ArrayList<>(), new ArrayList<>());
            for (var member : membership.members()) {
                if (!membership.isEdge(member)) {
                    dialled.hubs().add(member.name());
                } else if (settings.role().sharesSiteWith(membership.role(member).stated())) {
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
            return peers.isEdge(peer) ? forEdges() : forHubs();
        }

        private ReportState forHubs() {
            if (forHubs == null) {
                forHubs =
                        new ReportState(
                                data.published().clock(),
                                clocks.floor(),
                                peers.heard(),
                                contactReports.contacts().map(Stability.Contacts::given));
            }
            return forHubs;
        }

        /// A hub leaves out its other edges and its bound for them. Otherwise each visit would
        /// cause a report to all edges.
        private ReportState forEdges() {
            if (forEdges == null) {
                var whole = forHubs();
                var isEdge = peers.isEdge();
                var hears = new TreeSet<>(whole.hears());
                hears.removeIf(it -> !isEdge && !peers.counts(it));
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

    public void greet(String peer) {
        greet(peer, new Round());
    }

    private void greet(String peer, Round round) {
        var channel = sites.channelTo(peer);
        if (channel == null || !channel.hasBase()) {
            introductions.introduce(peer);
        }
        reportTo(peer, round, true);
        uplinks.greeted(peer);
    }

    /// Reports without the usual pause, because this replica is about to stop.
    public void reportToAll() {
        exchange.slices().revealAll();
        reportTo(peers.connected());
    }

    void reportTo(Collection<String> names) {
        var round = new Round();
        names.forEach(peer -> reportTo(peer, round, false));
    }

    private void reportTo(String peer, Round round, boolean greets) {
        var channel = sites.channelTo(peer);
        if (channel != null) {
            sites.send(channel, round.stateFor(channel.peer), greets);
        } else if (hasData()) {
            output.send(peer, report(peer));
        }
    }

    /// Whether this replica has data. Without data it sends no report, or its peers would send
    /// their whole history: it fetches a state instead.
    public boolean hasData() {
        return data.cluster() != 0 && !data.published().clock().isEmpty();
    }

    private PeerMessage.Delivered report(String peer) {
        return new PeerMessage.Delivered(
                clocks.abridged(data.published().clock(), peer),
                clocks.abridged(clocks.floor(), peer),
                clocks.abridged(knowledge.stable(), peer),
                data.published().time(),
                peers.heard());
    }

    /// Counts this replica's own report for stability, like that of any other member. Contacts take
    /// time to gather, and remain valid for their moment, so they are not gathered each time.
    public void countOwn() {
        var view = data.published();
        var contacts = Optional.<Stability.Contacts>empty();
        if (!time.steady().isBefore(nextContacts)) {
            nextContacts = time.steady().plus(settings.limits().reportEvery());
            contacts = contactReports.contacts();
        }
        knowledge.report(
                self,
                new Stability.Report(view.clock(), clocks.floor(), view.time(), contacts),
                data.delivered());
        adopted.step();
    }

    // --- while members are absent

    /// See [ContactReports#mayGive].
    public boolean mayGive(ReplicaId replica) {
        return contactReports.mayGive(replica);
    }

    public void received(ReplicaId from, PeerMessage.Contacts contacts) {
        if (history.believes(from, contacts.clock())) {
            contactReports.received(from, contacts);
        }
    }

    // --- reports of the clock

    /// True if the next report to all peers is not the same as the last one.
    public boolean hasNews() {
        return !data.published().clock().equals(reported)
                || !knowledge.stable().equals(reportedStable)
                || !data.published().time().equals(reportedTime);
    }

    /// Whether [#reportIfDue] would send a report.
    public boolean isDue() {
        var much =
                received >= Math.min(MUCH, settings.limits().windowBytes() / 4)
                        || omitted.isPresent() && data.published().clock().covers(omitted.get());
        return (much || !time.steady().isBefore(nextReport)) && hasNews() && hasData();
    }

    /// Reports to all peers if the clock has changed, and the interval is over or much has arrived.
    public void reportIfDue() {
        if (isDue()) {
            nextReport = time.steady().plus(sites.interval());
            reported = data.published().clock();
            omitted =
                    (received >= MUCH ? Optional.of(data.delivered()) : omitted)
                            .filter(clock -> !reported.covers(clock));
            received = 0;
            reportedStable = knowledge.stable();
            reportedTime = data.published().time();
            var contacts = contactReports.contacts();
            var round = new Round();
            var partners = sites.partners();
            for (var peer : exchange.peers()) {
                var name = peer.replica().name();
                if (!peer.connected() && peers.isEdge()) {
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
                output.send(name, report(name));
                contacts.filter(told ->
                                told.heard().contains(peer.replica())
                                        && data.membership().contains(peer.replica()))
                        .map(told -> contactReports.contacts(name, told, HybridTime.ZERO, false))
                        .ifPresent(message -> output.send(name, message));
            }
        }
        reportTo(sites.rerouted());
        if (!time.steady().isBefore(nextLook)) {
            nextLook = time.steady().plus(LOOK_EVERY);
            exchange.feeds().forEachReporting(contactReports::mayGive);
        }
    }

    /// Handles a report of changes like the messages that it stands for.
    ///
    /// @param handler takes these messages, except the [PeerMessage.Delivered]
    /// @return that one, if the report could be read
    public Optional<PeerMessage.Delivered> received(
            ReplicaId from, PeerMessage.Report report, Consumer<PeerMessage> handler) {
        var channel = sites.channel(from);
        var hadBase = channel.hasBase();
        var forwarded = channel.peerForwards();
        var content = channel.read(report);
        if (channel.hasBase()) {
            content.ifPresent(it -> exchange.bounds().issued(from, it.state().clock().get(from)));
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
                            data.membership().role(from).stated()));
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
        if (state.given().isPresent() && state.hears().contains(self)) {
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
    public void received(
            ReplicaId from, PeerMessage.Delivered abridged, Optional<Routing> routing) {
        var membership = data.membership();
        var report =
                new PeerMessage.Delivered(
                        membership.completed(abridged.clock()),
                        membership.completed(abridged.floor()),
                        membership.completed(abridged.stable()),
                        abridged.time(),
                        abridged.hears());
        if (data.published().membership().cutOff(report.clock()).isPresent()
                || data.isCutOff(report.clock())) {
            admissions.tellForgotten(
                    from); // the member that let it in was cut off, unknown to all others
            return;
        }
        if (!peers.reaches(from)) {
            exchange.routes().reviewSoon();
        }
        peers.reported(from, report.hears());
        history.meet(from, report.clock());
        exchange.bounds().reached(from, report.time());
        exchange.feeds().acknowledged(from, report.clock(), routing);
        exchange.slices().acknowledged(from);
        if (routing.isEmpty()) {
            uplinks.greetSoon(from.name());
        }
        if (data.membership().contains(from) && history.believes(from, report.clock())) {
            knowledge.report(
                    from,
                    new Stability.Report(report.clock(), report.floor(), report.time()),
                    data.delivered());
        }
    }

    // --- reports that others pass on, and those on disk

    public void received(ReplicaId from, PeerMessage.AskToRelay ask) {
        relayed.answer(from, ask);
    }

    public void received(ReplicaId from, PeerMessage.Relayed reports) {
        relayed.received(from, reports);
    }

    public void received(ReplicaId from, PeerMessage.EdgeReports ofEdges) {
        // Without a confirmation the hub sends them again.
        if (ofEdges.reports().values().stream()
                .allMatch(it -> history.believes(from, it.clock()))) {
            relayed.count(from, forwarded.news(ofEdges));
            forwarded.received(from, ofEdges);
        }
    }

    public void received(ReplicaId from, PeerMessage.HasEdgeReports has) {
        forwarded.received(from, has);
    }

    public void restore(NavigableMap<ReplicaId, Stability.Report> reports) {
        stored.restore(reports);
    }

    public void store() {
        stored.store();
    }

    /// See [SiteReports#followMembers].
    public void followMembers() {
        sites.followMembers();
    }

    /// See [RelayedReports#peers].
    public List<PeerState> peerStates() {
        return relayed.peers();
    }

    public EdgeStatus edgeStatus() {
        return visits.status();
    }

    public long unsentUpdates() {
        return visits.unsentUpdates();
    }
}
