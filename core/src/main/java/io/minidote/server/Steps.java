package io.minidote.server;

import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.replica.StepLimit;
import io.minidote.server.clients.AcceptedRequests;
import io.minidote.server.clients.Acknowledgements;
import io.minidote.server.clients.ClientRequests;
import io.minidote.server.data.Data;
import io.minidote.server.data.ExpiryViews;
import io.minidote.server.data.KeyPrefetch;
import io.minidote.server.data.Resources;
import io.minidote.server.data.RightsDemand;
import io.minidote.server.data.RoomQueue.Stage;
import io.minidote.server.data.WriteCopies;
import io.minidote.server.data.Writer;
import io.minidote.server.duties.Lender;
import io.minidote.server.duties.RightsHandler;
import io.minidote.server.duties.TimeHandler;
import io.minidote.server.exchange.Exchange;
import io.minidote.server.exchange.PushPause;
import io.minidote.server.failover.FailoverHandler;
import io.minidote.server.intake.MergeHandler;
import io.minidote.server.intake.RemoteApplier;
import io.minidote.server.integrity.ComparisonHandler;
import io.minidote.server.integrity.FaultHandler;
import io.minidote.server.integrity.OwnHistory;
import io.minidote.server.integrity.RunAnnouncement;
import io.minidote.server.knowledge.Knowledge;
import io.minidote.server.life.Life;
import io.minidote.server.life.Work;
import io.minidote.server.members.Members;
import io.minidote.server.reports.PeerReports;
import io.minidote.server.reports.PromptReports;
import io.minidote.server.time.Times;
import io.minidote.strong.StrongHandler;
import java.time.Duration;
import java.util.List;

/// The order of work within a step of a replica.
final class Steps {

    /// Inputs whose keys are fetched together. More of them would leave the processor's cache
    /// before their turn.
    private static final int TOGETHER = 64;

    private final Life life;
    private final Times time;
    private final Knowledge knowledge;
    private final Data data;
    private final Exchange exchange;
    private final Members members;
    private final Resources resources;
    private final RightsDemand rightsDemand;
    private final OwnHistory history;
    private final WriteCopies copies;
    private final Writer writer;
    private final KeyPrefetch prefetch;
    private final ExpiryViews expiryViews;
    private final Lender lender;
    private final RightsHandler rightsHandler;
    private final TimeHandler timeHandler;
    private final FaultHandler faultHandler;
    private final RunAnnouncement runAnnouncement;
    private final ComparisonHandler comparisonHandler;
    private final StrongHandler strongHandler;
    private final FailoverHandler failover;
    private final ClientRequests clientRequests;
    private final AcceptedRequests accepted;
    private final Acknowledgements acknowledgements;
    private final PeerReports peerReports;
    private final PromptReports promptReports;
    private final RemoteApplier remoteApplier;
    private final MergeHandler mergeHandler;
    private final InputRouter router;
    private final PushPause pushPause;

    Steps(
            Life life,
            Times time,
            Knowledge knowledge,
            Data data,
            Exchange exchange,
            Members members,
            Resources resources,
            RightsDemand rightsDemand,
            OwnHistory history,
            WriteCopies copies,
            Writer writer,
            KeyPrefetch prefetch,
            ExpiryViews expiryViews,
            Lender lender,
            RightsHandler rightsHandler,
            TimeHandler timeHandler,
            FaultHandler faultHandler,
            RunAnnouncement runAnnouncement,
            ComparisonHandler comparisonHandler,
            StrongHandler strongHandler,
            FailoverHandler failover,
            ClientRequests clientRequests,
            AcceptedRequests accepted,
            Acknowledgements acknowledgements,
            PeerReports peerReports,
            PromptReports promptReports,
            RemoteApplier remoteApplier,
            MergeHandler mergeHandler,
            InputRouter router,
            PushPause pushPause) {
        this.life = life;
        this.time = time;
        this.knowledge = knowledge;
        this.data = data;
        this.exchange = exchange;
        this.members = members;
        this.resources = resources;
        this.rightsDemand = rightsDemand;
        this.history = history;
        this.copies = copies;
        this.writer = writer;
        this.prefetch = prefetch;
        this.expiryViews = expiryViews;
        this.lender = lender;
        this.rightsHandler = rightsHandler;
        this.timeHandler = timeHandler;
        this.faultHandler = faultHandler;
        this.runAnnouncement = runAnnouncement;
        this.comparisonHandler = comparisonHandler;
        this.strongHandler = strongHandler;
        this.failover = failover;
        this.clientRequests = clientRequests;
        this.accepted = accepted;
        this.acknowledgements = acknowledgements;
        this.peerReports = peerReports;
        this.promptReports = promptReports;
        this.remoteApplier = remoteApplier;
        this.mergeHandler = mergeHandler;
        this.router = router;
        this.pushPause = pushPause;
    }

