package io.minidote.server;

import io.minidote.broadcast.EdgeMessages;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.server.clients.Acknowledgements;
import io.minidote.server.data.Contents;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.duties.RightsHandler;
import io.minidote.server.duties.TimeHandler;
import io.minidote.server.exchange.Exchange;
import io.minidote.server.failover.FailoverHandler;
import io.minidote.server.intake.MergeHandler;
import io.minidote.server.intake.RemoteApplier;
import io.minidote.server.intake.StateRequests;
import io.minidote.server.integrity.ComparisonHandler;
import io.minidote.server.integrity.FaultHandler;
import io.minidote.server.integrity.IdentityHandler;
import io.minidote.server.integrity.OwnHistory;
import io.minidote.server.members.JoinDecision;
import io.minidote.server.members.Members;
import io.minidote.server.peers.Greeted;
import io.minidote.server.peers.Peers;
import io.minidote.server.reports.PeerReports;
import io.minidote.server.reports.PromptReports;
import io.minidote.strong.StrongHandler;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/// Decides whether the message of a peer counts, records its sender, and hands it to its handler.
final class MessageRouter {

    /// Maximum replicas of other clusters that are remembered.
    private static final int MOST_STRANGERS = 64;

    private final ReplicaId self;
    private final Peers peers;
    private final Contents data;
    private final Exchange exchange;
    private final ReplicaOutput output;
    private final OwnHistory history;
    private final Members members;
    private final PeerReports peerReports;
    private final PromptReports promptReports;
    private final RemoteApplier remoteApplier;
    private final MergeHandler mergeHandler;
    private final StateRequests stateRequests;
    private final FaultHandler faultHandler;
    private final IdentityHandler identityHandler;
    private final ComparisonHandler comparisonHandler;
    private final RightsHandler rightsHandler;
    private final TimeHandler timeHandler;
    private final StrongHandler strongHandler;
    private final FailoverHandler failover;
    private final Acknowledgements acknowledgements;

    /// Replicas of other clusters that have sent messages, in words; at most [#MOST_STRANGERS] are
    /// remembered.
    private final SortedSet<String> strangers = new TreeSet<>();

    MessageRouter(
            ReplicaId self,
            Peers peers,
            Contents data,
            Exchange exchange,
            ReplicaOutput output,
            OwnHistory history,
            Members members,
            PeerReports peerReports,
            PromptReports promptReports,
            RemoteApplier remoteApplier,
            MergeHandler mergeHandler,
            StateRequests stateRequests,
            FaultHandler faultHandler,
            IdentityHandler identityHandler,
            ComparisonHandler comparisonHandler,
            RightsHandler rightsHandler,
            TimeHandler timeHandler,
            StrongHandler strongHandler,
            FailoverHandler failover,
            Acknowledgements acknowledgements) {
        this.self = self;
        this.peers = peers;
        this.data = data;
        this.exchange = exchange;
        this.output = output;
        this.history = history;
        this.members = members;
        this.peerReports = peerReports;
        this.promptReports = promptReports;
        this.remoteApplier = remoteApplier;
        this.mergeHandler = mergeHandler;
        this.stateRequests = stateRequests;
        this.faultHandler = faultHandler;
        this.identityHandler = identityHandler;
        this.comparisonHandler = comparisonHandler;
        this.rightsHandler = rightsHandler;
        this.timeHandler = timeHandler;
        this.strongHandler = strongHandler;
        this.failover = failover;
        this.acknowledgements = acknowledgements;
    }

    void receive(Envelope envelope) {
        var from = envelope.from();
        if (from.name().equals(self.name())) {
            return; // an echo, or a late message of an earlier replica of this name
        }
        if (faultHandler.refuses(from.name())) {
            return;
        }
        var stranger = JoinDecision.stranger(envelope, data.cluster());
        if (stranger.isPresent()) {
            if (strangers.size() < MOST_STRANGERS && strangers.add(stranger.get())) {
                output.note(stranger.get() + ": its messages are ignored");
            }
            return;
        }
        if (peers.servesEdges() && isBeyondRole(from, envelope.message())) {
            return;
        }
        if (envelope.message() instanceof PeerMessage.Compare(var message)) {
            // It does not count as a sign of life, so comparisons have no effect on replication.
            exchange.slices().asked(from, data.published().clock());
            comparisonHandler.received(from, message);
            return;
        }
        peers.heard(from);
        if (envelope.message() instanceof PeerMessage.YouAreForgotten(var told, var remaining)) {
            if (told.equals(self)) {
                members.forgottenBy(envelope, remaining);
            }
        } else if (envelope.message() instanceof PeerMessage.Removal removal) {
            members.received(from, removal);
        } else if (data.membership().isForgotten(from)) {
            members.receivedOfForgotten(from, envelope.message());
        } else if (envelope.message() instanceof PeerMessage.Sites(var sites)) {
            members.toldSites(sites);
        } else if (envelope.message() instanceof PeerMessage.Hello hello) {
            greeted(new Greeted(from, envelope.cluster(), hello));
            failover.received(from, hello);
        } else if (envelope.cluster() != 0 && envelope.cluster() == data.cluster()) {
            exchange.feeds().heard(peers.exchanged(from));
            peers.answered(from);
            receive(from, envelope.message());
            failover.received(from, envelope.message());
        }
    }

