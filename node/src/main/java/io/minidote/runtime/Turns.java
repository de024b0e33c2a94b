package io.minidote.runtime;

import static io.minidote.runtime.NodeLog.LOG;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.Frame;
import io.minidote.comparison.ComparisonSettings;
import io.minidote.link.LinkStatus;
import io.minidote.memory.ProcessMemory;
import io.minidote.reissue.ArchivedWrites;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.replica.ReplicaAccess.Serving;
import io.minidote.replica.Response;
import io.minidote.replica.Status;
import io.minidote.replica.StepLimit;
import io.minidote.replica.WatchEvent;
import io.minidote.server.life.Ending;
import io.minidote.server.life.NodeLife;
import io.minidote.server.life.Permits;
import io.minidote.server.life.Start;
import io.minidote.server.life.UpdateFailed;
import io.minidote.server.life.Work;
import io.minidote.state.View;
import io.minidote.storage.SyncMode;
import io.minidote.storage.UnsharedUpdates;
import io.minidote.turn.Mail;
import io.minidote.turn.PendingCall;
import io.minidote.turn.TurnLimit;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Steps the replica and carries out the actions that it returns.
///
/// ```
/// mailbox ─► step ─► append, sync ─► step(persisted) ─► publish, reply, send
/// ```
///
/// Each turn takes what has come, at most as much as the log has room for and [TurnLimit] admits,
/// and writes and syncs it once: under load, many requests share one sync. Other threads read the
/// log ([TransferReader]), write snapshots ([Archive]), make room and sync by the second
/// ([LogWriter]), and report back through the mailbox.
///
/// Only one thread at a time takes a turn; [Loop] chooses it.
final class Turns {

    private static final int MOST_INPUTS = 512;
    private static final long MOST_MESSAGE_BYTES = 4 << 20;

    /// The same while earlier transactions await their delivery. More would exceed `limit.waiting`.
    private static final long FEW_MESSAGE_BYTES = 256 << 10;

    /// Time for which a replica that starts with data waits for the other members if it hears none.
    /// They need as long to notice that an earlier process of this node is silent.
    private static final Duration IDENTITY_CHECK = Duration.ofSeconds(3);

    private static final Duration HAND_OVER = Duration.ofSeconds(1);
    private static final Duration DRAIN_TICK = Duration.ofMillis(20);

    private static final Input.Pace NO_PAUSE = new Input.Pace(Duration.ZERO);

    private final Suspensions suspensions = new Suspensions(Suspensions::uptime);
    private final Lifecycle node;
    private final Pacing pacing;
    private final ClusterClock clock;

    private final ArchivedWrites archived;

    final StatusReader statusReader;
    final PeerCapacities capacities;
    final ResourceReports resources;
    final PeerSender sender;

    /// Whether messages wait for the sync of the log, and whether any do now: see [PeerSender].
    private final boolean holdsMessages;

    private volatile boolean isHolding;

    private final NodeLife life = new NodeLife();
    private final HoldFile holdFile = new HoldFile();
    final MemoryReporter memory;
    private final LongTurns longTurns = new LongTurns(LOG::warn);
    private final PolicyWarning policyWarning = new PolicyWarning(LOG::warn);

    /// The begin of the latest turn, by [System#nanoTime].
    private volatile long turnBegan = System.nanoTime();

    /// The latest decision of [#pacing] that the replica has been told.
    private Input.Pace toldPace = NO_PAUSE;

    private List<String> toldConnecting = List.of();

    /// The peers whose messages waited in a backlog after the latest turn.
    private List<String> backlogged = List.of();

    private boolean toldShort;

    /// Whether the latest turn has left work inside the replica.
    private boolean wasInterrupted;

    Turns(Lifecycle node, Pacing pacing, ArchivedWrites.Reissuer reissuer) {
        this.node = node;
        this.pacing = pacing;
        clock = new ClusterClock(node.clock::now, InstantSource.system());
        archived = new ArchivedWrites(node.storage, reissuer);
        statusReader = new StatusReader(node.clock, node.gateway, this::inspected);
        memory = new MemoryReporter(node);
        capacities = new PeerCapacities(node.link);
        resources = new ResourceReports(node.link, node.storage);
        sender = new PeerSender(node.link);
        holdsMessages = node.options.isEdge() && node.options.sync() != SyncMode.ALWAYS;
        node.writer.afterEachSync(() -> {
            if (isHolding) {
                node.mailbox.nudge();
            }
        });
    }