    /// Handles the inputs that a limit admits, and returns the actions to carry out.
    ///
    /// After the inputs, the handlers run in an order in which each sees the results of those
    /// before it. So work that one input makes possible ends in the same step, with one sync.
    ///
    /// 1. The transactions of peers and of the group are delivered. They can end the waits of
    ///    clients.
    /// 2. The requests that have waited run. A move confirms its hold only after them.
    /// 3. The replica issues its own transactions: rights, steps of membership, announcements. The
    ///    shared transaction of the clients ends first, because it already has the next dots.
    ///    Removals come before joins, because a join may wait for the name of a removed member.
    /// 4. Strong calls are forwarded or proposed. A fence is answered last, because it waits for
    ///    all accepted requests.
    /// 5. [#endBatch] makes one view of all results, and [#release] lets out the actions whose data
    ///    is on disk. Nothing is issued after the view.
    List<Action> step(List<Input> inputs, StepLimit limit) {
        if (!data.hasBegun()) {
            begin(inputs);
        } else if (mergeHandler.hasHandedOver()) { // the node answers all requests
            inputs.stream().filter(Input.Persisted.class::isInstance).forEach(router::handle);
            if (data.release()) {
                data.reportPublished();
            }
            data.flush();
            return data.drain();
        } else if (onlyReleases(inputs)) {
            for (var input : inputs) {
                router.handle(input);
            }
            data.endBatch();
            release();
            return data.drain();
        }
        resources.limit(limit);
        writer.limitBatches(limit);
        for (var i = 0; i < inputs.size(); i++) {
            if (i % TOGETHER == 0) {
                prefetch.fetchEach(inputs.subList(i, Math.min(i + TOGETHER, inputs.size())));
            }
            take(inputs.get(i), i, limit);
        }
        writer.limitBatches(StepLimit.NONE);
        writer.endShared();
        remoteApplier.resumeDelivery();
        strongHandler.deliver();
        clientRequests.afterDelivery();
        clientRequests.serve();
        clientRequests.stepMove();
        writer.endShared();
        rightsHandler.askForNews();
        writer.perform(faultHandler.expulsions());
        lender.step(writer);
        members.step();
        writer.perform(timeHandler);
        strongHandler.step();
        accepted.step();
        resources.limit(StepLimit.NONE);
        endBatch();
        release();
        return data.drain();
    }

    /// Prepares the first step, after the replay.
    private void begin(List<Input> inputs) {
        inputs.stream().filter(Input.TimeFloorFound.class::isInstance).forEach(router::handle);
        for (var input : inputs) {
            if (input instanceof Input.Tick tick) {
                router.pass(tick); // the first view has the right time
            }
        }
        data.begin();
        life.begin(data.published().membership());
        var unconfirmed = data.unconfirmedExpiries();
        exchange.begin(
                peer -> history.withholdsFrom(peer) || unconfirmed.withholdsFrom(peer),
                remoteApplier::waits);
        // The first greeting has the floor that the reissue holds.
        inputs.stream().filter(Input.Reissuing.class::isInstance).forEach(router::handle);
        peerReports.followMembers();
        expiryViews.made(data.published());
    }

    /// Whether the inputs are only the log's answer to the step before. They change nothing in the
    /// working state, so there is no new view, and nothing new for the handlers.
    private boolean onlyReleases(List<Input> inputs) {
        return inputs.size() == 2
                && inputs.getFirst() instanceof Input.Persisted
                && inputs.getLast() instanceof Input.Room
                && writer.roomQueue.isEmpty();
    }

