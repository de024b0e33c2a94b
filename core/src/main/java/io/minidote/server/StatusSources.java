package io.minidote.server;

import io.minidote.clock.ReplicaId;
import io.minidote.replica.Settings;
import io.minidote.replica.Status;
import io.minidote.server.clients.Acknowledgements;
import io.minidote.server.clients.ClientRequests;
import io.minidote.server.data.Data;
import io.minidote.server.data.ExpiryCollector;
import io.minidote.server.data.Inbox;
import io.minidote.server.data.WriteCopies;
import io.minidote.server.data.Writer;
import io.minidote.server.exchange.Exchange;
import io.minidote.server.failover.FailoverHandler;
import io.minidote.server.intake.MergeHandler;
import io.minidote.server.intake.RemoteApplier;
import io.minidote.server.integrity.ComparisonHandler;
import io.minidote.server.integrity.FaultHandler;
import io.minidote.server.knowledge.Known;
import io.minidote.server.life.LifeState;
import io.minidote.server.members.Members;
import io.minidote.server.reports.PeerReports;
import io.minidote.server.time.Times;
import io.minidote.strong.StrongHandler;
import io.minidote.watch.Watches;

/// Gathers the [Status] of a replica from its parts.
final class StatusSources {

    private final ReplicaId self;
    private final Settings settings;
    private final LifeState life;
    private final Times time;
    private final Known knowledge;
    private final Data data;
    private final Exchange exchange;
    private final Inbox inbox;
    private final WriteCopies copies;
    private final Watches watches;
    private final Members members;
    private final PeerReports peerReports;
    private final RemoteApplier remoteApplier;
    private final MergeHandler mergeHandler;
    private final FaultHandler faultHandler;
    private final ComparisonHandler comparisonHandler;
    private final Writer writer;
    private final ExpiryCollector expiryCollector;
    private final StrongHandler strongHandler;
    private final FailoverHandler failover;
    private final ClientRequests clientRequests;
    private final Acknowledgements acknowledgements;

    StatusSources(
            ReplicaId self,
            Settings settings,
            LifeState life,
            Times time,
            Known knowledge,
            Data data,
            Exchange exchange,
            Inbox inbox,
            WriteCopies copies,
            Watches watches,
            Members members,
            PeerReports peerReports,
            RemoteApplier remoteApplier,
            MergeHandler mergeHandler,
            FaultHandler faultHandler,
            ComparisonHandler comparisonHandler,
            Writer writer,
            ExpiryCollector expiryCollector,
            StrongHandler strongHandler,
            FailoverHandler failover,
            ClientRequests clientRequests,
            Acknowledgements acknowledgements) {
        this.self = self;
        this.settings = settings;
        this.life = life;
        this.time = time;
        this.knowledge = knowledge;
        this.data = data;
        this.exchange = exchange;
        this.inbox = inbox;
        this.copies = copies;
        this.watches = watches;
        this.members = members;
        this.peerReports = peerReports;
        this.remoteApplier = remoteApplier;
        this.mergeHandler = mergeHandler;
        this.faultHandler = faultHandler;
        this.comparisonHandler = comparisonHandler;
        this.writer = writer;
        this.expiryCollector = expiryCollector;
        this.strongHandler = strongHandler;
        this.failover = failover;
        this.clientRequests = clientRequests;
        this.acknowledgements = acknowledgements;
    }

    Status status() {
        var membership = data.membership();
        return new Status(
                self,
                data.cluster(),
                life.phase(),
                failover.progress(),
                membership,
                data.upgrade(),
                members.status(),
                data.delivered(),
                data.published().clock(),
                knowledge.stable(),
                time.last(),
                peerReports.peerStates(),
                exchange.routes().sources(membership.remaining()),
                exchange.feeds().relays(),
                inbox.waiting(),
                inbox.waitingBytes(),
                clientRequests.waiting() + acknowledgements.waiting(),
                clientRequests.open(),
                data.answers().size(),
                watches.size(),
                data.appended(),
                time.notFollowed(),
                time.compare(self),
                expiryCollector.removedKeys(),
                remoteApplier.dropped(),
                remoteApplier.malformed(),
                faultHandler.status(),
                new Status.Memory(
                        data.weight(),
                        settings.memory().max(),
                        settings.memory().reserve(),
                        writer.outOfMemory(),
                        remoteApplier.droppedForMemory(),
                        mergeHandler.lacksMemory(),
                        settings.eviction().policy(),
                        settings.eviction().evicted(),
                        writer.evictor.ofPeers()),
                exchange.status(),
                comparisonHandler.status(),
                data.lost(),
                copies.status(),
                strongHandler.status(),
                peerReports.edgeStatus());
    }
}