    /// For any thread.
    Instant timeOfDay() {
        return clock.now();
    }

    /// For any thread.
    long latestBegin() {
        return turnBegan;
    }

    /// Takes the first step of an incarnation.
    void begin() throws IOException {
        node.archive.begin(node.incarnation(), node.writer.appendedBytes());
        sender.dropHeld();
        toldPace = NO_PAUSE;
        toldShort = false;
        toldConnecting = List.of();
        node.failover.perform(Action.Returning.READY, node::tell);
        if (node.link.isPresent()) {
            node.failover.begin(node.options, node.mailbox, node.clock);
        }
        try {
            perform(step(life.start(start())));
        } catch (UpdateFailed failed) {
            contain(failed);
        }
        if (reloadIfEnded()) {
            return;
        }
        if (node.options.founds()) {
            node.storage
                    .objectionToFounding(node.incarnation().log())
                    .ifPresentOrElse(
                            why -> LOG.warn("the setting found is ignored: {}", why),
                            () -> node.tell(new Input.FoundCluster()));
        }
    }

    private Start start() throws IOException {
        var found = new ArrayList<Input>();
        ReportsWriter.find(node.storage.log()).ifPresent(found::add);
        ReportsWriter.findTimeFloor(node.storage.log()).ifPresent(found::add);
        archived.addFirst(found);
        holdFile.find(node.storage).ifPresent(found::add);
        if (node.options.releasesLevel() && node.incarnation().number() == 1) {
            found.add(new Input.WantLevelHold(false));
        }
        node.transfers.find().ifPresent(found::add);
        var options = node.options;
        return new Start(
                node.incarnation().log().room(),
                clock.tick(),
                node.gateway.isNoticing(),
                options.strongTimeout(),
                options.strongKeys(),
                options.copies(),
                options.bans(),
                found,
                node.gateway.evaluation,
                node.link.map(_ ->
                        new Start.Linked(
                                IDENTITY_CHECK,
                                Optional.of(options.failover()),
                                ComparisonSettings.usual(options.compareEvery()))));
    }

    /// Takes a turn with the inputs that wait.
    void turn() throws IOException {
        if (node.failure().isPresent()) {
            throw new IOException("a part of the node failed", node.failure().get());
        }
        var room = node.writer.room();
        var bytes =
                node.incarnation().replica().hasDeliverable()
                        ? FEW_MESSAGE_BYTES
                        : MOST_MESSAGE_BYTES;
        takeOrContain(room, node.mailbox.take(MOST_INPUTS, Math.min(room / 4, bytes)));
        reloadIfEnded();
        // Only here no caller holds any of the data.
        var merge = life.takeMerge().map(ending -> new MergeRestart(node, ending));
        if (merge.isPresent()) {
            statusReader.takeAtOnce(node.incarnation().replica().status());
            life.merged(merge.get().run());
            beginAgain();
        }
    }

    void turn(long room, List<Mail> mails) throws IOException {
        takeOrContain(room, mails);
        reloadIfEnded();
    }

    private void takeOrContain(long room, List<Mail> mails) throws IOException {
        try {
            take(room, mails);
        } catch (UpdateFailed failed) {
            contain(failed);
        }
    }