    private void take(Input input, int index, StepLimit limit) {
        var isOfClient = input instanceof Input.Request || input instanceof Input.GiveUp;
        var lacksRoom = isOfClient && !writer.roomQueue.admits(Stage.ARRIVED);
        if (!limit.admits(index, lacksRoom)) {
            return;
        }
        if (lacksRoom) {
            writer.roomQueue.add(Stage.ARRIVED, () -> takeNow(input));
        } else {
            takeNow(input);
        }
    }

    private void takeNow(Input input) {
        router.handle(input);
        writer.perform(runAnnouncement);
        clientRequests.serve();
    }

    /// Ends the step: its results are held until all of them are on disk.
    private void endBatch() {
        writer.endShared();
        peerReports.countOwn();
        data.stabilizeUnopposed();
        data.stabilize(knowledge.advance(data.delivered(), strongHandler.writers()));
        if (data.hasChanged() || expiryViews.wantsView()) {
            expiryViews.made(data.publish());
        }
        data.saveIfWanted();
        if (exchange.donor().isWanted()) {
            exchange.donate(data::saved);
        }
        if (!failover.isStopping()) { // a merge in place would end the drain, and delay the stop
            mergeHandler.advancePause(failover);
        }
        if (mergeHandler.hasHandedOver()) {
            clientRequests.endOpen(life.progress());
        }
        data.endBatch();
    }

    /// Releases the actions whose data is on disk, and what depends on the newly published view.
    private void release() {
        if (data.release()) {
            writer.afterPublish(data.published());
            if (life.follow(data.published().membership())) {
                peerReports.greetAll(); // peers may wait for this replica's progress
                members.phaseChanged();
            }
            data.reportPublished();
        }
        data.flush();
        members.afterRelease();
        copies.release();
        clientRequests.afterPublish();
        push();
        route();
        promptReports.ask(copies.awaited());
        promptReports.ask(acknowledgements.awaited());
        promptReports.askForSlices(clientRequests.awaited());
        promptReports.answer();
        strongHandler.flush();
        peerReports.reportIfDue();
        comparisonHandler.step();
        failover.step();
    }

    /// Sends persisted transactions to the peers. A report ends the pause: it is a message anyway.
    private void push() {
        if (pushPause.isOver(time.steady(), data)
                || peerReports.isDue()
                || awaitsReports()
                || strongHandler.isUrgent()) {
            if (exchange.feeds().endWithholding()) {
                pushPause.pushed(time.steady());
            }
            for (var own : data.takeSendable()) {
                exchange.feeds().persisted(own);
                pushPause.pushed(time.steady());
            }
        } else if (pushPause.exempt().isPresent()) {
            for (var own : data.takeSendable()) {
                exchange.feeds().persistedFor(pushPause.exempt().get(), own);
            }
        }
        exchange.pump();
    }

    private void route() {
        peerReports.followMembers();
        exchange.routes().forward(remoteApplier.isAccepting(), failover.isStopping());
        exchange.feeds()
                .reviewRoutes(data::taken, promptReports.isAsked() || failover.hasBarriers());
    }

    /// True if nothing is due within `soon` unless an input comes. Until then this replica need not
    /// be told the time.
    boolean isIdle(Duration soon) {
        return life.may(Work.MAINTAIN)
                && members.isIdle()
                && writer.roomQueue.isEmpty()
                && data.isIdle()
                && !remoteApplier.hasDeliverable()
                && remoteApplier.overdraft.isIdle()
                && rightsDemand.isEmpty()
                && rightsHandler.isIdle(soon)
                && exchange.isIdle()
                && !awaitsReports()
                && clientRequests.isIdle(soon)
                && expiryViews.isIdle(soon)
                && writer.evictor.isIdle()
                && strongHandler.isIdle()
                && failover.isIdle()
                && !peerReports.hasNews();
    }

    long unsentUpdates() {
        return peerReports.unsentUpdates();
    }

    /// Whether a client waits for reports of peers.
    boolean awaitsReports() {
        return acknowledgements.waiting() > 0 || !copies.awaited().isEmpty();
    }
}
