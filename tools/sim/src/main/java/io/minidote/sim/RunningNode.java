package io.minidote.sim;

import io.minidote.base.Invariant;
import io.minidote.broadcast.Frame;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.membership.Bans;
import io.minidote.membership.Release;
import io.minidote.replica.Action;
import io.minidote.replica.CopyRule;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.replica.Settings;
import io.minidote.server.life.Ending;
import io.minidote.server.life.NodeLife;
import io.minidote.server.life.Obstacle;
import io.minidote.server.life.Permits;
import io.minidote.server.life.Start;
import io.minidote.server.life.UpdateFailed;
import io.minidote.server.life.Work;
import io.minidote.sim.checker.Event;
import io.minidote.sim.link.ComparisonTraffic;
import io.minidote.sim.options.Feature;
import io.minidote.sim.random.Chance;
import io.minidote.sim.tally.Count;
import io.minidote.state.SavedState;
import io.minidote.state.View;
import io.minidote.storage.CorruptFile;
import io.minidote.storage.Disk;
import io.minidote.storage.OperationLog;
import io.minidote.storage.StateFiles;
import io.minidote.storage.SyncMode;
import io.minidote.storage.UnsharedUpdates;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/// A running replica with its log and its snapshots, from a start to the crash that ends it.
///
/// It carries out the actions of the replica, each after a delay. Actions in progress at a crash
/// are never carried out.
final class RunningNode {

    static final int CHUNK_BYTES = 512;
    private static final int CAPTURE_EVERY = 10;

    /// All records of tables move once in this number of ticks.
    private static final int MOVE_EVERY = 64;

    /// Probability of a request for the status after a step, in percent.
    private static final int PROBES = 20;

    private final SimulatedNode node;
    private final ReplicaId self;
    private final Run run;
    private final Network network;
    private final Chance chance;
    private final Settings settings;
    private final Subject subject;
    private final OperationLog log;
    private final NodePoints points;
    private final NodeDisk disk;
    final ComparisonTraffic comparisons;
    private final Deque<Input> inbox = new ArrayDeque<>();
    final NodeRequests requests;
    private final SideFiles sideFiles;

    /// The inputs for the first step that the disk has given.
    private final List<Input> found = new ArrayList<>();

    private final Disk folder;
    private final TransferLanes lanes;
    private final StateFiles transfers;

    private View published = View.EMPTY;
    private final Revisits revisits;

    /// Those of the replica after the latest step whose view is published.
    private Permits permits = Permits.NONE;

    private CopyRule copyRule = CopyRule.LOCAL;

    /// Empty in a run without [MovingClients].
    Optional<SimulatedDoor> door = Optional.empty();

    /// Empty in a run without strong keys.
    Optional<NodeGroup> group = Optional.empty();

    /// Empty in a run without [Feature#BUSY_WRITER].
    private final Optional<BusyWriter> writer;

    /// Empty in a run without [Feature#CHANGE_FEED].
    private Optional<FeedFollower> follower = Optional.empty();

    /// The number of frames when a snapshot was last requested.
    private long captured;

    /// The number of evicted keys that the run has counted.
    private long evicted;

    /// How far the node's clock is ahead of the cluster's time, by the latest status.
    Duration clockAhead = Duration.ZERO;

    /// Whether the replica waits for the end of its own removal.
    boolean isForgotten;

    /// Whether the replica has been told that the disk is full.
    private boolean isTroubled;

    private boolean hasStepped;
    private boolean wakeScheduled;
    private int ticks;
    private boolean syncScheduled;

    /// An edge with `log.sync = everysec`: its log and its messages wait for up to a greeting.
    /// Unlike at a real node, its replies wait too.
    private final boolean syncsLate;

    /// The number of actions until it crashes; negative for never.
    private int crashIn = -1;