    private void take(long room, List<Mail> mails) throws IOException {
        if (isHolding) {
            releaseMessages();
            sender.flush();
        }
        var began = System.nanoTime();
        var tick = clock.tick();
        var now = tick.now();
        var inputs = new ArrayList<Input>(mails.size() + 4);
        suspensions.before(tick).ifPresent(inputs::add);
        inputs.add(tick);
        inputs.add(node.writer.roomInput(room));
        var usual = inputs.size();
        node.failover.addStall(began, inputs);
        var follower = node.failover.near.fastestFollower();
        sender.awaitCopiesOf(follower);
        var pace = pace(began, mails, follower);
        if (!pace.equals(toldPace)) {
            toldPace = pace;
            inputs.add(pace);
        }
        if (node.options.memory().needsRoom() != toldShort) {
            toldShort = !toldShort;
            inputs.add(new Input.ShortOfMemory(toldShort));
        }
        if (node.link.isPresent()) {
            var link = node.link.get();
            life.followLink(permits(), link::isNameInUse, link.isExpelled(), inputs);
        }
        addConnecting(inputs);
        archived.addNews(now, inputs);
        for (var peer : backlogged) {
            inputs.add(new Input.Arriving(peer)); // or its updates would be pulled from others
        }
        var offset = inputs.size();
        var offered = addInputs(mails, inputs);
        var limit = new TurnLimit(offered, offset, node.writer.syncNanos(), System::nanoTime);
        node.strong.tick();
        if (inputs.size() == usual
                && !mails.isEmpty()
                && !node.strong.isUrgent()
                && !wasInterrupted) {
            return; // the mail was only for the group
        }
        turnBegan = began;
        node.strong.moveInputsTo(inputs);
        statusReader.inspect(now, inputs);
        if (node.archive.due(node.incarnation(), node.writer.appendedBytes(), now)) {
            inputs.add(new Input.Capture());
        }
        List<Action> actions;
        try {
            actions = step(inputs, limit);
        } finally {
            // Also after a failure: only the limit knows the rest of a divided batch.
            if (!limit.left.isEmpty()) {
                node.gateway.withdraw(limit.left);
                node.mailbox.putBack(limit.left, limit.handled);
            }
            memory.relieve(node.incarnation().replica().shortage(), limit.postponed);
        }
        var stepped = System.nanoTime();
        backlogged = node.mailbox.backlogged();
        limit.endMail();
        followUplink();
        perform(actions, limit);
        wasInterrupted = limit.hasInterrupted() || node.incarnation().replica().hasExpiryBacklog();
        if (wasInterrupted) {
            node.mailbox.nudge();
        }
        node.gateway.endTurn();
        var finished = System.nanoTime();
        if (node.incarnation().replica().awaitsReports()) {
            pacing.hurry(finished);
        }
        memory.afterTurn(finished);
        pacing.count(began, finished, limit.handled);
        longTurns.count(began, stepped, finished, actions);
        if (!life.hasEnded()) {
            node.writer.noteStability();
        }
    }

    /// @param follower the one for which the replies of a primary wait
    private Input.Pace pace(long now, List<Mail> mails, Optional<String> follower) {
        var pause =
                follower.isPresent()
                        ? pacing.pauseOfPrimaryNanos(now, mails)
                        : node.failover.near.awaitsCopies() ? 0 : pacing.pauseNanos(now, mails);
        return pause == 0 ? NO_PAUSE : new Input.Pace(Duration.ofNanos(pause), follower);
    }

    /// An edge must not report that it is offline after a reply that its uplink has caused.
    private void followUplink() {
        var replica = node.incarnation().replica();
        if (!replica.uplink().equals(statusReader.uplink())) {
            statusReader.takeAtOnce(replica.status());
        }
    }

    private void addConnecting(List<Input> inputs) {
        var peers =
                node.link.isPresent() && node.failover.isCatchingUp()
                        ? node.link.get().connecting()
                        : List.<String>of();
        if (!peers.equals(toldConnecting)) {
            toldConnecting = peers;
            inputs.add(new Input.Connecting(peers));
        }
    }

    /// Adds the inputs for the replica, and returns the mail of each.
    private List<Mail> addInputs(List<Mail> mails, List<Input> inputs) throws IOException {
        var offered = new ArrayList<Mail>(mails.size());
        for (var mail : mails) {
            var input =
                    switch (mail) {
                        case Mail.Request request -> admit(request.input());
                        case Mail.Message message ->
                                node.strong.receive(message.input().envelope())
                                        ? null
                                        : message.asOf(System.nanoTime());
                        // A request that is given up may have reached a later incarnation.
                        case Mail.Event(var number, var event) ->
                                number == node.incarnation().number() || mail.isOfClient()
                                        ? event
                                        : null;
                    };
            if (input != null) {
                inputs.add(input);
                offered.add(mail);
            }
        }
        return offered;
    }

    private List<Action> step(List<Input> inputs) {
        return step(inputs, StepLimit.NONE);
    }

