package io.minidote.server;

import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.server.clients.AcceptedRequests;
import io.minidote.server.clients.Acknowledgements;
import io.minidote.server.clients.ClientRequests;
import io.minidote.server.data.Data;
import io.minidote.server.data.ExpiryCollector;
import io.minidote.server.data.KeyPrefetch;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.data.Resources;
import io.minidote.server.data.WriteCopies;
import io.minidote.server.data.Writer;
import io.minidote.server.duties.RightsHandler;
import io.minidote.server.duties.TimeHandler;
import io.minidote.server.exchange.Exchange;
import io.minidote.server.exchange.PushPause;
import io.minidote.server.failover.FailoverHandler;
import io.minidote.server.intake.MergeHandler;
import io.minidote.server.integrity.ComparisonHandler;
import io.minidote.server.integrity.FaultHandler;
import io.minidote.server.integrity.IdentityCheck;
import io.minidote.server.integrity.IdentityHandler;
import io.minidote.server.integrity.RunAnnouncement;
import io.minidote.server.integrity.RunCleanup;
import io.minidote.server.knowledge.Knowledge;
import io.minidote.server.members.Members;
import io.minidote.server.peers.Peers;
import io.minidote.server.reports.PeerReports;
import io.minidote.server.time.Time;
import io.minidote.strong.StrongHandler;
import io.minidote.watch.Watches;
import java.time.Duration;

/// Hands each input of a replica to its handler, and each tick to all that wait for a time.
final class InputRouter {

    private final Peers peers;
    private final Time time;
    private final Knowledge knowledge;
    private final Data data;
    private final Exchange exchange;
    private final Members members;
    private final Resources resources;
    private final Watches watches;
    private final IdentityCheck identityCheck;
    private final ReplicaOutput output;
    private final WriteCopies copies;
    private final Writer writer;
    private final KeyPrefetch prefetch;
    private final ExpiryCollector expiryCollector;
    private final RightsHandler rightsHandler;
    private final TimeHandler timeHandler;
    private final FaultHandler faultHandler;
    private final IdentityHandler identityHandler;
    private final RunAnnouncement runAnnouncement;
    private final RunCleanup runCleanup;
    private final ComparisonHandler comparisonHandler;
    private final StrongHandler strongHandler;
    private final FailoverHandler failover;
    private final ClientRequests clientRequests;
    private final AcceptedRequests accepted;
    private final Acknowledgements acknowledgements;
    private final PeerReports peerReports;
    private final MergeHandler mergeHandler;
    private final MessageRouter messages;
    private final StatusSources statusSources;
    private final PushPause pushPause;

    InputRouter(
            Peers peers,
            Time time,
            Knowledge knowledge,
            Data data,
            Exchange exchange,
            Members members,
            Resources resources,
            Watches watches,
            IdentityCheck identityCheck,
            ReplicaOutput output,
            WriteCopies copies,
            Writer writer,
            KeyPrefetch prefetch,
            ExpiryCollector expiryCollector,
            RightsHandler rightsHandler,
            TimeHandler timeHandler,
            FaultHandler faultHandler,
            IdentityHandler identityHandler,
            RunAnnouncement runAnnouncement,
            RunCleanup runCleanup,
            ComparisonHandler comparisonHandler,
            StrongHandler strongHandler,
            FailoverHandler failover,
            ClientRequests clientRequests,
            AcceptedRequests accepted,
            Acknowledgements acknowledgements,
            PeerReports peerReports,
            MergeHandler mergeHandler,
            MessageRouter messages,
            StatusSources statusSources,
            PushPause pushPause) {
        this.peers = peers;
        this.time = time;
        this.knowledge = knowledge;
        this.data = data;
        this.exchange = exchange;
        this.members = members;
        this.resources = resources;
        this.watches = watches;
        this.identityCheck = identityCheck;
        this.output = output;
        this.copies = copies;
        this.writer = writer;
        this.prefetch = prefetch;
        this.expiryCollector = expiryCollector;
        this.rightsHandler = rightsHandler;
        this.timeHandler = timeHandler;
        this.faultHandler = faultHandler;
        this.identityHandler = identityHandler;
        this.runAnnouncement = runAnnouncement;
        this.runCleanup = runCleanup;
        this.comparisonHandler = comparisonHandler;
        this.strongHandler = strongHandler;
        this.failover = failover;
        this.clientRequests = clientRequests;
        this.accepted = accepted;
        this.acknowledgements = acknowledgements;
        this.peerReports = peerReports;
        this.mergeHandler = mergeHandler;
        this.messages = messages;
        this.statusSources = statusSources;
        this.pushPause = pushPause;
    }