    private RunningNode(SimulatedNode node, Subject.Maker maker, Disk folder, Recovery recovery)
            throws IOException {
        this.node = node;
        this.folder = folder;
        settings = recovery.settings();
        subject = recovery.subject();
        log = recovery.log();
        points = recovery.points();
        var snapshots = recovery.snapshots();
        self = node.self();
        run = node.run();
        network = node.network();
        syncsLate = settings.isEdge() && Feature.EDGES.chance(settings.freshCluster()).percent(50);
        chance = node.chance();
        disk = new NodeDisk(node, settings, log, snapshots, recovery.heads(), this::take);
        sideFiles = new SideFiles(run, self, folder);
        writer =
                run.has(Feature.BUSY_WRITER)
                        ? Optional.of(
                                new BusyWriter(
                                        run,
                                        maker,
                                        Feature.BUSY_WRITER.chance(settings.freshCluster())))
                        : Optional.empty();
        requests = new NodeRequests(node, this, writer);
        lanes = new TransferLanes(node, this, new Chance(settings.freshCluster()).split());
        transfers = new StateFiles(snapshots, self, CHUNK_BYTES, lanes);
        revisits = new Revisits(run, self, folder, log, snapshots);
        comparisons = new ComparisonTraffic(run.agenda, new Chance(settings.freshCluster()));
        run.tell(new Event.MemoryLimited(self, settings.memory()));
        if (settings.eviction().isOn()) {
            run.tell(new Event.MayEvict(settings.eviction()::covers));
        }
        if (run.has(Feature.CHANGE_FEED)) {
            follower = Optional.of(new FeedFollower(run, self));
        }
        if (settings.release() != Release.ANNOUNCED) {
            run.tally.add(Count.EARLIER_RELEASE_STARTED);
        }
        if (run.has(Feature.WRITE_COPIES)) {
            require(SmallSettings.copyRule(node));
        } else if (run.has(Feature.SITES)) {
            require(new CopyRule(run.sites.of(node.name()), 1, 1, copyRule.timeout()));
        }
        if (run.has(Feature.PACED_PUSHES)) {
            run.tally.add(Count.PUSHES_PACED);
            inbox.add(new Input.Pace(Duration.ofMillis(chance.between(1, 20))));
        }
        if (run.has(Feature.MEMORY_LIMIT_FOR_PEERS)) {
            inbox.add(new Input.ShortOfMemory(true));
        }
    }

    private void require(CopyRule rule) {
        copyRule = rule;
        run.tell(new Event.CopiesRequired(self, rule));
        if (hasStepped) {
            inbox.add(new Input.RequireCopies(rule));
        }
    }

    OperationLog log() {
        return log;
    }

    /// Starts from the data on the disk.
    ///
    /// @param freshCluster the name of the cluster if this replica founds one
    static RunningNode start(
            SimulatedNode node, Subject.Maker maker, Disk disk, long freshCluster, long salt)
            throws IOException {
        var recovery = Recovery.of(node, maker, disk, freshCluster, salt);
        var life = new RunningNode(node, maker, disk, recovery);
        life.found.addAll(life.sideFiles.read());
        life.transfers.find().ifPresent(life.found::add);
        if (node.run().setup.engine() != Groups.Engine.NONE) {
            life.group = Optional.of(new NodeGroup(node, life, maker, disk, freshCluster));
        }
        return life;
    }

    VectorClock durable() {
        return disk.durable();
    }

    VectorClock synced() {
        return disk.synced();
    }

    View published() {
        return published;
    }

    /// Whether a door would answer a read at once.
    boolean shows(VectorClock atLeast) {
        return permits.allow(Work.READ) && published.clock().covers(atLeast);
    }

    /// Whether nothing waits for the replica or its disk.
    boolean isIdle() {
        return !hasWork() && disk.isSynced() && requests.areAnswered();
    }

    private boolean hasWork() {
        return !inbox.isEmpty() || writer.filter(BusyWriter::hasWork).isPresent();
    }

    /// Lets the node crash after a number of actions.
    void crashIn(int actions) {
        crashIn = actions;
    }

    /// Lets the node crash after a delay, and start again soon.
    void failIn(long micros) {
        later(micros, () -> node.failed(new IOException("killed")));
    }

