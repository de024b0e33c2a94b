package io.minidote.server;

import io.minidote.base.Decoded;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Tagged;
import io.minidote.broadcast.Transit;
import io.minidote.budget.Shortage;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.SharedIds;
import io.minidote.clock.VectorClock;
import io.minidote.membership.Membership;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.replica.Settings;
import io.minidote.replica.Status;
import io.minidote.replica.StepLimit;
import io.minidote.server.clients.AcceptedRequests;
import io.minidote.server.clients.Acknowledgements;
import io.minidote.server.clients.ClientRequests;
import io.minidote.server.data.Data;
import io.minidote.server.data.ExpiryCollector;
import io.minidote.server.data.ExpiryViews;
import io.minidote.server.data.KeyPrefetch;
import io.minidote.server.data.LogReader;
import io.minidote.server.data.Merges;
import io.minidote.server.data.OwnWrites;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.data.Resources;
import io.minidote.server.data.RightsDemand;
import io.minidote.server.data.Writer;
import io.minidote.server.duties.Lender;
import io.minidote.server.duties.RightsHandler;
import io.minidote.server.duties.TimeHandler;
import io.minidote.server.exchange.Exchange;
import io.minidote.server.exchange.PushPause;
import io.minidote.server.failover.FailoverHandler;
import io.minidote.server.intake.MergeHandler;
import io.minidote.server.intake.RemoteApplier;
import io.minidote.server.intake.StateRequests;
import io.minidote.server.integrity.Accusations;
import io.minidote.server.integrity.ComparisonHandler;
import io.minidote.server.integrity.FalseHistories;
import io.minidote.server.integrity.FaultHandler;
import io.minidote.server.integrity.HeldOrigins;
import io.minidote.server.integrity.HistoryConflicts;
import io.minidote.server.integrity.IdentityCheck;
import io.minidote.server.integrity.IdentityHandler;
import io.minidote.server.integrity.OwnHistory;
import io.minidote.server.integrity.RunAnnouncement;
import io.minidote.server.integrity.RunCleanup;
import io.minidote.server.knowledge.Knowledge;
import io.minidote.server.life.Life;
import io.minidote.server.life.LifeContext;
import io.minidote.server.life.Permits;
import io.minidote.server.life.Work;
import io.minidote.server.members.Members;
import io.minidote.server.peers.Peers;
import io.minidote.server.reports.PeerReports;
import io.minidote.server.reports.PromptReports;
import io.minidote.server.time.Time;
import io.minidote.state.LostWrites;
import io.minidote.state.Objects;
import io.minidote.state.SavedState;
import io.minidote.state.StablePoint;
import io.minidote.strong.StrongHandler;
import io.minidote.transaction.Transaction;
import io.minidote.watch.BlockedUpdates;
import io.minidote.watch.ViewChanges;
import io.minidote.watch.Watches;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// A replica as a function: [Input]s in, a list of [Action]s out.
///
/// It has no threads, files, sockets or clock. The same inputs in the same order always give the
/// same actions, so the simulator can replay a whole cluster from a seed.
///
/// This class assembles the parts, and gives none of them more than it uses. [Steps] keeps the
/// order of a step, and [InputRouter] and [MessageRouter] find the handlers. No action leaves
/// before everything that it could have seen is on disk.
public final class Replica {

    private final ReplicaId self;

    // The owners of the facts.
    private final Life life;
    private final Peers peers;
    private final Time time;
    private final Knowledge knowledge;
    private final Data data;
    private final Exchange exchange;
    private final Members members;

    // The state beside the data, and the ways in and out.
    private final Resources resources;
    private final Watches watches;
    private final OwnWrites ownWrites;
    private final IdentityCheck identityCheck = new IdentityCheck();
    private final ReplicaOutput output;

