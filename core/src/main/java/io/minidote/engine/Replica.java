package io.minidote.engine;

import io.minidote.base.Decoded;
import io.minidote.base.Invariant;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Tagged;
import io.minidote.budget.Shortage;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.SharedIds;
import io.minidote.clock.VectorClock;
import io.minidote.codec.FrameCodec;
import io.minidote.engine.context.JoinDecision;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.engine.failover.FailoverHandler;
import io.minidote.engine.peers.Greeted;
import io.minidote.engine.write.RoomQueue.Stage;
import io.minidote.engine.write.Writer;
import io.minidote.execution.Parts;
import io.minidote.execution.StateAudit;
import io.minidote.life.Permits;
import io.minidote.life.Work;
import io.minidote.membership.Membership;
import io.minidote.membership.MembershipAudit;
import io.minidote.replica.Action;
import io.minidote.replica.Batch;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.replica.Settings;
import io.minidote.replica.Status;
import io.minidote.replica.StepLimit;
import io.minidote.state.LostWrites;
import io.minidote.state.Objects;
import io.minidote.state.SavedState;
import io.minidote.state.StablePoint;
import io.minidote.transaction.Transaction;
import io.minidote.watch.ViewChanges;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/// A replica as a function: [Input]s in, a list of [Action]s out.
///
/// It has no threads, files, sockets or clock. The same inputs in the same order always give the
/// same actions, so the simulator can replay a whole cluster from a seed.
///
/// This class hands each input to its handler: [ClientRequests] and the [Writer] for clients,
/// [RemoteApplier], [PeerReports] and [io.minidote.broadcast.AntiEntropy] for peers, [JoinHandler]
/// and [RemovalHandler] for changes of membership. Their actions leave through the [Outbox]: none
/// leaves before everything that it could have seen is on disk.
public final class Replica {

    /// Maximum replicas of other clusters that are remembered.
    private static final int MOST_STRANGERS = 64;

    /// The keys of a batch with up to this number of updates are fetched with those of other
    /// inputs.
    private static final int FEW = 4;

    /// Inputs whose keys are fetched together. More of them would leave the processor's cache
    /// before their turn.
    private static final int TOGETHER = 64;

    private final ReplicaContext context;
    private final Lender lender;
    private final Writer writer;
    private final ClientRequests clientRequests;
    private final AcceptedRequests accepted;
    private final RightsHandler rightsHandler;
    private final ComparisonHandler comparisonHandler;
    private final LeaveHandler leaveHandler;
    private final RemovalHandler removalHandler;
    private final FoldHandler foldHandler;
    private final AbsentEdges absentEdges;
    private final ReissueHandler reissueHandler;
    private final ReturnHandler returnHandler;
    private final FaultHandler faultHandler;
    private final PeerReports peerReports;
    private final PromptReports promptReports;
    private final UpgradeHandler upgradeHandler;
    private final JoinHandler joinHandler;
    private final StateRequests stateRequests;
    private final IdentityHandler identityHandler;
    private final TimeHandler timeHandler;
    private final RemoteApplier remoteApplier;
    private final MergeHandler mergeHandler;
    private final ExpiryCollector expiryCollector;
    private final Acknowledgements acknowledgements;
    private final StrongHandler strongHandler;
    private final FailoverHandler failover;

    private final PushPause pushPause = new PushPause();
    private boolean captureWanted;

    /// The latest stable clock that was found to be delivered. It stays so.
    private VectorClock checkedStable = VectorClock.EMPTY;

    /// Replicas of other clusters that have sent messages, in words; at most [#MOST_STRANGERS] are
    /// remembered.
    private final SortedSet<String> strangers = new TreeSet<>();

    private int replayedBatches;