    private List<Action> step(List<Input> inputs, StepLimit limit) {
        node.recorder.record(inputs);
        var replica = node.incarnation().replica();
        ProcessMemory.WRITER.set(permits().allow(Work.OPEN_DOORS) ? replica.shortage() : null);
        try {
            var actions = replica.step(inputs, limit);
            clock.follow(replica.dayAheadOfTimer());
            node.archive.noteTime(replica.timeOfDay());
            statusReader.noteUnsent(replica.unsentUpdates());
            return actions;
        } finally {
            ProcessMemory.WRITER.set(null);
        }
    }

    private Input admit(Input.Request request) {
        if (request.id() instanceof PendingCall call) {
            node.gateway.add(call);
        }
        return request;
    }

    private void inspected(Status seen) {
        memory.inspected(seen);
        policyWarning.inspected(seen.memory().peers());
        node.archive.keep(UnsharedUpdates.of(seen));
        node.strong.inspected(seen);
        holdFile.deleteIfHeld(seen.upgrade().hold());
        node.link.ifPresent(link -> {
            NodeLife.checkDonor(seen, link::isDown).ifPresent(node::tell);
            var links = link.status();
            pacing.notePeers(shortestRoundTrip(links));
            statusReader.traffic().note(seen.upgrade().sites(), links.peers());
        });
        node.writer.noteMemory(seen.memory().used());
        capacities.tell(
                node.clock.now(),
                node.storage.replica(),
                node.gateway.view(),
                () -> node.archive.capacity(node.incarnation().log(), seen.memory().max()));
        resources.step(node.clock.now(), seen, node.incarnation().log()::knownFree);
        if (!isOpen() && !node.isClosing()) {
            node.gateway.shut(seen.progress());
        }
    }

    private static Duration shortestRoundTrip(LinkStatus link) {
        return link.peers().values().stream()
                .filter(LinkStatus.Peer::connected)
                .map(peer -> peer.line().roundTrip().orElse(Duration.ZERO))
                .min(Duration::compareTo)
                .orElse(Duration.ZERO);
    }

    private void perform(List<Action> wanted) throws IOException {
        perform(wanted, StepLimit.NONE);
    }

    /// Carries out actions. If they appended anything, steps the replica again, which then releases
    /// replies and messages.
    private void perform(List<Action> wanted, StepLimit limit) throws IOException {
        var actions = wanted;
        shutIfForbidden();
        while (!actions.isEmpty()) {
            var frames = new ArrayList<Frame>();
            var adopted = false;
            node.gateway.beginAnswers(actions);
            for (var action : actions) {
                if (action instanceof Action.Adopt adopt) {
                    node.writer.append(frames);
                    frames.clear();
                    var lost = node.incarnation().replica().lostWrites();
                    if (!node.archive.adopt(
                            node.incarnation(), adopt.saved(), lost, node.writer.appendedBytes())) {
                        life.lackRoom(adopt, node.clock.now());
                        return;
                    }
                    adopted = true;
                } else {
                    perform(action, frames);
                }
            }
            sender.flush();
            var appends = !frames.isEmpty() || adopted;
            if (!appends && !node.strong.hasInputs()) {
                break;
            }
            var inputs = new ArrayList<Input>(2);
            if (appends) {
                node.writer.append(frames);
                inputs.add(new Input.Persisted(node.incarnation().log().persisted()));
                inputs.add(node.writer.roomInput(node.writer.room()));
            }
            node.strong.moveInputsTo(inputs);
            actions = step(inputs, limit);
            shutIfForbidden();
        }
        followPermits();
    }