    void handle(Input input) {
        if (!(input instanceof Input.Update || input instanceof Input.Updates)) {
            writer.endShared();
        }
        switch (input) {
            case Input.Tick tick -> tick(tick);
            case Input.Slept(var length) -> time.slept(length);
            case Input.Update update -> clientRequests.update(update);
            case Input.Updates updates -> {
                prefetch.fetch(updates.batch());
                clientRequests.update(updates);
            }
            case Input.Strong strong -> clientRequests.update(strong);
            case Input.OfGroup ofGroup -> strongHandler.handle(ofGroup);
            case Input.GiveUp(var id) -> clientRequests.giveUp(id);
            case Input.Await await -> clientRequests.await(await);
            case Input.Open begin -> clientRequests.begin(begin);
            case Input.Commit commit -> clientRequests.commit(commit);
            case Input.Abort abort -> clientRequests.abort(abort);
            case Input.Watch watch -> clientRequests.await(watch);
            case Input.Unwatch(var watch) -> watches.remove(watch);
            case Input.Notify(var wanted) -> data.reportChanges(wanted);
            case Input.Pace(var pause, var exempt) -> pushPause.set(pause, exempt);
            case Input.ShortOfMemory(var isShort) -> {
                resources.shortOfMemory(isShort);
                exchange.feeds().saveMemory(isShort);
            }
            case Input.Acknowledge request -> acknowledgements.add(request);
            case Input.RequireCopies(var rule) -> copies.configure(rule);
            case Input.Inspect(var id) ->
                    output.reply(id, new Response.Inspected(statusSources.status()));
            case Input.Connected(var peer) -> {
                peerReports.connected(peer);
                failover.connected();
                comparisonHandler.connected(peer);
                strongHandler.lost(peer);
            }
            case Input.Disconnected(var peer) -> {
                peerReports.disconnected(peer);
                failover.disconnected();
                expiryCollector.beginSpan();
            }
            case Input.Lost(var peer) -> {
                exchange.transit().lost(peer);
                strongHandler.lost(peer);
            }
            case Input.Interrupted(var peer) -> exchange.feeds().interrupted(peer);
            case Input.Arriving(var peer) -> exchange.transit().arriving(peer);
            case Input.Received(var envelope) -> messages.receive(envelope);
            case Input.Persisted(var appends) -> data.persisted(appends);
            case Input.Room room -> room(room);
            case Input.Drain drain -> {
                peerReports.reportToAll();
                peerReports.store();
                timeHandler.storeFloor(Duration.ZERO);
                failover.stop(drain, accepted.beginDrain());
            }
            case Input.Settle(var id) -> accepted.settle(id);
            case Input.ClientsHeld(var deadline) -> mergeHandler.clientsHeld(deadline);
            case Input.OfFailover other -> failover.handle(other);
            case Input.OfReturn other -> members.handle(other);
            case Input.OfFaults other -> faultHandler.handle(other);
            case Input.CheckIdentity(var atMost) -> identityHandler.begin(atMost);
            case Input.NameInUse(var isInUse) -> identityCheck.nameInUse(isInUse);
            case Input.Fetched(var fetch, var frames, var wholeFrom) ->
                    exchange.feeds().fetched(fetch, frames, wholeFrom);
            case Input.OfTransfer result -> mergeHandler.handle(result);
            case Input.Drafted(var slice) -> mergeHandler.drafted(slice);
            case Input.MergedInPlace merged -> mergeHandler.merged(merged);
            case Input.NotMerged failed -> mergeHandler.notMerged(failed);
            case Input.Capture() -> data.wantSnapshot();
            case Input.FoundCluster() -> members.declareAlone();
            case Input.Forget forget -> members.forget(forget);
            case Input.Leave(var id, var deadline) -> members.leave(id, deadline);
            case Input.Rebuild request -> members.rebuild(request, comparisonHandler::donors);
            case Input.ReportsFound(var reports) -> peerReports.restore(reports);
            case Input.TimeFloorFound(var floor) -> timeHandler.floorFound(floor);
            case Input.WantLevelHold(var holds) -> members.wantHold(holds);
            case Input.ChangeLevelHold(var id, var holds) ->
                    output.reply(
                            id,
                            members.changeHold(holds)
                                    .orElseGet(
                                            () -> new Response.Inspected(statusSources.status())));
            case Input.Rejoin(var id) -> members.rejoin(id);
            case Input.Grant grant ->
                    output.reply(
                            grant.id(),
                            members.grant(grant)
                                    .orElseGet(
                                            () -> new Response.Inspected(statusSources.status())));
            case Input.Verify(var id) -> comparisonHandler.verify(id);
            case Input.Compare(var settings) -> comparisonHandler.configure(settings);
            case Input.Hashed(var result) -> comparisonHandler.hashed(result);
            case Input.Reissue request -> members.reissue(request);
        }
    }

    private void room(Input.Room room) {
        data.room(room.bytes(), room.reserve());
        writer.parts.room(room.growth());
        writer.roomQueue.resume();
    }

    /// Moves the times, and nothing else.
    void pass(Input.Tick tick) {
        time.pass(tick, data, peers);
        exchange.transit().tick(time.steady());
        knowledge.ignoreTimesAfter(time.horizon());
        data.tick();
    }

    private void tick(Input.Tick tick) {
        pass(tick);
        identityCheck.tick(time.steady());
        writer.perform(runAnnouncement); // before any duty issues an event of this run
        if (peers.pass(time.steady())) {
            failover.paused();
        }
        copies.tick();
        clientRequests.tick();
        acknowledgements.answerReady();
        exchange.tick(peerReports.hasData());
        peerReports.tick();
        faultHandler.tick();
        members.tick();
        identityHandler.tick();
        writer.perform(runCleanup);
        mergeHandler.tick();
        expiryCollector.tick();
        writer.evictor.tick();
        writer.perform(writer.parts);
        rightsHandler.tick();
    }
}