    /// A replica with the state `saved`. [#replay] applies what the log has beyond it.
    public Replica(ReplicaId self, Settings settings, SavedState saved) {
        context = new ReplicaContext(SharedIds.of(self), settings, saved);
        lender = new Lender(context);
        writer = new Writer(context, lender::shareholder, this::strongPath);
        expiryCollector = new ExpiryCollector(context, writer);
        strongHandler = new StrongHandler(context, writer, expiryCollector, this::committed);
        faultHandler = new FaultHandler(context, writer);
        failover = new FailoverHandler(context);
        clientRequests = new ClientRequests(context, writer, strongHandler, failover);
        accepted = new AcceptedRequests(context, clientRequests, strongHandler, writer.roomQueue);
        rightsHandler = new RightsHandler(context, writer);
        comparisonHandler = new ComparisonHandler(context, this::status);
        leaveHandler = new LeaveHandler(context, writer, rightsHandler, strongHandler);
        removalHandler =
                new RemovalHandler(context, writer, leaveHandler, faultHandler.accusations);
        var reissueFloor = new ReissueFloor(context);
        returnHandler = new ReturnHandler(context, removalHandler.removalWait, reissueFloor);
        reissueHandler = new ReissueHandler(context, writer, writer.evictor, reissueFloor);
        peerReports =
                new PeerReports(
                        context,
                        writer,
                        clientRequests,
                        reissueFloor,
                        removalHandler,
                        faultHandler);
        absentEdges = new AbsentEdges(context, writer);
        foldHandler = new FoldHandler(context, writer);
        promptReports = new PromptReports(context, peerReports);
        upgradeHandler = new UpgradeHandler(context, writer);
        joinHandler =
                new JoinHandler(
                        context,
                        writer,
                        removalHandler,
                        peerReports,
                        upgradeHandler,
                        faultHandler.histories);
        stateRequests = new StateRequests(context, comparisonHandler, joinHandler, peerReports);
        identityHandler = new IdentityHandler(context, writer, faultHandler);
        timeHandler = new TimeHandler(context, writer);
        remoteApplier =
                new RemoteApplier(
                        context,
                        removalHandler,
                        peerReports,
                        writer.evictor,
                        expiryCollector,
                        faultHandler,
                        strongHandler,
                        lender);
        mergeHandler =
                new MergeHandler(
                        context, removalHandler, writer.evictor, faultHandler, remoteApplier);
        acknowledgements = new Acknowledgements(context);
    }

    private Writer.StrongPath strongPath() {
        return strongHandler;
    }

    private void committed(PeerMessage.Updates ofGroup) {
        remoteApplier.updates(context.self, ofGroup);
    }

    /// The list for [#restore] at the next start.
    public LostWrites.Saved lostWrites() {
        return context.lostWrites.saved(context.delivered());
    }

    /// Continues the list of lost writes of the last run, before the replay.
    public void restore(LostWrites.Saved lost) {
        context.lostWrites.restore(lost);
    }

    /// Applies the next frame of this replica's log, before the first [#step].
    ///
    /// @return its transaction, or why it is malformed
    public Decoded<Tagged<Transaction>> replay(Frame frame) {
        var decoded = FrameCodec.read(frame, context.broadcast.head(frame.first().replica()));
        if (decoded instanceof Decoded.Value<Tagged<Transaction>>(var tagged)) {
            hash(frame);
            replay(tagged);
        }
        return decoded;
    }

    /// Adds the next frame of the log to its hash chain. It may run beside [#replay(List)].
    public void hash(Frame frame) {
        context.outbox.chains.add(frame);
    }

    /// Applies frames that the caller has decoded and [hashed][#hash].
    public void replay(List<Tagged<Transaction>> batch) {
        batch.forEach(tagged -> context.state.expect(tagged.payload()));
        context.state.fetch();
        batch.forEach(this::replay);
        replayedBatches++;
        if (Integer.bitCount(replayedBatches) == 1) {
            // Large buckets are laid out outside the heap when a view is made. From then on a
            // replay changes them in place, so this is done ever more rarely.
            var _ = context.state.objects();
        }
    }

    private void replay(Tagged<Transaction> logged) {
        var tagged = Parts.assemble(context.state, logged);
        Invariant.check(
                !context.hasBegun(), "%s was replayed after the first step", tagged.first());
        context.broadcast.deliver(tagged);
        context.lostWrites.beginReplay(tagged.last());
        context.state.apply(tagged, context.changedObjects);
        context.lostWrites.endReplay();
        writer.evictor.replayed(tagged);
        context.watches.replayed(tagged, context.changedObjects.build());
        var isOwn = tagged.first().replica().equals(context.self);
        context.time.replayed(tagged.time(), isOwn);
        if (isOwn) {
            context.directDependencies.issued();
            context.ownWrites.issued(tagged);
        } else {
            context.directDependencies.delivered(tagged);
        }
        context.outbox.replayed();
        context.count(tagged.payload());
    }