    private boolean isBeyondRole(ReplicaId from, PeerMessage message) {
        return peers.isOrWasEdge(from)
                && !EdgeMessages.passes(message, data.membership().isScoped(from));
    }

    private void greeted(Greeted greeting) {
        var from = greeting.from();
        var isNews = peers.greeted(greeting);
        members.greeted(greeting, isNews);
        if (greeting.cluster() != 0 && greeting.cluster() == data.cluster()) {
            exchange.feeds().heard(peers.exchanged(from));
            history.greeted(from, greeting.hello().clock());
        }
        if (isNews) {
            peerReports.greet(from.name());
        }
        peers.answered(from);
    }

    private void receive(ReplicaId from, PeerMessage message) {
        switch (message) {
            case PeerMessage.AskForClock _ ->
                    exchange.slices().asked(from, data.published().clock());
            case PeerMessage.Hello _,
                    PeerMessage.Sites _,
                    PeerMessage.Compare _,
                    PeerMessage.OfFailover _ -> {}
            case PeerMessage.Accepts accepts -> members.received(from, accepts);
            case PeerMessage.AskToJoin(var brings, var role) -> {
                members.askedToJoin(from, brings, role);
                stateRequests.retry(from);
            }
            case PeerMessage.Updates updates -> remoteApplier.updates(from, updates);
            case PeerMessage.Brief brief -> remoteApplier.brief(from, brief);
            case PeerMessage.Slice slice -> remoteApplier.slice(from, slice);
            case PeerMessage.AskForSlice(var clock) -> exchange.slices().asked(from, clock);
            case PeerMessage.OfWeight weight -> remoteApplier.overdraft.received(from, weight);
            case PeerMessage.Delivered report -> {
                peerReports.received(from, report, Optional.empty());
                acknowledgements.answerReady();
            }
            case PeerMessage.Report report -> {
                peerReports
                        .received(
                                from, report, it -> receive(new Envelope(from, data.cluster(), it)))
                        .ifPresent(delivered -> failover.received(from, delivered));
                acknowledgements.answerReady();
            }
            case PeerMessage.Overdue(var holder, var events) ->
                    exchange.feeds().learnt(holder, events);
            case PeerMessage.AskToRelay ask -> peerReports.received(from, ask);
            case PeerMessage.Relayed reports -> peerReports.received(from, reports);
            case PeerMessage.EdgeReports ofEdges -> peerReports.received(from, ofEdges);
            case PeerMessage.HasEdgeReports has -> peerReports.received(from, has);
            case PeerMessage.AskForReport(var clock) -> promptReports.received(from, clock);
            case PeerMessage.Contacts contacts -> {
                peerReports.received(from, contacts);
                stateRequests.retry(from);
            }
            case PeerMessage.Strong strong -> strongHandler.received(from, strong);
            case PeerMessage.Pull pull -> exchange.feeds().pulled(from, pull);
            case PeerMessage.Probe probe -> remoteApplier.probed(from, probe);
            case PeerMessage.Taken(var events) -> {
                exchange.feeds().takenBy(from, events);
                exchange.slices().takenBy(from, events);
            }
            case PeerMessage.Echo(var number) -> exchange.transit().echoed(from.name(), number);
            case PeerMessage.Pruned pruned -> {
                mergeHandler.pruned(from, pruned);
                identityHandler.pruned(from, pruned);
            }
            case PeerMessage.State chunk -> exchange.fetcher().received(from, chunk);
            case PeerMessage.OfTransfer report -> exchange.fetcher().received(from, report);
            case PeerMessage.OfPause turn -> mergeHandler.received(from, turn);
            case PeerMessage.AskForState ask -> stateRequests.asked(from, ask);
            case PeerMessage.AskForRights question -> rightsHandler.asked(from, question);
            case PeerMessage.RunsKnown known -> identityHandler.compare(from, known);
            case PeerMessage.LastRuns runs -> faultHandler.received(from, runs);
            case PeerMessage.Diverged claim -> identityHandler.diverged(from, claim);
            case PeerMessage.Chains report -> faultHandler.received(from, report);
            case PeerMessage.Accused() -> faultHandler.accused(from);
            case PeerMessage.TimeOfDay theirs -> timeHandler.received(from, theirs);
            case PeerMessage.YouAreForgotten _, PeerMessage.Removal _ -> {}
            // The node handles these: no data depends on them.
            case PeerMessage.Subscribers _,
                    PeerMessage.Consensus _,
                    PeerMessage.Near _,
                    PeerMessage.AskForSubscribers _,
                    PeerMessage.Health _,
                    PeerMessage.EdgeResources _,
                    PeerMessage.AskForCapacity _,
                    PeerMessage.Capacity _ -> {}
            case PeerMessage.Refused(var why) -> members.refused(why);
        }
    }
}