    /// A transfer reports the failure of its file and ends, but a node without power must crash.
    void checkPower() {
        try {
            var _ = folder.list();
        } catch (IOException failed) {
            node.failed(failed);
        }
    }

    private void trace(String what, Object value, long fingerprint) {
        run.trace.step(node.name(), what, value, fingerprint);
    }

    // ---- what reaches it -----------------------------------------------------------------------

    /// Adds inputs to the first step.
    void addFound(List<Input> inputs) {
        found.addAll(inputs);
    }

    void take(Input input) {
        if (writer.isEmpty() || !writer.get().queues(input)) {
            inbox.add(input);
        }
        schedule();
    }

    // ---- stepping ------------------------------------------------------------------------------

    /// Steps the replica with the current time.
    void tick() {
        if (run.isCalm && !copyRule.isLocal()) {
            // The last writes must succeed, also with few nodes or links.
            require(new CopyRule(copyRule.site(), 1, 1, copyRule.timeout()));
        }
        if (door.isPresent() && node.disk().capacity() < Long.MAX_VALUE != isTroubled) {
            isTroubled = !isTroubled;
            take(new Input.Troubled(isTroubled));
        }
        schedule();
        moveRecords();
        if (chance.percent(20)) {
            prepareSpare();
        }
        if (log.appended() >= captured + CAPTURE_EVERY) {
            captured = log.appended();
            take(new Input.Capture());
        }
    }

    /// Compacts the tables again and again, under all readers of the run.
    private void moveRecords() {
        var tables = published.objects().tables();
        if (++ticks % MOVE_EVERY == 0) {
            tables.moveAll();
        }
        tables.step();
    }

    /// Prepares the next segment of the log, if the disk has room for it.
    private void prepareSpare() {
        try {
            log.prepareSpare();
        } catch (IOException failed) {
            node.failed(failed);
        }
    }

    private void schedule() {
        schedule(0);
    }

    private void schedule(long delayMicros) {
        if (!wakeScheduled) {
            wakeScheduled = true;
            later(
                    delayMicros + chance.between(20, 3_000),
                    () -> {
                        wakeScheduled = false;
                        step();
                    });
        }
    }

    /// Work that may fail because of the disk.
    private interface DiskWork {
        void run() throws IOException;
    }

    /// Does some work after a delay, unless the node has crashed by then.
    private void later(long micros, DiskWork what) {
        node.later(
                micros,
                () -> {
                    if (node.isRunning(this)) {
                        try {
                            what.run();
                        } catch (IOException failed) {
                            node.failed(failed);
                        }
                    }
                });
    }

    private Start start(Input.Tick tick, long room) {
        return new Start(
                room,
                tick,
                follower.isPresent(),
                NodeGroup.TIMEOUT,
                List.of(),
                copyRule,
                Bans.NONE,
                found,
                group.map(NodeGroup::evaluation),
                Optional.of(
                        new Start.Linked(
                                node.volume.identityCheck(),
                                door.flatMap(SimulatedDoor::settings),
                                ComparisonTraffic.SETTINGS)));
    }

    private List<Action> firstStep(Input.Tick tick, long room) {
        hasStepped = true;
        return subject.step(node.life().start(start(tick, room)));
    }

    private List<Action> turn(Input.Tick tick, long room) {
        var inputs = new ArrayList<Input>();
        node.process.moveUrgentTo(inputs);
        var isAfterSleep = !inputs.isEmpty() && inputs.getFirst() instanceof Input.Slept;
        inputs.addAll(isAfterSleep ? 1 : 0, List.of(tick, new Input.Room(room)));
        node.life().followLink(permits, node.link::isNameInUse, false, inputs);
        var updates = 0;
        for (var most = chance.between(1, 30); most > 0 && !inbox.isEmpty(); most--) {
            var input = inbox.remove();
            inputs.add(input);
            if (input instanceof Input.Update) {
                updates++;
            }
        }
        if (chance.percent(PROBES)) {
            inputs.add(NodeRequests.PROBE);
        }
        if (writer.isEmpty()) {
            inputs.forEach(this::note);
        }
        comparisons.deliver(inputs);
        if (updates > 1) {
            run.tally.add(Count.SEVERAL_UPDATES_IN_A_BATCH);
        }
        return writer.isEmpty()
                ? subject.step(inputs)
                : writer.get().turn(subject, inputs, inbox, this::note);
    }