    /// The stability after the latest step, for [#restore] in a later replay.
    public StablePoint stablePoint() {
        return expiryCollector.stablePoint();
    }

    /// Drops the metadata that was stable at the place which the replay has reached. A point with
    /// another clock is ignored.
    ///
    /// @param betweenSteps runs between the steps of a long sweep
    public void restore(StablePoint point, Runnable betweenSteps) {
        if (point.delivered().equals(context.delivered())) {
            context.stability.merge(point.stable());
            context.state.newNames().begin(point.delivered());
            while (context.state.stabilizeReplayed(context.stability.stable())) {
                betweenSteps.run();
            }
            expiryCollector.forgetUndone(point.group(), point.knownInGroup());
        }
    }

    /// The number of elements that all replayed and logged transactions have changed.
    public long changedElements() {
        return context.changedElements();
    }

    /// The objects after the last [#replay], for checks before the first step.
    public Objects recovered() {
        return context.state.objects();
    }

    /// The members after the last [#replay].
    public Membership recoveredMembers() {
        return context.membership();
    }

    /// Whether a needed state waits for room on the disk.
    public boolean lacksDiskForState() {
        return context.stateFetcher.isRefused(Input.FetchFailed.Cause.DISK_FULL);
    }

    /// The maximum size in the log of the transactions that wait for others.
    public long waitingBytes() {
        return context.broadcast.waitingBytes();
    }

    /// The memory of all frames of peers that wait for earlier ones, brief frames included.
    public long waitingMemory() {
        return waitingBytes() + remoteApplier.briefBytes();
    }

    public Shortage shortage() {
        return context.shortage;
    }

    /// Whether a [StepLimit] has left transactions of peers for the next step.
    public boolean hasDeliverable() {
        return remoteApplier.hasDeliverable();
    }

    /// Whether the latest step has left expired keys for the next one, which should follow at once.
    public boolean hasExpiryBacklog() {
        return expiryCollector.hasBacklog();
    }

    /// The cluster's time of day at the latest tick.
    public Instant timeOfDay() {
        return context.time.ofDay();
    }

    /// How far [#timeOfDay] is ahead of the node's timer, which gives [Input.Tick#now].
    public Duration dayAheadOfTimer() {
        return Duration.between(context.time.now(), context.time.ofDay());
    }

    /// How far the cluster's time is ahead of the machine's clock; negative if it is behind.
    public Duration correction() {
        return context.time.machines().correction();
    }

    /// Handles inputs in their order, and returns the actions to carry out, in their order.
    ///
    /// @throws UpdateFailed if the update of a peer can't be applied
    public List<Action> step(List<Input> inputs) {
        return step(inputs, StepLimit.NONE);
    }