    // The handlers.
    private final Writer writer;
    private final LogReader log;
    private final ExpiryCollector expiryCollector;
    private final ExpiryViews expiryViews;
    private final StrongHandler strongHandler;
    private final FailoverHandler failover;
    private final ClientRequests clientRequests;
    private final RemoteApplier remoteApplier;
    private final MergeHandler mergeHandler;
    private final Steps steps;
    private final StatusSources statusSources;
    private final ProgressText progressText;

    /// A replica with the state `saved`. [#replay] applies what the log has beyond it.
    public Replica(ReplicaId id, Settings settings, SavedState saved) {
        self = SharedIds.of(id);
        var limits = settings.limits();
        var view = saved.view();
        var transit =
                new Transit(
                        settings.freshCluster(),
                        limits.retryAfter(),
                        this::lastExchange,
                        this::send);
        life = new Life(self, new Facts());
        peers = new Peers(self, settings.role(), limits, this::membership, transit);
        time = new Time(self.name(), settings, saved.time());
        knowledge = new Knowledge(view.stable(), peers, this::membership, this::acknowledged);
        resources = new Resources(limits);
        watches = new Watches(settings.watches(), settings.freshCluster(), view.clock());
        ownWrites = new OwnWrites(self, settings.isEdge(), view.clock());
        var rightsDemand = new RightsDemand(limits.retryAfter());
        var blockedUpdates = new BlockedUpdates(settings.expectingRequests());
        data =
                new Data(
                        self,
                        settings,
                        saved,
                        life,
                        peers,
                        time,
                        knowledge,
                        resources,
                        watches,
                        blockedUpdates,
                        ownWrites,
                        this::adopted);
        output = data.output();
        var copies = data.copies();
        var inbox = data.inbox();
        var originRuns = data.originRuns();
        var hashes = data.chains();
        var unconfirmed = data.unconfirmedExpiries();
        exchange =
                new Exchange(
                        self,
                        settings,
                        view.objects().layout(),
                        peers,
                        time,
                        knowledge,
                        data,
                        output,
                        originRuns,
                        data.backlog(),
                        transit);

        var lender = new Lender(self, knowledge, data);
        writer =
                new Writer(
                        self,
                        settings,
                        life,
                        peers,
                        time,
                        knowledge,
                        data,
                        output,
                        resources,
                        copies,
                        rightsDemand,
                        lender::shareholder,
                        this::strongPath);
        expiryCollector = new ExpiryCollector(settings, life, peers, time, knowledge, data, writer);
        expiryViews = new ExpiryViews(settings, time, data);
        var prefetch = new KeyPrefetch(data);
        log = new LogReader(self, time, knowledge, data, writer.evictor, expiryCollector);
        var merges = new Merges(time, knowledge, data);
        var rightsHandler =
                new RightsHandler(
                        self,
                        settings,
                        life,
                        peers,
                        time,
                        knowledge,
                        data,
                        output,
                        rightsDemand,
                        writer);
        var timeHandler =
                new TimeHandler(
                        self, settings, life, peers, time, knowledge, data, output, unconfirmed);

        var conflicts = new HistoryConflicts();
        var history =
                new OwnHistory(self, life, peers, time, knowledge, data, identityCheck, conflicts);
        var heldOrigins = new HeldOrigins(data, inbox);
        var accusations = new Accusations(self, peers, time, data, output);
        var histories =
                new FalseHistories(
                        self,
                        settings,
                        life,
                        peers,
                        time,
                        data,
                        output,
                        inbox,
                        originRuns,
                        history,
                        conflicts,
                        accusations);
        var faultHandler =
                new FaultHandler(
                        self,
                        settings,
                        life,
                        peers,
                        time,
                        data,
                        exchange,
                        output,
                        inbox,
                        hashes,
                        history,
                        conflicts,
                        writer,
                        heldOrigins,
                        accusations,
                        histories);
        var identityHandler =
                new IdentityHandler(
                        self,
                        life,
                        peers,
                        time,
                        knowledge,
                        data,
                        exchange,
                        output,
                        history,
                        identityCheck,
                        conflicts,
                        writer,
                        accusations,
                        histories);
        var runAnnouncement = new RunAnnouncement(self, settings, data, history, identityCheck);
        var runCleanup = new RunCleanup(self, time, knowledge, data, history, identityCheck);
        var comparisonHandler =
                new ComparisonHandler(
                        self,
                        settings,
                        life,
                        peers,
                        time,
                        knowledge,
                        data,
                        exchange,
                        output,
                        watches,
                        this::status);

        strongHandler =
                new StrongHandler(
                        self,
                        settings,
                        life,
                        peers,
                        time,
                        knowledge,
                        data,
                        exchange,
                        output,
                        resources,
                        copies,
                        watches,
                        writer,
                        expiryCollector,
                        originRuns,
                        history,
                        this::committed);
        failover =
                new FailoverHandler(
                        self, settings, life, peers, time, knowledge, data, exchange, output,
                        history);
        clientRequests =
                new ClientRequests(
                        self,
                        settings,
                        life,
                        time,
                        data,
                        output,
                        resources,
                        copies,
                        watches,
                        blockedUpdates,
                        writer,
                        strongHandler,
                        failover);
        var accepted =
                new AcceptedRequests(
                        output, copies, clientRequests, strongHandler, writer.roomQueue);
        var acknowledgements =
                new Acknowledgements(self, settings, life, time, data, exchange, output);

        members =
                new Members(
                        self,
                        settings,
                        life,
                        peers,
                        time,
                        knowledge,
                        data,
                        exchange,
                        output,
                        inbox,
                        merges,
                        copies,
                        ownWrites,
                        history,
                        conflicts,
                        writer,
                        rightsHandler,
                        strongHandler,
                        accusations,
                        histories);
        var peerReports =
                new PeerReports(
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
                        ownWrites,
                        history,
                        identityCheck,
                        members,
                        accusations,
                        histories,
                        this::floor);
        var promptReports = new PromptReports(peers, time, data, exchange, output, peerReports);
        remoteApplier =
                new RemoteApplier(
                        self,
                        settings,
                        life,
                        peers,
                        time,
                        knowledge,
                        data,
                        exchange,
                        output,
                        inbox,
                        resources,
                        conflicts,
                        members,
                        peerReports,
                        writer.evictor,
                        expiryCollector,
                        heldOrigins,
                        histories,
                        strongHandler,
                        lender);
        mergeHandler =
                new MergeHandler(
                        self,
                        settings,
                        life,
                        peers,
                        time,
                        data,
                        exchange,
                        output,
                        inbox,
                        merges,
                        resources,
                        history,
                        conflicts,
                        members,
                        writer.evictor,
                        expiryCollector,
                        heldOrigins,
                        accusations,
                        histories,
                        remoteApplier);
        var pushPause = new PushPause();
        var stateRequests =
                new StateRequests(time, exchange, comparisonHandler, members, peerReports);

        var messages =
                new MessageRouter(
                        self,
                        peers,
                        data,
                        exchange,
                        output,
                        history,
                        members,
                        peerReports,
                        promptReports,
                        remoteApplier,
                        mergeHandler,
                        stateRequests,
                        faultHandler,
                        identityHandler,
                        comparisonHandler,
                        rightsHandler,
                        timeHandler,
                        strongHandler,
                        failover,
                        acknowledgements);
        statusSources =
                new StatusSources(
                        self,
                        settings,
                        life,
                        time,
                        knowledge,
                        data,
                        exchange,
                        inbox,
                        copies,
                        watches,
                        members,
                        peerReports,
                        remoteApplier,
                        mergeHandler,
                        faultHandler,
                        comparisonHandler,
                        writer,
                        expiryCollector,
                        strongHandler,
                        failover,
                        clientRequests,
                        acknowledgements);
        var router =
                new InputRouter(
                        peers,
                        time,
                        knowledge,
                        data,
                        exchange,
                        members,
                        resources,
                        watches,
                        identityCheck,
                        output,
                        copies,
                        writer,
                        prefetch,
                        expiryCollector,
                        rightsHandler,
                        timeHandler,
                        faultHandler,
                        identityHandler,
                        runAnnouncement,
                        runCleanup,
                        comparisonHandler,
                        strongHandler,
                        failover,
                        clientRequests,
                        accepted,
                        acknowledgements,
                        peerReports,
                        mergeHandler,
                        messages,
                        statusSources,
                        pushPause);
        steps =
                new Steps(
                        life,
                        time,
                        knowledge,
                        data,
                        exchange,
                        members,
                        resources,
                        rightsDemand,
                        history,
                        copies,
                        writer,
                        prefetch,
                        expiryViews,
                        lender,
                        rightsHandler,
                        timeHandler,
                        faultHandler,
                        runAnnouncement,
                        comparisonHandler,
                        strongHandler,
                        failover,
                        clientRequests,
                        accepted,
                        acknowledgements,
                        peerReports,
                        promptReports,
                        remoteApplier,
                        mergeHandler,
                        router,
                        pushPause);
        progressText = new ProgressText(life, data, exchange, ownWrites, identityCheck);
    }