    private void step() throws IOException {
        var now = node.clock().now();
        var tick = new Input.Tick(now, node.clock().timeOfDay());
        if (run.isCalm && disk.isShort(log.room())) {
            log.prepareSpare(); // a real node never refuses a write for a late spare
        }
        var room = log.room();
        var lacksRoom = false;
        try {
            var actions = hasStepped ? turn(tick, room) : firstStep(tick, room);
            lacksRoom = disk.fills(actions, room - subject.waitingBytes());
            carryOut(actions);
        } catch (UpdateFailed failed) {
            if (!run.hasFaultyMember()) {
                throw failed;
            }
            node.life().fail(new Ending.FailedUpdate(failed.held(), failed.toString()));
        }
        if (node.isRunning(this) && node.life().hasEnded()) {
            node.carryOutEnding(this);
        } else if (node.isRunning(this)) {
            if (hasWork()) {
                schedule(writer.map(BusyWriter::delayMicros).orElse(0L));
            }
            run.tell(
                    new Event.Stepped(
                            self, run.agenda.micros(), now, network.isCutOff(node.name())));
            if (lacksRoom) {
                run.tell(new Event.LackedRoom(self));
            }
        }
    }

    private void note(Input input) {
        door.ifPresent(open -> open.note(input));
        group.ifPresent(joined -> joined.note(input));
    }

    private void carryOut(List<Action> actions) {
        var group = new ArrayList<Frame>();
        try {
            for (var action : actions) {
                if (ComparisonTraffic.includes(action) || action instanceof Action.MarkTime) {
                    carryOut(action);
                    continue;
                }
                if (crashIn >= 0 && crashIn-- == 0) {
                    append(group);
                    run.tally.add(Count.CRASH_WITHIN_BATCH);
                    node.crash(chance.percent(60));
                    return;
                }
                if (action instanceof Action.Append(var frame)) {
                    group.add(frame);
                    continue;
                }
                append(group);
                group.clear();
                if (!(action instanceof Action.Adopt adopt)) {
                    carryOut(action);
                } else if (!adopt(adopt)) {
                    return;
                }
                if (!node.isRunning(this)) {
                    return;
                }
            }
            append(group);
            followPermits();
            points.stepped();
            follower.ifPresent(it -> it.follow(published));
        } catch (IOException failed) {
            node.failed(failed);
        }
    }

    private void carryOut(Action action) throws IOException {
        switch (action) {
            case Action.Append append -> Invariant.check(false, "%s belongs into a group", append);
            case Action.StoreReports(var reports) -> {
                sideFiles.store(reports);
                Optional.ofNullable(reports.get(self))
                        .ifPresent(own -> run.tell(new Event.ReportStored(self, own.time())));
            }
            case Action.StoreTimeFloor(var floor) -> sideFiles.store(floor);
            case Action.MarkTime(var mark) -> revisits.mark(mark);
            case Action.Publish(var view) -> {
                trace("publishes", view.clock(), view.clock().hashCode());
                published = view;
                revisits.published(view);
                run.tell(new Event.Published(self, view));
                permits = subject.permits();
            }
            case Action.Send(var peer, var envelope) -> {
                run.tell(new Event.Sent(self, envelope));
                network.send(node.name(), peer, envelope);
            }
            case Action.Reply(var to, var response) -> requests.reply(to, response);
            case Action.Announce(var announcements) -> {
                trace("announces", announcements, announcements.size());
                run.tally.add(Count.ANNOUNCED);
                run.tell(new Event.Announced(self, announcements));
            }
            case Action.Notify(var notices) -> {
                trace("notifies", notices, notices.size());
                follower.ifPresent(it -> it.hear(notices));
            }
            case Action.Tell(var watch, var event) -> requests.tell(watch, event);
            case Action.Fetch(var fetch) ->
                    later(chance.between(50, 5_000), () -> disk.fetch(fetch));
            case Action.Hash(var job) -> comparisons.run(job);
            case Action.OfTransfer work -> {
                if (work instanceof Action.OpenState open) {
                    node.life()
                            .refuse(
                                    open,
                                    subject.status(),
                                    node.disk().capacity(),
                                    node.clock().now())
                            .ifPresent(lanes::tell);
                }
                lanes.disturb(work);
                transfers.perform(work);
            }
            case Action.KeepState() -> disk.keep(transfers.keep());
            case Action.KeepLog kept -> disk.keep(kept);
            case Action.Draft(var slice, var objects) -> {
                disk.draft(objects);
                later(chance.between(50, 10_000), () -> take(new Input.Drafted(slice)));
            }
            case Action.ToGroup order -> group.orElseThrow().perform(order);
            case Action.Returning(var obstacle) -> {
                isForgotten = obstacle.isPresent();
                trace("returns", obstacle, 0);
            }
            case Action.OfFailover order -> {
                trace("decides", order, 0);
                door.ifPresent(open -> open.perform(order));
            }
            case Action.DropDraft() -> disk.dropDraft();
            case Action.Adopt adopt -> Invariant.check(false, "%s may end the list", adopt);
            case Action.Save(var saved) -> later(chance.between(50, 20_000), () -> save(saved));
            case Action.Note(var text) -> trace("notes", text, 0);
            case Action.End end -> node.life().end(end);
        }
    }