    private void perform(Action action, List<Frame> frames) throws IOException {
        switch (action) {
            case Action.Append(var frame) -> frames.add(frame);
            case Action.MarkTime(var mark) -> node.writer.mark(mark);
            case Action.StoreReports(var reports) ->
                    node.archive.reports.store(node.storage.log(), reports);
            case Action.StoreTimeFloor(var floor) ->
                    node.archive.reports.storeTimeFloor(node.storage.log(), floor);
            case Action.Publish(var newest) -> publish(newest);
            case Action.Send(var peer, var envelope) -> {
                node.strong.note(envelope);
                send(peer, envelope);
            }
            case Action.Reply(PendingCall to, var response) -> node.gateway.answer(to, response);
            case Action.Reply(var to, var response) ->
                    throw new IllegalStateException(to + " asked for nothing: " + response);
            case Action.Tell(var watch, var event) -> tell(watch, event);
            case Action.Announce(var announcements) ->
                    announcements.forEach(node.gateway::announce);
            case Action.Notify(var notices) -> notices.forEach(node.gateway::noticed);
            case Action.Fetch(var fetch) -> node.reader.fetch(node.incarnation(), fetch);
            case Action.Hash(var job) ->
                    node.reader.hash(node.incarnation(), node.storage.replica(), job);
            case Action.OpenState open -> open(open);
            case Action.OfTransfer work -> node.transfers.perform(work);
            case Action.KeepState() -> node.archive.keep(node.transfers.keep());
            case Action.KeepLog log -> node.archive.keep(log);
            case Action.Save(var saved) ->
                    node.archive.save(node.incarnation(), saved, node.writer.appendedBytes());
            case Action.Draft(var slice, var objects) ->
                    node.archive.draft(
                            node.incarnation(),
                            objects,
                            () -> memory.afterRelief(() -> node.tell(new Input.Drafted(slice))));
            case Action.ToGroup request -> node.strong.group().perform(request);
            case Action.OfFailover decision -> node.failover.perform(decision, node::tell);
            case Action.DropDraft() -> node.archive.dropDraft();
            case Action.End end -> life.end(end);
            case Action.Note(var text) -> LOG.info(text);
            case Action.Adopt adopt ->
                    throw new IllegalStateException(adopt + " must not overtake what is appended");
        }
    }

    private void send(String peer, Envelope envelope) {
        if (!holdsMessages) {
            sender.send(peer, envelope);
            return;
        }
        sender.hold(peer, envelope, node.incarnation().log().appended());
        releaseMessages();
        if (isHolding && PeerSender.isAwaited(envelope.message())) {
            node.writer.syncSoon();
        }
    }

    private void releaseMessages() {
        isHolding = true; // a sync that ends from now on causes another turn
        sender.release(node.incarnation().log().synced());
        isHolding = sender.isHolding();
    }

    private void open(Action.OpenState open) throws IOException {
        var status = node.incarnation().replica().status();
        var room = node.archive.largestSnapshot(node.incarnation().log()).orElse(Long.MAX_VALUE);
        var refusal = life.refuse(open, status, room, node.clock.now());
        if (refusal.isPresent()) {
            node.tell(refusal.get());
        } else {
            node.writer.expectState(status.states().bytesDue());
        }
        node.transfers.perform(open);
    }

    private void tell(long watch, WatchEvent event) {
        if (!node.gateway.tell(watch, event)) {
            node.tell(new Input.Unwatch(watch));
        }
    }

    private void publish(View newest) {
        if (newest.membership().isForgotten(node.storage.replica())) {
            // Its clock may have an event that no member will get. The doors are shut, but readers
            // take no lock.
            return;
        }
        if (newest.membership() != node.gateway.view().membership()) {
            statusReader.takeAtOnce(node.incarnation().replica().status());
            node.failover.membersChanged(
                    newest.membership().countedBy(node.storage.replica()).size() > 1);
        }
        node.gateway.show(newest, node.incarnation().replica().latestChanges());
        followPermits();
        node.failover.near.published(newest);
    }

    // --- the doors

    private Permits permits() {
        return node.incarnation().replica().permits();
    }

    private boolean isOpen() {
        return node.gateway.serving() instanceof Serving.Yes;
    }

    /// The doors shut before the actions of a step.
    private void shutIfForbidden() {
        if (!permits().allow(Work.OPEN_DOORS) && isOpen()) {
            node.gateway.shut(node.incarnation().replica().progress());
        }
    }

    /// They open only when the view of that step is published.
    private void followPermits() {
        var permits = permits();
        node.failover.follow(permits);
        if (permits.allow(Work.OPEN_DOORS) && !isOpen() && !node.isClosing()) {
            node.gateway.open();
        }
    }

    // --- a new incarnation

    private void contain(UpdateFailed failed) {
        var ending = new Ending.FailedUpdate(failed.held(), String.valueOf(failed.getMessage()));
        LOG.error(ending.progress(), failed);
        life.fail(ending);
    }