    // --- the few facts that a part needs of one that is made later

    private Membership membership() {
        return data.membership();
    }

    private Instant lastExchange(String peer) {
        return peers.lastExchange(peer);
    }

    private void send(String peer, PeerMessage message) {
        output.send(peer, message);
    }

    private VectorClock acknowledged(ReplicaId peer) {
        return exchange.feeds().reported(peer);
    }

    private long adopted() {
        return members.adopted();
    }

    private VectorClock floor(VectorClock clock) {
        return writer.floor(clientRequests.floor(clock));
    }

    private final class Facts implements LifeContext {
        @Override
        public Membership membership() {
            return data.membership();
        }

        @Override
        public boolean isIdentityChecked() {
            return identityCheck.isPassed();
        }

        @Override
        public boolean isNameInUse() {
            return identityCheck.isNameInUse();
        }

        @Override
        public boolean isCopy() {
            return identityCheck.copy().isPresent();
        }

        @Override
        public Optional<VectorClock> ownWrites() {
            return ownWrites.all(data.delivered());
        }

        @Override
        public String progress() {
            return progressText.progress();
        }

        @Override
        public void emit(Action action) {
            output.emit(action);
        }
    }

    private Writer.StrongPath strongPath() {
        return strongHandler;
    }

    private boolean committed(PeerMessage.Updates ofGroup) {
        return remoteApplier.committed(ofGroup);
    }