    /// @return whether there was room
    private boolean adopt(Action.Adopt adopt) throws IOException {
        lanes.disturbMerge();
        if (disk.adopt(adopt.saved())) {
            return true;
        }
        run.tally.add(Count.RELOADED_WITHOUT_ROOM);
        node.life().lackRoom(adopt, node.clock().now());
        return false;
    }

    boolean awaitsEdge() {
        return permits.has(Obstacle.AWAITS_EDGE);
    }

    private void followPermits() {
        permits = subject.permits();
        door.ifPresent(open -> open.follow(permits));
    }

    /// Closes the files of an incarnation that has ended.
    void close() throws IOException {
        transfers.close();
        disk.close();
    }

    /// @return the result for the next incarnation
    Input merge(Ending.Merge ending) throws IOException {
        door.ifPresent(SimulatedDoor::merges);
        transfers.close();
        var result = disk.mergeInPlace(ending.action());
        disk.close();
        return result;
    }

    private void append(List<Frame> group) throws IOException {
        if (group.isEmpty()) {
            return;
        }
        disk.append(group);
        if (!syncScheduled) {
            syncScheduled = true;
            later(
                    node.sync.mode() == SyncMode.ALWAYS
                            ? chance.between(50, chance.percent(5) || syncsLate ? 100_000 : 4_000)
                            : node.sync.delayMicros(),
                    () -> {
                        syncScheduled = false;
                        disk.sync();
                    });
        }
    }

    private void save(SavedState saved) throws IOException {
        if (!disk.save(saved, published.stable())) {
            return;
        }
        try {
            revisits.next(published);
        } catch (CorruptFile corrupt) { // a real node refuses only this read
            node.found(corrupt);
        }
    }

    /// Takes the answer to [NodeRequests#PROBE].
    void measured(Response response) {
        if (response instanceof Response.Inspected(var status)) {
            run.tally.add(Count.EVICTED, settings.eviction().evicted() - evicted);
            evicted = settings.eviction().evicted();
            disk.keep(UnsharedUpdates.of(status));
            NodeLife.checkDonor(status, node.link::isDown).ifPresent(this::take);
            clockAhead = status.clocks().ahead().getOrDefault(self, Duration.ZERO);
            run.tally.add(Count.PEERS_HELD_BACK, status.memory().holdsBackPeers() ? 1 : 0);
            run.tell(
                    new Event.Measured(
                            self,
                            settings,
                            status,
                            transfers.sending(),
                            disk.isBlockedAt(status.stable())));
        }
    }

    boolean lacksDiskForState() {
        return subject.lacksDiskForState();
    }
}