    /// Continues from the disk inside the same node, so the connections of clients stay.
    ///
    /// @return whether the incarnation has ended
    private boolean reloadIfEnded() throws IOException {
        var ending = life.takeReload().orElse(null);
        if (ending == null) {
            return false;
        }
        var progress = ending.progress();
        switch (ending) {
            case Ending.Renewal(var why) -> {
                LOG.warn("{}: going on as a new replica", why);
                node.endIncarnation(progress, new Response.Loading(progress));
                node.storage.renew(Incarnation.nonZero());
            }
            case Ending.StartOver(var action) -> {
                LOG.warn("{}: its data is set aside, and it starts over", action.why());
                node.endIncarnation(progress, new Response.Loading(progress));
                archived.prepare(action);
                node.storage.setAside(Incarnation.nonZero());
                archived.begin();
            }
            case Ending.NoRoom _ -> {
                LOG.warn(progress);
                // The updates that came with the state may have happened.
                node.endIncarnation(progress, new Response.Stopped(progress));
            }
            case Ending.FailedUpdate _ ->
                    node.endIncarnation(progress, node.answerAtRestart(progress));
        }
        node.reload();
        beginAgain();
        return true;
    }

    private void beginAgain() throws IOException {
        begin();
        node.link.ifPresent(here ->
                here.status()
                        .peers()
                        .forEach((peer, hint) -> {
                            if (hint.connected()) {
                                node.tell(new Input.Connected(peer));
                            }
                        }));
    }

    // --- the end

    /// Carries out the queued requests, hands the updates over, writes a last snapshot, and stops
    /// the node.
    void finish() throws IOException, InterruptedException {
        var began = node.failover.beginStop(node.clock.now());
        // The ports may have used much of the time, for clients that don't take their replies.
        var until =
                Collections.max(
                        List.of(
                                began.plus(node.options.shutdownTimeout()),
                                node.clock.now().plus(node.options.drainTimeout())));
        var reserve = node.options.drainReserve();
        while (node.mailbox.requests() > 0 && node.clock.now().isBefore(until.minus(reserve))) {
            turn();
        }
        var refused = node.refuseQueued();
        if (refused > 0) {
            LOG.warn("shutdown.timeout is nearly over: {} queued requests have not run", refused);
        }
        handOver();
        perform(step(List.of(NO_PAUSE)));
        reloadIfEnded();
        var deadline = began.plus(node.options.drainTimeout());
        drain(
                node.failover.isDrained()
                        ? deadline
                        : Collections.max(List.of(deadline, node.clock.now().plus(reserve))));
        if (isHolding) {
            node.incarnation().log().sync();
            releaseMessages();
            sender.flush();
        }
        // The remaining requests wait for their clocks.
        node.disconnect();
        node.archive.await(Duration.between(node.clock.now(), until));
        if (node.storage.folder().isPresent() && node.archive.lacks(node.writer.appendedBytes())) {
            perform(step(List.of(new Input.Capture())));
            node.archive.await(Duration.between(node.clock.now(), until));
        }
        node.finish();
    }

    /// Waits until the reachable members have everything that clients have seen here. After
    /// [FailoverGate#drain] that concerns only the requests of Java, and those that were late.
    private void drain(Instant deadline) throws IOException, InterruptedException {
        if (node.link.isEmpty() || !node.clock.now().isBefore(deadline)) {
            return;
        }
        node.gateway.shut(Lifecycle.STOPPED);
        var call = new PendingCall(_ -> {});
        turn(
                node.writer.room(),
                List.of(new Mail.Request(new Input.Drain(call, deadline), 1, false)));
        while (!call.isAnswered()) {
            var _ = node.mailbox.await(DRAIN_TICK.toNanos());
            turn();
        }
    }

    /// Passes the lead of the strong keys on, so that the other voters need not wait for a timeout.
    private void handOver() throws IOException, InterruptedException {
        var until = node.clock.now().plus(HAND_OVER);
        node.strong.tick();
        while (node.strong.isHandingOver() && node.clock.now().isBefore(until)) {
            Thread.sleep(1);
            turn();
        }
    }
}