    // --- the recovery

    /// The list for [#restore] at the next start.
    public LostWrites.Saved lostWrites() {
        return log.lostWrites();
    }

    /// Continues the list of lost writes of the last run, before the replay.
    public void restore(LostWrites.Saved lost) {
        log.restore(lost);
    }

    /// See [LogReader#replay(Frame)].
    public Decoded<Tagged<Transaction>> replay(Frame frame) {
        return log.replay(frame);
    }

    /// See [LogReader#hash].
    public void hash(Frame frame) {
        log.hash(frame);
    }

    /// See [LogReader#replay(List)].
    public void replay(List<Tagged<Transaction>> batch) {
        log.replay(batch);
    }

    /// See [LogReader#restore(StablePoint, Runnable)].
    public void restore(StablePoint point, Runnable betweenSteps) {
        log.restore(point, betweenSteps);
    }

    /// The stability after the latest step, for [#restore] in a later replay.
    public StablePoint stablePoint() {
        return expiryCollector.stablePoint();
    }

    /// The number of elements that all replayed and logged transactions have changed.
    public long changedElements() {
        return data.changedElements();
    }

    /// The objects after the last [#replay], for checks before the first step.
    public Objects recovered() {
        return log.objects();
    }

    /// The members after the last [#replay].
    public Membership recoveredMembers() {
        return data.membership();
    }