    /// The same for the inputs that a limit admits.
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
    public List<Action> step(List<Input> inputs, StepLimit limit) {
        if (!context.hasBegun()) {
            inputs.stream().filter(Input.TimeFloorFound.class::isInstance).forEach(this::handle);
            for (var input : inputs) {
                if (input instanceof Input.Tick tick) {
                    context.pass(tick); // the first view has the right time
                }
            }
            context.begin(remoteApplier::waits);
            // The first greeting has the floor that the reissue holds.
            inputs.stream().filter(Input.Reissuing.class::isInstance).forEach(this::handle);
            peerReports.sites.followMembers();
            expiryCollector.made(context.published());
        } else if (mergeHandler.hasHandedOver()) { // the node answers all requests
            inputs.stream().filter(Input.Persisted.class::isInstance).forEach(this::handle);
            context.outbox.release();
            context.outbox.flush();
            return context.outbox.drain();
        } else if (onlyReleases(inputs)) {
            for (var input : inputs) {
                handle(input);
            }
            context.outbox.endBatch();
            release();
            return context.outbox.drain();
        }
        context.stepLimit = limit;
        writer.limitBatches(limit);
        for (var i = 0; i < inputs.size(); i++) {
            if (i % TOGETHER == 0) {
                fetchEach(inputs.subList(i, Math.min(i + TOGETHER, inputs.size())));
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
        faultHandler.expulsions.step();
        lender.step(writer);
        absentEdges.step();
        removalHandler.step();
        foldHandler.step();
        joinHandler.stepIfDue();
        upgradeHandler.announce();
        upgradeHandler.announceSite();
        timeHandler.step();
        strongHandler.step();
        accepted.step();
        context.stepLimit = StepLimit.NONE;
        endBatch();
        release();
        return context.outbox.drain();
    }

    /// Whether the inputs are only the log's answer to the step before. They change nothing in the
    /// working state, so there is no new view, and nothing new for the handlers.
    private boolean onlyReleases(List<Input> inputs) {
        return inputs.size() == 2
                && inputs.getFirst() instanceof Input.Persisted
                && inputs.getLast() instanceof Input.Room
                && writer.roomQueue.isEmpty();
    }

    /// Fetches the keys of updates that came one by one, or nearly so.
    private void fetchEach(List<Input> inputs) {
        for (var input : inputs) {
            if (input instanceof Input.Update update) {
                expect(update.intent());
            } else if (input instanceof Input.Updates updates && updates.batch().size() <= FEW) {
                expect(updates.batch());
            }
        }
        context.state.fetch();
    }

    private void expect(Batch batch) {
        for (var i = 0; i < batch.size(); i++) {
            expect(batch.intent(i));
        }
    }

    private void expect(Intent intent) {
        var key = intent.facts().firstKey();
        if (key.isPresent()) {
            context.state.expect(key.get().bucket(), key.get().key());
        }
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
        handle(input);
        identityHandler.announceRun();
        clientRequests.serve();
    }

    private void room(Input.Room room) {
        context.outbox.room(room.bytes(), room.reserve());
        writer.parts.room(room.growth());
        writer.roomQueue.resume();
    }

    private void handle(Input input) {
        if (!(input instanceof Input.Update || input instanceof Input.Updates)) {
            writer.endShared();
        }
        switch (input) {
            case Input.Tick tick -> tick(tick);
            case Input.Slept(var time) -> context.time.slept(time);
            case Input.Update update -> clientRequests.update(update);
            case Input.Updates updates -> {
                if (updates.batch().size() > FEW) {
                    expect(updates.batch());
                    context.state.fetch();
                }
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
            case Input.Unwatch(var watch) -> context.watches.remove(watch);
            case Input.Notify(var wanted) -> context.keyChangeFeed.want(wanted);
            case Input.Pace(var pause) -> pushPause.setLength(pause);
            case Input.ShortOfMemory(var isShort) -> context.saveMemory(isShort);
            case Input.Acknowledge request -> acknowledgements.add(request);
            case Input.RequireCopies(var rule) -> context.copies.configure(rule);
            case Input.Inspect(var id) -> context.reply(id, new Response.Inspected(status()));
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
                context.transit.lost(peer);
                strongHandler.lost(peer);
            }
            case Input.Interrupted(var peer) -> context.antiEntropy().interrupted(peer);
            case Input.Arriving(var peer) -> context.transit.arriving(peer);
            case Input.Received(var envelope) -> receive(envelope);
            case Input.Persisted(var appends) -> context.outbox.persisted(appends);
            case Input.Room room -> room(room);
            case Input.Drain drain -> {
                peerReports.reportToAll();
                peerReports.stored.store();
                timeHandler.storeFloor(Duration.ZERO);
                failover.stop(drain, accepted.beginDrain());
            }
            case Input.Settle(var id) -> accepted.settle(id);
            case Input.ClientsHeld(var deadline) -> mergeHandler.clientsHeld(deadline);
            case Input.OfFailover other -> failover.handle(other);
            case Input.OfReturn other -> returnHandler.handle(other);
            case Input.OfFaults other -> faultHandler.handle(other);
            case Input.CheckIdentity(var atMost) -> identityHandler.begin(atMost);
            case Input.NameInUse(var isInUse) -> context.identityCheck.nameInUse(isInUse);
            case Input.Fetched(var fetch, var frames, var wholeFrom) ->
                    context.antiEntropy().fetched(fetch, frames, wholeFrom);
            case Input.OfTransfer result -> mergeHandler.handle(result);
            case Input.Drafted(var slice) -> mergeHandler.drafted(slice);
            case Input.MergedInPlace merged -> mergeHandler.merged(merged);
            case Input.NotMerged failed -> mergeHandler.notMerged(failed);
            case Input.Capture() -> captureWanted = true;
            case Input.FoundCluster() -> context.joinDecision.declareAlone();
            case Input.Forget forget -> removalHandler.forget(forget);
            case Input.Leave(var id, var deadline) -> leaveHandler.leave(id, deadline, false);
            case Input.Rebuild request -> leaveHandler.rebuild(request, comparisonHandler.donors());
            case Input.ReportsFound(var reports) -> peerReports.stored.restore(reports);
            case Input.TimeFloorFound(var floor) -> timeHandler.floorFound(floor);
            case Input.WantLevelHold(var holds) -> upgradeHandler.wantHold(holds);
            case Input.ChangeLevelHold(var id, var holds) ->
                    context.reply(
                            id,
                            upgradeHandler
                                    .changeHold(holds)
                                    .orElseGet(() -> new Response.Inspected(status())));
            case Input.Verify(var id) -> comparisonHandler.verify(id);
            case Input.Compare(var settings) -> comparisonHandler.configure(settings);
            case Input.Hashed(var result) -> comparisonHandler.hashed(result);
            case Input.Reissue request -> reissueHandler.reissue(request);
        }
    }

    /// The work that this replica may do after the latest step.
    public Permits permits() {
        return context.life.permits();
    }

    /// Checks the invariants that are too costly for a node, between two steps. The simulator calls
    /// it. It changes nothing that a step could tell.
    public void audit() {
        if (!mergeHandler.hasHandedOver()) {
            StateAudit.check(context.state, context.delivered());
            MembershipAudit.check(context.membership(), context.delivered());
            context.broadcast.audit();
            context.stability.audit(context.delivered());
            context.antiEntropy().audit();
            context.donor.audit();
            context.stateFetcher.audit();
        }
    }

    /// The stage of its life, in words.
    public String progress() {
        return failover.progress();
    }

    /// Whether clients are served.
    public boolean serves() {
        return context.may(Work.SERVE);
    }

    /// Whether clients may read. Their updates are accepted, but may have to wait.
    public boolean isReadable() {
        return context.may(Work.OPEN_DOORS);
    }

    /// True if nothing is due within `soon` unless an input comes. Until then this replica need not
    /// be told the time.
    public boolean isIdle(Duration soon) {
        return context.may(Work.MAINTAIN)
                && context.membership().leaving().isEmpty()
                && writer.roomQueue.isEmpty()
                && context.outbox.isEmpty()
                && !hasDeliverable()
                && !context.state.awaitsSweep()
                && context.rightsDemand.isEmpty()
                && rightsHandler.isIdle(soon)
                && !context.donor.isBusy()
                && !context.stateFetcher.isBusy()
                && context.antiEntropy().isIdle()
                && !awaitsReports()
                && clientRequests.isIdle(soon)
                && expiryCollector.isIdle(soon)
                && foldHandler.isIdle()
                && writer.evictor.isIdle()
                && strongHandler.isIdle()
                && failover.isIdle()
                && returnHandler.isIdle()
                && !peerReports.hasNews();
    }

    /// The bytes of own transactions that are kept in memory for peers.
    public long tailBytes() {
        return context.antiEntropy().tailBytes();
    }

    /// The hub that this edge is connected to. It is empty at a hub.
    public Optional<ReplicaId> uplink() {
        return context.peers.uplink();
    }

    /// Whether a client waits for reports of peers.
    public boolean awaitsReports() {
        return acknowledgements.waiting() > 0 || !context.copies.awaited().isEmpty();
    }

    /// Whether any step may run a waiting request on strong keys, which may be a long script.
    public boolean hasStrongCalls() {
        return strongHandler.hasCalls();
    }

    private void tick(Input.Tick tick) {
        context.pass(tick);
        context.identityCheck.tick(context.time.steady());
        identityHandler.announceRun(); // before any duty issues an event of this run
        if (context.peers.pass(context.time.steady())) {
            failover.paused();
        }
        context.copies.tick();
        clientRequests.tick();
        acknowledgements.answerReady();
        context.donor.tick(context.time.steady());
        context.stateFetcher.tick(context.time.steady());
        var pulls = peerReports.hasData() && !context.stateFetcher.isBusy();
        context.antiEntropy().tick(context.time.steady(), context.broadcast.taken(), pulls);
        peerReports.tick();
        faultHandler.tick();
        removalHandler.removalWait.tick();
        identityHandler.tick();
        mergeHandler.tick();
        expiryCollector.tick();
        writer.evictor.tick();
        writer.parts.discardLeftOver();
        rightsHandler.tick();
    }

    private void receive(Envelope envelope) {
        var from = envelope.from();
        if (from.name().equals(context.self.name())) {
            return; // an echo, or a late message of an earlier replica of this name
        }
        if (faultHandler.expulsions.refused().contains(from.name())) {
            return;
        }
        var stranger = JoinDecision.stranger(envelope, context.cluster());
        if (stranger.isPresent()) {
            if (strangers.size() < MOST_STRANGERS && strangers.add(stranger.get())) {
                context.note(stranger.get() + ": its messages are ignored");
            }
            return;
        }
        if (envelope.message() instanceof PeerMessage.Compare(var message)) {
            // It does not count as a sign of life, so comparisons have no effect on replication.
            comparisonHandler.received(from, message);
            return;
        }
        context.peers.heard(from);
        if (envelope.message() instanceof PeerMessage.YouAreForgotten(var told, var remaining)) {
            if (told.equals(context.self)) {
                removalHandler.forgottenBy(envelope, remaining);
            }
        } else if (envelope.message() instanceof PeerMessage.Removal removal) {
            removalHandler.removalWait.answered(from, removal);
        } else if (context.membership().isForgotten(from)) {
            if (context.published().membership().isForgotten(from)) {
                envelope.message().greetsAs().ifPresent(phase -> removalHandler.hello(from, phase));
                if (envelope.message() instanceof PeerMessage.Accepts accepts) {
                    removalHandler.removalWait.asked(from, accepts);
                }
            }
        } else if (envelope.message() instanceof PeerMessage.Sites(var sites)) {
            context.joinDecision.nearDonors.told(
                    sites, context.copies.rule().site(), context.time.steady());
        } else if (envelope.message() instanceof PeerMessage.Hello hello) {
            var greeting = new Greeted(from, envelope.cluster(), hello);
            joinHandler.hello(greeting, context.peers.greeted(greeting));
            context.peers.answered(from);
            failover.received(from, hello);
        } else if (envelope.cluster() != 0 && envelope.cluster() == context.cluster()) {
            context.antiEntropy().heard(context.peers.exchanged(from));
            context.peers.answered(from);
            receive(from, envelope.message());
            failover.received(from, envelope.message());
        }
    }

    private void receive(ReplicaId from, PeerMessage message) {
        switch (message) {
            case PeerMessage.Hello _,
                    PeerMessage.Sites _,
                    PeerMessage.Compare _,
                    PeerMessage.OfFailover _ -> {}
            case PeerMessage.Accepts accepts -> upgradeHandler.accepts(from, accepts);
            case PeerMessage.AskToJoin(var brings, var role) -> {
                joinHandler.join(from, brings, role);
                stateRequests.retry(from);
            }
            case PeerMessage.Updates updates -> remoteApplier.updates(from, updates);
            case PeerMessage.Brief brief -> remoteApplier.brief(from, brief);
            case PeerMessage.Delivered report -> {
                peerReports.received(from, report, Optional.empty());
                acknowledgements.answerReady();
            }
            case PeerMessage.Report report -> {
                peerReports
                        .received(
                                from,
                                report,
                                it -> receive(new Envelope(from, context.cluster(), it)))
                        .ifPresent(delivered -> failover.received(from, delivered));
                acknowledgements.answerReady();
            }
            case PeerMessage.Overdue(var holder, var events) ->
                    context.antiEntropy().learnt(holder, events);
            case PeerMessage.AskToRelay ask -> peerReports.relayed.answer(from, ask);
            case PeerMessage.Relayed reports -> peerReports.relayed.received(from, reports);
            case PeerMessage.EdgeReports ofEdges -> {
                peerReports.relayed.count(from, peerReports.forwarded.news(ofEdges));
                peerReports.forwarded.received(from, ofEdges);
            }
            case PeerMessage.HasEdgeReports has -> peerReports.forwarded.received(from, has);
            case PeerMessage.AskForReport(var clock) -> promptReports.received(from, clock);
            case PeerMessage.Contacts contacts -> {
                peerReports.received(from, contacts);
                stateRequests.retry(from);
            }
            case PeerMessage.Strong strong -> strongHandler.received(from, strong);
            case PeerMessage.Pull pull -> context.antiEntropy().pulled(from, pull);
            case PeerMessage.Probe probe -> remoteApplier.probed(from, probe);
            case PeerMessage.Taken(var events) -> context.antiEntropy().takenBy(from, events);
            case PeerMessage.Echo(var number) -> context.transit.echoed(from.name(), number);
            case PeerMessage.Pruned pruned -> mergeHandler.pruned(from, pruned);
            case PeerMessage.State chunk -> context.stateFetcher.received(from, chunk);
            case PeerMessage.OfTransfer report -> context.stateFetcher.received(from, report);
            case PeerMessage.OfPause turn -> mergeHandler.turns.received(from, turn);
            case PeerMessage.AskForState ask -> stateRequests.asked(from, ask);
            case PeerMessage.AskForRights question -> rightsHandler.asked(from, question);
            case PeerMessage.RunsKnown known -> identityHandler.compare(from, known);
            case PeerMessage.LastRuns runs -> faultHandler.histories.received(from, runs);
            case PeerMessage.Diverged claim -> identityHandler.diverged(from, claim);
            case PeerMessage.Chains report -> faultHandler.chains.received(from, report);
            case PeerMessage.Accused() -> faultHandler.accusations.accused(from);
            case PeerMessage.TimeOfDay theirs -> timeHandler.received(from, theirs);
            case PeerMessage.YouAreForgotten _, PeerMessage.Removal _ -> {}
            // The node handles these: no data depends on them.
            case PeerMessage.Subscribers _,
                    PeerMessage.Consensus _,
                    PeerMessage.AskForSubscribers _,
                    PeerMessage.Health _,
                    PeerMessage.AskForCapacity _,
                    PeerMessage.Capacity _ -> {}
            case PeerMessage.Refused(var why) -> context.joinDecision.refused(why);
        }
    }

    /// The changes of the view that was published last.
    public ViewChanges latestChanges() {
        return context.watches.latest();
    }

    /// Ends the step: its results are held until all of them are on disk.
    private void endBatch() {
        writer.endShared();
        peerReports.countOwn();
        context.stabilizeUnopposed();
        var stable = context.stability.advance(context.delivered(), strongHandler.writers());
        if (stable != checkedStable) {
            checkedStable = stable;
            context.broadcast.stabilize(stable);
            Invariant.check(
                    context.delivered().covers(stable),
                    "%s is stable, but only %s is delivered",
                    stable,
                    context.delivered());
        }
        context.changed |=
                context.state.stabilize(stable, context.delivered(), context.time.steady());
        var ahead = context.time.ofDay().plus(context.settings.maxDrift());
        context.changed |=
                context.state.forgetAnswers(
                        context.time.hybrid().last(), ahead, context.settings.memory().max());
        if (context.changed || expiryCollector.wantsView()) {
            context.changed = false;
            var view = context.view();
            expiryCollector.made(view);
            context.outbox.hold(new Action.Publish(view));
        }
        if (captureWanted) {
            captureWanted = false;
            context.outbox.hold(new Action.Save(context.saved()));
        }
        if (context.donor.isWanted()) {
            context.donor
                    .wanting()
                    .forEach(to -> context.sentBounds().gave(to, context.delivered()));
            context.donor.begin(context.saved());
        }
        if (!failover.isStopping()) { // a merge in place would end the drain, and delay the stop
            mergeHandler.advancePause(failover);
        }
        if (mergeHandler.hasHandedOver()) {
            clientRequests.endOpen(context.progress());
        }
        context.outbox.endBatch();
    }

    /// Takes the views of all interactive transactions back, after the last step.
    public void endTransactions(String why) {
        clientRequests.endOpen(why);
    }

    /// Releases the actions whose data is on disk, and what depends on the newly published view.
    private void release() {
        if (context.outbox.release()) {
            writer.afterPublish(context.published());
            joinHandler.afterPublish();
            context.watches.published(context.published(), context.outbox::emit);
            context.keyChangeFeed.published(context.published(), context.outbox::emit);
        }
        context.outbox.flush();
        returnHandler.step();
        context.copies.release();
        clientRequests.afterPublish();
        push();
        route();
        promptReports.ask(context.copies.awaited());
        promptReports.ask(acknowledgements.awaited());
        promptReports.answer();
        strongHandler.flush();
        peerReports.reportIfDue();
        comparisonHandler.step();
        failover.step();
    }

    /// Sends persisted transactions to the peers. A report ends the pause: it is a message anyway.
    private void push() {
        if (pushPause.isOver(context.time.steady(), context.outbox)
                || peerReports.isDue()
                || awaitsReports()
                || strongHandler.isUrgent()) {
            for (var own : context.outbox.takeSendable()) {
                context.antiEntropy().persisted(own);
                pushPause.pushed(context.time.steady());
            }
        }
        context.antiEntropy().published(context.published().clock());
        context.antiEntropy().pump();
    }

    private void route() {
        peerReports.sites.followMembers();
        context.antiEntropy().routes().forward(remoteApplier.isAccepting(), failover.isStopping());
        context.antiEntropy()
                .reviewRoutes(
                        context.broadcast::taken,
                        promptReports.isAsked() || failover.hasBarriers());
    }

    /// An edge has no reports of distant members, but they all have its stable events.
    private VectorClock confirmedBy(ReplicaId member) {
        var counted = context.stability.counted(member);
        return context.peers.isEdge() ? counted.join(context.stability.stable()) : counted;
    }

    /// The status after the latest step. [Input.Inspect] also waits until that is on disk.
    public Status status() {
        var membership = context.membership();
        return new Status(
                context.self,
                context.cluster(),
                context.life.phase(),
                failover.progress(),
                membership,
                context.state.upgrade(),
                foldHandler.inOrder(
                        context.removalDecision.members(
                                membership, context.delivered(), this::confirmedBy)),
                context.delivered(),
                context.published().clock(),
                context.stability.stable(),
                context.time.hybrid().last(),
                peerReports.relayed.peers(),
                context.antiEntropy().routes().sources(membership.remaining()),
                context.antiEntropy().relays(),
                context.broadcast.waiting(),
                context.broadcast.waitingBytes(),
                clientRequests.waiting() + acknowledgements.waiting(),
                clientRequests.open(),
                context.state.answers().size(),
                context.watches.size(),
                context.outbox.appended(),
                context.time.hybrid().notFollowed(),
                context.time.machines().compare(context.self),
                expiryCollector.removedKeys(),
                remoteApplier.dropped(),
                remoteApplier.malformed(),
                faultHandler.status(),
                new Status.Memory(
                        context.state.weight(),
                        context.settings.memory().max(),
                        context.settings.memory().reserve(),
                        writer.outOfMemory(),
                        remoteApplier.droppedForMemory(),
                        mergeHandler.lacksMemory(),
                        context.settings.eviction().policy(),
                        context.settings.eviction().evicted(),
                        writer.evictor.ofPeers()),
                new Status.States(
                        context.stateFetcher.transfer(),
                        context.donor.transfers(),
                        context.stateFetcher.whole(),
                        context.donor.whole(),
                        context.stateFetcher.bytes(),
                        context.donor.bytes(),
                        context.stateFetcher.failures(),
                        context.stateFetcher.failure(),
                        context.stateFetcher.refusal()),
                comparisonHandler.status(),
                new Status.Lost(context.lostWrites.count(), context.lostWrites.latest()),
                context.copies.status(),
                strongHandler.status(),
                peerReports.visits.status());
    }
}