    /// Whether a needed state waits for room on the disk.
    public boolean lacksDiskForState() {
        return exchange.fetcher().isRefused(Input.FetchFailed.Cause.DISK_FULL);
    }

    /// The maximum size in the log of the transactions that wait for others.
    public long waitingBytes() {
        return data.inbox().waitingBytes();
    }

    /// The memory of all frames of peers that wait for earlier ones, brief frames included.
    public long waitingMemory() {
        return waitingBytes() + remoteApplier.briefBytes();
    }

    public Shortage shortage() {
        return resources.shortage();
    }

    /// Whether a [StepLimit] has left transactions of peers for the next step.
    public boolean hasDeliverable() {
        return remoteApplier.hasDeliverable();
    }

    /// Whether the latest step has left expired keys for the next one, which should follow at once.
    public boolean hasExpiryBacklog() {
        return expiryViews.hasBacklog();
    }

    /// The cluster's time of day at the latest tick.
    public Instant timeOfDay() {
        return time.ofDay();
    }

    /// How far [#timeOfDay] is ahead of the node's timer, which gives [Input.Tick#now].
    public Duration dayAheadOfTimer() {
        return Duration.between(time.now(), time.ofDay());
    }

    /// How far the cluster's time is ahead of the machine's clock; negative if it is behind.
    public Duration correction() {
        return time.correction();
    }

    /// Handles inputs in their order, and returns the actions to carry out, in their order.
    ///
    /// @throws UpdateFailed if the update of a peer can't be applied
    public List<Action> step(List<Input> inputs) {
        return step(inputs, StepLimit.NONE);
    }

    /// The same for the inputs that a limit admits. [Steps] has the order of the work.
    public List<Action> step(List<Input> inputs, StepLimit limit) {
        return steps.step(inputs, limit);
    }

    /// True if nothing is due within `soon` unless an input comes. Until then this replica need not
    /// be told the time.
    public boolean isIdle(Duration soon) {
        return steps.isIdle(soon);
    }

    /// Whether a client waits for reports of peers.
    public boolean awaitsReports() {
        return steps.awaitsReports();
    }

    /// The work that this replica may do after the latest step.
    public Permits permits() {
        return life.permits();
    }

    /// Checks the invariants that are too costly for a node, between two steps. The simulator calls
    /// it. It changes nothing that a step could tell.
    public void audit() {
        if (!mergeHandler.hasHandedOver()) {
            data.audit();
            knowledge.audit(data.delivered());
            exchange.audit();
        }
    }

    /// The stage of its life, in words.
    public String progress() {
        return failover.progress();
    }

    /// Whether clients are served.
    public boolean serves() {
        return life.may(Work.SERVE);
    }

    /// Whether clients may read. Their updates are accepted, but may have to wait.
    public boolean isReadable() {
        return life.may(Work.OPEN_DOORS);
    }

    /// The bytes of own transactions that are kept in memory for peers.
    public long tailBytes() {
        return exchange.feeds().tailBytes();
    }

    /// The hub that this edge is connected to. It is empty at a hub.
    public Optional<ReplicaId> uplink() {
        return peers.uplink();
    }

    /// The number of this edge's own updates that no hub has reported. It is 0 at a hub.
    public long unsentUpdates() {
        return steps.unsentUpdates();
    }

    /// Whether any step may run a waiting request on strong keys, which may be a long script.
    public boolean hasStrongCalls() {
        return strongHandler.hasCalls();
    }

    /// The changes of the view that was published last.
    public ViewChanges latestChanges() {
        return watches.latest();
    }

    /// Takes the views of all interactive transactions back, after the last step.
    public void endTransactions(String why) {
        clientRequests.endOpen(why);
    }

    /// The status after the latest step. [Input.Inspect] also waits until that is on disk.
    public Status status() {
        return statusSources.status();
    }
}
